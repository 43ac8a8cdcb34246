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
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/notify"
)

const (
	// These are the states for which driver.Session.Await can wait.
	wantInForce = true
	wantUndone  = false

	minRetryDelay = time.Second
	maxRetryDelay = time.Minute
	checkInterval = 5 * time.Minute // how often to check that an action is still in force
	// exchangesMax limits the exchanges that are stored with an order. An exchange is a request to the device and its
	// answer. The earliest and the latest ones are kept, and the audit trail has the rest.
	exchangesMax = 24
)

// worker reconciles one device with its orders (requests to block or isolate an address), one order at a time. An order
// must end once it has expired or a user has lifted (cancelled) it.
type worker struct {
	*Service
	deviceName string
	busy       atomic.Bool // set by the caller that starts work, and cleared when work returns

	device       *Device        // the device's stored settings; nil if it has been removed
	driver       *driver.Device // opens sessions to the device; connect makes it from the settings
	session      *driver.Session
	loginErr     error               // error of the last failed login
	loginBackoff schedule            // login backoff, because devices lock an account after too many attempts
	schedules    map[string]schedule // by order ID
	exchanges    []driver.Exchange   // since the current order was last saved
}

// schedule holds the time of the next attempt, and the backoff state.
type schedule struct {
	next     time.Time
	retry    task.Backoff
	hadToEnd bool // the result of mustEnd for the order at the last attempt
}

func (s schedule) afterFailure() schedule {
	// Set the limits here, because a schedule starts as a zero value.
	s.retry.First = minRetryDelay
	s.retry.Max = maxRetryDelay
	s.next = time.Now().Add(s.retry.Next())
	return s
}

// work serves the device's orders until none is ready.
func (w *worker) work(ctx context.Context) {
	defer w.busy.Store(false)
	defer w.disconnect(ctx)
	for ctx.Err() == nil {
		// Start afresh if the device's settings have changed, because they may have been fixed. If the device was
		// removed, connect reports that.
		if device, _ := w.devices.Get(w.deviceName); device != w.device {
			w.disconnect(ctx)
			w.device = device
			w.driver = nil
			w.loginBackoff = schedule{}
			clear(w.schedules)
		}
		o := w.mostUrgent()
		if o == nil {
			return
		}
		attempt := w.schedules[o.ID]
		attempt.hadToEnd = w.mustEnd(o)
		w.exchanges = nil
		switch err := w.serve(ctx, o); {
		case err != nil:
			w.disconnect(ctx)
			w.schedules[o.ID] = attempt.afterFailure()
			w.recordFailure(ctx, o.ID, err)
		case w.driver != nil:
			// The step succeeded. w.driver is nil only if the worker has never connected, as when the order ended
			// without reaching the device.
			//
			// Some devices keep an action only for a limited time, its lease. Check the order again after a third of
			// the lease, and at least every checkInterval.
			wait := checkInterval
			if thirdOfLease := w.actionSpec(o).Lease / 3; thirdOfLease != 0 {
				wait = min(wait, thirdOfLease)
			}
			w.schedules[o.ID] = schedule{next: time.Now().Add(wait)}
		}
	}
}

// mostUrgent returns the next order to serve, or nil. Orders that end come first, then those that begin, and routine
// checks last.
func (w *worker) mostUrgent() *Order {
	// The error is ignored, because runAsLeader reports an unreadable ledger.
	open, _ := w.openOrders(func(o *Order) bool { return o.Device == w.deviceName })
	var ending, beginning, routine *Order
	schedules := make(map[string]schedule, len(open))
	for _, o := range open {
		attempt := w.schedules[o.ID]
		schedules[o.ID] = attempt
		// The order waits for its next attempt, unless it has expired or been lifted since the last one.
		if attempt.hadToEnd == w.mustEnd(o) && time.Now().Before(attempt.next) {
			continue
		}
		switch {
		case w.mustEnd(o) || o.State == Undoing:
			ending = cmp.Or(ending, o)
		case o.State == Active:
			routine = cmp.Or(routine, o)
		case o.State != Waiting:
			beginning = cmp.Or(beginning, o)
		}
	}
	w.schedules = schedules
	return cmp.Or(ending, beginning, routine)
}

// serve takes the next step for an order. An order normally passes through the states Waiting (for approval), Ordered,
// Doing, Active, Undoing and Ended. From Doing on, the device may have changed.
func (w *worker) serve(ctx context.Context, o *Order) error {
	switch {
	// The order expired before the device carried it out.
	case w.mustEnd(o) && o.State == Ordered && o.Lifted == nil:
		return w.fail(ctx, o, errors.New(cmp.Or(o.LastError, "its time was over before it could be carried out")))
	// The order was lifted, or its approval did not come in time. The device has not changed, so there is nothing to
	// undo.
	case w.mustEnd(o) && (o.State == Waiting || o.State == Ordered):
		return w.save(ctx, o, func(o *Order) { o.end(Declined) })
	case w.mustEnd(o) || o.State == Undoing:
		return w.undo(ctx, o)
	case o.State == Active:
		return w.maintain(ctx, o)
	case o.State == Doing:
		return w.resume(ctx, o)
	}
	return w.begin(ctx, o)
}

