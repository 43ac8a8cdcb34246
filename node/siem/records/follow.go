package records

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/eventstore/logsql"
)

// End returns the position after the newest alert.
func (r *Reader) End() (string, error) {
	c, err := r.endCursor()
	return c.String(), err
}

// Events adds the alerts after a position to b, as events, and returns the position after them. It blocks until there
// is at least one.
func (r *Reader) Events(ctx context.Context, after string, b *event.Batch) (next string, err error) {
	from, err := parseStartCursor(after)
	if err != nil {
		return after, err
	}
	// The filter "*" matches every alert.
	all, err := logsql.ParseFilter("*", time.Time{})
	if err != nil {
		return after, err
	}
	m := matcherOf(all)
	for {
		// The ledger is the site's replicated state. It holds the journals, which are logs of records such as alerts.
		changed := r.cfg.Ledger.Watch()
		// A walk reads the two alert journals in merged order. One holds the high and critical alerts, and the other
		// holds the rest. A journal.Entry is a batch of records from one origin site. m.event is a reusable buffer.
		w := r.walk(from, false /* back */)
		_, err := w.each(ctx, m.mayMatchBatch, func(e *journal.Entry, _ uint64, rec *journal.Record) error {
			if a := r.decodeMatching(m, e, rec); a != nil {
				alertcodec.FillEvent(m.event, a, e.Origin.String(), e.Class, rec.ID[:])
				m.event.Str(event.Node, e.Origin.String()+"/"+a.GetNode())
				b.Add(m.event)
			}
			if b.Len() == tailBatchSize {
				return errStopWalk
			}
			return nil
		})
		if err != nil {
			return after, err
		}
		from = w.cursor()
		if b.Len() > 0 {
			return from.String(), nil
		}
		select {
		case <-ctx.Done():
			return after, ctx.Err()
		case <-changed:
		}
	}
}

// AlarmSequence returns a number that grows with every high or critical alert. It returns 0 while the ledger cannot be
// read.
func (r *Reader) AlarmSequence() uint64 {
	c, _ := r.endCursor()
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
