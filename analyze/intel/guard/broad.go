package guard

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
)

// A warning list names harmless values. An indicator of compromise is suppressed if its value is on such a list.
//
// A warning list, or the STIX pattern of an indicator, is too broad if it matches at least 1/broadDivisor of a sample
// of random values (probes). Probing works regardless of how the list or pattern is written.
const (
	broadDivisor  = 4
	listProbes    = 512 // per kind of value
	patternProbes = 64
)

// generator produces random values. They are only compared, never looked up or contacted.
type generator struct{ *rand.Rand }

func (g generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

func (g generator) text(letters string, size int) string {
	text := make([]byte, size)
	for i := range text {
		text[i] = letters[g.IntN(len(letters))]
	}
	return string(text)
}

func (g generator) word() string            { return g.text("abcdefghijklmnopqrstuvwxyz", 4+g.IntN(9)) }
func (g generator) hex(size int) string     { return g.text("0123456789abcdef", size) }
func (g generator) domain() string          { return g.pick("", "www.") + g.word() + g.pick(".com", ".cn") }
func (g generator) path() string            { return "/" + g.word() + "/" + g.word() }
func (g generator) url() string             { return g.pick("http://", "https://") + g.domain() + g.path() }
func (g generator) email() string           { return g.word() + "@" + g.domain() }
func (g generator) number(limit int) string { return strconv.Itoa(g.IntN(limit)) }

// ipv4 returns a public address.
func (g generator) ipv4() string {
	for {
		n := g.Uint32()
		a := netip.AddrFrom4([4]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)})
		if p := netip.PrefixFrom(a, 32); !reserved.overlaps(p) && !private.overlaps(p) {
			return a.String()
		}
	}
}

// ipv6 returns an address in one of the /12 blocks from which the regional registries allocate, such as 2400::/12.
func (g generator) ipv6() string {
	return netip.MustParseAddr(g.pick("240", "260", "280", "2a0", "2c0") + g.hex(1) + ":" + g.hex(4) + ":" + g.hex(4) +
		"::" + g.hex(4)).String()
}

// IsListed reports whether the value is on a warning list.
func (g *Guard) IsListed(observable threat.Observable) bool {
	return slices.ContainsFunc(g.lists, func(l *list) bool { return l.has(observable) })
}

// CheckLists rejects warning lists that would suppress a quarter of all values of some kind. It draws new random values
// each time, so that a list cannot be crafted to avoid them.
func (g *Guard) CheckLists() error {
	gen := generator{rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))}
	for _, probe := range []struct {
		kind, name string
		draw       func() string
	}{
		{threat.IP, "IPv4 addresses", gen.ipv4},
		{threat.IP, "IPv6 addresses", gen.ipv6},
		{threat.Domain, "domains", gen.domain},
		{threat.URL, "URLs", gen.url},
		{"email", "mail addresses", gen.email},
		{"md5", "MD5 digests", func() string { return gen.hex(32) }},
		{"sha1", "SHA-1 digests", func() string { return gen.hex(40) }},
		{"sha256", "SHA-256 digests", func() string { return gen.hex(64) }},
	} {
		suppressed := 0
		for range listProbes {
			if g.IsListed(threat.Observable{Kind: probe.kind, Value: probe.draw()}) {
				suppressed++
			}
		}
		if suppressed >= listProbes/broadDivisor {
			return fmt.Errorf("the warning list is too broad: it would hold back about %d%% of all %s",
				100*suppressed/listProbes, probe.name)
		}
	}
	return nil
}

// IsTooBroad reports whether a pattern matches a quarter or more of random, ordinary events. It generates the same
// events each time, so that the verdict on a pattern does not change between two downloads of a feed.
func IsTooBroad(e pattern.Expr) bool {
	switch e := e.(type) {
	case pattern.Qualified: // the expression e.Of with a condition on time or repetition
		return IsTooBroad(e.Of)
	case pattern.Join:
		if e.Op == "OR" {
			return slices.ContainsFunc(e.Terms, IsTooBroad)
		}
		// AND and FOLLOWEDBY are too broad only if all of their terms are.
		for _, term := range e.Terms {
			if !IsTooBroad(term) {
				return false
			}
		}
		return true
	case pattern.Observation:
		return isObservationTooBroad(e)
	}
	return false
}

