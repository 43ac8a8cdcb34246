package refill

import (
	"context"
	"errors"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/victorialogs"
)

// Events from the journal are looked up and sent in batches of at most these sizes.
const (
	maxBatchEvents = 20_000
	maxBatchBytes  = 4 << 20
)

// resender collects events of the journal, and sends those that a copy lacks.
type resender struct {
	*round
	target  *replica
	batch   event.Batch
	span    victorialogs.Span // the smallest that holds the batch
	missing event.Batch
	sent    uint64
}

// resendFromJournal gives a target the events of a span that it lacks in the wanted hours, as far as the journal has them.
func (r *round) resendFromJournal(ctx context.Context, target *replica, span victorialogs.Span, wanted func(hour string) bool) (sent uint64, err error) {
	reader, err := r.Journal.Reader(wal.ReaderConfig{Class: &r.class})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	noWait, cancel := context.WithCancel(ctx)
	cancel() // with an ended context the reader returns what is there, and does not wait for more

	s := &resender{round: r, target: target}
	isWanted := map[int64]bool{} // by hour since 1970
	var read event.Batch
	var e event.Event
	for position := (wal.Position{}); position.Next < span.Next && ctx.Err() == nil; {
		position, err = reader.Next(noWait, &read)
		if errors.Is(err, context.Canceled) {
			break
		}
		if err != nil {
			return s.sent, err
		}
		now := r.Clock.Now()
		for i := range read.Len() {
			read.Event(i, &e)
			at, storable := target.store.StoredTime(r.class, &e, now)
			if !storable || e.Sequence < span.First || e.Sequence >= span.Next {
				continue
			}
			hour := at.Unix() / 3600
			if _, known := isWanted[hour]; !known {
				isWanted[hour] = wanted(at.UTC().Format(victorialogs.HourLayout))
			}
			if isWanted[hour] {
				s.add(&e, at)
			}
		}
		if s.batch.Len() >= maxBatchEvents || s.batch.Size() >= maxBatchBytes {
			if err := s.send(ctx); err != nil {
				return s.sent, err
			}
		}
	}
	err = errors.Join(s.send(ctx), ctx.Err())
	return s.sent, err
}

func (s *resender) add(e *event.Event, storedAt time.Time) {
	if s.batch.Len() == 0 {
		s.span = victorialogs.Span{Class: s.class, Node: s.Node, First: e.Sequence, Start: storedAt}
	}
	s.span.Next = e.Sequence + 1
	s.include(storedAt)
	if e.Time > 0 { // an event that was stored while the clock was wrong may lie at its own time
		s.include(time.Unix(0, e.Time))
	}
	s.batch.Add(e)
}

// include widens the time range in which the batch is looked up.
func (s *resender) include(at time.Time) {
	if at.Before(s.span.Start) {
		s.span.Start = at
	}
	if !at.Before(s.span.End) {
		s.span.End = at.Add(time.Nanosecond)
	}
}

func (s *resender) send(ctx context.Context) error {
	if s.batch.Len() == 0 {
		return nil
	}
	held, err := s.target.store.Sequences(ctx, s.span)
	if err != nil {
		return err
	}
	s.missing.Reset()
	var e event.Event
	for i := range s.batch.Len() {
		s.batch.Event(i, &e)
		if !held[e.Sequence] {
			s.missing.Add(&e)
		}
	}
	s.batch.Reset()
	if s.missing.Len() == 0 {
		return nil
	}
	s.sent += uint64(s.missing.Len())
	return s.Pump.Offer(ctx, s.target.store, s.class, &s.missing)
}
