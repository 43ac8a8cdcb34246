package dnswatch

import (
	"hash/crc32"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Span is the longest time over which anything here is followed.
const Span = 6 * time.Hour

// recentSet remembers the last texts by their checksums.
type recentSet []uint32

const recentMax = 64

// add tells whether text is new.
func (r *recentSet) add(text string) bool {
	sum := crc32.ChecksumIEEE([]byte(text))
	if slices.Contains(*r, sum) {
		return false
	}
	if len(*r) == recentMax {
		*r = slices.Delete(*r, 0, 1)
	}
	*r = append(*r, sum)
	return true
}

// Generated follows the domains that one host asks for in vain.
type Generated struct {
	seen  recentSet
	batch []scored
}

type scored struct {
	at    time.Time
	name  Name
	score float64
}

// Add tells whether the last Batch different domains look generated, and which of them most.
func (g *Generated) Add(m *Model, at time.Time, n Name) (worst Name, found bool) {
	if !n.Spelt() || !g.seen.add(n.Domain()) {
		return worst, false
	}
	g.batch = slices.DeleteFunc(g.batch, func(s scored) bool { return at.Sub(s.at).Abs() > Span })
	if g.batch = append(g.batch, scored{at, n, m.ScoreName(n)}); len(g.batch) < Batch {
		return worst, false
	}
	sum, top := 0.0, g.batch[0]
	for _, s := range g.batch {
		if sum += s.score; s.score > top.score {
			top = s
		}
	}
	g.batch = slices.Delete(g.batch, 0, 1)
	return top.name, sum/Batch > m.FailingAbove()
}

// A tunnel is so many bytes in so many messages, beyond what ordinary names of clouds carry in the same time.
const (
	tunnelBytes        = 2048
	tunnelMessages     = 20
	tunnelLeakInterval = 4 * time.Second // a byte
	encodedMin         = 8               // characters of a label
)

// Tunnel follows what one host exchanges with one domain. It counts data, not length: a name that is asked for again, or made of words, carries none.
type Tunnel struct {
	seen     recentSet
	last     time.Time
	bytes    float64
	messages int
}

// Add takes a name, and the text that it was answered with, if any. It returns what has been carried when that is a tunnel's worth.
func (t *Tunnel) Add(m *Model, at time.Time, n Name, text string) (bytes, messages int, found bool) {
	carried := 0
	if n.Public() && t.seen.add(n.Sub) {
		for label := range strings.SplitSeq(n.Sub, ".") {
			if m.isEncoded(label) {
				carried += len(label)
			}
		}
	}
	if n.Public() && text != "" && t.seen.add(text) {
		carried += len(text)
	}
	if carried == 0 {
		return 0, 0, false
	}
	if t.bytes -= float64(max(at.Sub(t.last), 0)) / float64(tunnelLeakInterval); t.bytes <= 0 {
		t.bytes, t.messages = 0, 0
	}
	t.last, t.bytes, t.messages = at, t.bytes+float64(carried), t.messages+1
	return int(t.bytes), t.messages, t.bytes >= tunnelBytes && t.messages >= tunnelMessages
}

// isEncoded tells a label that holds data from one that holds words.
func (m *Model) isEncoded(label string) bool {
	return len(label) >= encodedMin && (m.surprise(label, 3) > randomLetterBits || strings.Trim(label, "0123456789abcdef") == "")
}

// Network is the wider network of an address: as a rule, one provider in one region.
func Network(a netip.Addr) netip.Prefix {
	if a = a.Unmap(); a.Is4() {
		return netip.PrefixFrom(a, 16).Masked()
	}
	return netip.PrefixFrom(a, 32).Masked()
}

const (
	fluxTTL      = 10 * time.Minute
	fluxNetworks = 16
	fluxAnswers  = 3
)

// Flux follows the addresses of one name. Those of a delivery network are many too, but lie together; hijacked home computers are each in another network.
type Flux struct {
	since               time.Time
	addresses, networks recentSet
	answers             int // that brought something new
}

// Add takes an answer, and tells whether the name is in flux.
func (f *Flux) Add(at time.Time, addresses []netip.Addr, ttl time.Duration) (networks int, found bool) {
	if ttl > fluxTTL {
		return 0, false
	}
	if at.Sub(f.since).Abs() > Span || len(f.addresses) == recentMax {
		*f = Flux{since: at}
	}
	moved := false
	for _, a := range addresses {
		if a.IsGlobalUnicast() && !a.IsPrivate() && f.addresses.add(a.String()) && f.networks.add(Network(a).String()) {
			moved = true
		}
	}
	if moved {
		f.answers++
	}
	networks = len(f.networks)
	return networks, moved && f.answers >= fluxAnswers && networks >= fluxNetworks && networks*5 >= len(f.addresses)*4
}

// Race is how soon after a forged answer the true one arrives. A question that is sent again comes later.
const Race = 900 * time.Millisecond

// Forgery follows the answers to one question. Whoever forges one from beside the path cannot hold back the true one.
type Forgery struct {
	at    time.Time
	first []netip.Addr
}

// Add takes an answer. If it has no network in common with the one just before, it returns an address of that.
func (f *Forgery) Add(at time.Time, addresses []netip.Addr) (earlier netip.Addr, found bool) {
	if len(addresses) == 0 {
		return earlier, false
	}
	if at.Sub(f.at).Abs() > Race {
		f.at, f.first = at, slices.Clone(addresses[:min(len(addresses), recentMax)])
		return earlier, false
	}
	return f.first[0], !slices.ContainsFunc(addresses, func(a netip.Addr) bool {
		return slices.ContainsFunc(f.first, Network(a).Contains)
	})
}
