package backlog

import (
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

type site struct {
	t     *testing.T
	table *fsmtest.Table
	runs  uint64
}

func newSite(t *testing.T) *site {
	s := &site{
		t:     t,
		table: fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()}),
	}
	s.table.Site.Clock = time.Now
	return s
}

// limiter lets two of the site's runs wait, but not three.
func (s *site) limiter() *Limiter {
	l := NewLimiter(s.table.Handle)
	l.bytesMax = 25_000
	return l
}

func (s *site) propose(kind uint16, body []byte) {
	if _, err := s.table.Propose(s.t.Context(), ledger.Command{Kind: kind, Body: body}); err != nil {
		s.t.Error(err)
	}
}

func (s *site) closeRun() {
	s.runs++
	f := journal.Formed{
		Origin:  "440106",
		Class:   wire.ClassAlert,
		Number:  s.runs,
		Outline: journal.Outline{Records: 1},
		Sealed:  make([]byte, 10_000),
	}
	s.propose(journal.KindAppend, f.Encode())
	s.propose(journal.KindClose, journal.CloseBody(journal.RunRef{Class: wire.ClassAlert, Number: s.runs}))
}

func (s *site) drop(number uint64) {
	run := journal.RunRef{Class: wire.ClassAlert, Number: number}
	s.propose(journal.KindSealed, journal.SealedBody(run, journal.Hash{byte(number)}, 1, 1))
	s.propose(journal.KindHeld, journal.HeldBody("n1", true, run))
	s.propose(journal.KindDrop, journal.DropBody(run, 1))
}

func (s *site) expectWait(when string, l *Limiter, class wire.Class, want time.Duration) {
	s.t.Helper()
	start := time.Now()
	if l.Wait(s.t.Context(), class); time.Since(start) != want {
		s.t.Errorf("%s: waited %v, want %v", when, time.Since(start), want)
	}
}

func TestWritersWaitUntilARunLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.limiter()
		s.expectWait("in an empty site", l, wire.ClassAlert, 0)
		s.closeRun()
		s.closeRun()
		s.expectWait("below the limit", l, wire.ClassAlert, 0)
		s.closeRun()
		s.expectWait("another class", l, wire.ClassAlarm, 0)
		time.AfterFunc(waitMax/4, func() { s.drop(1) })
		s.expectWait("at the limit", l, wire.ClassAlert, waitMax/4)
		synctest.Wait()
	})
}

func TestStalledSiteIsNotDelayed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		l := s.limiter()
		for range 4 {
			s.closeRun()
		}
		for range stalledAfter / waitMax {
			s.expectWait("while a run may still leave", l, wire.ClassAlert, waitMax)
		}
		s.closeRun()
		s.expectWait("stalled", l, wire.ClassAlert, 0)
		s.expectWait("stalled, after a restart", s.limiter(), wire.ClassAlert, 0)
		s.drop(1)
		s.expectWait("when runs leave again", l, wire.ClassAlert, waitMax)
	})
}
