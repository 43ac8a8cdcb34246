package records

import (
	"context"
	"time"

	"fengsui/cascade/journal"
	"fengsui/node/api"
)

// Sweep hands over every alert once, a portion at a time. It works outward from where the ledger ended when it was first asked: what comes later goes
// first, then the past from the newest back, so that the last hour is known long before the last month. It belongs to one goroutine at a time.
type Sweep struct {
	r     *Reader
	ahead cursor // zero: not asked yet
	past  *walk  // nil: done

	ownOnly    bool   // alerts of other sites are skipped
	oldBatches int    // batches in a row that were received too long ago
	unread     uint64 // records in damaged files
}

// maxOldBatches is how many batches in a row must be too old for a sweep to end. A few may have been received while the clock was behind.
const maxOldBatches = 1000

// Sweep returns a new one.
func (r *Reader) Sweep() *Sweep { return &Sweep{r: r} }

// SweepOwn returns a Sweep over the alerts that this site has raised itself.
func (r *Reader) SweepOwn() *Sweep { return &Sweep{r: r, ownOnly: true} }

// Unread is the number of records that the sweep has skipped because their files are damaged.
func (s *Sweep) Unread() uint64 { return s.unread }

// Next hands over about most alerts, and does not go back beyond what was received at since. whole says that there are no more now.
func (s *Sweep) Next(ctx context.Context, since time.Time, most int, take func(*api.Alert)) (whole bool, err error) {
	if s.ahead == (cursor{}) {
		end, err := s.r.ends()
		if err != nil {
			return false, err
		}
		s.ahead, s.past = end, s.r.walk(end, true)
	}
	wanted := func(e *journal.Entry) bool { return !s.ownOnly || e.Origin == s.r.cfg.Site }
	hand := func(e *journal.Entry, seq uint64, rec *journal.Record) {
		if a := s.r.open(judge{}, e, rec); a != nil {
			out := local(a, e, seq, rec)
			take(&out)
		}
		most--
	}

	w := s.r.walk(s.ahead, false)
	whole, err = w.each(ctx, wanted, func(e *journal.Entry, seq uint64, rec *journal.Record) error {
		if hand(e, seq, rec); most <= 0 {
			return errEnough
		}
		return nil
	})
	s.unread += w.unread
	if s.ahead = w.cursor(); !whole || s.past == nil {
		return whole, err
	}

	wantedPast := func(e *journal.Entry) bool {
		if e.ReceivedTime().Before(since) {
			s.oldBatches++
			return s.oldBatches >= maxOldBatches // the callback then ends the walk
		}
		s.oldBatches = 0
		return wanted(e)
	}
	tooOld := false
	whole, err = s.past.each(ctx, wantedPast, func(e *journal.Entry, seq uint64, rec *journal.Record) error {
		if tooOld = e.ReceivedTime().Before(since); tooOld {
			return errEnough
		}
		if hand(e, seq, rec); most <= 0 && seq == e.First { // a walk back can pause between batches only
			return errEnough
		}
		return nil
	})
	s.unread += s.past.unread
	s.past.unread = 0
	if whole || tooOld {
		s.past = nil
	}
	return s.past == nil, err
}
