package settings

import (
	"fmt"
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
		network, err := uservalue.ParseNetwork(word)
		if err != nil {
			return nil, fmt.Errorf("entry %d, %.60q, is no address, network or range; write such as 10.20.0.0/16 or 10.20.1.1-10.20.1.99",
				i+1, word)
		}
		if network.Prefix().Bits() == 0 {
			// The API has split ranges into networks by now, so a position would not be the one that was typed.
			return nil, fmt.Errorf("%.60q is every address, and nothing would be outside; list the networks to protect", word)
		}
		for _, p := range network.Prefixes() {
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
