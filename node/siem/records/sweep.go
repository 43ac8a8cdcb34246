package records

import (
	"context"
	"time"

	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/storage/archiver"
)

// Sweep yields every alert once, in portions. It starts where the journal of alerts ends at the first call of Next.
// Each call first yields the alerts that arrived after that position, and then continues with the older ones, from
// newest to oldest. The last hour is thus available long before the last month. A Sweep is not safe for concurrent use.
type Sweep struct {
	r       *Reader
	forward cursor // where the forward walk continues; zero before the first call
	past    *walk  // the backward walk; nil when it is done

	ownOnly    bool   // alerts of other sites are skipped
	oldBatches int    // batches in a row that were received too long ago
	unreadable uint64 // records in damaged files
}

// maxOldBatches is how many batches in a row must be too old for a sweep to end. A few may have been received while the
// clock was behind.
const maxOldBatches = 1000

// Sweep returns a Sweep over the alerts of all sites.
func (r *Reader) Sweep() *Sweep { return &Sweep{r: r} }

// SweepOwn returns a Sweep over the alerts that this site has raised itself.
func (r *Reader) SweepOwn() *Sweep { return &Sweep{r: r, ownOnly: true} }

// Unread is the number of records that the sweep has skipped because their files are damaged.
func (s *Sweep) Unread() uint64 { return s.unreadable }

// Next yields about limit alerts, and does not go back to alerts received before since. done reports whether there are
// currently no more.
func (s *Sweep) Next(ctx context.Context, since time.Time, limit int, yield func(*api.Alert)) (done bool, err error) {
	if s.forward == (cursor{}) {
		end, err := s.r.endCursor()
		if err != nil {
			return false, err
		}
		s.forward = end
		s.past = s.r.walk(end, true /* back */)
	}
	wanted := func(e *journal.Entry) bool { return !s.ownOnly || e.Origin == s.r.cfg.Site }
	// e is a batch of records in the journal, and rec is the record with sequence number seq in it. The empty matcher
	// accepts every alert.
	emit := func(e *journal.Entry, seq uint64, rec *journal.Record) {
		if a := s.r.decodeMatching(matcher{}, e, rec); a != nil {
			out := apiAlert(a, e, seq, rec)
			yield(&out)
		}
		limit--
	}

	// First yield the alerts that have arrived since the last call.
	w := s.r.walk(s.forward, false /* back */)
	done, err = w.each(ctx, wanted, func(e *journal.Entry, seq uint64, rec *journal.Record) error {
		emit(e, seq, rec)
		if limit <= 0 {
			return errStopWalk
		}
		return nil
	})
	s.unreadable += w.unreadable
	s.forward = w.cursor()
	if !done || s.past == nil {
		return done, err
	}

	s.past.selection = archiver.Selection{ReceivedSince: since}
	if s.ownOnly {
		s.past.selection.Origin = s.r.isOwnSite
	}
	// Then continue backward. Batches that are too old are skipped. After maxOldBatches of them in a row, one is let
	// through, so that the record callback below sees it and ends the walk.
	wantedPast := func(e *journal.Entry) bool {
		if e.ReceivedTime().Before(since) {
			s.oldBatches++
			return s.oldBatches >= maxOldBatches
		}
		s.oldBatches = 0
		return wanted(e)
	}
	tooOld := false
	done, err = s.past.each(ctx, wantedPast, func(e *journal.Entry, seq uint64, rec *journal.Record) error {
		tooOld = e.ReceivedTime().Before(since)
		if tooOld {
			return errStopWalk
		}
		emit(e, seq, rec)
		// a backward walk can pause only between batches, and reaches a batch's first record last
		if limit <= 0 && seq == e.First {
			return errStopWalk
		}
		return nil
	})
	s.unreadable += s.past.unreadable
	s.past.unreadable = 0
	if done || tooOld {
		s.past = nil
	}
	return s.past == nil, err
}
