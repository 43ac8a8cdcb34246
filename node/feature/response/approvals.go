package response

import (
	"context"
	"slices"

	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
)

// These are the roles of approvals that no plan names. They have no holders, so any other staff member can give the
// approval. The variables are read-only.
var (
	secondApprover = cases.Word{ZH: "另一名工作人员（双人复核）", EN: "another staff member (two-person approval)"}
	logConfirmer   = cases.Word{ZH: "工作人员（告警来自日志）", EN: "a staff member (the alert came from logs)"}
)

// operator is the account name of calls over the local socket. Two-person approval exempts them everywhere.
const operator = "(operator)"

// manualRule returns the emergency plan's rule for manual orders of this kind on this device, or nil. An order is a
// request to block or isolate an address on one device. The plan's Linkage lists its response rules, and a rule's Do is
// its action.
func (s *Service) manualRule(o *Order) *plan.Act {
	rules := s.cfg.Plan().Linkage
	for i := range rules {
		if rule := &rules[i]; rule.ByHand && rule.Do == o.Action && rule.AppliesTo(o.Device) {
			return rule
		}
	}
	return nil
}

// requireApproval makes a new order also wait for the approval of a role.
func (o *Order) requireApproval(role cases.Word) {
	if !o.DryRun && !slices.ContainsFunc(o.Approvals, func(a Approval) bool { return a.Role.EN == role.EN }) {
		o.Approvals = append(o.Approvals, Approval{Role: role})
		o.advance()
	}
}

// requireSecondApprover prevents one person from bypassing the two-person approval of `host isolate` through an agent
// device.
func (s *Service) requireSecondApprover(o *Order) error {
	// An order cannot be approved by its requester, so any approval that it already needs is that of a second person.
	if len(o.Approvals) > 0 || o.By.Name == operator || !s.cfg.NeedsTwoPersons() {
		return nil
	}
	device, err := s.devices.Get(o.Device)
	if err != nil {
		return err
	}
	deviceDriver, err := s.driverOf(device)
	if err != nil {
		return err
	}
	if deviceDriver.UsesAgents() {
		o.requireApproval(secondApprover)
	}
	return nil
}

// restrict adds approvals and limits to new orders, according to their cause: an alert that matched a rule, or a
// completed step of an incident's procedure. A person completes a step, so its orders are restricted like manual ones.
func (f *planFollower) restrict(ctx context.Context, trigger plan.Act, c cause, orders []*Order) error {
	unconfirmed := f.needsConfirmation(ctx, trigger, c)
	for _, o := range orders {
		if unconfirmed {
			o.requireApproval(logConfirmer)
		}
		// The cause is an alert if it names no case. The remaining restrictions apply only to steps.
		if c.Case == "" {
			continue
		}
		if rule := f.manualRule(o); rule != nil {
			o.Duration = min(o.Duration, rule.For)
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

// needsConfirmation reports whether a person must confirm an alert before a rule without approvals acts on it. Anyone
// who can send a log line can put any address in it. Unless the rule says otherwise, only the site's own addresses need
// confirmation.
func (f *planFollower) needsConfirmation(ctx context.Context, rule plan.Act, c cause) bool {
	if c.group == nil || len(rule.Approve) > 0 || rule.Logs == plan.TrustLogs {
		return false
	}
	confirmIfFromLogs := rule.Logs == plan.ConfirmLogs || f.cfg.Inside(parsePrefix(c.Target).Addr())
	return confirmIfFromLogs && f.cfg.FromLogs(ctx, c.group)
}

// isUnconfirmed reports whether an order is based on logs alone and still awaits a decision.
func (o *Order) isUnconfirmed() bool {
	next := o.nextApproval()
	return next != nil && next.Role == logConfirmer && o.Lifted == nil
}

// hasOrder reports whether one of the existing orders already covers a cause. An unconfirmed order does not cover an
// alert from packets, because a forged log line would then protect its address for a day.
func (f *planFollower) hasOrder(ctx context.Context, rule plan.Act, c cause, existing []*Order) bool {
	if slices.ContainsFunc(existing, func(o *Order) bool { return c.isCoveredBy(o) && !o.isUnconfirmed() }) {
		return true
	}
	// Any covering order is an unconfirmed one. It suffices only if a new order would need confirmation too.
	return slices.ContainsFunc(existing, c.isCoveredBy) && f.needsConfirmation(ctx, rule, c)
}

// countExtraApprovals counts the new orders that wait for an approval that no plan names.
func (s *Service) countExtraApprovals(orders []*Order) {
	for _, o := range orders {
		if next := o.nextApproval(); next != nil && (next.Role == logConfirmer || next.Role == secondApprover) {
			s.HeldOrders.Add(1)
		}
	}
}