// begin inspects the device, and stores the data needed for undoing before it changes anything.
func (w *worker) begin(ctx context.Context, o *Order) error {
	job, equivalentOrder := w.jobFor(o)
	preexisting, warning := false, ""
	// Check that the customer has authorised the action. This is done here as well as when a user requests it, for two
	// reasons: the emergency plan also gives orders automatically, and an authorisation may end while an order waits.
	err := w.checkAuthorised(ctx, o, driver.ErrRefused)
	if err == nil {
		err = w.connectFor(ctx, job.Target)
	}
	switch {
	case err != nil:
		// The error is handled below.
	case equivalentOrder != nil && !o.DryRun:
		// Another order has the same effect, so reuse the values that it saved. Reading the device again would mistake
		// that order's change for a preexisting rule, one that someone else has made.
		job.SavedValues = equivalentOrder.SavedValues
		preexisting = equivalentOrder.Preexisting
	default:
		job.SavedValues, err = w.session.Find(ctx, job)
		if err == nil {
			// Find has read the values needed to apply and undo the action. If the action is already in force, the rule
			// is preexisting, and is neither made nor undone here.
			preexisting, err = w.session.IsInForce(ctx, job)
		}
	}
	if err == nil {
		warning, err = w.session.Verify(ctx, job)
	}
	switch {
	case err != nil && (o.DryRun || errors.Is(err, driver.ErrRefused)):
		return w.fail(ctx, o, err)
	case err != nil:
		return err
	case o.DryRun:
		w.session.DryRun(job)
		return w.save(ctx, o, func(o *Order) {
			o.Warning = warning
			o.end(Tried)
		})
	}
	if err := w.save(ctx, o, func(o *Order) {
		o.State = Doing
		o.SavedValues = job.SavedValues
		o.Preexisting = preexisting
		o.LastError = ""
		o.Warning = warning
	}); err != nil {
		return err
	}
	// Skip the action if it is already in force, unless the device must be told the new duration.
	doneByOtherOrder := equivalentOrder != nil && equivalentOrder.State == Active
	if !preexisting && (!doneByOtherOrder || w.actionSpec(o).TakesDuration()) {
		err = w.session.Do(ctx, job)
	}
	return w.confirm(ctx, o, job, err)
}

// resume continues an action that was interrupted when a node stopped. It undoes the partial action first, because the
// device may refuse a repeated step.
func (w *worker) resume(ctx context.Context, o *Order) error {
	job, _ := w.jobFor(o)
	inForce, err := w.isInForce(ctx, job)
	if err != nil {
		return err
	}
	if !inForce && !o.Preexisting {
		if err = w.session.Undo(ctx, job); err == nil {
			err = w.session.Do(ctx, job)
		}
	}
	return w.confirm(ctx, o, job, err)
}

// confirm checks the action over a second connection. If the action has locked us out, the first connection is still
// open to undo it. The error argument is the result of performing the action. If the action or the check has failed,
// confirm undoes the action.
func (w *worker) confirm(ctx context.Context, o *Order, job driver.Job, stepErr error) error {
	if stepErr == nil {
		var second *driver.Session
		second, stepErr = w.driver.Open(ctx, w.recordExchange)
		if stepErr == nil {
			stepErr = second.Await(ctx, job, wantInForce)
			second.Close(ctx)
		}
	}
	if stepErr == nil {
		w.Done.Add(1)
		return w.save(ctx, o, func(o *Order) {
			o.State = Active
			o.Began = time.Now()
			o.LastError = ""
		})
	}
	// the order stays in the state Doing, so resume continues it at the next attempt
	if errors.Is(stepErr, driver.ErrBusy) {
		return stepErr
	}
	if err := w.save(ctx, o, func(o *Order) { o.State, o.LastError = Undoing, stepErr.Error() }); err != nil {
		return err
	}
	o, stepErr = w.orders.Get(o.ID)
	if stepErr != nil {
		return stepErr
	}
	return w.undo(ctx, o)
}

