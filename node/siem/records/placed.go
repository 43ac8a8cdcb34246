package records

import (
	"context"
	"slices"

	"fengsui/cascade/journal"
	"fengsui/node/api"
)

// ByNumber returns the alert with the given number (see [NumberOf]), or nil if the ledger no longer has it. The result
// includes when the alert was committed, and whether the parent site has received it.
func (r *Reader) ByNumber(ctx context.Context, number uint64) (found *api.PlacedAlert, err error) {
	err = r.walkNumbers(ctx, []uint64{number}, func(_ uint64, e *journal.Entry, seq uint64, rec *journal.Record) {
		found = r.placedAlert(e, seq, rec)
	})
	return found, err
}

// EachNumbered calls found for those alerts with the given numbers (see [NumberOf]) that the ledger still has.
func (r *Reader) EachNumbered(ctx context.Context, numbers []uint64, found func(number uint64, alert *Found)) error {
	m, err := parseMatcher("*")
	if err != nil {
		return err
	}
	return r.walkNumbers(ctx, numbers, func(number uint64, e *journal.Entry, _ uint64, rec *journal.Record) {
		if a := r.decodeMatching(m, e, rec); a != nil {
			found(number, &Found{ID: rec.ID, At: rec.At, Type: rec.Type, record: rec, entry: e, alert: a, matcher: m})
		}
	})
}

// walkGapMax is the greatest difference between two alert numbers across which reading on is faster than seeking.
const walkGapMax = 128

// walkNumbers calls yield for each stored record that has one of the numbers.
func (r *Reader) walkNumbers(
	ctx context.Context, numbers []uint64, yield func(number uint64, e *journal.Entry, seq uint64, rec *journal.Record),
) error {
	for journalIndex := range uint64(len(alertClasses)) {
		wanted := slices.DeleteFunc(slices.Sorted(slices.Values(numbers)), func(n uint64) bool { return n&1 != journalIndex })
		for len(wanted) > 0 {
			position := wanted[0] >> 1
			w := r.walk(Position{position, position}, false /* back */)
			// Mark the other of the two journals as ended, so that it is not read.
			w.journals[1-journalIndex].exhausted = true
			isAtEnd, err := w.each(ctx, func(*journal.Entry) bool { return true },
				func(e *journal.Entry, seq uint64, rec *journal.Record) error {
					// A number that the walk has passed over is no longer stored.
					current := NumberOf(e, int(seq-e.First))
					for ; len(wanted) > 0 && wanted[0] <= current; wanted = wanted[1:] {
						if wanted[0] == current {
							yield(current, e, seq, rec)
						}
					}
					if len(wanted) == 0 || wanted[0]-current > walkGapMax {
						return errStopWalk
					}
					return nil
				})
			if err != nil {
				return err
			}
			if isAtEnd {
				break
			}
		}
	}
	return nil
}

// ByID is like ByNumber, but searches for the alert's ID, newest first.
func (r *Reader) ByID(ctx context.Context, id journal.ID) (found *api.PlacedAlert, err error) {
	m := matcher{id: id}
	_, err = r.walk(Position{}, true /* back */).only(m.selection()).each(ctx, m.mayMatchBatch,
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
	hasLeft := r.isDelivered(e)
	return &api.PlacedAlert{
		Alert:     apiAlert(a, e, seq),
		Committed: e.IngestTime().UTC(),
		Delivered: hasLeft && !r.cfg.IsLinkOneWay,
		Written:   hasLeft && r.cfg.IsLinkOneWay,
	}
}
