package response

import (
	"context"
	"slices"

	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
)

// Approvals that no plan names. Nobody holds these roles, so any other member of staff gives them. Never written.
var (
	secondApprover = cases.Word{ZH: "另一名工作人员（双人复核）", EN: "another staff member (two-person approval)"}
	logConfirmer   = cases.Word{ZH: "工作人员（告警来自日志）", EN: "a staff member (the alert came from logs)"}
)

// operator is the account name of calls over the local socket. Two-person approval exempts them everywhere.
const operator = "(operator)"

// manualRule returns the plan's rule for what people order of this kind on this device; nil when there is none.
func (d *Service) manualRule(o *Order) *plan.Act {
	rules := d.cfg.Plan().Linkage
	if i := slices.IndexFunc(rules, func(a plan.Act) bool { return a.ByHand && a.Do == o.Act && a.Concerns(o.Device) }); i >= 0 {
		return &rules[i]
	}
	return nil
}

// require makes a new order wait for a role as well.
func (o *Order) require(role cases.Word) {
	if !o.Dry && !slices.ContainsFunc(o.Approvals, func(a Approval) bool { return a.Role.EN == role.EN }) {
		o.Approvals = append(o.Approvals, Approval{Role: role})
		o.advance()
	}
}

// requireSecondApprover keeps one person from doing through an agent device what `host isolate` needs two for.
func (d *Service) requireSecondApprover(o *Order) error {
	if len(o.Approvals) > 0 || o.By.Name == operator || !d.cfg.TwoPersons() { // nobody approves their own order, so any approval is a second person's
		return nil
	}
	v, err := d.devices.Get(o.Device)
	if err != nil {
		return err
	}
	device, err := d.driverOf(v)
	if err != nil {
		return err
	}
	if device.SpeaksToAgents() {
		o.require(secondApprover)
	}
	return nil
}

// restrict adds to the orders of a rule or a step what their cause demands. A person ticks a step off, so a step is bound like a manual order.
func (f *follower) restrict(ctx context.Context, a plan.Act, c cause, orders []*Order) error {
	unconfirmed := f.needsConfirmation(ctx, a, c)
	for _, o := range orders {
		if unconfirmed {
			o.require(logConfirmer)
		}
		if c.Case == "" {
			continue
		}
		if rule := f.manualRule(o); rule != nil {
			o.For = min(o.For, rule.For)
			for _, role := range rule.Approve {
				o.require(cases.Word(role))
			}
			o.advance()
		}
		if err := f.requireSecondApprover(o); err != nil {
			return err
		}
	}
	return nil
}

// needsConfirmation tells whether a person must confirm an alert before a rule without approvals acts on it: whoever can send a log line can name any
// address in it.
func (f *follower) needsConfirmation(ctx context.Context, a plan.Act, c cause) bool {
	if c.group == nil || len(a.Approve) > 0 || a.Logs == plan.TrustLogs {
		return false
	}
	return (a.Logs == plan.ConfirmLogs || f.cfg.Inside(network(c.Target).Addr())) && f.cfg.FromLogs(ctx, c.group)
}

// unconfirmed tells an order that rests on logs alone, and on which nobody has decided.
func (o *Order) unconfirmed() bool {
	next := o.awaited()
	return next != nil && next.Role == logConfirmer && o.Lifted == nil
}

// answered tells whether a cause has its order among those given. An unconfirmed one does not answer an alert from packets: else a forged log line
// would protect its address for a day.
func (f *follower) answered(ctx context.Context, a plan.Act, c cause, given []*Order) bool {
	if slices.ContainsFunc(given, func(o *Order) bool { return c.answeredBy(o) && !o.unconfirmed() }) {
		return true
	}
	return slices.ContainsFunc(given, c.answeredBy) && f.needsConfirmation(ctx, a, c)
}

// countHeld counts the new orders that wait for an approval which no plan names.
func (d *Service) countHeld(orders []*Order) {
	for _, o := range orders {
		if next := o.awaited(); next != nil && (next.Role == logConfirmer || next.Role == secondApprover) {
			d.Held.Add(1)
		}
	}
}
