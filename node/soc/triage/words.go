package triage

import (
	"bytes"
	"net/netip"
	"strings"

	"golang.org/x/text/width"

	"fengsui/analyze/document/uservalue"
)

// termMatcher reports whether a group of alerts matches one search term. text holds the group's text fields in lower
// case.
type termMatcher func(g *Group, text []byte) bool

// parseTerms parses the search terms of a filter. An address, an address with a port, or a network matches as a whole,
// because a bulk action on 10.0.0.5 must not affect 10.0.0.52. Any other term matches as a substring.
func parseTerms(filter string) (matchers []termMatcher) {
	for _, typed := range strings.Fields(strings.ToLower(filter)) {
		// undo the full-width forms of a Chinese input method
		plain := strings.ReplaceAll(width.Fold.String(typed), "。", ".")
		if a, err := netip.ParseAddr(plain); err == nil {
			matchers = append(matchers, addressMatcher(a))
		} else if endpoint, err := netip.ParseAddrPort(plain); err == nil {
			matchers = append(matchers, endpointMatcher(endpoint))
		} else if network, err := uservalue.ParseNetwork(plain); err == nil {
			matchers = append(matchers, networkMatcher(network))
		} else {
			part := []byte(typed)
			matchers = append(matchers, func(_ *Group, text []byte) bool { return bytes.Contains(text, part) })
		}
	}
	return matchers
}

func addressMatcher(a netip.Addr) termMatcher {
	written := []byte(a.Unmap().String())
	addressChars := "0123456789"
	if a.Unmap().Is6() {
		addressChars += "abcdef:"
	}
	return func(_ *Group, text []byte) bool { return containsWhole(text, written, addressChars) }
}

func endpointMatcher(endpoint netip.AddrPort) termMatcher {
	host := endpoint.Addr().Unmap().String()
	written := []byte(endpoint.String())
	return func(g *Group, text []byte) bool {
		isTarget := g.Target == host && g.Port == endpoint.Port()
		isSource := g.Source == host && g.SourcePort == endpoint.Port()
		return isTarget || isSource || containsWhole(text, written, "0123456789")
	}
}

func networkMatcher(network uservalue.Network) termMatcher {
	written := []byte(network.String())
	has := func(host string) bool {
		a, err := netip.ParseAddr(host)
		return err == nil && network.Contains(a)
	}
	return func(g *Group, text []byte) bool {
		return has(g.Source) || has(g.Target) || containsWhole(text, written, "0123456789")
	}
}

// containsWhole reports whether part occurs in text as a whole. An occurrence does not count if the byte before or
// after it is one of the characters in continuing, which would make it a piece of something longer.
func containsWhole(text, part []byte, continuing string) bool {
	continues := func(at int) bool { return at >= 0 && at < len(text) && strings.IndexByte(continuing, text[at]) >= 0 }
	for from := 0; ; from++ {
		i := bytes.Index(text[from:], part)
		if i < 0 {
			return false
		}
		from += i
		if !continues(from-1) && !continues(from+len(part)) {
			return true
		}
	}
}
