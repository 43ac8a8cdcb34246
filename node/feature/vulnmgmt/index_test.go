package vulnmgmt

import (
	"slices"
	"testing"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
)

func TestOneCountyLeavesRoomForTheNext(t *testing.T) {
	x := index{site: "440000", belowCount: vulnerabilitiesMax - 100, countBySite: map[identity.Site]int{}}
	f := func(site identity.Site, host string, lines, want int) {
		t.Helper()
		s := hostRecord{
			Entries: slices.Repeat([]entry{
				{Definition: Definition{Kind: KindSoftware}, tracking: tracking{ID: "abcdefghijklmnop"}},
			}, lines),
		}
		if kept := lines - x.put(lwwstore.Item[hostRecord]{Origin: site, Key: host, Value: s}); kept != want {
			t.Errorf("%s keeps %d of %s, want %d", site, kept, host, want)
		}
	}
	f("440106", "a", 100, 50)
	f("440106", "a", 100, 50)
	f("440105", "a", 10, 10)
	f("440106", "b", 100, 0)
}
