package stats

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/stats/daily"
	"fengsui/node/storage/docstore/docstoretest"
)

func TestAUnitsReportLeavesOutTheAttacksOnAnEarlierOwner(t *testing.T) {
	county := directorytest.County(t, docstoretest.New(t)) // the school has 10.1.0.0/16
	view, err := county.View()
	if err != nil {
		t.Fatal(err)
	}
	var key daily.SiteDay
	noon := key.Day.Start().Add(12 * time.Hour)
	lodger := map[string][]netip.Prefix{"lodger": {netip.MustParsePrefix("10.1.5.0/24")}}
	before, err := county.LoadOwnership(view, lodger, key.Day.Start())
	if err == nil {
		err = county.SaveHandovers(t.Context(), before)
	}
	unit, errUnit := NewUnit(view, "school")
	if err != nil || errUnit != nil {
		t.Fatal(err, errUnit)
	}
	if unit.Handovers, err = county.LoadOwnership(view, nil, noon); err != nil {
		t.Fatal(err)
	}
	counted := tally{Counter: &Counter{}, unit: unit}
	for hour, want := range map[time.Duration]bool{11: false, 13: true} {
		victim := netip.MustParseAddr("10.1.5.1")
		attack := daily.Attack{Victim: victim, Flags: daily.FromOutside, Last: hour * time.Hour}
		if counted.isOutsideAttack(key, &attack) != want || counted.concernsOnlyUnit(key.Day, &attack) != want {
			t.Errorf("the attack at %d o'clock: want counted = %t", hour, want)
		}
	}
}
