package feed

import (
	"slices"
	"testing"
	"time"

	"fengsui/node/storage/victorialogs"
)

func TestAFloodIsReadInPortionsThatFitTheEngine(t *testing.T) {
	const groups, maxSorted = 50_000, 6000
	from := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	for _, interval := range []time.Duration{30 * time.Second, time.Second, time.Millisecond, 0} {
		times := make([]time.Time, groups)
		for i := range times {
			times[i] = from.Add(50*time.Hour + time.Duration(i)*interval)
		}
		got := 0
		err := readInPortions(from, from.AddDate(0, 1, 0), 2*groups, func(start, end time.Time, _ int) (int, error) {
			first, _ := slices.BinarySearchFunc(times, start, time.Time.Compare)
			last, _ := slices.BinarySearchFunc(times, end, time.Time.Compare)
			if last-first > maxSorted {
				return 0, &victorialogs.QueryError{Text: "cannot calculate [sort], since it requires more than 12MB of memory"}
			}
			got += last - first
			return last - first, nil
		})
		switch {
		case interval == 0 && err == nil:
			t.Errorf("groups of one moment: got %d of them, want the engine's error", got)
		case interval > 0 && (err != nil || got != groups):
			t.Errorf("a group every %v: got %d and error %v, want %d", interval, got, err, groups)
		}
	}
}
