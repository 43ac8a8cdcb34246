package records

import (
	"context"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/node/siem/alertcodec"
)

// Place is how far somebody has read each of the journals of alerts: the positions from which to go on, 1 for the first.
type Place cursor

// Place returns where the ledger ends now.
func (r *Reader) Place() (Place, error) {
	c, err := r.ends()
	return Place(c), err
}

// Watch returns a channel that is closed when the ledger changes.
func (r *Reader) Watch() <-chan struct{} { return r.cfg.Ledger.Watch() }

// Numbered fills b with up to most alerts of all sites, as events, from a place on. Their sequence number is the position in their journal times two, odd
// for the less urgent: it names an alert of this ledger. end tells that there are no more now.
func (r *Reader) Numbered(ctx context.Context, from Place, b *event.Batch, limit int) (next Place, end bool, err error) {
	b.Reset()
	w := r.walk(cursor(from), false)
	var e event.Event
	acceptAll := func(*journal.Entry) bool { return true }
	end, err = w.each(ctx, acceptAll, func(entry *journal.Entry, _ uint64, rec *journal.Record) error {
		if a := r.decodeMatching(matcher{}, entry, rec); a != nil {
			alertcodec.FillEvent(&e, a, entry.Origin.String(), entry.Class, rec.ID[:])
			e.Sequence = w.alertNumber(entry)
			b.Add(&e)
		}
		if b.Len() >= limit {
			return errStopWalk
		}
		return nil
	})
	return Place(w.cursor()), end, err
}

// After is the place behind an alert of that sequence number, as far as its own journal is concerned.
func (p *Place) After(sequence uint64) { p[sequence&1] = sequence>>1 + 1 }
