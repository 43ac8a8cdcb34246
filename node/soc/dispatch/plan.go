package dispatch

import (
	"slices"
	"strconv"

	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
)

// notifyPlan returns the notification section of the emergency plan in force.
func (svc *Service) notifyPlan() plan.Notify {
	p, err := svc.cfg.Plan()
	if err != nil { // notifications must go out even without a plan
		return plan.Notify{}
	}
	return p.Notify
}

// applyPlanRules adds the recipients and delivery methods (Via) of the plan's rules to a message. A recipient is a
// post, which is a position on the duty roster, or a role of the plan. A role that nobody holds is skipped.
func (svc *Service) applyPlanRules(m *notify.Message, rules []plan.NotifyRule) {
	add := func(a notify.Address) {
		if !slices.Contains(m.To, a) {
			m.To = append(m.To, a)
		}
	}
	for _, r := range rules {
		for _, post := range r.Posts {
			add(notify.Address{Post: post})
		}
		for _, role := range r.Roles {
			if svc.HasHolder(role) {
				add(notify.Address{Role: role})
			}
		}
		m.Via = append(m.Via, r.Via...)
	}
}

func (c alertClass) severity() int {
	n, _ := strconv.Atoi(c.level) // alertClasses has only numeric levels
	return n
}

// shouldNotify reports whether people are notified of this class of alerts. Alerts that were escalated from the sites
// below always notify. This site's own alerts notify if a rule with a recipient or a delivery method names their
// severity. If no such rule names any severity, high and critical alerts notify.
func (c alertClass) shouldNotify(p plan.Notify) bool {
	var named []int
	for _, r := range p.Rules {
		if len(r.Posts)+len(r.Roles)+len(r.Via) > 0 {
			named = append(named, r.Severities...)
		}
	}
	if c.fromSitesBelow {
		return true
	}
	if named == nil {
		return c.isUrgent()
	}
	return slices.Contains(named, c.severity())
}

// isUrgent reports whether the class is critical (1) or high (2).
func (c alertClass) isUrgent() bool { return c.severity() <= 2 }