// maintain checks an active order. It renews the action's lease, and repeats the action if the device has lost it. For
// an isolation, Session.Verify also checks that the quarantine security group still lets no traffic pass.
func (w *worker) maintain(ctx context.Context, o *Order) error {
	o, err := w.reclaimLostEntry(ctx, o)
	if err != nil {
		return err
	}
	job, _ := w.jobFor(o)
	inForce, err := w.isInForce(ctx, job)
	if err != nil {
		return err
	}
	if !inForce && o.Preexisting { // the preexisting rule has been removed
		job.SavedValues, err = w.session.Find(ctx, job)
		if err == nil {
			err = w.save(ctx, o, func(o *Order) {
				o.SavedValues = job.SavedValues
				o.Preexisting = false
			})
		}
	}
	// Repeat the action if the device has lost it, or if it is our own and has a lease to renew.
	// An agent takes an isolation for at most a week.
	outlastsAgent := w.device.usesAgents() && o.Duration > protocol.IsolationMax
	hasLeaseToRenew := !o.Preexisting && (w.actionSpec(o).Lease > 0 || outlastsAgent)
	if err == nil && (!inForce || hasLeaseToRenew) {
		err = w.session.Do(ctx, job)
	}
	if err == nil && !inForce {
		err = w.session.Await(ctx, job, wantInForce)
	}
	if err != nil {
		return err
	}
	warning, err := w.session.Verify(ctx, job)
	if err != nil {
		return err
	}
	// Save only if something has changed. Only the presence of a warning is compared, because its text has request IDs.
	hasWarning, hadWarning := warning != "", o.Warning != ""
	if inForce && o.LastError == "" && hasWarning == hadWarning {
		return nil
	}
	return w.save(ctx, o, func(o *Order) {
		o.LastError = ""
		o.Warning = warning
	})
}

// undo reverts an action and ends its order. An order that never came into force ends as Failed.
func (w *worker) undo(ctx context.Context, o *Order) error {
	o, err := w.reclaimLostEntry(ctx, o)
	if err != nil {
		return err
	}
	job, equivalentOrder := w.jobFor(o)
	// Leave the device alone if the rule is somebody else's, or if an equivalent order still needs our change. The last
	// of those orders undoes it.
	stillNeeded := equivalentOrder != nil && !equivalentOrder.Preexisting
	if !o.Preexisting && !stillNeeded {
		if err := w.connect(ctx); err != nil {
			return err
		}
		if err := w.session.Undo(ctx, job); err != nil {
			return err
		}
		if err := w.session.Await(ctx, job, wantUndone); err != nil {
			return err
		}
	}
	return w.save(ctx, o, func(o *Order) {
		if o.Began.IsZero() {
			o.end(Failed)
			return
		}
		o.end(Ended)
		o.LastError = ""
	})
}

// jobFor returns the driver job for an order, and another order with the same effect on the device, if any. The job
// lasts as long as the longest of these orders.
func (w *worker) jobFor(o *Order) (job driver.Job, equivalentOrder *Order) {
	job = driver.Job{Act: o.Action, Target: netrange.ParseUnmapped(o.Target).Addr(), Until: o.Until, SavedValues: o.SavedValues}
	equivalent, _ := w.openOrders(func(order *Order) bool {
		sameEffect := order.Device == o.Device && order.Action == o.Action && order.Target == o.Target
		reachedDevice := order.State != Waiting && order.State != Ordered
		return order.ID != o.ID && sameEffect && reachedDevice
	})
	for _, p := range equivalent {
		// Prefer an order that changed the device itself to one that found a preexisting rule.
		if equivalentOrder == nil || equivalentOrder.Preexisting {
			equivalentOrder = p
		}
		job.Until = timeutil.Later(job.Until, p.Until)
	}
	return job, equivalentOrder
}

func (w *worker) actionSpec(o *Order) driver.Act { return w.driver.Profile.Acts[o.Action] }

func (w *worker) isInForce(ctx context.Context, job driver.Job) (bool, error) {
	if err := w.connect(ctx); err != nil {
		return false, err
	}
	return w.session.IsInForce(ctx, job)
}

func (w *worker) connect(ctx context.Context) (err error) {
	switch {
	case w.session != nil:
		return nil
	case w.device == nil:
		return fmt.Errorf("%w: there is no device %s any more", driver.ErrRefused, w.deviceName)
	case time.Now().Before(w.loginBackoff.next):
		return w.loginErr
	}
	w.driver, err = w.driverOf(w.device)
	if err == nil {
		w.session, err = w.driver.Open(ctx, w.recordExchange)
	}
	w.loginErr = err
	if err != nil {
		w.loginBackoff = w.loginBackoff.afterFailure()
	} else {
		w.loginBackoff = schedule{}
	}
	return err
}

func (w *worker) disconnect(ctx context.Context) {
	if w.session != nil {
		w.session.Close(ctx)
		w.session = nil
	}
}

