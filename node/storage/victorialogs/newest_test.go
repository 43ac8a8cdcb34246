package victorialogs_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// rareWords match one line of searchLine in about 650, spread over the whole store.
const rareWords = "host.name:=host6 source.port:<4600"

func collectTimes(tb testing.TB, search func(show func(victorialogs.Row) error) error) []int64 {
	tb.Helper()
	var times []int64
	err := search(func(row victorialogs.Row) error {
		at, err := time.Parse(time.RFC3339Nano, row.Get("_time"))
		times = append(times, at.UnixNano())
		return err
	})
	if err != nil {
		tb.Fatal(err)
	}
	slices.Sort(times)
	return times
}

func newestTimes(tb testing.TB, s *victorialogs.Store, q victorialogs.Query) []int64 {
	return collectTimes(tb, func(show func(victorialogs.Row) error) error {
		return s.Newest(tb.Context(), event.ClassLog, q, show)
	})
}

func queryTimes(tb testing.TB, s *victorialogs.Store, q victorialogs.Query) []int64 {
	return collectTimes(tb, func(show func(victorialogs.Row) error) error {
		return s.Query(tb.Context(), event.ClassLog, q, show)
	})
}

// countRowsRead returns how many rows the engine has read for all queries so far. The engine caches its metrics, so
// this sends queries that read nothing until one of them shows.
func countRowsRead(tb testing.TB, s *victorialogs.Store) float64 {
	tb.Helper()
	metric := func(suffix string) float64 {
		// It is absent before the first query.
		value, _ := s.Metric(tb.Context(), event.ClassLog, "vl_storage_per_query_processed_rows_"+suffix)
		return value
	}
	cached := metric("count")
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); <-tick.C {
		queryTimes(tb, s, victorialogs.Query{Query: "*", End: time.Unix(1, 0)})
		if metric("count") != cached {
			return metric("sum")
		}
	}
	tb.Fatal("the engine's metrics do not count queries")
	return 0
}

func TestNewestReturnsTheLastRowsOfAllMatches(t *testing.T) {
	s := searchStore(t, t.TempDir(), 3000)
	middle := began().Add(30 * time.Minute)
	for _, typed := range []string{"*", "登录失败", "mimikatz", "nowhere", "host7", rareWords} {
		for _, bounds := range [][2]time.Time{{}, {middle, {}}, {{}, middle}} {
			q := searchQuery(t, typed)
			q.Start, q.End = bounds[0], bounds[1]
			all := queryTimes(t, s, q)
			for _, limit := range []int{1, 7, 59, 60, 61} { // host7 has 60 lines
				q.Limit = limit
				want := all[max(len(all)-limit, 0):]
				if got := newestTimes(t, s, q); !slices.Equal(got, want) {
					t.Errorf("%s within %v, limit %d: got %v, want %v", typed, bounds, limit, got, want)
				}
			}
		}
	}
}

func TestNewestReadsTheStoreAtMostThreeTimes(t *testing.T) {
	const lines = 60_000
	s := searchStore(t, t.TempDir(), lines)
	q := searchQuery(t, rareWords)
	q.Limit = 30

	before := countRowsRead(t, s)
	got := newestTimes(t, s, q)
	between := countRowsRead(t, s)
	want := queryTimes(t, s, q)
	after := countRowsRead(t, s)

	passes := (between - before) / lines
	t.Logf("passes over the store: %.1f, and %.1f by the engine's own search", passes, (after-between)/lines)
	if len(got) != q.Limit || !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if passes <= 0 || passes > 3 {
		t.Errorf("%.1f passes over the store, want up to 3", passes)
	}
}

// BenchmarkNewestGrowth asks for 100 rows of a filter that has a third of a page in the small store and three pages in
// the large one.
func BenchmarkNewestGrowth(b *testing.B) {
	for _, lines := range []int{20_000, 200_000} {
		s := searchStore(b, b.TempDir(), lines)
		q := searchQuery(b, rareWords)
		q.Limit = 100
		measure := func(name string, search func(testing.TB, *victorialogs.Store, victorialogs.Query) []int64) {
			b.Run(fmt.Sprintf("%d/%s", lines, name), func(b *testing.B) {
				before := countRowsRead(b, s)
				for b.Loop() {
					search(b, s, q)
				}
				b.ReportMetric((countRowsRead(b, s)-before)/float64(b.N*lines), "passes/op")
			})
		}
		measure("newest", newestTimes)
		measure("engine", queryTimes)
	}
}