func isObservationTooBroad(observation pattern.Observation) bool {
	event := &randomEvent{generator: generator{rand.New(rand.NewPCG(1, 2))}}
	// Compile calls the callback to obtain a number for each property path in the pattern, such as "url:value". The
	// number is the path's index in event.paths.
	matcher, err := pattern.Compile(observation, func(path string) int {
		path = strings.ToLower(strings.ReplaceAll(path, "'", ""))
		if !slices.Contains(event.paths, path) {
			event.paths = append(event.paths, path)
		}
		return slices.Index(event.paths, path)
	})
	if err != nil { // a pattern that does not compile is never evaluated
		return false
	}
	// Probe with three kinds of event: events with all properties, events with only the properties of a network flow,
	// and events with no properties.
	for _, hasProperty := range []func(path string) bool{
		func(string) bool { return true }, isFlowProperty, func(string) bool { return false },
	} {
		matches := 0
		for range patternProbes {
			event.hasProperty = hasProperty
			event.drawn = map[int][]string{}
			// Fits returns a bit for each bracketed part of the pattern that the event matches. An observation is a
			// single such part.
			if matcher.Fits(event) != 0 {
				matches++
			}
		}
		if matches >= patternProbes/broadDivisor {
			return true
		}
	}
	return false
}

func isFlowProperty(path string) bool {
	if strings.HasPrefix(path, "ipv") {
		return true
	}
	// Protocol extensions and custom (x_) properties are not part of a plain flow.
	return strings.HasPrefix(path, "network-traffic:") && !strings.Contains(path, "extensions") &&
		!strings.Contains(path, ":x_")
}

// randomEvent is an event whose property values are generated on demand. paths lists the properties that the pattern
// uses, and hasProperty decides which of them the event has. drawn caches the generated values by index in paths;
// resetting it yields a new event.
type randomEvent struct {
	generator
	paths       []string
	hasProperty func(path string) bool
	drawn       map[int][]string
}

// Values implements pattern.Observed.
func (e *randomEvent) Values(property int) []string {
	if path := e.paths[property]; e.drawn[property] == nil && e.hasProperty(path) {
		e.drawn[property] = e.draw(path)
	}
	return e.drawn[property]
}

// draw returns plausible values for the STIX property with the given path.
func (e *randomEvent) draw(path string) []string {
	pathHas := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(path, part) })
	}
	switch {
	case pathHas("_ref.type"):
		return []string{"ipv4-addr", "ipv6-addr", "domain-name"}
	case pathHas("ipv4-addr:", "ipv6-addr:", "src_ref.value", "resolves_to"):
		lastTwoOctets := "." + e.number(256) + "." + e.number(256)
		return []string{e.ipv4(), e.ipv6(), "10." + e.number(256) + lastTwoOctets, "192.168" + lastTwoOctets}
	case pathHas("mac-addr:"):
		return []string{e.hex(2) + strings.Repeat(":"+e.hex(2), 5)}
	case pathHas("process:") && pathHas("name", "command_line"):
		return []string{e.word(), e.word() + ".exe"}
	case pathHas(":subject", ":issuer"):
		return []string{e.word(), "CN=" + e.domain()}
	case pathHas("dst_ref.value"):
		return []string{e.ipv4(), e.ipv6(), e.domain()}
	case pathHas("domain-name:", "header.host"):
		return []string{e.domain()}
	case pathHas("url:", "header.referer"):
		return []string{e.url()}
	case pathHas("request_value", "path", "cwd"):
		return []string{e.path()}
	case pathHas("request_method"):
		return []string{"GET", "POST"}
	case pathHas("user-agent"):
		return []string{"Mozilla/5.0 (" + e.word() + ") Chrome/" + e.number(200)}
	case pathHas("dst_port"):
		return []string{"53", "80", "443"}
	case pathHas("src_port", "_count", "_packets", ":size"):
		return []string{e.number(1 << 16)}
	case pathHas("protocols"):
		return []string{"ipv4", "ipv6", "tcp", "udp", "dns", "http", "tls"}
	case pathHas(":start", ":end"):
		return []string{"2030-01-01T00:00:00Z"}
	case pathHas("hashes.", "x_ja3"):
		return []string{e.hex(32), e.hex(40), e.hex(64)}
	case pathHas("email-addr:", "from_ref", "sender_ref", "to_refs"):
		return []string{e.email()}
	}
	return []string{e.word()}
}
