package settings

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
)

// networksMax limits the number of home networks.
const networksMax = 1024

// ParseNetworks parses addresses, networks and ranges (a-b), and returns them as CIDR networks. Each text may hold
// several, and common variants of punctuation are accepted.
func ParseNetworks(texts []string) ([]string, error) {
	var out []string
	for i, word := range uservalue.SplitNetworks(strings.Join(texts, ",")) {
		list, problem := readHomeNetwork(word)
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

func readHomeNetwork(word string) (list []netip.Prefix, problem string) {
	network, err := uservalue.ParseNetwork(word)
	switch {
	case err != nil:
		return nil, "is no address, network or range; write such as 10.20.0.0/16 or 10.20.1.1-10.20.1.99"
	case network.Prefix().Bits() == 0:
		return nil, "is every address, and nothing would be outside; list the networks to protect"
	}
	return network.Prefixes(), ""
}
