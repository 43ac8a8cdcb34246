package trace

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/business"
)

func TestSplit(t *testing.T) {
	for acts, want := range map[string]string{ // minute, desk, verb and session id
		"0 1 login -, 1 1 view a, 2 1 view -, 90 2 view a":  "[4]",
		"0 1 view a, 1 1 view b, 2 1 view a":                "[2 1]",
		"0 1 view -, 1 2 view -, 2 1 view -, 40 1 view -":   "[2 1 1]",
		"0 1 view -, 1 1 login -, 2 1 logout -, 3 1 view -": "[1 2 1]",
	} {
		var deeds []action
		for act := range strings.SplitSeq(acts, ",") {
			var a business.Act
			var minute, desk byte
			if _, err := fmt.Sscan(act, &minute, &desk, &a.Verb, &a.Session); err != nil {
				t.Fatal(err)
			}
			a.At, a.Address, a.Session = time.Unix(60*int64(minute), 0), netip.AddrFrom4([4]byte{10, 0, 0, desk}),
				strings.Trim(a.Session, "-")
			deeds = append(deeds, action{Act: a})
		}
		var sizes []int
		for _, s := range splitSessions(deeds) {
			sizes = append(sizes, len(s))
		}
		if fmt.Sprint(sizes) != want {
			t.Errorf("%s: %v, want %s", acts, sizes, want)
		}
	}
}
