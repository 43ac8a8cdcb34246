package scan

import (
	"slices"
	"testing"
)

func TestAPortWithGroupedDigitsIsNoList(t *testing.T) {
	for text, want := range map[string][]uint16{
		"80,443": {80, 443}, "8080.0": {8080}, "8,080": {8080}, "8,443": {8443}, "18,080": nil, "8 080": nil,
	} {
		ports, _ := plainPorts(text)
		if !slices.EqualFunc(ports, want, func(p portSpec, number uint16) bool { return p.number == number }) {
			t.Errorf("plainPorts(%q) = %v, want %v", text, ports, want)
		}
	}
}
