package records

import (
	"context"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/archiver"
)

// Watch returns a channel that is closed when the ledger's journals change.
func (r *Reader) Watch() <-chan struct{} { return r.cfg.Ledger.Watch() }

// End returns the position after the newest alert.
func (r *Reader) End() (string, error) {
	c, err := r.EndPosition()
	return c.String(), err
}

// AlarmSequence returns a number that grows with every high or critical alert. It returns 0 while the ledger cannot be
// read.
func (r *Reader) AlarmSequence() uint64 {
	c, _ := r.EndPosition()
	return c[0] // the position in the first alert journal, which holds the high and critical alerts
}

// TypeReader returns a function that reads the records of one class and type. Each class has its own journal. The
// function scans at most limit records of that journal, beginning at the position from. It calls yield with the origin
// site and the payload of each record of the type. It returns the position at which to continue.
func (r *Reader) TypeReader(
	class wire.Class, recordType string,
) func(context.Context, uint64, int, func(identity.Site, []byte)) (uint64, error) {
	return func(ctx context.Context, from uint64, limit int, yield func(identity.Site, []byte)) (uint64, error) {
		// A walk always merges two journals. To read only this class, mark the second journal as ended.
		w := &walk{
			r:        r,
			journals: [...]journalState{{class: class, position: from, nextPage: from}, {exhausted: true}},
		}
		_, err := w.each(ctx, func(*journal.Entry) bool { return true },
			func(e *journal.Entry, _ uint64, rec *journal.Record) error {
				if rec.Type == recordType {
					yield(e.Origin, rec.Payload())
				}
				limit--
				if limit == 0 {
					return errStopWalk
				}
				return nil
			})
		return w.journals[0].position, err
	}
}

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
