package records

import (
	"context"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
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
	// A walk normally merges the journals of two classes. The second is marked as ended here, so that only the given
	// class is read. A cursor's field at is the position of its next record.
	w := &walk{r: r, journals: [...]journalState{{class: class, position: from, nextPage: from}, {exhausted: true}}}
	_, err := w.each(ctx, func(e *journal.Entry) bool { return e.Origin == r.cfg.Site },
		func(_ *journal.Entry, _ uint64, rec *journal.Record) error {
			// The cursor has already moved past rec, so the position of rec is one less.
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
