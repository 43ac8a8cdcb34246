package limits

import (
	"slices"
	"testing"
	"time"
)

func TestLossesAndNearlyFullLimitsAreReported(t *testing.T) {
	s := NewSet(Values{Processes: 1000}, Machine{})
	var lost uint64
	accounts := Fixed{Name: "accounts", Used: 89, Max: 100}
	s.Watch(Processes, func() (int64, uint64) { return 1000, lost })
	s.Watch(BlobCache, func() (int64, uint64) { return 2 * gib, 5 })
	s.WatchFixed(func() []Fixed { return []Fixed{accounts} })
	check := func(hours int64, want ...string) {
		t.Helper()
		var got []string
		for _, w := range s.ListWarnings(time.Unix(hours*3600, 0)) {
			got = append(got, w.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("after %d hours: got %q, want %q", hours, got, want)
		}
	}
	check(0)
	lost++
	check(1, "limits.processes")
	check(24, "limits.processes")
	check(25)
	lost++
	accounts.Used++
	check(26, "limits.processes", "accounts")
}
