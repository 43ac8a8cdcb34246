package response

import (
	"context"
	"net/netip"
	"slices"

	"fengsui/analyze/hostmap"
	"fengsui/internal/netrange"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
)

// An order is a request to block or isolate an address on one device. It may have to wait for approvals, each from a
// named role. Most of these roles come from the site's emergency plan, but those below are built in. They are not
// assigned to anyone, so any staff member other than the requester can give the approval. The variables are read-only.
var (
	secondApprover = cases.Word{ZH: "另一名工作人员（双人复核）", EN: "another staff member (two-person approval)"}
	logConfirmer   = cases.Word{ZH: "工作人员（告警来自日志）", EN: "a staff member (the alert came from logs)"}
	tcpConfirmer   = cases.Word{ZH: "工作人员（会话缺少握手）", EN: "a staff member (the session had no handshake)"}
	relayConfirmer = cases.Word{ZH: "工作人员（目标是中转设备）", EN: "a staff member (the target is a relay)"}
	nameConfirmer  = cases.Word{ZH: "工作人员（地址由主机名推断）", EN: "a staff member (the address was inferred from a name)"}
)

// operator is the account name of calls over the node's local socket. Such calls never need two-person approval.
const operator = "(operator)"

// manualRule returns the rule of the emergency plan that limits manual orders with o's action on o's device, or nil.
func (s *Service) manualRule(o *Order) *plan.Act {
	rules := s.cfg.Plan().Linkage
	for i := range rules {
		if rule := &rules[i]; rule.ByHand && rule.Do == o.Action && rule.AppliesTo(o.Device) {
			return rule
		}
	}
	return nil
}

// requireApproval makes a new order also wait for the approval of a role, and updates the order's state. A dry run
// needs no approval.
func (o *Order) requireApproval(role cases.Word) {
	if !o.DryRun && !slices.ContainsFunc(o.Approvals, func(a Approval) bool { return a.Role.EN == role.EN }) {
		o.Approvals = append(o.Approvals, Approval{Role: role})
		o.updateApprovalState()
	}
}

// NeedsSecondPerson reports whether a request falls under two-person approval, as `host isolate` does: it reaches a
// host's agent, and the plan names no approver of its own.
func (s *Service) NeedsSecondPerson(r Request) (bool, error) {
	devices, err := s.devices.All()
	for name, device := range devices {
		isChosen := len(r.Devices) == 0 || slices.Contains(r.Devices, name)
		rule := s.manualRule(&Order{Action: r.Action, Device: name})
		isLeftToPlan := rule != nil && (rule.Dry || len(rule.Approve) > 0)
		if isChosen && !isLeftToPlan && !r.DryRun && !device.DryRun && slices.Contains(device.Actions, r.Action) &&
			device.usesAgents() {
			return true, nil
		}
	}
	return false, err
}

// requireSecondApprover does the same for an order without a call at this site that could be held for approval: one
// from a procedure's step, a block list or a site above. Any approval that it already needs is a second person's.
func (s *Service) requireSecondApprover(o *Order) error {
	device, err := s.devices.Get(o.Device)
	if err == nil && len(o.Approvals) == 0 && o.By.Name != operator && s.cfg.NeedsTwoPersons() && device.usesAgents() {
		o.requireApproval(secondApprover)
	}
	return err
}

// applyRestrictions adds approvals and duration limits to new orders. trigger is the rule of the emergency plan that
// created them. Their cause c is either an alert that matched that rule, or a completed step of an incident's
// procedure. A step is completed by a person, so its orders get the same restrictions as manual orders.
func (f *planFollower) applyRestrictions(ctx context.Context, trigger plan.Act, c cause, orders []*Order) error {
	confirmer, unconfirmed := f.findConfirmer(ctx, trigger, c)
	for _, o := range orders {
		if unconfirmed {
			o.requireApproval(confirmer)
		}
		// Acting on a relay (a proxy, load balancer or DNS forwarder) cuts off every host behind it. BehindRelay holds
		// the address of a relay that the site has declared. An undeclared peer that claims to forward for another
		// address does not count here, or any attacker could avoid being blocked by making that claim.
		if c.group != nil && c.group.BehindRelay == c.Target && len(trigger.Approve) == 0 {
			o.requireApproval(relayConfirmer)
		}
		// A name may lead to the wrong address, such as that of a relay that has forwarded the host's logs.
		if c.isTargetInferred && len(o.Approvals) == 0 {
			o.requireApproval(nameConfirmer)
		}
		// The remaining restrictions apply only to steps. c.Case names the incident of a step, and is empty for an
		// alert.
		if c.Case == "" {
			continue
		}
		f.restrictAsManual(o)
		if err := f.requireSecondApprover(o); err != nil {
			return err
		}
	}
	return nil
}

