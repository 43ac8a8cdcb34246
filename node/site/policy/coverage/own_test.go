package coverage

import (
	"net/netip"
	"testing"

	"fengsui/internal/netrange"
	"fengsui/node/site/policy"
)

func TestListOwn(t *testing.T) {
	registered := []Registered{
		{Prefix: netip.MustParsePrefix("59.200.1.0/24"), Site: "440100"}, {Prefix: netip.MustParsePrefix("59.200.2.0/24"), Site: "440106"},
	}
	for home, addresses := range map[string]map[string]bool{
		"any": {"10.1.1.1": true, "203.0.113.9": false, "59.200.1.1": true, "59.200.2.1": false},
		"[10.0.0.0/8,!10.9.0.0/16,203.0.113.5-203.0.113.9,2001:db8::/32]": {
			"10.8.255.255": true, "10.9.0.0": false, "10.9.255.255": false, "10.10.0.0": true, "192.168.0.1": false,
			"203.0.113.9": true, "203.0.113.10": false, "2001:db8::1": true,
		},
	} {
		own := policy.NewProtectedSet(New(Config{Site: "440100", HomeNet: home, Registered: registered}).ListOwn())
		for address, want := range addresses {
			if got := own.Find(netrange.Parse(address)) != nil; got != want {
				t.Errorf("home %s: %s is own = %v, want %v", home, address, got, want)
			}
		}
	}
}
