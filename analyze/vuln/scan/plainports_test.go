package scan

import "testing"

func TestAPortWithGroupedDigitsIsNoList(t *testing.T) {
	for text, want := range map[string]bool{"80,443": true, "8080.0": true, "8,080": false, "8 080": false} {
		if _, got := plainPorts(text); got != want {
			t.Errorf("%q is understood: %t, want %t", text, got, want)
		}
	}
}
