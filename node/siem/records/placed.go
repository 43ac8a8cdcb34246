package records

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/storage/archiver"
)

// Each calls yield for every alert from a position on, with the alert's batch and number (see alertNumber). It reads
// only the batches that were received since the given time, and for which wanted returns true. It returns the position
// to continue from, even after an error.
func (r *Reader) Each(
	ctx context.Context,
	from Position,
	since time.Time,
	wanted func(*journal.Entry) bool,
	yield func(a *wire.Alert, batch *journal.Entry, number uint64),
) (Position, error) {
	w := r.walk(cursor(from), false /* back */).only(archiver.Selection{ReceivedSince: since})
	shouldRead := func(e *journal.Entry) bool { return !e.ReceivedTime().Before(since) && wanted(e) }
	_, err := w.each(ctx, shouldRead, func(e *journal.Entry, _ uint64, rec *journal.Record) error {
		// An empty matcher accepts every alert.
		if a := r.decodeMatching(matcher{}, e, rec); a != nil {
			yield(a, e, w.alertNumber(e))
		}
		return nil
	})
	return Position(w.cursor()), err
}

// alertNumber returns a number that identifies the current record of a forward walk. Alerts are stored in two journals,
// one for each of alertClasses. The lowest bit of the number is the index of the record's journal, and the other bits
// are the record's position in that journal.
func (w *walk) alertNumber(e *journal.Entry) uint64 {
	i := slices.Index(alertClasses[:], e.Class)
	position := w.journals[i].position - 1 // the walk is already past the current record
	return position<<1 | uint64(i)
}

// ByNumber returns the alert with the given number (see alertNumber), or nil if the ledger no longer has it. The result
// includes when the alert was committed, and whether the parent site has received it.
func (r *Reader) ByNumber(ctx context.Context, number uint64) (found *api.PlacedAlert, err error) {
	journalIndex, position := number&1, number>>1
	w := r.walk(cursor{position, position}, false /* back */)
	// Mark the other of the two journals as ended, so that it is not read.
	w.journals[1-journalIndex].exhausted = true
	_, err = w.each(ctx, func(*journal.Entry) bool { return true },
		func(e *journal.Entry, seq uint64, rec *journal.Record) error {
			// Only the first record is examined. If it has another number, the requested alert is no longer stored.
			if w.alertNumber(e) == number {
				found = r.placedAlert(e, seq, rec)
			}
			return errStopWalk
		})
	return found, err
}

// ByID is like ByNumber, but searches for the alert's ID, newest first.
func (r *Reader) ByID(ctx context.Context, id journal.ID) (found *api.PlacedAlert, err error) {
	m := matcher{id: id}
	_, err = r.walk(cursor{}, true /* back */).only(m.selection()).each(ctx, m.mayMatchBatch,
		func(e *journal.Entry, seq uint64, rec *journal.Record) error {
			if rec.ID != id {
				return nil
			}
			found = r.placedAlert(e, seq, rec)
			return errStopWalk
		})
	return found, err
}

func (r *Reader) placedAlert(e *journal.Entry, seq uint64, rec *journal.Record) *api.PlacedAlert {
	a := r.decodeMatching(matcher{}, e, rec)
	if a == nil {
		return nil
	}
	return &api.PlacedAlert{
		Alert:     apiAlert(a, e, seq, rec),
		Committed: e.IngestTime().UTC(),
		Delivered: r.isDelivered(e),
	}
}
