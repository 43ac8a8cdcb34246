package response

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/node/auth/approval"
	"fengsui/node/feature/response/driver"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

// State is the progress of an order.
type State string

// These are the states of an order. It normally passes through the first six in turn. Ordered means approved but not
// yet sent to the device, and Active means in force on the device. The last four states are final. Tried is the final
// state of a dry run.
const (
	Waiting  State = "waiting" // for an approval
	Ordered  State = "ordered"
	Doing    State = "doing" // from here on the device may have changed
	Active   State = "active"
	Undoing  State = "undoing"
	Ended    State = "ended"
	Failed   State = "failed"
	Declined State = "declined" // refused, withdrawn, or not approved in time
	Tried    State = "tried"
)

// Order is one action on one device, such as a firewall: to block or isolate an address. The API and the audit trail
// call this feature "linkage".
//
// An order comes from the person named in By. If By is empty, it comes from the site's emergency plan, which holds the
// site's rules for handling incidents. Rule names the plan's rule that applies to the order. Group and Case identify
// the alert group or the case that caused the order, if any.
type Order struct {
	docstore.Head
	Action   string        `json:"act" enum:"block,isolate"`
	Target   string        `json:"target"`
	Device   string        `json:"device"`
	Duration time.Duration `json:"for_ns"`
	DryRun   bool          `json:"dry,omitempty"`

	Reason      string       `json:"reason"`
	By          cases.Person `json:"by,omitzero" doc:"absent: the plan"`
	Rule        string       `json:"rule,omitempty" doc:"of the plan, or (block list) or (isolation)"`
	Group       string       `json:"group,omitempty" doc:"of alerts"`
	Case        string       `json:"case,omitempty"`
	Approvals   []Approval   `json:"approvals,omitempty"`
	ListedUntil time.Time    `json:"listed_until,omitzero" doc:"of an order from a block list or an isolation: when that ends"`
	// Lifted is set once somebody has asked to end the order early, or has declined it.
	Lifted *Lifting `json:"lifted,omitempty"`

	State     State     `json:"state" enum:"waiting,ordered,doing,active,undoing,ended,failed,declined,tried"`
	Requested time.Time `json:"asked"`
	Decided   time.Time `json:"decided,omitzero"` // when it became Ordered, which starts its duration
	Began     time.Time `json:"began,omitzero" doc:"when the device, asked again, showed it"`
	Until     time.Time `json:"until" doc:"of one that waits: when it lapses"`
	Ended     time.Time `json:"ended,omitzero"`

	LastError   string        `json:"trouble,omitempty"`
	Warning     string        `json:"warning,omitempty" doc:"why the act may not do all that it should"`
	Preexisting bool          `json:"theirs,omitempty" doc:"the device did it already, for somebody else: it is left as it is"`
	SavedValues driver.Values `json:"kept,omitempty" doc:"what undoing needs to know"`
	// Exchanges records the requests to the device and its responses.
	Exchanges []driver.Exchange `json:"said,omitempty"`
}

// Approval is the approval of one role, given or pending.
type Approval struct {
	Role cases.Word   `json:"role"`
	Who  cases.Person `json:"who,omitzero"`
	At   time.Time    `json:"at,omitzero"`
	// Offline is set if the approval was given on paper or by telephone. Who is then the person who recorded it.
	Offline *approval.OfflineApproval `json:"offline,omitempty"`
}

// DefaultLiftReason means "lifted". It stands in for a reason that was not given.
const DefaultLiftReason = "解除"

// Lifting is a request to end an order early.
type Lifting struct {
	Reason  string       `json:"reason" minLength:"1" maxLength:"500"`
	Abandon bool         `json:"forget,omitempty" doc:"give up an undoing that keeps failing: somebody sees to the device"`
	Who     cases.Person `json:"who,omitzero" readOnly:"true"`
}

func (o *Order) isOpen() bool { return o.Ended.IsZero() }

// mustEnd reports whether an order must end, because it has expired or was lifted. Clock.HasPassed needs the time at
// which the deadline was set, so that a later jump of the system clock does not make the order expire.
func (s *Service) mustEnd(o *Order) bool {
	if o.Lifted != nil {
		return true
	}
	deadlineSetAt := o.Decided
	if deadlineSetAt.IsZero() {
		deadlineSetAt = o.Requested
	}
	return s.cfg.Docs.Clock.HasPassed(deadlineSetAt, o.Until)
}

func (o *Order) end(s State) {
	o.State = s
	o.Ended = time.Now()
}

func (o *Order) String() string { return fmt.Sprintf("%s %s on %s", o.Action, o.Target, o.Device) }

