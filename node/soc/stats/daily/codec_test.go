package daily

import (
	"net/netip"
	"reflect"
	"slices"
	"testing"
	"time"
)

func newSampleDay() (Totals, []group) {
	totals := Totals{
		ByCategory: []AlertCount{{AlertKey{Level: 1, Category: "scan", Unit: "教育局"}, 3}},
		ByHour:     []AlertCount{{AlertKey{Level: 4, Hour: 23, Unit: "教育局"}, 3}},
		Levels:     [4]int64{1, 2, 3, 4}, Kinds: map[string]int64{"scan": 5},
		Hits: 6, Unassigned: 7, ActedOn: 8, WaitSeconds: 9, FurtherSteps: 5, HasInexactGroups: true, HasDetections: true,
		streams: map[Stream]sequenceRange{{Epoch: 2, Class: "alarm"}: {10, 11}},
	}
	attack := Attack{
		Attacker: netip.MustParseAddr("2001:db8::1"), Kind: "scan", Hits: 300, Level: 2, Flags: FromOutside | actedOn,
		Last: time.Hour, Host: "web", VLAN: 12,
	}
	step := group{Attack: Attack{Level: 1, Flags: exploitStep}, cves: "CVE-2020-1472"}
	return totals, []group{step, {Attack: attack, digest: [10]byte{9: 1}, first: time.Minute, waitSeconds: 13}}
}

func TestADayIsReadAsItWasWrittenOrNotAtAll(t *testing.T) {
	totals, groups := newSampleDay()
	data := encodeGroups(&totals, groups)
	gotTotals, gotGroups, err := decodeGroups(data, 0)
	if err != nil || !reflect.DeepEqual(gotTotals, totals) || !slices.Equal(gotGroups, groups) {
		t.Errorf("got %+v, %+v, %v; want %+v, %+v", gotTotals, gotGroups, err, totals, groups)
	}
	for size := range data {
		if _, _, err := decodeGroups(data[:size], 0); err == nil {
			t.Errorf("got no error for %d of %d bytes, want one", size, len(data))
		}
	}
}

func FuzzDecodeGroups(f *testing.F) {
	totals, groups := newSampleDay()
	f.Add(encodeGroups(&totals, groups))
	f.Fuzz(func(t *testing.T, data []byte) {
		base, groups, err := decodeGroups(data, 0)
		if err != nil {
			return
		}
		day := &tally{base: base, groups: groups}
		if _, err := decodeTotals(encodeTotals(day.sumUp(wholeDay))); err != nil {
			t.Errorf("decodeTotals() = %v, want the totals of the groups", err)
		}
		if err := decodeAttacks(day.encodeAttacks(wholeDay, true), func(*Attack) {}); err != nil {
			t.Errorf("decodeAttacks() = %v, want the attacks of the groups", err)
		}
	})
}
