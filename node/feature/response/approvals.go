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
func (s *Service) manualRule(o *Order) *plan.Act {
	rules := s.cfg.Plan().Linkage
	if i := slices.IndexFunc(rules, func(a plan.Act) bool { return a.ByHand && a.Do == o.Act && a.Concerns(o.Device) }); i >= 0 {
		return &rules[i]
	}
	return nil
}

// requireApproval makes a new order wait for a role as well.
func (o *Order) requireApproval(role cases.Word) {
	if !o.Dry && !slices.ContainsFunc(o.Approvals, func(a Approval) bool { return a.Role.EN == role.EN }) {
		o.Approvals = append(o.Approvals, Approval{Role: role})
		o.advance()
	}
}

// requireSecondApprover keeps one person from doing through an agent device what `host isolate` needs two for.
func (s *Service) requireSecondApprover(o *Order) error {
	if len(o.Approvals) > 0 || o.By.Name == operator || !s.cfg.TwoPersons() { // nobody approves their own order, so any approval is a second person's
		return nil
	}
	v, err := s.devices.Get(o.Device)
	if err != nil {
		return err
	}
	device, err := s.driverOf(v)
	if err != nil {
		return err
	}
	if device.SpeaksToAgents() {
		o.requireApproval(secondApprover)
	}
	return nil
}

// restrict adds to the orders of a rule or a step what their cause demands. A person ticks a step off, so a step is bound like a manual order.
func (f *planFollower) restrict(ctx context.Context, a plan.Act, c cause, orders []*Order) error {
	unconfirmed := f.needsConfirmation(ctx, a, c)
	for _, o := range orders {
		if unconfirmed {
			o.requireApproval(logConfirmer)
		}
		if c.Case == "" {
			continue
		}
		if rule := f.manualRule(o); rule != nil {
			o.For = min(o.For, rule.For)
			for _, role := range rule.Approve {
				o.requireApproval(cases.Word(role))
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
func (f *planFollower) needsConfirmation(ctx context.Context, a plan.Act, c cause) bool {
	if c.group == nil || len(a.Approve) > 0 || a.Logs == plan.TrustLogs {
		return false
	}
	return (a.Logs == plan.ConfirmLogs || f.cfg.Inside(parsePrefix(c.Target).Addr())) && f.cfg.FromLogs(ctx, c.group)
}

// isUnconfirmed tells an order that rests on logs alone, and on which nobody has decided.
func (o *Order) isUnconfirmed() bool {
	next := o.nextApproval()
	return next != nil && next.Role == logConfirmer && o.Lifted == nil
}

// hasOrder tells whether a cause has its order among those given. An unconfirmed one does not answer an alert from packets: else a forged log line
// would protect its address for a day.
func (f *planFollower) hasOrder(ctx context.Context, a plan.Act, c cause, given []*Order) bool {
	if slices.ContainsFunc(given, func(o *Order) bool { return c.isCoveredBy(o) && !o.isUnconfirmed() }) {
		return true
	}
	return slices.ContainsFunc(given, c.isCoveredBy) && f.needsConfirmation(ctx, a, c)
}

// countHeld counts the new orders that wait for an approval which no plan names.
func (s *Service) countHeld(orders []*Order) {
	for _, o := range orders {
		if next := o.nextApproval(); next != nil && (next.Role == logConfirmer || next.Role == secondApprover) {
			s.Held.Add(1)
		}
	}
}