func (o *Order) stringZH() string {
	return fmt.Sprintf("在 %s 上%s %s", o.Device, map[string]string{plan.Block: "封禁", plan.Isolate: "隔离"}[o.Action],
		o.Target)
}

// nextApproval returns the first pending approval, or nil if all are given.
func (o *Order) nextApproval() *Approval {
	if i := slices.IndexFunc(o.Approvals, func(a Approval) bool { return a.At.IsZero() }); i >= 0 {
		return &o.Approvals[i]
	}
	return nil
}

// approvalTimeout is how long an order waits for its approvals.
const approvalTimeout = 24 * time.Hour

// updateApprovalState updates the order's state, and starts its duration once all approvals are given.
func (o *Order) updateApprovalState() {
	o.State = Waiting
	o.Until = o.Requested.Add(approvalTimeout)
	if o.nextApproval() == nil {
		o.State = Ordered
		o.Decided = time.Now()
		o.Until = o.Decided.Add(o.Duration)
	}
}

// Request is a person's request to block or isolate an address.
type Request struct {
	Action   string        `json:"act" enum:"block,isolate"`
	Target   string        `json:"target" format:"host" maxLength:"64" doc:"one address"`
	Devices  []string      `json:"devices,omitempty" maxItems:"64" doc:"default: all that can"`
	Duration time.Duration `json:"for_ns"`
	Reason   string        `json:"reason" minLength:"1" maxLength:"500"`
	DryRun   bool          `json:"dry,omitempty" doc:"ask the devices, show what would be sent, change nothing"`
	Confirm  bool          `json:"confirm,omitempty" doc:"without it, a block of a protected address is a conflict"`
}

// Submit gives an order to each applicable device, under the plan's rules for manual orders. The caller
// obtains a second person's approval first; see [Service.NeedsSecondPerson].
func (s *Service) Submit(ctx context.Context, who cases.Caller, r Request) ([]*Order, error) {
	if r.Duration < time.Second || r.Duration > plan.MaxActDuration {
		return nil, docstore.Invalidf("an action must last from one second to %v", plan.MaxActDuration)
	}
	for _, name := range r.Devices {
		if _, err := s.devices.Get(name); err != nil {
			return nil, err
		}
	}
	orders, err := s.draftOrders(ctx, plan.Act{Do: r.Action, For: r.Duration, On: r.Devices},
		Order{Target: r.Target, Reason: r.Reason, By: who.Person, DryRun: r.DryRun}, time.Now())
	if err != nil {
		return nil, err
	}
	isConfirmed := r.Confirm || r.DryRun || r.Action != plan.Block
	if err := s.cfg.Blockable(netip.MustParseAddr(orders[0].Target), isConfirmed); err != nil {
		return nil, err
	}
	for _, o := range orders {
		if rule := s.manualRule(o); rule != nil {
			o.applyRule(*rule)
			if o.Duration > rule.For {
				return nil, docstore.Invalidf("the plan's rule %s allows %v at most", o.Rule, rule.For)
			}
		}
		if err := s.checkAuthorised(ctx, o, docstore.ErrInvalid); err != nil {
			return nil, err
		}
	}
	return orders, s.commitOrders(ctx, orders)
}

// applyRule puts a new order under a rule of the plan. A dry run needs no approval.
func (o *Order) applyRule(rule plan.Act) {
	o.Rule = rule.ID
	o.DryRun = o.DryRun || rule.Dry
	if !o.DryRun {
		for _, role := range rule.Approve {
			o.Approvals = append(o.Approvals, Approval{Role: cases.Word(role)})
		}
	}
	o.updateApprovalState()
}

// draftOrders returns a copy of template for each device that can carry out the rule's action. The rule gives the
// action (Do), its duration (For) and the devices (On). causedAt is the time of the request or event that caused the
// orders. Devices that were added after that time get no order.
func (s *Service) draftOrders(
	ctx context.Context, rule plan.Act, template Order, causedAt time.Time,
) (orders []*Order, err error) {
	target, err := netip.ParseAddr(template.Target)
	target = target.Unmap()
	if err != nil || target.Zone() != "" || !target.IsGlobalUnicast() {
		return nil, docstore.Invalidf("%.64q is not the address of one host", template.Target)
	}
	if err := s.cfg.Blockable(target, true /* isConfirmed */); err != nil {
		return nil, docstore.Invalidf("%v", err)
	}
	devices, err := s.devices.All()
	if err != nil {
		return nil, err
	}
	// Never block one of the devices themselves. deviceAt resolves and caches the devices' host names to compare them
	// with target. Its last argument could name a host whose cached addresses must be refreshed.
	if name := s.deviceAt(ctx, devices, target, ""); name != "" {
		return nil, docstore.Invalidf("%s is the device %s, which must stay within reach", target, name)
	}
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		device := devices[name]
		if rule.AppliesTo(name) && device.CanActOn(rule.Do, target) && !causedAt.Before(device.Since) {
			o := template
			o.ID = docstore.NewID()
			o.Action = rule.Do
			o.Target = target.String()
			o.Device = name
			o.Duration = rule.For
			o.DryRun = o.DryRun || device.DryRun
			o.Requested = time.Now()
			o.applyRule(rule)
			orders = append(orders, &o)
		}
	}
	if len(orders) == 0 {
		return nil, docstore.Invalidf("no device can %s %s: check their actions, networks and allowlists",
			rule.Do, target)
	}
	return orders, nil
}

