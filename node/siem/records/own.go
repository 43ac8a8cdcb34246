package records

import (
	"context"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// Own calls each for this site's own records of a class and type, starting at from, until each returns false. It
// returns the position to continue from.
func (r *Reader) Own(
	ctx context.Context,
	class wire.Class,
	recordType string,
	from uint64,
	handle func(position uint64, payload []byte) bool,
) (uint64, error) {
	// A walk merges two journals. Marking the second as ended reads only this class.
	w := &walk{r: r, journals: [...]journalCursor{{class: class, position: from, nextPage: from}, {exhausted: true}}}
	_, err := w.each(ctx, func(e *journal.Entry) bool { return e.Origin == r.cfg.Site },
		func(_ *journal.Entry, _ uint64, rec *journal.Record) error {
			// The walk's position is already past the current record.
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
