package guard

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/publicsuffix"

	"fengsui/analyze/intel/pattern"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/netrange"
)

// Guard identifies threat indicators that must be suppressed because they would match harmless traffic. It holds the
// site's own addresses and names, and MISP-style warning lists of known harmless values. The zero value rejects only
// values that can never be indicators.
type Guard struct {
	Private bool // allow private addresses, because attackers inside a government network use them

	own          list
	ownAncestors map[string]bool // the site's own names and their parent domains
	lists        []*list
}

// These are the shortest prefix lengths allowed for IPv4 and IPv6 networks. The largest blocks that are known to be
// hijacked are about this size.
const (
	bitsMin4 = 10
	bitsMin6 = 24
)

var (
	reserved = mustNetworks("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/64", "fe80::/10",
		"ff00::/8")
	private = mustNetworks("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7")
)

// emptyFileDigests are the MD5, SHA-1, SHA-256 and SM3 of an empty file, which sandboxes put into feeds when a download
// fails.
var emptyFileDigests = []string{
	"d41d8cd98f00b204e9800998ecf8427e", "da39a3ee5e6b4b0d3255bfef95601890afd80709",
	"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
	"1ab21d8355cfa17f8e61194831e81a8f22bec8c728fefb747ed035eb5082aa2b",
}

// Protect marks an address, a network, or a domain with all its subdomains as the site's own, so that it is never an
// indicator.
func (g *Guard) Protect(value string) error {
	x, _ := threat.ParseObservable("", value)
	if x.Host() == "" {
		return fmt.Errorf("%q is not an address, a network or a domain", value)
	}
	if g.ownAncestors == nil {
		g.own.values = map[string]bool{}
		g.ownAncestors = map[string]bool{}
	}
	if p, isIP := parseNetwork(x.Host()); isIP {
		g.own.networks = g.own.networks.with(p)
		return nil
	}
	g.own.add(x.Host())
	for name := x.Host(); name != ""; name = parentDomain(name) {
		g.ownAncestors[name] = true
	}
	return nil
}

// ProtectHost is like Protect, but for values that come from an external report. It accepts a single address or name.
// It ignores a network or a public suffix, because that would also protect third parties.
func (g *Guard) ProtectHost(value string) {
	x, _ := threat.ParseObservable("", value)
	if x.Kind == threat.Network {
		return
	}
	_, isAddress := parseNetwork(x.Host())
	if isAddress || publicSuffix(x.Host()) != x.Host() {
		_ = g.Protect(value) // fails only for an empty host, which equals its own public suffix
	}
}

func parentDomain(name string) string {
	_, above, _ := strings.Cut(name, ".")
	return above
}

// Check returns the reason why a value must be suppressed, or "" if it is allowed.
func (g *Guard) Check(observable threat.Observable) string {
	host := observable.Host()
	p, isIP := parseNetwork(host)
	isDomain := observable.Kind == threat.Domain || observable.Kind == threat.DomainPort
	switch {
	case slices.Contains(emptyFileDigests, observable.Value):
		return "the digest of an empty file"
	case isIP && isTooWide(p):
		return "too wide a network"
	case isIP && reserved.overlaps(p):
		return "a reserved address"
	case isIP && g.own.networks.overlaps(p):
		return "our own address"
	case isIP && !g.Private && private.overlaps(p):
		return "a private address"
	// Reject the site's own names and their subdomains. With "", hasName checks every parent domain of host.
	// Reject the parents of the site's names too, because a sensor matches all subdomains of a domain indicator.
	case g.own.hasName(host, ""), isDomain && g.ownAncestors[host]:
		return "our own name"
	case isDomain && publicSuffix(host) == host && !isTunnelName(host):
		return "a suffix under which anybody has names"
	}
	for _, l := range g.lists {
		if l.has(observable) {
			return describeList(l.name)
		}
	}
	return ""
}

// isTooWide reports whether a network is wider than its address family allows.
func isTooWide(p netip.Prefix) bool {
	if p.Addr().Is6() {
		return p.Bits() < bitsMin6
	}
	return p.Bits() < bitsMin4
}

func describeList(name string) string { return "on the warning list " + strconv.Quote(name) }

// FindList returns the name of the warning list for which Check or CheckPattern gave this reason.
func (g *Guard) FindList(reason string) (name string, ok bool) {
	for _, l := range g.lists {
		if reason == describeList(l.name) {
			return l.name, true
		}
	}
	return "", false
}

// CheckPattern returns the reason why a STIX pattern must be suppressed, or "" if it is allowed. A pattern is
// suppressed if it can be matched by values that Check rejects, without any other value.
func (g *Guard) CheckPattern(e pattern.Expr) (reason string) {
	switch e := e.(type) {
	case pattern.Observation:
		return g.CheckPattern(e.Of)
	case pattern.Qualified:
		return g.CheckPattern(e.Of)
	case pattern.Join:
		for _, term := range e.Terms {
			termReason := g.CheckPattern(term)
			// A conjunction is safe if any term is. A disjunction is suppressed if any term is.
			if termReason == "" && e.Op != "OR" {
				return ""
			}
			reason = cmp.Or(reason, termReason)
		}
	case pattern.Comparison:
		// Alternatives returns the values of which any one is enough to satisfy the comparison.
		values, _ := threat.Alternatives(e)
		for _, x := range values {
			reason = cmp.Or(reason, g.Check(x))
		}
	}
	return reason
}

// isTunnelName recognises one customer's name at a tunnel service. The list of suffixes has a wildcard for these, as it
// has for the regions of a cloud, which do serve many.
func isTunnelName(name string) bool {
	_, parent, _ := strings.Cut(name, ".")
	return parent == "localto.net" || parent == "localtonet.com"
}

func publicSuffix(name string) string {
	public, _ := publicsuffix.PublicSuffix(name)
	return public
}

// networks is a sorted list in which no network contains another.
type networks []netip.Prefix

func mustNetworks(texts ...string) (all networks) {
	for _, text := range texts {
		all = append(all, netip.MustParsePrefix(text))
	}
	return all.sorted()
}

// parseNetwork parses a network, or an address as a network of that one address.
func parseNetwork(text string) (netip.Prefix, bool) {
	network := netrange.Parse(text).Masked()
	return network, network.IsValid()
}

func byAddress(a, b netip.Prefix) int { return cmp.Or(a.Addr().Compare(b.Addr()), a.Bits()-b.Bits()) }

// sorted sorts n, and returns it without the networks that another one contains.
func (n networks) sorted() (outer networks) {
	slices.SortFunc(n, byAddress)
	for _, p := range n {
		if len(outer) == 0 || !outer[len(outer)-1].Overlaps(p) {
			outer = append(outer, p)
		}
	}
	return outer
}

// with returns n with p added. It sorts again only when necessary, because a site may own a hundred thousand addresses.
func (n networks) with(p netip.Prefix) networks {
	switch i, _ := slices.BinarySearchFunc(n, p, byAddress); {
	case !n.overlaps(p):
		return slices.Insert(n, i, p)
	// A single address that overlaps the list is already contained in it.
	case p.IsSingleIP():
		return n
	}
	return append(n, p).sorted()
}

func (n networks) overlaps(p netip.Prefix) bool {
	i, _ := slices.BinarySearchFunc(n, p, byAddress)
	// The list is sorted and disjoint, so only the two neighbours of p's position need checking.
	if i < len(n) && n[i].Overlaps(p) {
		return true
	}
	return i > 0 && n[i-1].Overlaps(p)
}
