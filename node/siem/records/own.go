package records

import (
	"context"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/storage/archiver"
)

// Own calls handle for each record of recordType that this site itself has produced, until handle returns false. It
// reads the journal of the given class, starting at the position from. It returns the position to continue from.
func (r *Reader) Own(
	ctx context.Context,
	class wire.Class,
	recordType string,
	from uint64,
	handle func(position uint64, payload []byte) bool,
) (uint64, error) {
	// A walk is an iterator that normally merges the journals of two classes of records. The second journal is marked
	// as exhausted here, so that only the given class is read. The field position refers to a journal's next record.
	w := &walk{r: r, journals: [...]journalState{{class: class, position: from, nextPage: from}, {exhausted: true}}}
	w.only(archiver.Selection{Origin: r.isOwnSite})
	// The first callback selects the batches of records to read, and the second receives each of their records.
	_, err := w.each(ctx, func(e *journal.Entry) bool { return e.Origin == r.cfg.Site },
		func(_ *journal.Entry, _ uint64, rec *journal.Record) error {
			// The walk has already moved past rec, so the position of rec is one less.
			if rec.Type == recordType && !handle(w.journals[0].position-1, rec.Payload()) {
				return errStopWalk
			}
			return nil
		})
	if err == nil && w.unreadable > 0 { // continuing would skip the unreadable records permanently
		err = ErrIncomplete
	}
	return w.journals[0].position, err
}
