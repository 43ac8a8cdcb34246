package uservalue

import (
	"fmt"
	"net/netip"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
)

// ruleMemberPattern matches one member of a list of the rule language.
var ruleMemberPattern = lazyregexp.New(`[^\[\],! ](?:[^\[\],!]*[^\[\],! ])?`)

// isStandardNetwork reports whether every release reads text as an address or a network. Such text is never rewritten,
// so that it keeps its meaning, and each reader's own checks still see it.
func isStandardNetwork(text string) bool { return netrange.Parse(text).IsValid() }

func (k Kind) normalizeNetwork(text string) (string, error) {
	if isStandardNetwork(text) {
		return text, nil
	}
	if k == Address {
		address, err := ParseAddress(text)
		return address.String(), err
	}
	n, err := ParseNetwork(text)
	if err != nil && k == Host {
		return text, nil
	}
	return n.String(), err
}

func (k Kind) normalizeNetworkList(items []string) ([]string, error) {
	var words []string
	for _, item := range joinSplitRanges(items) {
		words = append(words, k.splitItem(item)...)
	}
	list := items[:0:0]
	for i, word := range words {
		networks, err := k.expandNetwork(word)
		if err != nil {
			return nil, addPosition(err, i, len(words))
		}
		list = append(list, networks...)
		if len(list) > MaxNetworks {
			return nil, fmt.Errorf("there are more than %d networks; join some", MaxNetworks)
		}
	}
	return list, nil
}

// joinSplitRanges repairs each range that a shell or a form has split at the spaces around its dash.
func joinSplitRanges(items []string) []string {
	var joined []string
	for i := 0; i < len(items); i++ {
		item := items[i]
		if i+2 < len(items) && foldNetworks(items[i+1]) == "-" {
			item += "-" + items[i+2]
			i += 2
		}
		joined = append(joined, item)
	}
	return joined
}

// splitItem returns the networks and names of one item, or the item itself if it has none.
func (k Kind) splitItem(item string) []string {
	if _, err := ParseNetwork(item); err == nil || isStandardNetwork(item) {
		return []string{item}
	}
	words := SplitNetworks(item)
	if k == Hosts && !areNetworks(words) {
		words = nil
		if !strings.Contains(item, "://") { // a URL may hold commas
			words = strings.FieldsFunc(item, func(r rune) bool { return strings.ContainsRune(",，；、", r) })
		}
	}
	if len(words) == 0 {
		return []string{item}
	}
	return words
}

func areNetworks(words []string) bool {
	for _, word := range words {
		if !parseFoldedNetwork(word).IsValid() {
			return false
		}
	}
	return true
}

func (k Kind) expandNetwork(text string) ([]string, error) {
	if isStandardNetwork(text) || len(SplitNetworks(text)) == 0 {
		return []string{text}, nil
	}
	n, err := ParseNetwork(text)
	switch {
	case err != nil && k == Hosts:
		return []string{text}, nil
	case k == ScanTargets && strings.Contains(foldNetworks(text), "-"):
		return append(n.CIDRs(), listSkippedHosts(n)...), err
	}
	return n.CIDRs(), err
}

// listSkippedHosts returns the hosts of a range that a scanner would take for network and broadcast addresses.
func listSkippedHosts(n Network) []string {
	var hosts []string
	for _, p := range n.Prefixes() {
		if !p.Addr().Is4() || p.Bits() > 30 {
			continue
		}
		for _, edge := range []netip.Addr{p.Addr(), netrange.Last(p)} {
			if lastByte := edge.As4()[3]; lastByte != 0 && lastByte != 255 {
				hosts = append(hosts, edge.String())
			}
		}
	}
	return hosts
}

// normalizeRuleNetworks keeps variables, negations and nested lists. The rule language has ranges of its own.
func normalizeRuleNetworks(text string) string {
	text = strings.NewReplacer("、", ",", ";", ",", "【", "[", "】", "]").Replace(fold(text))
	text = ruleMemberPattern.ReplaceAllStringFunc(text, func(member string) string {
		words := Networks.splitItem(member)
		for i, word := range words {
			var err error
			words[i], err = AddressRange.normalizeNetwork(word)
			if err != nil {
				return member
			}
		}
		return strings.Join(words, ",")
	})
	firstMember, _, isList := strings.Cut(text, ",")
	if isList && !strings.Contains(firstMember, "[") {
		return "[" + text + "]"
	}
	return text
}
