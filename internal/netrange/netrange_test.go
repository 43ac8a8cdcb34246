package netrange

import (
	"net/netip"
	"testing"
)

func TestLast(t *testing.T) {
	for network, want := range map[string]string{
		"10.1.0.0/20": "10.1.15.255", "10.1.2.3/32": "10.1.2.3", "0.0.0.0/0": "255.255.255.255",
		"2001:db8::/110": "2001:db8::3:ffff",
	} {
		if got := Last(netip.MustParsePrefix(network)); got.String() != want {
			t.Errorf("Last(%s) = %s, want %s", network, got, want)
		}
	}
}

func TestMappedAddressIsFormattedAsIPv4(t *testing.T) {
	for text, want := range map[string]string{"::ffff:10.1.2.3": "10.1.2.3", "10.0.0.0/8": "10.0.0.0/8", "::1": "::1"} {
		if got := Format(ParseUnmapped(text)); got != want {
			t.Errorf("%q is formatted as %s, want %s", text, got, want)
		}
	}
}

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"10.1.2.3": "10.1.2.3/32", "10.1.2.3/8": "10.1.2.3/8", "::1": "::1/128", "10.1.2": "invalid Prefix",
	} {
		if got := Parse(text); got.String() != want {
			t.Errorf("Parse(%q) = %s, want %s", text, got, want)
		}
	}
}