// commitOrders stores the orders from one call of draftOrders, and notifies their approvers. For those that need no
// approval, it first gives the standing orders.
func (s *Service) commitOrders(ctx context.Context, orders []*Order) error {
	open, err := s.openOrders(func(*Order) bool { return true })
	if err != nil {
		return err
	}
	if len(open)+len(orders) > maxOpenOrders {
		return fmt.Errorf("%w: %d orders are open; lift some, or issue a block list", docstore.ErrFull, len(open))
	}
	if err := s.giveStanding(ctx, orders...); err != nil {
		return err
	}
	err = docstore.Retry(func() error {
		var changes []docstore.Change
		var lines []string
		for _, o := range orders {
			// The leader may have been quicker to derive the entry from its standing order.
			if stored, _ := s.orders.Get(o.ID); stored == nil || stored.Version == o.Version {
				changes = append(changes, s.orders.Put(o))
				lines = append(lines, fmt.Sprintf("%s for %v", o, o.Duration))
			}
		}
		return s.cfg.Docs.Commit(ctx, "linkage "+orders[0].Target, "asked to "+strings.Join(lines, ", "), changes...)
	})
	if err != nil {
		return err
	}
	s.countExtraApprovals(orders)
	for _, o := range orders {
		s.notifyApprover(ctx, o)
	}
	return nil
}

func (s *Service) notifyApprover(ctx context.Context, o *Order) {
	next := o.nextApproval()
	if next == nil {
		return
	}
	to := notify.Address{Role: next.Role.EN}
	// If nobody holds the role, notify the current shift leader on the duty roster.
	if !s.cfg.HasHolder(to.Role) {
		to = notify.Address{Post: duty.Leader}
	}
	if err := s.cfg.Notify(ctx, notify.Message{
		Key:    "linkage/" + o.ID + "/" + next.Role.EN,
		Kind:   notify.KindDuty,
		To:     []notify.Address{to},
		Urgent: true,
		Link:   "/incidents/linkage?order=" + o.ID,
		Title:  notify.Text{ZH: "请审批：" + o.stringZH(), EN: "Please approve: " + o.String()},
		Body:   notify.Text{ZH: o.Reason},
	}); err != nil {
		s.cfg.Logger.Warn("an order is pending, and its approver could not be notified", "order", o.ID, "error", err)
	}
}

// Order returns an order with its exchanges with the device.
func (s *Service) Order(id string) (*Order, error) { return s.orders.Get(id) }

// errOrderEnded refuses any change to an order that has ended.
var errOrderEnded = docstore.Invalidf("the order is over")

// amend applies change to a copy of the newest version of an open order, and stores the result. If change returns an
// error, nothing is stored.
func (s *Service) amend(ctx context.Context, id, auditAction string, change func(*Order) error) (*Order, error) {
	var o Order
	err := docstore.Retry(func() error {
		old, err := s.orders.Get(id)
		if err != nil {
			return err
		}
		o = *old
		if !o.isOpen() {
			return errOrderEnded
		}
		o.Approvals = slices.Clone(o.Approvals)
		if err := change(&o); err != nil {
			return err
		}
		return s.cfg.Docs.Commit(ctx, "linkage "+o.Target, auditAction+": "+o.String(), s.orders.Put(&o))
	})
	return &o, err
}

