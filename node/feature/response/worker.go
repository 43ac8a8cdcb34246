package response

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/notify"
)

const (
	retryFirst = time.Second
	retryMost  = time.Minute
	checkEvery = 5 * time.Minute // whether an act is still in force
	saidMax    = 24              // exchanges that an order keeps, the first and the last; the audit has those between
)

// worker brings one device in line with its orders, one at a time.
type worker struct {
	*Service
	name string
	busy atomic.Bool

	card    *Device
	driver  *driver.Device
	session *driver.Session
	down    error // why the last login failed
	redial  turn  // devices lock an account that is tried too often
	turns   map[string]turn
	said    []driver.Exchange // since the order in hand was last saved
}

// turn says when something is looked at again.
type turn struct {
	next  time.Time
	retry task.Backoff
	due   bool // the order's time was over at the last one
}

func (v turn) failed() turn {
	v.retry.First, v.retry.Max = retryFirst, retryMost // turns start as zero values
	v.next = time.Now().Add(v.retry.Next())
	return v
}

// work returns when there is nothing to do for now.
func (w *worker) work(ctx context.Context) {
	defer w.busy.Store(false)
	defer w.hangUp(ctx)
	for ctx.Err() == nil {
		if card, _ := w.devices.Get(w.name); card != w.card { // somebody may have mended it; if it is gone, connect says so
			w.hangUp(ctx)
			w.card, w.driver, w.redial = card, nil, turn{}
			clear(w.turns)
		}
		o := w.mostUrgent()
		if o == nil {
			return
		}
		v := w.turns[o.ID]
		v.due, w.said = w.isDue(o), nil
		switch err := w.serve(ctx, o); {
		case err != nil:
			w.hangUp(ctx)
			w.turns[o.ID] = v.failed()
			w.complain(ctx, o.ID, err)
		case w.driver != nil:
			w.turns[o.ID] = turn{next: time.Now().Add(min(cmp.Or(w.act(o).Lease/3, checkEvery), checkEvery))}
		}
	}
}

// mostUrgent lets nothing wait for routine checks.
func (w *worker) mostUrgent() *Order {
	open, _ := w.openOrders(func(o *Order) bool { return o.Device == w.name }) // lead tells of a ledger that cannot be read
	var ending, beginning, routine *Order
	turns := make(map[string]turn, len(open))
	for _, o := range open {
		v := w.turns[o.ID]
		switch turns[o.ID] = v; {
		case v.due == w.isDue(o) && time.Now().Before(v.next):
		case w.isDue(o) || o.State == Undoing:
			ending = cmp.Or(ending, o)
		case o.State == Active:
			routine = cmp.Or(routine, o)
		case o.State != Waiting:
			beginning = cmp.Or(beginning, o)
		}
	}
	w.turns = turns
	return cmp.Or(ending, beginning, routine)
}

func (w *worker) serve(ctx context.Context, o *Order) error {
	switch {
	case w.isDue(o) && o.State == Ordered && o.Lifted == nil:
		return w.fail(ctx, o, errors.New(cmp.Or(o.Trouble, "its time was over before it could be carried out")))
	case w.isDue(o) && (o.State == Waiting || o.State == Ordered):
		return w.save(ctx, o, func(o *Order) { o.end(Declined) })
	case w.isDue(o) || o.State == Undoing:
		return w.undo(ctx, o)
	case o.State == Active:
		return w.keepUp(ctx, o)
	case o.State == Doing:
		return w.resume(ctx, o)
	}
	return w.begin(ctx, o)
}

// begin looks at the device, and writes the way back down before it changes anything.
func (w *worker) begin(ctx context.Context, o *Order) error {
	job, other := w.job(o)
	theirs, warning := false, ""
	err := w.checkAuthorised(ctx, o, driver.ErrRefused) // here too: the plan gives orders, and an authorisation may end while one waits
	if err == nil {
		err = w.connectFor(ctx, job.Target)
	}
	switch {
	case err != nil:
	case other != nil && !o.Dry: // the device would tell of our own work
		job.Kept, theirs = other.Kept, other.Theirs
	default:
		if job.Kept, err = w.session.Find(ctx, job); err == nil {
			theirs, err = w.session.Holds(ctx, job)
		}
	}
	if err == nil {
		warning, err = w.session.Verify(ctx, job)
	}
	switch {
	case err != nil && (o.Dry || errors.Is(err, driver.ErrRefused)):
		return w.fail(ctx, o, err)
	case err != nil:
		return err
	case o.Dry:
		w.session.Pretend(job)
		return w.save(ctx, o, func(o *Order) { o.Warning = warning; o.end(Tried) })
	}
	if err := w.save(ctx, o, func(o *Order) { o.State, o.Kept, o.Theirs, o.Trouble, o.Warning = Doing, job.Kept, theirs, "", warning }); err != nil {
		return err
	}
	if !theirs && (other == nil || other.State != Active || w.act(o).Timed()) {
		err = w.session.Do(ctx, job)
	}
	return w.confirm(ctx, o, job, err)
}

