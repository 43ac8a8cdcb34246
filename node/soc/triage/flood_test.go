package triage

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

const floodGroups = 1000

// floodedOffice has room for a tenth of its groups, and counts what it asks of the event store.
type floodedOffice struct {
	*office
	partsRead, counts int
}

func newFloodedOffice(t *testing.T, level int) *floodedOffice {
	o := &floodedOffice{office: newOffice(t)}
	o.hasStore = true
	o.recent.maxGroups = floodGroups / 10
	o.older.maxParts = floodGroups / 13
	o.older.alerts = o
	o.older.countStored = o.CountStored
	o.cfg.CountStored = o.CountStored
	for i := range floodGroups {
		o.raise(county, level, fmt.Sprintf("58.0.%d.%d", i/256, i%256))
		<-time.After(time.Second)
	}
	return o
}

func (o *floodedOffice) Stored(
	ctx context.Context, s Selection, from, to time.Time, limit int, emit func(*Group),
) error {
	err := o.office.Stored(ctx, s, from, to, limit, func(g *Group) {
		if ctx.Err() == nil && (s.MaxLevel == 0 || g.Level <= s.MaxLevel) {
			o.partsRead++
			emit(g)
		}
	})
	if err != nil {
		return err
	}
	return ctx.Err()
}

func (o *floodedOffice) CountStored(_ context.Context, _ Scope, from, to time.Time) (count int, _ error) {
	o.counts++
	for _, g := range o.alerts {
		if !g.Last.Before(from) && (to.IsZero() || g.Last.Before(to)) {
			count++
		}
	}
	return count, nil
}

func TestAFloodIsCountedWithoutReadingItAgain(t *testing.T) {
	for _, level := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			o := newFloodedOffice(t, level)
			for range 3 {
				got := must(o.List(t.Context(), chen, Filter{Limit: 1}))
				if got.Total != floodGroups || !got.TotalComplete || got.Partial.IsZero() {
					t.Errorf("level %d: total %d, complete %t, partial %s; want all %d counted, and the list partial",
						level, got.Total, got.TotalComplete, got.Partial, floodGroups)
				}
				<-time.After(time.Second)
			}
			open := must(o.List(t.Context(), chen, Filter{Limit: 1, States: []string{"open"}}))
			if open.TotalComplete || open.Partial.IsZero() {
				t.Errorf("level %d: the total of %d open groups is given as complete", level, open.Total)
			}
			if o.partsRead > 0 || o.counts != 1 {
				t.Errorf("level %d: %d groups were read and %d counts made, want 0 and 1", level, o.partsRead, o.counts)
			}
		})
	}
}

func TestEveryGroupOfAFloodIsReachedByAnEarlierEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFloodedOffice(t, 3)
		seen := map[ID]bool{}
		filter := Filter{Limit: floodGroups}
		for range floodGroups {
			listing := must(o.List(t.Context(), chen, filter))
			for _, g := range listing.Groups {
				seen[g.ID] = true
			}
			if listing.Partial.IsZero() {
				break
			}
			filter.To = listing.Partial.Add(time.Millisecond)
		}
		if len(seen) != floodGroups {
			t.Errorf("reached %d groups, want %d", len(seen), floodGroups)
		}
	})
}

func TestASearchOfAFloodStopsWhenItHasNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFloodedOffice(t, 3)
		// Memory has only the newest groups, which come from another network.
		got := must(o.List(t.Context(), chen, Filter{Limit: 1, Source: "58.0.2.0/24"}))
		if got.Total != o.older.maxParts || got.Partial.IsZero() {
			t.Errorf("got %d groups, partial before %s; want %d, and partial", got.Total, got.Partial, o.older.maxParts)
		}
		if o.partsRead > floodGroups/2 {
			t.Errorf("%d groups were read, want at most %d", o.partsRead, floodGroups/2)
		}
	})
}
