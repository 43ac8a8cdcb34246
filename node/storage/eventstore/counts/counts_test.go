package counts

import (
	"context"
	"slices"
	"testing"
	"time"
)

// held is a store: the day of each sequence number.
type held map[uint64]string

func (h held) Count(_ context.Context, _ string, first, next uint64) (map[string]uint64, error) {
	days := map[string]uint64{}
	for n, name := range h {
		if n >= first && n < next {
			days[name]++
		}
	}
	return days, nil
}

func TestLossesAreFoundAndOtherChangesAreNot(t *testing.T) {
	const old, today = "20251201", "20260601"
	dir, now := t.TempDir(), time.Date(2026, 6, 1, 8, 0, 0, 0, time.UTC)
	store := held{2: old, 3: old, 4: today, 5: today} // 1 expired before counting began
	r := Record{Retention: 184 * day, Mark: Mark{4, 3, now}}
	check := func(what string, next, stored uint64, want ...Gap) {
		t.Helper()
		now = now.Add(time.Hour)
		for _, err := range []error{
			r.Advance(t.Context(), store, Mark{next, stored, now}),
			r.Recount(t.Context(), store, now),
			r.Save(dir),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		var err error
		if r, err = Load(dir); err != nil {
			t.Fatal(err)
		}
		if got, err := r.Gaps(dir, now); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v (%v)", what, got, want, err)
		}
	}
	check("after an upgrade", 6, 5)
	delete(store, 2)
	check("lost in a merge", 6, 5, Gap{old, 2, 1})
	store[2] = old
	check("restored", 6, 5)
	store[6], store[9] = today, today // 9 is not acknowledged yet
	check("never stored", 8, 7, Gap{today, 4, 3})
	if err := r.Accept(dir); err != nil {
		t.Fatal(err)
	}
	check("accepted", 8, 7)
	delete(store, 4)
	check("a further loss", 8, 7, Gap{today, 3, 2})
	store[4], now = today, now.Add(3*day)
	delete(store, 2)
	delete(store, 3)
	check("expired", 8, 7)
	check("a new journal", 1, 0)
}

func TestALossKeepsItsPeriod(t *testing.T) {
	midnight := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	r := Record{Retention: 184 * day, Mark: Mark{1, 0, midnight.Add(-time.Hour)}}
	want := []Loss{{From: midnight.Add(-time.Hour - time.Minute), Until: midnight.Add(day), Events: 3}}
	// The events were lost before their first count, so they may be of the day before. The second mark is of a new journal.
	for _, mark := range []Mark{{4, 3, midnight}, {1000, 0, midnight.Add(time.Hour)}} {
		if err := r.Advance(t.Context(), held{}, mark); err != nil {
			t.Fatal(err)
		}
		if got := r.ListLosses(mark.At); !slices.Equal(got, want) {
			t.Errorf("at %v: got %v, want %v", mark, got, want)
		}
	}
	if got := r.ListLosses(midnight.Add(186 * day)); got != nil {
		t.Errorf("got %v after the retention, want none", got)
	}
}
