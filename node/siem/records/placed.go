package records

import (
	"context"
	"slices"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/api"
)

// Each calls yield for every alert from a position on, with its number (see alertNumber). It reads only the batches for
// which wanted returns true. It returns the position to continue from, even after an error.
func (r *Reader) Each(
	ctx context.Context,
	from Position,
	wanted func(*journal.Entry) bool,
	yield func(a *wire.Alert, batch *journal.Entry, number uint64),
) (Position, error) {
	w := r.walk(cursor(from), false /* back */)
	_, err := w.each(ctx, wanted, func(e *journal.Entry, _ uint64, rec *journal.Record) error {
		if a := r.decodeMatching(matcher{}, e, rec); a != nil {
			yield(a, e, w.alertNumber(e))
		}
		return nil
	})
	return Position(w.cursor()), err
}

// alertNumber returns the number of the current record of a forward walk. The lowest bit is the index of its journal,
// and the other bits are its position there.
func (w *walk) alertNumber(e *journal.Entry) uint64 {
	i := slices.Index(alertClasses[:], e.Class)
	position := w.journals[i].position - 1 // the walk is already past the current record
	return position<<1 | uint64(i)
}

// ByNumber returns an alert with its delivery state, or nil if the ledger no longer has it.
func (r *Reader) ByNumber(ctx context.Context, number uint64) (found *api.PlacedAlert, err error) {
	journalIndex, position := number&1, number>>1
	w := r.walk(cursor{position, position}, false /* back */)
	// There are two alert journals. Mark the other one as ended, so that it is not read.
	w.journals[1-journalIndex].exhausted = true
	_, err = w.each(ctx, func(*journal.Entry) bool { return true },
		func(e *journal.Entry, seq uint64, rec *journal.Record) error {
			if w.alertNumber(e) == number {
				found = r.placedAlert(e, seq, rec)
			}
			return errStopWalk
		})
	return found, err
}

// ByID is like ByNumber, but searches for the alert's ID, newest first.
func (r *Reader) ByID(ctx context.Context, id journal.ID) (found *api.PlacedAlert, err error) {
	_, err = r.walk(cursor{}, true /* back */).each(ctx, matcher{id: id}.mayMatchBatch,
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