// resume goes on with an act in the middle of which a node has stopped. It begins from a clean device: a step may be refused the second time.
func (w *worker) resume(ctx context.Context, o *Order) error {
	job, _ := w.job(o)
	holds, err := w.holds(ctx, job)
	if err != nil {
		return err
	}
	if !holds && !o.Theirs {
		if err = w.session.Undo(ctx, job); err == nil {
			err = w.session.Do(ctx, job)
		}
	}
	return w.confirm(ctx, o, job, err)
}

// confirm asks over a second connection. If the act has locked us out, the first is still there to take it back.
func (w *worker) confirm(ctx context.Context, o *Order, job driver.Job, err error) error {
	if err == nil {
		var second *driver.Session
		if second, err = w.driver.Open(ctx, w.record); err == nil {
			err = second.Await(ctx, job, true)
			second.Close(ctx)
		}
	}
	if err == nil {
		w.Done.Add(1)
		return w.save(ctx, o, func(o *Order) { o.State, o.Began, o.Trouble = Active, time.Now(), "" })
	}
	if errors.Is(err, driver.ErrBusy) { // resume goes on with it
		return err
	}
	if err := w.save(ctx, o, func(o *Order) { o.State, o.Trouble = Undoing, err.Error() }); err != nil {
		return err
	}
	if o, err = w.orders.Get(o.ID); err != nil {
		return err
	}
	return w.undo(ctx, o)
}

// keepUp renews a lease, does again what a device has forgotten, and notices a quarantine group that has been opened.
func (w *worker) keepUp(ctx context.Context, o *Order) error {
	job, _ := w.job(o)
	holds, err := w.holds(ctx, job)
	if err != nil {
		return err
	}
	if !holds && o.Theirs { // they have taken theirs back
		if job.Kept, err = w.session.Find(ctx, job); err == nil {
			err = w.save(ctx, o, func(o *Order) { o.Kept, o.Theirs = job.Kept, false })
		}
	}
	if err == nil && (!holds || !o.Theirs && w.act(o).Lease > 0) {
		err = w.session.Do(ctx, job)
	}
	if err == nil && !holds {
		err = w.session.Await(ctx, job, true)
	}
	if err != nil {
		return err
	}
	warning, err := w.session.Verify(ctx, job)
	if err != nil || holds && o.Trouble == "" && (warning == "") == (o.Warning == "") { // a warning's text has request IDs
		return err
	}
	return w.save(ctx, o, func(o *Order) { o.Trouble, o.Warning = "", warning })
}

func (w *worker) undo(ctx context.Context, o *Order) error {
	job, other := w.job(o)
	if !o.Theirs && (other == nil || other.Theirs) { // the last one undoes it
		if err := w.connect(ctx); err != nil {
			return err
		}
		if err := w.session.Undo(ctx, job); err != nil {
			return err
		}
		if err := w.session.Await(ctx, job, false); err != nil {
			return err
		}
	}
	return w.save(ctx, o, func(o *Order) {
		if o.end(Failed); !o.Began.IsZero() {
			o.State, o.Trouble = Ended, ""
		}
	})
}

// job also returns another order for which the device does the same. The job lasts as long as any of them.
func (w *worker) job(o *Order) (job driver.Job, other *Order) {
	job = driver.Job{Act: o.Act, Target: network(o.Target).Addr(), Until: o.Until, Kept: o.Kept}
	alike, _ := w.openOrders(func(p *Order) bool {
		return p.ID != o.ID && p.Device == o.Device && p.Act == o.Act && p.Target == o.Target && p.State != Waiting && p.State != Ordered
	})
	for _, p := range alike {
		if other == nil || other.Theirs {
			other = p
		}
		if p.Until.After(job.Until) {
			job.Until = p.Until
		}
	}
	return job, other
}

func (w *worker) act(o *Order) driver.Act { return w.driver.Profile.Acts[o.Act] }

func (w *worker) holds(ctx context.Context, job driver.Job) (bool, error) {
	if err := w.connect(ctx); err != nil {
		return false, err
	}
	return w.session.Holds(ctx, job)
}

