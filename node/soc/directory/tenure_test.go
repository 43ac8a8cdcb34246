package directory_test

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore/docstoretest"
)

func TestAnAddressBelongsToItsOwnerOfTheTime(t *testing.T) {
	docs := docstoretest.New(t)
	start := time.Now()
	hour := func(n int) time.Time { return start.Add(time.Duration(n) * time.Hour) }
	// Each call has a new service, which knows only what the ledger holds.
	assign := func(at time.Time, groupByNetwork map[string]string) *directory.Ownership {
		svc := directorytest.Empty(docs, "440106")
		networks := map[string][]netip.Prefix{}
		for network, group := range groupByNetwork {
			networks[group] = append(networks[group], netip.MustParsePrefix(network))
		}
		ownership, err := svc.LoadOwnership(new(directory.View), networks, at)
		if err == nil {
			err = svc.SaveHandovers(t.Context(), ownership)
		}
		if err != nil {
			t.Fatal(err)
		}
		return ownership
	}
	assign(hour(1), map[string]string{"10.1.0.0/16": "a", "10.2.0.0/16": "a"})
	assign(hour(3), map[string]string{"10.1.0.0/16": "a", "10.1.5.0/24": "b"})
	last := map[string]string{"10.1.0.0/16": "c", "10.1.5.0/24": "b", "10.2.0.0/16": "c"}
	unsaved, saved := assign(hour(5), last), assign(hour(7), last)
	if !saved.Equal(unsaved) {
		t.Error("the owners differ once they are stored")
	}
	for address, owners := range map[string][]string{ // in the hours 0, 2, 4 and 6
		"10.1.0.1": {"a", "a", "a", "c"},
		"10.1.5.1": {"a", "a", "b", "b"},
		"10.2.0.1": {"a", "a", "c", "c"},
	} {
		addr := netip.MustParseAddr(address)
		for i, group := range owners {
			if got := saved.OwnersAt(addr, hour(2*i)); !slices.Equal(got, []directory.Owner{{Group: group}}) {
				t.Errorf("OwnersAt(%s, hour %d) = %v, want %s", addr, 2*i, got, group)
			}
			if got, want := saved.HasChangedHands(addr, hour(2*i)), group != owners[3]; got != want {
				t.Errorf("HasChangedHands(%s, hour %d) = %t, want %t", addr, 2*i, got, want)
			}
		}
	}

	for i := range 40 {
		saved = assign(hour(10+i), map[string]string{"10.1.0.0/16": []string{"d", "e"}[i%2]})
	}
	if saved.BelongedToAny(netip.MustParseAddr("10.1.0.1"), hour(2), []directory.Owner{{Group: "d"}, {Group: "e"}}) {
		t.Error("a later owner gets the time of a forgotten one")
	}
}
