package records

import (
	"context"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/node/siem/alertcodec"
)

// Position is a reader's position in the two alert journals. Index 0 is the journal of urgent alerts, and index 1 is
// that of the other alerts. Each element is the position of the next record to read, starting at 1.
type Position cursor

// EndPosition returns the position of the current end of the alert journals.
func (r *Reader) EndPosition() (Position, error) {
	c, err := r.endCursor()
	return Position(c), err
}

// Watch returns a channel that is closed when the ledger, the site's replicated database that holds the journals,
// changes.
func (r *Reader) Watch() <-chan struct{} { return r.cfg.Ledger.Watch() }

// Numbered fills b with up to limit alerts of all sites, as events, starting at from. An event's sequence number
// identifies the alert in this ledger: it is twice the position in its journal, plus one for the less urgent journal.
// end reports whether the end of the journals was reached.
//
// The event store accepts no time before oldest, and would date such an alert today. So the alerts that arrived before
// then are left out, and those that were only detected before then get the time of their arrival.
func (r *Reader) Numbered(
	ctx context.Context, from Position, oldest time.Time, b *event.Batch, limit int,
) (next Position, end bool, err error) {
	b.Reset()
	// The walk reads both journals forward. An entry is a batch of records, and each record holds one alert.
	w := r.walk(cursor(from), false /* back */)
	var e event.Event
	isRetained := func(entry *journal.Entry) bool { return time.Unix(0, entry.Received).After(oldest) }
	end, err = w.each(ctx, isRetained, func(entry *journal.Entry, _ uint64, rec *journal.Record) error {
		// An empty matcher accepts every alert.
		if a := r.decodeMatching(matcher{}, entry, rec); a != nil {
			alertcodec.FillEvent(&e, a, entry.Origin.String(), entry.Class, rec.ID[:])
			e.Sequence = w.alertNumber(entry)
			if time.Unix(0, e.Ingest).Before(oldest) {
				e.Ingest = entry.Received
			}
			b.Add(&e)
		}
		if b.Len() >= limit {
			return errStopWalk
		}
		return nil
	})
	return Position(w.cursor()), end, err
}

// AdvancePast advances p past the alert with that sequence number, in that alert's journal only.
func (p *Position) AdvancePast(sequence uint64) {
	journalIndex, position := sequence%2, sequence/2
	p[journalIndex] = position + 1
}
