package cases

import (
	"context"
	"errors"
	"time"

	"fengsui/cascade/acts"
	goroutines "fengsui/federation/task" // task is a type of this package
)

const (
	casesAtOnce = 100                   // whose chores go into one command
	breath      = 10 * time.Millisecond // between two rounds, so that a burst of events is played once
	leaderPoll  = time.Second           // how soon a new leader takes up what is owed
	idlePoll    = time.Minute           // how soon a new calendar or a clock that was set is noticed
	shortRest   = 10 * time.Second      // after a chore has failed
	longRest    = time.Hour             // while a case waits to be archived
)

// Run keeps this node's rows current, and does what falls due while the node leads its site, until ctx ends.
func (e *Engine) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	slow, closed := goroutines.Group{Stop: cancel}, make(chan []*course, 1)
	defer slow.Wait()
	defer cancel()
	slow.Go(func() { e.tend(ctx, closed) })
	for {
		changed := e.Log.Ledger.Watch()
		wait, err := e.round(ctx, closed)
		if err != nil && ctx.Err() == nil {
			e.Log.Logger.Warn("receipts or reminders are held up, and will be tried again", "error", err)
			wait = leaderPoll
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
			<-time.After(min(wait, breath))
		case <-time.After(wait):
		}
	}
}

// tend does what reads the journal, so that no reminder waits for a segment: it keeps the catalogue, archives what it is handed, and follows alerts.
func (e *Engine) tend(ctx context.Context, closed <-chan []*course) {
	for list := []*course(nil); ; {
		err := e.Vault.Update(ctx)
		if err == nil && len(list) > 0 {
			err = e.archive(ctx, list)
		} else if e.Leads() {
			err = errors.Join(err, e.followAlerts(ctx), e.draftTickets(ctx), e.markExercises(ctx))
		}
		if err != nil && ctx.Err() == nil {
			e.Log.Logger.Warn("the archive or the alerts of cases are not up to date, and will be tried again", "error", err)
		}
		select {
		case <-ctx.Done():
			return
		case list = <-closed:
		case <-time.After(idlePoll):
			list = nil
		}
	}
}

// round does some of what is owed, and says when to look again.
func (e *Engine) round(ctx context.Context, closed chan<- []*course) (wait time.Duration, err error) {
	wait, leads, owing := idlePoll, e.Leads(), map[string][]*event{}
	if err := e.current(ctx, func(x *index) {
		if len(x.moments) > 0 {
			wait = min(wait, time.Until(x.moments[0].next))
		}
		for f := range x.owing {
			if wait = min(wait, leaderPoll); !leads || len(owing) == casesAtOnce {
				break
			}
			owing[f.number], f.rest, x.stale[f] = f.events, time.Now().Add(shortRest), true // the event of a chore that was done ends the rest
			if f.row != nil && e.pace.wait(f.row.Site) > 0 {
				f.rest = f.rest.Add(e.pace.wait(f.row.Site))
			}
		}
	}); err != nil || len(owing) == 0 {
		return wait, err
	}
	var w work
	for number, events := range owing {
		c, failed := e.play(ctx, number, events)
		if err = errors.Join(err, failed); failed != nil || e.pace.wait(c.Site) > 0 {
			continue
		}
		if chores := w.add(c); c.wasAbove(c.here, c.Site[:6]) {
			if e.pace.charge(c.Site, chores); e.pace.wait(c.Site) > 0 {
				e.Log.Logger.Warn("a site below asks for too many receipts and notices: its next ones wait", "site", c.Site, "wait", e.pace.wait(c.Site))
			}
		}
	}
	if len(w.closed) > 0 {
		select {
		case closed <- w.closed:
		default: // after their rest
		}
	}
	return 0, errors.Join(err, w.err, e.do(ctx, &w))
}

// work is the chores of one round.
type work struct {
	receipts, marks []*change
	notices         []Notice
	closed          []*course
	err             error
}

// add returns how many events the chores of a case will take.
func (w *work) add(c *course) int {
	clocks := c.clocks()
	due, _ := c.agenda(clocks)
	receipts, marks, row := &change{course: c}, &change{course: c}, c.row(clocks)
	for _, ch := range due {
		switch n := ch.notice; {
		case ch.sent != nil:
			receipt, err := c.reachReceipt(ch.sent)
			if w.err = errors.Join(w.err, err); receipt != nil {
				receipts.add(receipt)
			}
		case ch.receipt != nil:
			ch.receipt.Chore = ch.key
			receipts.add(ch.receipt)
		case n != nil:
			mark := &event{What: notified, Chore: ch.key}
			if n.Clock {
				mark.Text = n.Title.ZH
			}
			marks.add(mark)
			if n.Key, n.Case = c.number+"/"+ch.key, row; n.Duty || len(n.Units)+len(n.People) > 0 {
				w.notices = append(w.notices, *n)
			}
		case len(due) == 1:
			w.closed = append(w.closed, c)
		}
	}
	w.receipts, w.marks = append(w.receipts, receipts), append(w.marks, marks)
	return len(receipts.added) + len(marks.added)
}

// do tells people before it notes that it has: a leader that falls in between costs a repeat, which the key makes harmless.
func (e *Engine) do(ctx context.Context, w *work) error {
	unreceipted := e.note(ctx, w.receipts)
	if len(w.notices) > 0 {
		if err := e.Notify(ctx, w.notices); err != nil {
			return errors.Join(unreceipted, err)
		}
	}
	return errors.Join(unreceipted, e.note(ctx, w.marks))
}

func (e *Engine) note(ctx context.Context, changes []*change) error {
	var all []acts.Draft
	for _, ch := range changes {
		drafts, err := e.drafts(ch)
		if err != nil {
			return err
		}
		all = append(all, drafts...)
	}
	if len(all) == 0 {
		return nil
	}
	_, err := e.Log.Append(ctx, "chores", all...)
	if half := len(changes) / 2; errors.Is(err, acts.ErrFull) && half > 0 { // one full case must not hold up the others
		return errors.Join(e.note(ctx, changes[:half]), e.note(ctx, changes[half:]))
	}
	return err
}