// checkApprover fails unless the caller may give the next approval. As in package cases, any staff member may act for a
// role that has no holder.
func (s *Service) checkApprover(who cases.Caller, o *Order) error {
	if o.State != Waiting || s.mustEnd(o) {
		return docstore.Invalidf("the order is not awaiting approval")
	}
	role := o.nextApproval().Role
	if !slices.Contains(who.Roles, role.EN) {
		mayStandIn := !s.cfg.HasHolder(role.EN) && who.Staff
		if !mayStandIn {
			return fmt.Errorf("%w: the plan leaves this to %s (%s)", ErrNotAllowed, role.ZH, role.EN)
		}
	}
	hasApproved := slices.ContainsFunc(o.Approvals, func(a Approval) bool { return a.Who.Name == who.Name })
	if who.Name == o.By.Name || hasApproved {
		return fmt.Errorf("%w: this requires someone who has neither requested nor approved it", ErrNotAllowed)
	}
	return nil
}

// Approve gives the approval that an order is waiting for.
func (s *Service) Approve(ctx context.Context, who cases.Caller, id string) (*Order, error) {
	return s.grantApproval(ctx, who, id, nil, func(o *Order) error { return s.checkApprover(who, o) })
}

// grantApproval records the next approval of a waiting order if check allows that, and notifies the following approver.
func (s *Service) grantApproval(
	ctx context.Context, who cases.Caller, id string, offline *approval.OfflineApproval, check func(*Order) error,
) (*Order, error) {
	o, err := s.amend(ctx, id, "approved", func(o *Order) error {
		if err := check(o); err != nil {
			return err
		}
		next := o.nextApproval()
		next.Offline = offline
		next.Who = who.Person
		next.At = time.Now()
		o.updateApprovalState()
		return s.giveStanding(ctx, o)
	})
	if err == nil {
		s.notifyApprover(ctx, o)
	}
	return o, err
}

// Decline refuses an order that is waiting for approval. If the caller may not do so, amend discards the changes.
func (s *Service) Decline(ctx context.Context, who cases.Caller, id, reason string) (*Order, error) {
	return s.amend(ctx, id, "declined", func(o *Order) error {
		err := s.checkApprover(who, o)
		o.Lifted = &Lifting{Reason: reason, Who: who.Person}
		o.end(Declined)
		return err
	})
}

// Lift ends an order now, together with the standing order that has its ID. Undoing needs no approval.
func (s *Service) Lift(ctx context.Context, id string, l Lifting) (*Order, error) {
	o, err := s.orders.Get(id)
	if err != nil {
		return nil, err
	}
	standing, err := s.findStanding(o)
	if err != nil {
		return nil, err
	}
	if standing == nil || l.Abandon && !o.isUndoFailing() {
		return s.endEntry(ctx, id, l)
	}
	lift := orders.Change{Verb: orders.Lift, By: blockstate.Person{Name: cmp.Or(l.Who.Name, planName)}, Reason: l.Reason}
	if _, err := s.cfg.Standing.Commit(ctx, lift, standing); err != nil {
		return nil, err
	}
	o, err = s.endEntry(ctx, id, l)
	if errors.Is(err, errOrderEnded) { // it had failed, or the leader was quicker
		o.Lifted = &l
		return o, nil
	}
	return o, err
}

func (o *Order) isUndoFailing() bool { return o.State == Undoing && o.LastError != "" }

// endEntry has an order taken off its device.
func (s *Service) endEntry(ctx context.Context, id string, l Lifting) (*Order, error) {
	auditAction := "lifted"
	if l.Abandon {
		auditAction = "left on the device"
	}
	return s.amend(ctx, id, auditAction, func(o *Order) error {
		o.Lifted = &l
		switch {
		case l.Abandon && !o.isUndoFailing():
			return docstore.Invalidf("only a failed undo can be abandoned: lift the order first")
		case l.Abandon:
			o.end(Failed)
		case o.State == Waiting:
			o.end(Declined)
		// Make the order due now. The worker then undoes it on the device.
		case time.Now().Before(o.Until):
			o.Until = time.Now()
		}
		return nil
	})
}

// prune deletes the oldest ended orders once there are more than ordersRetained. It keeps recent automatic orders,
// because their presence prevents the plan's rule from firing again.
func (s *Service) prune(ctx context.Context) error {
	const batchSize = 100
	all, err := s.orders.All()
	if len(all) <= ordersRetained {
		return err
	}
	var removals []docstore.Change
	for _, o := range sortedByAge(all) {
		if o.isOpen() || len(removals) >= batchSize {
			continue
		}
		// An ended order can go if no case or alert group caused it, or if its duration passed more than an hour ago.
		isManual := o.Case == "" && o.Group == ""
		if isManual || s.cfg.Docs.Clock.Age(o.Requested) > o.Duration+time.Hour {
			removals = append(removals, s.orders.Remove(o))
		}
	}
	return errors.Join(err, s.cfg.Docs.Commit(ctx, "linkage", "old orders forgotten", removals...))
}