func (w *worker) recordExchange(e driver.Exchange) {
	// Of repeated identical requests, such as polls, keep only the last.
	if n := len(w.exchanges); n > 0 && w.exchanges[n-1].Phase == e.Phase && w.exchanges[n-1].Sent == e.Sent {
		w.exchanges = w.exchanges[:n-1]
	}
	w.exchanges = append(w.exchanges, e)
}

func (w *worker) fail(ctx context.Context, o *Order, cause error) error {
	return w.save(ctx, o, func(o *Order) { o.LastError = cause.Error(); o.end(Failed) })
}

// recordFailure records that an order is stuck. It saves only the first failure, and one more if the order must end
// while it is stuck. In that case it also moves the order to Undoing.
func (w *worker) recordFailure(ctx context.Context, id string, cause error) {
	o, err := w.orders.Get(id)
	if err != nil || !o.isOpen() || ctx.Err() != nil {
		return
	}
	state := o.State
	if w.mustEnd(o) && (state == Doing || state == Active) {
		state = Undoing
	}
	if o.LastError != "" && state == o.State {
		return
	}
	if err := w.save(ctx, o, func(o *Order) { o.State, o.LastError = state, cause.Error() }); err != nil {
		w.cfg.Logger.Warn("an order is stuck, and its state could not be written to the ledger", "order", id,
			"trouble", cause,
			"error", err)
	}
}

// save commits a change to an order along with the new exchanges. It then writes the audit trail, raises any alerts,
// and adds a note to the incident.
func (w *worker) save(ctx context.Context, o *Order, change func(*Order)) error {
	if err := ctx.Err(); err != nil { // a node that is stopping is not a device failure
		return err
	}
	var before Order
	o, err := w.amend(ctx, o.ID, "carried on", func(o *Order) error {
		before = *o
		change(o)
		o.Exchanges = slices.Concat(o.Exchanges, w.exchanges)
		if len(o.Exchanges) > exchangesMax {
			o.Exchanges = slices.Delete(o.Exchanges, exchangesMax/2, len(o.Exchanges)-exchangesMax/2)
		}
		return nil
	})
	// audit the exchanges even if the commit failed; "linkage" is the audit trail's name for this feature
	w.cfg.Audit(ctx, "linkage "+o.Target, auditText(o, w.exchanges))
	w.exchanges = nil
	if err != nil {
		return err
	}
	// Unless this is a dry run, raise an alert at the order's first error, and again if the order enters Undoing with
	// an error.
	isFirstError := before.LastError == ""
	beganUndoing := o.State == Undoing && before.State != Undoing
	if o.LastError != "" && !o.DryRun && (isFirstError || beganUndoing) {
		rule := "not-done"
		title := notify.Text{ZH: "联动未生效：" + o.stringZH(), EN: "Not carried out: " + o.String()}
		if o.State == Undoing && w.mustEnd(o) {
			rule = "not-undone"
			title = notify.Text{ZH: "联动撤销失败：" + o.stringZH(), EN: "Not undone: " + o.String()}
		}
		w.raiseAlert(rule, "device:"+o.Device, title, o.LastError)
	}
	if o.State == Active && o.Warning != "" && (before.State != Active || before.Warning == "") {
		w.raiseAlert("not-verified", "device:"+o.Device,
			notify.Text{ZH: "联动效果未能核实：" + o.stringZH(), EN: "Not verified: " + o.String()}, o.Warning)
	}
	// Note the main changes of state in the incident that caused the order. The texts mean in force, lifted, failed and
	// dry run completed.
	stateText := map[State]string{Active: "已生效", Ended: "已解除", Failed: "失败", Tried: "已试运行"}[o.State]
	if o.Case != "" && stateText != "" && o.State != before.State {
		// The error is ignored, because the entry fails if the case is closed.
		_, _ = w.cfg.Incidents.Enter(ctx, systemCaller(), o.Case, cases.Entry{
			What: cases.Noted,
			Text: "联动" + stateText + "：" + o.stringZH(),
		})
	}
	return nil
}

// auditText returns the audit entry for an order and its exchanges.
func auditText(o *Order, exchanges []driver.Exchange) string {
	parts := []string{fmt.Sprintf("%s: %s (order %s, %s)", o, o.State, o.ID, cmp.Or(o.Rule, "by hand"))}
	if o.LastError != "" {
		parts = append(parts, o.LastError)
	}
	if o.Warning != "" {
		parts = append(parts, o.Warning)
	}
	for _, e := range exchanges {
		if !e.Dry {
			parts = append(parts, fmt.Sprintf("%s %q → %q", e.Phase, e.Sent, cmp.Or(e.Answer, e.Error)))
		}
	}
	return strings.Join(parts, "; ")
}
