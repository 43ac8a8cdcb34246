package response

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/internal/netrange"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

const (
	maxAlertAge = 10 * time.Minute // older alerts trigger no orders
	groupsMax   = 10_000
)

// planFollower applies the response rules of the site's emergency plan. A response rule (plan.Act) is triggered by an
// alert or by a completed step of an incident's procedure. It results in orders, each of which tells a device to block
// or isolate an address (Order.Target). The planFollower reads its earlier orders from the ledger, so any leader can
// take over.
type planFollower struct {
	*Service
	lastAlert       string               // marks the newest alert that has been processed
	nextListAt      time.Time            // alerts are not listed again before this time
	incidentChanged map[string]time.Time // for each open incident, the time of its last change that has been processed
	lastLimitAlert  map[string]time.Time // time of the last limit alert, by rule

	// retryAt is when the alerts are listed again even if none is new. It is zero unless a host's address is awaited.
	retryAt time.Time
	// notIsolated holds, by rule and host, the time of the alert that the host cannot be isolated.
	notIsolated map[string]map[string]time.Time
}

// systemCaller returns the identity with which the program itself accesses cases, such as incidents. Staff lets it see
// the cases of all units.
func systemCaller() cases.Caller { return cases.Caller{Staff: true} }

// cause is an alert, or a completed step of an incident's procedure, that triggers a response rule. Its Order is the
// template for the resulting orders.
type cause struct {
	Order
	at    time.Time
	group *triage.Group // nil for a step
	// isTargetInferred means that the alert has only the name of the host, from which its address was looked up.
	isTargetInferred bool
}

// followAlerts applies the plan's alert rules to this site's recent alert groups. The scope suffix "!" excludes the
// sites below.
func (f *planFollower) followAlerts(ctx context.Context) error {
	rules := slices.DeleteFunc(slices.Clone(f.cfg.Plan().Linkage), func(rule plan.Act) bool {
		return rule.Alert == nil
	})
	latestAlert, err := f.cfg.LastAlert()
	isRetryDue := !f.retryAt.IsZero() && !time.Now().Before(f.retryAt)
	if err != nil || len(rules) == 0 || latestAlert == f.lastAlert && !isRetryDue || time.Now().Before(f.nextListAt) {
		return err
	}
	f.nextListAt = time.Now().Add(pollInterval)
	f.retryAt = time.Time{}
	list, err := f.cfg.Alerts.List(ctx, triage.Person{}, triage.Filter{
		Scope: triage.Scope(f.cfg.Site + "!"),
		From:  time.Now().Add(-maxAlertAge),
		Limit: groupsMax,
	})
	for _, rule := range rules {
		var causes []cause
		for _, g := range slices.Backward(list.Groups) {
			if c, ok := f.findCause(rule, &g); ok {
				causes = append(causes, c)
			}
		}
		if len(list.Groups) >= groupsMax {
			f.alertLimitReached(rule, fmt.Errorf("%w: the rule sees only %d of the recent groups of alerts",
				docstore.ErrFull, groupsMax))
		}
		err = errors.Join(err, f.issueOrders(ctx, rule, causes))
	}
	if err == nil {
		f.lastAlert = latestAlert
	}
	return err
}

// findCause returns the cause with which an alert group triggers a rule, and reports whether it does.
func (f *planFollower) findCause(rule plan.Act, g *triage.Group) (cause, bool) {
	isClosed := g.State == triage.StateFalsePositive || g.State == triage.StateDone
	isPast := g.Rule == hunt.AlertRule // its addresses may belong to other hosts by now
	// Neither another site's report nor an uploaded file may cut a host off by itself.
	isSecondHand := g.Detector == alert.Lead || g.Detector == lead.CheckDetector
	if isClosed || isPast || isSecondHand || isMatchInMail(g) || !rule.Alert.Matches(g.Level, g.Count, g.Detector, g.Rule, g.Category) {
		return cause{}, false
	}
	reason, _ := g.FormatCreditedTitle()
	c := cause{
		Order: Order{Target: addressForGroup(rule, g), Group: string(g.ID), Reason: reason},
		at:    cmp.Or(g.Received, g.Last),
		group: g,
	}
	if f.isolatesLoggingHost(rule, g, c.Target) {
		ok := f.aimAtLoggingHost(rule, &c)
		return c, ok
	}
	return c, c.Target != "" && f.mayActOn(rule, c.Target)
}

