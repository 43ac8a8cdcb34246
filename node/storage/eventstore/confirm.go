package eventstore

import (
	"context"
	"fmt"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/timeutil"
)

// maxResends is how often events are sent again before an engine that keeps others is taken to drop them for good.
const maxResends = 3

// eventSpan tells a search where to look for some events.
type eventSpan struct {
	first, last uint64 // sequence numbers
	earliest    time.Time
}

func (s *eventSpan) add(b *event.Batch) {
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		if s.earliest.IsZero() {
			s.first, s.earliest = e.Sequence, time.Now()
		}
		s.last = e.Sequence
		// An event is stored under its own time, that of its arrival, or the present.
		s.earliest = timeutil.Earlier(s.earliest, e.When())
		if e.Ingest != 0 {
			s.earliest = timeutil.Earlier(s.earliest, time.Unix(0, e.Ingest))
		}
	}
}

// confirmFound returns an error unless a search finds the events of a group, or they are given up and counted as refused.
func (f *feeder) confirmFound(ctx context.Context, group *batchGroup) error {
	span := group.span
	want := group.stored
	if f.resends >= maxResends {
		want = 0
		// The events after it show whether the engine keeps any.
		later, err := f.CountFound(ctx, f.class, span.first, f.unsettled[len(f.unsettled)-1].span.last, 1, span.earliest)
		if err != nil {
			return fmt.Errorf("ask the store what it has: %w", err)
		}
		if later == 0 {
			return fmt.Errorf("the store has accepted %d events, but finds only %d of them", group.stored, 0)
		}
	}
	found, err := f.CountFound(ctx, f.class, span.first, span.last, want, span.earliest)
	if err != nil {
		return fmt.Errorf("ask the store what it has: %w", err)
	}
	if found < want {
		f.resends++
		return fmt.Errorf("the store has accepted %d events, but finds only %d of them", group.stored, found)
	}
	f.resends = 0
	if dropped := group.stored - min(found, group.stored); dropped > 0 {
		group.stored -= dropped
		group.refused += dropped
		if f.Losses != nil {
			f.Losses.RecordMissed(f.class, span.earliest, span.last+1, dropped)
		}
	}
	f.setError(nil)
	return nil
}
