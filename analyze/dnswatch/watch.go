package dnswatch

import (
	"hash/crc32"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Span is the longest time for which the trackers in this package (Generated, Tunnel, Flux and Forgery) consider an
// observation.
const Span = 6 * time.Hour

// recentSet holds the checksums of the most recent strings.
type recentSet []uint32

const recentMax = 64

// add inserts text and reports whether it was new.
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

// Generated detects algorithmically generated domains (DGA) among those that one host fails to resolve.
type Generated struct {
	seen        recentSet
	recentNames []scoredName
}

type scoredName struct {
	at    time.Time
	name  Name
	score float64
}

// Add records a name, unless it is a repeat or cannot be scored, as with a private or Punycode name. Once Batch
// distinct domains have been recorded within Span, Add averages their scores and reports whether the average indicates
// generated names. worst is the domain with the highest score.
func (g *Generated) Add(m *Model, at time.Time, n Name) (worst Name, found bool) {
	if !n.IsScorable() || !g.seen.add(n.Domain()) {
		return worst, false
	}
	g.recentNames = slices.DeleteFunc(g.recentNames, func(s scoredName) bool { return at.Sub(s.at).Abs() > Span })
	g.recentNames = append(g.recentNames, scoredName{at: at, name: n, score: m.ScoreName(n)})
	if len(g.recentNames) < Batch {
		return worst, false
	}
	sum, top := 0.0, g.recentNames[0]
	for _, s := range g.recentNames {
		sum += s.score
		if s.score > top.score {
			top = s
		}
	}
	// Drop the oldest name, so that the window slides by one name per call.
	g.recentNames = slices.Delete(g.recentNames, 0, 1)
	// Harmless names that fail to resolve are typos, which look odder than usual, so they have their own threshold.
	return top.name, sum/Batch > m.FailedBatchThreshold()
}

// A tunnel is reported once both tunnelBytes and tunnelMessages are reached. The byte count drains over time like a
// leaky bucket, so that the random-looking host names of cloud services do not add up to a tunnel.
const (
	tunnelBytes        = 2048
	tunnelMessages     = 20
	tunnelLeakInterval = 4 * time.Second // time in which one byte drains from the count
	minEncodedLabelLen = 8               // minimum length of an encoded label
)

// Tunnel tracks the data that one host exchanges with one domain. It counts information rather than length: a name that
// is repeated, or made of words, carries none.
type Tunnel struct {
	seen     recentSet
	last     time.Time
	bytes    float64
	messages int
}

// Add records a queried name and the text of its response, if any. It returns the bytes and messages carried so far,
// and whether they indicate a tunnel.
func (t *Tunnel) Add(m *Model, at time.Time, n Name, text string) (bytes, messages int, found bool) {
	carried := 0
	// Public means that the name could be registered on the Internet. Sub is the part to the left of the registered
	// domain.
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
	// Drain the count by the time that has passed since the last message.
	t.bytes -= float64(max(at.Sub(t.last), 0)) / float64(tunnelLeakInterval)
	if t.bytes <= 0 {
		t.bytes = 0
		t.messages = 0
	}
	t.last = at
	t.bytes += float64(carried)
	t.messages++
	return int(t.bytes), t.messages, t.bytes >= tunnelBytes && t.messages >= tunnelMessages
}

// isEncoded reports whether a long label looks like encoded data rather than words. That is so if the label is
// hexadecimal, or if the model of three-letter sequences finds it less likely than random letters.
func (m *Model) isEncoded(label string) bool {
	return len(label) >= minEncodedLabelLen &&
		(isHex(label) || m.meanSurprisal(label, 3) > randomLetterBits)
}

func isHex(text string) bool {
	for _, c := range []byte(text) {
		if (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return true
}

// Network returns the /16 (IPv4) or /32 (IPv6) network of an address, which is usually one provider in one region.
func Network(a netip.Addr) netip.Prefix {
	a = a.Unmap()
	if a.Is4() {
		return netip.PrefixFrom(a, 16).Masked()
	}
	return netip.PrefixFrom(a, 32).Masked()
}

const (
	fluxMaxTTL       = 10 * time.Minute
	fluxMinNetworks  = 16
	fluxMinResponses = 3
)

// Flux tracks the addresses of one name to detect fast flux. A CDN also has many addresses, but in few networks,
// whereas hijacked home computers are each in a different one.
type Flux struct {
	since                   time.Time
	addresses, networks     recentSet
	responsesWithNewNetwork int // responses that added a network
}

// Add records a response and reports whether the name shows fast flux. It also returns the number of distinct networks
// seen so far.
func (f *Flux) Add(at time.Time, addresses []netip.Addr, ttl time.Duration) (networks int, found bool) {
	if ttl > fluxMaxTTL {
		return 0, false
	}
	// Start again after Span, or when the set of addresses is full and would begin to forget entries.
	if at.Sub(f.since).Abs() > Span || len(f.addresses) == recentMax {
		*f = Flux{since: at}
	}
	hasNewNetwork := false
	for _, a := range addresses {
		if !a.IsGlobalUnicast() || a.IsPrivate() {
			continue
		}
		if isNewAddress := f.addresses.add(a.String()); !isNewAddress {
			continue
		}
		if isNewNetwork := f.networks.add(Network(a).String()); isNewNetwork {
			hasNewNetwork = true
		}
	}
	if hasNewNetwork {
		f.responsesWithNewNetwork++
	}
	networks = len(f.networks)
	// Besides the minimum counts, there must be at least four networks for every five addresses.
	return networks, hasNewNetwork && f.responsesWithNewNetwork >= fluxMinResponses && networks >= fluxMinNetworks &&
		networks*5 >= len(f.addresses)*4
}

// Race is the longest expected time between a forged response and the genuine one. A later response is taken as the
// answer to a retransmitted query.
const Race = 900 * time.Millisecond

// Forgery tracks the responses to one query. An off-path attacker can forge a response but cannot suppress the genuine
// one.
type Forgery struct {
	at    time.Time
	first []netip.Addr
}

// Add records a response. If no response was stored within the last Race, Add stores this one as the first. Otherwise
// it compares this response with the stored one. If the two share no network, Add reports a forgery. earlier is an
// address from the stored response.
func (f *Forgery) Add(at time.Time, addresses []netip.Addr) (earlier netip.Addr, found bool) {
	if len(addresses) == 0 {
		return earlier, false
	}
	if at.Sub(f.at).Abs() > Race {
		f.at = at
		f.first = slices.Clone(addresses[:min(len(addresses), recentMax)])
		return earlier, false
	}
	return f.first[0], !slices.ContainsFunc(addresses, func(a netip.Addr) bool {
		return slices.ContainsFunc(f.first, Network(a).Contains)
	})
}
