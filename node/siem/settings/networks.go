package settings

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"fengsui/internal/netrange"
)

// networksMax limits the number of home networks.
const networksMax = 1024

// ParseNetworks parses addresses, networks and ranges (a-b), and returns them as CIDR networks. Each text may hold
// several, and common variants of punctuation are accepted.
func ParseNetworks(texts []string) ([]string, error) {
	// Convert full-width characters and variant punctuation to ASCII, and remove the spaces around the dash of a range.
	text := width.Fold.String(strings.Join(texts, ","))
	text = strings.NewReplacer("。", ".", "~", "-", "—", "-", "–", "-", "\ufeff", "").Replace(text)
	text = strings.NewReplacer(" - ", "-", " -", "-", "- ", "-").Replace(text)
	var out []string
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;、[]", r) }
	for i, word := range strings.FieldsFunc(text, isSeparator) {
		list, problem := parsePrefixes(word)
		if problem != "" {
			return nil, fmt.Errorf("entry %d, %.60q, %s", i+1, word, problem)
		}
		for _, p := range list {
			if !slices.Contains(out, p.String()) {
				out = append(out, p.String())
			}
		}
		if len(out) > networksMax {
			return nil, fmt.Errorf("there are more than %d networks; join some", networksMax)
		}
	}
	return out, nil
}

func parsePrefixes(word string) (list []netip.Prefix, problem string) {
	const invalidMessage = "is no address, network or range; write such as 10.20.0.0/16 or 10.20.1.1-10.20.1.99"
	if p, err := netip.ParsePrefix(word); err == nil {
		list = []netip.Prefix{p.Masked()}
	} else {
		from, to, isRange := strings.Cut(word, "-")
		if !isRange {
			to = from
		}
		first, _ := netip.ParseAddr(from)
		last, _ := netip.ParseAddr(to)
		sameFamily := first.IsValid() && first.BitLen() == last.BitLen()
		hasZone := first.Zone() != "" || last.Zone() != ""
		if !sameFamily || hasZone || last.Less(first) {
			return nil, invalidMessage
		}
		list = rangeToPrefixes(first, last)
	}
	if list[0].Bits() == 0 {
		return nil, "is every address, and nothing would be outside; list the networks to protect"
	}
	return list, ""
}

// rangeToPrefixes returns the fewest networks that hold exactly the addresses from first to last.
func rangeToPrefixes(first, last netip.Addr) (list []netip.Prefix) {
	for first.IsValid() && !last.Less(first) {
		// Find the widest network that begins at first and does not extend beyond last.
		p := netip.PrefixFrom(first, 0)
		for p.Masked().Addr() != first || last.Less(netrange.Last(p)) {
			p = netip.PrefixFrom(first, p.Bits()+1)
		}
		list = append(list, p)
		first = netrange.Last(p).Next()
	}
	return list
}
