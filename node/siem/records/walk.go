package records

import (
	"context"
	"errors"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/storage/archiver"
)

// journalState is the state of a walk in one journal. A journal is the log of one class of records. Each of its entries
// is a batch of records, and a position counts records from 1.
type journalState struct {
	class    wire.Class
	position uint64 // forward: position of the next record; backward: position before which to continue
	// buffered holds the entries that have been read but not yet returned.
	buffered []*journal.Entry
	// nextPage is the position at which the next page of entries is read.
	nextPage  uint64
	exhausted bool
}

// walk iterates over the journals that hold alerts, one for each class of urgency. It merges them by the time of
// receipt. It starts at a cursor, which holds one position for each journal, and moves forward or backward.
type walk struct {
	r        *Reader
	backward bool
	journals [len(alertClasses)]journalState

	selection  archiver.Selection
	unreadable uint64 // records skipped because their file is damaged

	onGap   func(*journal.Entry) // may be nil
	skipped []skippedRange
}

// skippedRange holds the positions of a run that a walk has found expired or damaged.
type skippedRange struct {
	journalIndex int
	first, end   uint64
	run          *journal.Run
	cause        GapCause
}

func (r *Reader) walk(c Position, backward bool) *walk {
	w := &walk{r: r, backward: backward}
	for i, class := range alertClasses {
		w.journals[i] = journalState{class: class, position: c[i], nextPage: c[i]}
	}
	return w
}

// only lets the walk pass over the blocks of the archive that hold no selected record. It still returns other records.
func (w *walk) only(selection archiver.Selection) *walk {
	w.selection = selection
	return w
}

// position returns the positions from which a later walk can continue.
func (w *walk) position() (c Position) {
	for i := range w.journals {
		c[i] = w.journals[i].position
	}
	return c
}

// next returns the next batch of any journal, with that journal's state. It returns nil at the end. It skips gaps,
// which are placeholders for discarded records.
func (w *walk) next(ctx context.Context) (*journalState, *journal.Entry, error) {
	for {
		if err := ctx.Err(); err != nil {
			return nil, nil, err
		}
		// Choose the journal whose next batch comes first in the direction of the walk.
		var chosen *journalState
		for i := range w.journals {
			state := &w.journals[i]
			for len(state.buffered) == 0 && !state.exhausted {
				if err := w.fillBuffer(ctx, i); err != nil {
					return nil, nil, err
				}
			}
			if len(state.buffered) > 0 && (chosen == nil || w.before(state.buffered[0], chosen.buffered[0])) {
				chosen = state
			}
		}
		if chosen == nil {
			return nil, nil, nil
		}
		e := chosen.buffered[0]
		chosen.buffered = chosen.buffered[1:]
		if e.Gap == nil {
			return chosen, e, nil
		}
		if w.onGap != nil {
			w.onGap(e)
		}
		chosen.advancePast(e, w.backward)
	}
}

// fillBuffer reads the next page of one journal.
func (w *walk) fillBuffer(ctx context.Context, journalIndex int) error {
	state := &w.journals[journalIndex]
	var lastRun *journal.Run
	noteRun := func(run *journal.Run) {
		lastRun = run
		if run.Expired {
			w.skipped = append(w.skipped, skippedRange{journalIndex, run.First, run.End(), run, Deleted})
		}
	}
	list, next, end, err := w.r.readSelectedPage(ctx, state.class, state.nextPage, w.backward, &w.selection, noteRun)
	if damage, ok := errors.AsType[*journal.UnreadableError](err); ok && lastRun != nil {
		w.skipped = append(w.skipped, skippedRange{journalIndex, damage.First, damage.End, lastRun, Damaged})
		w.skipUnreadable(state, damage, err)
		return nil
	}
	if err != nil {
		return err
	}
	state.buffered = list
	state.nextPage = next
	state.exhausted = end
	if len(list) == 0 && !w.backward {
		state.position = max(state.position, next) // the records in between were passed over
	}
	return nil
}

// skipUnreadable advances past damaged records. They are counted, so that the caller can report an incomplete result.
func (w *walk) skipUnreadable(state *journalState, unreadable *journal.UnreadableError, err error) {
	state.nextPage = unreadable.End
	if w.backward {
		state.nextPage = unreadable.First
		state.exhausted = state.nextPage <= 1
	}
	state.position = state.nextPage
	w.unreadable += unreadable.End - unreadable.First
	w.r.unreadable.Add(unreadable.End - unreadable.First)
	w.r.cfg.Logger.Error("records cannot be read and are left out of an answer", "class", state.class.Word(),
		"error", err)
}

// before reports whether a comes before b in the direction of the walk.
func (w *walk) before(a, b *journal.Entry) bool {
	if w.backward {
		return a.Received > b.Received
	}
	return a.Received < b.Received
}

// advancePast moves the position past an entry.
func (s *journalState) advancePast(e *journal.Entry, backward bool) {
	s.position = e.Position + uint64(e.Records)
	if backward {
		s.position = e.Position
	}
}

// errStopWalk is returned by a callback to end a walk without an error.
var errStopWalk = errors.New("enough")

// each calls f for every record, with its batch and sequence number, until f returns errStopWalk or fails. Only batches
// for which wanted returns true are decrypted. end reports whether all records were seen. When f is called, the walk's
// cursor is already past the record.
//
// A sequence number differs from a position. It counts the records of the batch's stream, which comes from one origin
// site, and e.First is that of the batch's first record. A position counts the records of all streams in the journal.
func (w *walk) each(
	ctx context.Context,
	wanted func(*journal.Entry) bool,
	f func(e *journal.Entry, seq uint64, rec *journal.Record) error,
) (end bool, err error) {
	for {
		state, e, err := w.next(ctx)
		if err != nil {
			return false, err
		}
		if e == nil {
			return true, nil
		}
		if !wanted(e) {
			state.advancePast(e, w.backward)
			continue
		}
		records, err := w.r.cfg.Codec.Records(e, w.r.cfg.Sealer)
		if err != nil {
			// One batch that cannot be read must not hide the rest.
			w.r.logUnreadableBatch(e, err)
			state.advancePast(e, w.backward)
			continue
		}
		for step := range records {
			i := step
			if w.backward {
				i = len(records) - 1 - step
			}
			position := e.Position + uint64(i)
			if !w.backward && position < state.position {
				continue // an earlier walk stopped inside this batch, and has already passed this record
			}
			// Move the position past this record.
			state.position = position
			if !w.backward {
				state.position++
			}
			if err := f(e, e.First+uint64(i), &records[i]); err != nil {
				if errors.Is(err, errStopWalk) {
					err = nil
				}
				return false, err
			}
		}
	}
}

func (r *Reader) logUnreadableBatch(e *journal.Entry, err error) {
	r.cfg.Logger.Error("a batch cannot be read", "lane", e.Lane.String(), "first", e.First,
		"records", e.Records, "error", err)
}