// isMatchInMail reports whether a group is a match of intelligence in a mail. Anyone can send a mail, and could thereby
// have a mail provider blocked or the site's mail server isolated.
func isMatchInMail(g *triage.Group) bool {
	return g.Detector == alert.Intel && g.Stage == correlate.Access
}

// addressForGroup returns the address that a rule acts on for an alert group, or "" if there is none.
//
// The usual rules, "block the attacker" and "isolate the target", select the attacker and the victim. The other two
// combinations go by the direction of the packets, regardless of who attacks. "Isolate the attacker" selects their
// source (g.Source), and "block the target" selects their destination (g.Target). That destination is not blocked if it
// is a victim inside the site's own networks.
func addressForGroup(rule plan.Act, g *triage.Group) string {
	attacker, victim := g.Parties()
	switch {
	case isMatchInMail(g), g.Detector == alert.Lead: // another site's report alone must not cut a host off
		return ""
	case rule.Do == plan.Isolate && rule.Whom == plan.Target:
		return victim
	case rule.Do == plan.Isolate:
		return g.Source
	case rule.Whom != plan.Target:
		return attacker
	case g.Target == g.Victim && g.VictimInside:
		return ""
	}
	return g.Target
}

// mayActOn reports whether a rule may act on an address. An isolation applies only to the site's own addresses. A block
// applies to all outside addresses, and to the site's own or protected ones only if the rule sets Inside.
func (f *planFollower) mayActOn(rule plan.Act, address string) bool {
	target := netrange.ParseUnmapped(address).Addr()
	inside := f.cfg.Inside(target)
	if rule.Do == plan.Isolate {
		return inside
	}
	return rule.Inside || !inside && f.cfg.Blockable(target, false /* isConfirmed */) == nil
}

// followIncidents lifts the orders of incidents that have closed, and calls followIncident for each open incident that
// has changed.
func (f *planFollower) followIncidents(ctx context.Context) error {
	open := map[string]time.Time{}
	if err := f.cfg.Incidents.Each(ctx, systemCaller(), cases.Filter{
		Kind:  cases.KindIncident,
		State: "open",
		Scope: string(f.cfg.Site) + "!",
	}, func(r *cases.Row) bool {
		open[r.Number] = r.Changed
		return true
	}); err != nil {
		return err
	}
	const incidentEnded = "事件已结束"
	err := f.liftAll(ctx, incidentEnded, func(o *Order) bool {
		_, isOpen := open[o.Case]
		return o.Case != "" && !isOpen
	})
	for number, changed := range open {
		if f.incidentChanged[number].Equal(changed) {
			continue
		}
		if orderErr := f.followIncident(ctx, number); orderErr != nil {
			err = errors.Join(err, orderErr)
			// Leave the incident out of f.incidentChanged, so that it is tried again.
			delete(open, number)
		}
	}
	f.incidentChanged = open
	return err
}

// followIncident applies the response rules of an incident's completed steps. It checks no permissions, because package
// cases has already checked who may complete which step, and when.
func (f *planFollower) followIncident(ctx context.Context, number string) error {
	incident, err := f.cfg.Incidents.View(ctx, systemCaller(), number)
	for _, step := range incident.Tasks {
		rule := step.ResponseAction
		if rule == nil || step.Done.IsZero() {
			continue // the step has no response rule, or is not completed yet
		}
		switch {
		// A rule may name a later step that ends it. Once that step is completed, lift the rule's orders. Until is the
		// 1-based number of the step. It also indexes Tasks, because the steps come first in that list.
		case rule.Until > 0 && !incident.Tasks[rule.Until-1].Done.IsZero():
			endingStep := incident.Tasks[rule.Until-1]
			fromThisAction := func(o *Order) bool { return o.Case == number && o.Rule == rule.ID }
			err = errors.Join(err, f.liftAll(ctx, endingStep.Description.ZH, fromThisAction))
		// The rule's duration, counted from the completion of the step, has not passed yet.
		case time.Since(step.Done) < rule.For:
			var causes []cause
			for _, address := range f.addressesForStep(*rule, &incident) {
				causes = append(causes, cause{
					Order: Order{Target: address, Case: number, Reason: step.Description.ZH, By: step.Who},
					at:    step.Done,
				})
			}
			err = errors.Join(err, f.issueOrders(ctx, *rule, causes))
		}
	}
	return err
}