func (w *worker) connect(ctx context.Context) (err error) {
	switch {
	case w.session != nil:
		return nil
	case w.card == nil:
		return fmt.Errorf("%w: there is no device %s any more", driver.ErrRefused, w.name)
	case time.Now().Before(w.redial.next):
		return w.down
	}
	if w.driver, err = w.driverOf(w.card); err == nil {
		w.session, err = w.driver.Open(ctx, w.record)
	}
	if w.down, w.redial = err, w.redial.failed(); err == nil {
		w.redial = turn{}
	}
	return err
}

func (w *worker) hangUp(ctx context.Context) {
	if w.session != nil {
		w.session.Close(ctx)
		w.session = nil
	}
}

func (w *worker) record(e driver.Exchange) {
	if n := len(w.said); n > 0 && w.said[n-1].Phase == e.Phase && w.said[n-1].Sent == e.Sent { // of a question asked until the answer fits, the last
		w.said = w.said[:n-1]
	}
	w.said = append(w.said, e)
}

func (w *worker) fail(ctx context.Context, o *Order, why error) error {
	return w.save(ctx, o, func(o *Order) { o.Trouble = why.Error(); o.end(Failed) })
}

// complain writes down that an order is stuck: once, and once more when it should have ended.
func (w *worker) complain(ctx context.Context, id string, why error) {
	o, err := w.orders.Get(id)
	if err != nil || !o.open() || ctx.Err() != nil {
		return
	}
	state := o.State
	if w.isDue(o) && (state == Doing || state == Active) {
		state = Undoing
	}
	if o.Trouble != "" && state == o.State {
		return
	}
	if err := w.save(ctx, o, func(o *Order) { o.State, o.Trouble = state, why.Error() }); err != nil {
		w.cfg.Logger.Warn("an order is stuck, and the ledger does not take the news", "order", id, "trouble", why, "error", err)
	}
}

// save commits a change with what was said, and tells the audit, the duty room and the incident.
func (w *worker) save(ctx context.Context, o *Order, change func(*Order)) error {
	if err := ctx.Err(); err != nil { // a node that stops is no fault of the device
		return err
	}
	var was Order
	o, err := w.amend(ctx, o.ID, "carried on", func(o *Order) error {
		was = *o
		change(o)
		if o.Said = slices.Concat(o.Said, w.said); len(o.Said) > saidMax {
			o.Said = slices.Delete(o.Said, saidMax/2, len(o.Said)-saidMax/2)
		}
		return nil
	})
	w.cfg.Audit(ctx, "linkage "+o.Target, account(o, w.said)) // the device has said it, whatever the ledger says
	if w.said = nil; err != nil {
		return err
	}
	if o.Trouble != "" && !o.Dry && (was.Trouble == "" || o.State == Undoing && was.State != Undoing) {
		rule, title := "not-done", notify.Text{ZH: "联动未生效：" + o.chinese(), EN: "Not carried out: " + o.String()}
		if o.State == Undoing && w.isDue(o) {
			rule, title = "not-undone", notify.Text{ZH: "联动撤销失败：" + o.chinese(), EN: "Not undone: " + o.String()}
		}
		w.alarm(rule, "device:"+o.Device, title, o.Trouble)
	}
	if o.State == Active && o.Warning != "" && (was.State != Active || was.Warning == "") {
		w.alarm("not-verified", "device:"+o.Device, notify.Text{ZH: "联动效果未能核实：" + o.chinese(), EN: "Not verified: " + o.String()}, o.Warning)
	}
	news := map[State]string{Active: "已生效", Ended: "已解除", Failed: "失败", Tried: "已试运行"}[o.State]
	if o.Case != "" && news != "" && o.State != was.State {
		_, _ = w.cfg.Incidents.Enter(ctx, program(), o.Case, cases.Entry{What: cases.Noted, Text: "联动" + news + "：" + o.chinese()}) // a closed case takes no more
	}
	return nil
}

// account is a line of the audit.
func account(o *Order, said []driver.Exchange) string {
	parts := []string{fmt.Sprintf("%s: %s (order %s, %s)", o, o.State, o.ID, cmp.Or(o.Rule, "by hand"))}
	if o.Trouble != "" {
		parts = append(parts, o.Trouble)
	}
	if o.Warning != "" {
		parts = append(parts, o.Warning)
	}
	for _, e := range said {
		if !e.Dry {
			parts = append(parts, fmt.Sprintf("%s %q → %q", e.Phase, e.Sent, cmp.Or(e.Answer, e.Error)))
		}
	}
	return strings.Join(parts, "; ")
}
