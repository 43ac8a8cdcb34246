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

// resender collects events from the journal, the node's write-ahead log, and sends those that one replica of the event
// store lacks. It is part of a round, which is one check of the replicas for one class of events.
type resender struct {
	*round
	target  *storeCopy
	batch   event.Batch
	span    victorialogs.Span // the smallest span that covers the batch
	missing event.Batch
	sent    uint64
}

// resendFromJournal sends target the events that it lacks, provided that the journal still has them. It considers only
// the sequence numbers from span.First to before span.Next, and only the hours for which wanted returns true.
func (r *round) resendFromJournal(
	ctx context.Context, target *storeCopy, span victorialogs.Span, wanted func(hour string) bool,
) (sent uint64, err error) {
	reader, err := r.Journal.Reader(wal.ReaderConfig{Class: &r.class})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	noWait, cancel := context.WithCancel(ctx)
	cancel() // with a canceled context the reader returns the available events without waiting for more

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
			// at is the timestamp under which the event was stored. storable is false if the event has become too old
			// to be written under that timestamp again.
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

func (r *resender) add(e *event.Event, storedAt time.Time) {
	if r.batch.Len() == 0 {
		r.span = victorialogs.Span{Class: r.class, Node: r.Node, First: e.Sequence, Start: storedAt}
	}
	r.span.Next = e.Sequence + 1
	r.include(storedAt)
	if e.Time > 0 { // if the node's clock was wrong, the store may hold the event under the event's own time instead
		r.include(time.Unix(0, e.Time))
	}
	r.batch.Add(e)
}

// include widens the time range in which the batch is looked up.
func (r *resender) include(at time.Time) {
	if at.Before(r.span.Start) {
		r.span.Start = at
	}
	if !at.Before(r.span.End) {
		r.span.End = at.Add(time.Nanosecond)
	}
}

func (r *resender) send(ctx context.Context) error {
	if r.batch.Len() == 0 {
		return nil
	}
	held, err := r.target.store.Sequences(ctx, r.span)
	if err != nil {
		return err
	}
	r.missing.Reset()
	var e event.Event
	for i := range r.batch.Len() {
		r.batch.Event(i, &e)
		if !held[e.Sequence] {
			r.missing.Add(&e)
		}
	}
	r.batch.Reset()
	if r.missing.Len() == 0 {
		return nil
	}
	r.sent += uint64(r.missing.Len())
	return r.Pump.InsertInto(ctx, r.target.store, r.class, &r.missing)
}