// addressesForStep returns the addresses that a step's rule acts on. If the rule selects the attacked host, that is the
// incident's own address. Otherwise they are the sources on the incident's attack path.
func (f *planFollower) addressesForStep(rule plan.Act, incident *cases.View) (list []string) {
	if rule.Whom == plan.Target {
		return []string{incident.Address}
	}
	for _, hop := range incident.Path {
		if hop.Source != incident.Address && f.mayActOn(rule, hop.Source) {
			list = append(list, hop.Source)
		}
	}
	return list
}

// liftAll ends the matching orders early.
func (f *planFollower) liftAll(ctx context.Context, reason string, matches func(*Order) bool) error {
	all, err := f.orders.All()
	for _, o := range all {
		if matches(o) && f.isWanted(o) {
			_, orderErr := f.Lift(ctx, o.ID, Lifting{Reason: reason})
			err = errors.Join(err, orderErr)
		}
	}
	return err
}

// issueOrders issues a rule's orders for the given causes. A step causes only one set of orders per address. An alert
// causes new orders for an address only after the full duration of the last order. This keeps an order that a person
// lifted or declined from returning with the next packet.
func (f *planFollower) issueOrders(ctx context.Context, rule plan.Act, causes []cause) error {
	all, err := f.orders.All()
	if err != nil {
		return err
	}
	ordersByAddress := map[string][]*Order{}
	addressesThisHour := map[string]bool{}
	for _, o := range all {
		if o.Rule == rule.ID {
			ordersByAddress[o.Target] = append(ordersByAddress[o.Target], o)
			if time.Since(o.Requested) < time.Hour {
				addressesThisHour[o.Target] = true
			}
		}
	}
	for _, c := range causes {
		address := netrange.ParseUnmapped(c.Target).Addr().String()
		if f.hasCoveringOrder(ctx, rule, c, ordersByAddress[address]) {
			continue
		}
		orders, err := f.draftOrders(ctx, rule, c.Order, c.at)
		switch {
		case errors.Is(err, docstore.ErrInvalid): // the address is exempt, or no device applies
			if rule.Do == plan.Isolate && c.group != nil {
				f.alertNotIsolated(rule, address, err.Error())
			}
			continue
		case err == nil && len(addressesThisHour) >= rule.Most && !addressesThisHour[address]:
			err = fmt.Errorf("%w: the rule has acted on %d addresses within an hour", docstore.ErrFull, rule.Most)
		case err == nil:
			if err = f.applyRestrictions(ctx, rule, c, orders); err == nil {
				err = f.commitOrders(ctx, orders)
			}
		}
		if errors.Is(err, docstore.ErrFull) {
			f.alertLimitReached(rule, err)
			return nil
		} else if err != nil {
			return err
		}
		ordersByAddress[address] = orders
		addressesThisHour[address] = true
	}
	return nil
}

// isCoveredBy reports whether an earlier order for the same address makes a new one unnecessary. For a step, any order
// of the same case does. For an alert, the order must be open, or the alert must date from before the order's end or
// from within its full duration.
func (c *cause) isCoveredBy(o *Order) bool {
	if o.Case != c.Case {
		return false
	}
	if isStep := c.Case != ""; isStep || o.isOpen() {
		return true
	}
	beforeOrderEnded := !c.at.After(o.Ended)
	withinFullDuration := c.at.Before(o.Requested.Add(o.Duration))
	return beforeOrderEnded || withinFullDuration
}

// alertLimitReached raises an alert that a rule has reached a limit, at most once an hour for each rule.
func (f *planFollower) alertLimitReached(rule plan.Act, reason error) {
	if time.Since(f.lastLimitAlert[rule.ID]) >= time.Hour {
		f.lastLimitAlert[rule.ID] = time.Now()
		f.raiseAlert("held-back", "rule:"+rule.ID, notify.Text{
			ZH: "联动规则达到上限，暂不处置新的地址：" + rule.ID,
			EN: "A rule of linkage has reached its limit: " + rule.ID,
		}, reason.Error())
	}
}