// findConfirmer returns who must confirm an alert that may be forged, before the rule acts on it. A rule with approvers
// of its own needs nobody. Neither does a procedure step, for which c.group, the alert group, is nil.
func (f *planFollower) findConfirmer(ctx context.Context, rule plan.Act, c cause) (_ cases.Word, isNeeded bool) {
	switch {
	case c.group == nil || len(rule.Approve) > 0:
		return cases.Word{}, false
	case f.doubtsLogs(ctx, rule, c):
		return logConfirmer, true
	}
	return tcpConfirmer, f.cfg.LacksHandshake(ctx, c.group)
}

// doubtsLogs reports whether an alert from logs needs confirmation, because anyone who can send a log line can put any
// address in it. By default it does if its sender is unverified, or the address to act on is inside the site's own
// networks. The rule's Logs setting can require confirmation always (ConfirmLogs) or never (TrustLogs).
func (f *planFollower) doubtsLogs(ctx context.Context, rule plan.Act, c cause) bool {
	if rule.Logs == plan.TrustLogs {
		return false
	}
	isInside := f.cfg.Inside(netrange.ParseUnmapped(c.Target).Addr())
	return (rule.Logs == plan.ConfirmLogs || isInside || hasUnverifiedSender(c.group)) && f.cfg.FromLogs(ctx, c.group)
}

// hasUnverifiedSender reports whether the logs of a group came from a sender that is neither their host, nor the attacked
// one, nor a declared relay. A sender with a name has proved it.
func hasUnverifiedSender(g *triage.Group) bool {
	if g.Sender == "" || g.SenderTrust != "" {
		return false
	}
	if _, err := netip.ParseAddr(g.Sender); err != nil {
		return g.Host != "" && hostmap.HostName(g.Sender) != hostmap.HostName(g.Host)
	}
	return g.Sender != g.Victim && g.Sender != g.HostAddress
}

// isUnconfirmed reports whether an order still waits for a person to confirm its alert or its inferred address, and has
// not been lifted (cancelled).
func (o *Order) isUnconfirmed() bool {
	next := o.nextApproval()
	return next != nil && slices.Contains([]cases.Word{logConfirmer, tcpConfirmer, nameConfirmer}, next.Role) && o.Lifted == nil
}

// hasCoveringOrder reports whether one of the existing orders makes a new order for the cause unnecessary.
//
// An unconfirmed order does not suffice for an alert from captured packets, because it blocks nothing and can wait for
// a day. If it did suffice, an attacker could avoid being blocked by forging a log line with their own address.
func (f *planFollower) hasCoveringOrder(ctx context.Context, rule plan.Act, c cause, existing []*Order) bool {
	if slices.ContainsFunc(existing, func(o *Order) bool { return c.isCoveredBy(o) && !o.isUnconfirmed() }) {
		return true
	}
	// Only unconfirmed orders can still cover the cause. They suffice only if a new order would need confirmation too.
	if !slices.ContainsFunc(existing, c.isCoveredBy) {
		return false
	}
	_, needsConfirmation := f.findConfirmer(ctx, rule, c)
	return c.isTargetInferred || needsConfirmation
}

// countExtraApprovals adds to the counter s.HeldOrders the new orders that wait for one of the built-in roles.
func (s *Service) countExtraApprovals(orders []*Order) {
	builtIn := []cases.Word{logConfirmer, tcpConfirmer, relayConfirmer, nameConfirmer, secondApprover}
	for _, o := range orders {
		next := o.nextApproval()
		if next != nil && slices.Contains(builtIn, next.Role) {
			s.HeldOrders.Add(1)
		}
	}
}
