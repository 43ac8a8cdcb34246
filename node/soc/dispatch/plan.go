package dispatch

import (
	"slices"
	"strconv"

	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
)

// notifyPlan returns the notification section of the plan in force.
func (svc *Service) notifyPlan() plan.Notify {
	p, err := svc.cfg.Plan()
	if err != nil { // notifications must go out even without a plan
		return plan.Notify{}
	}
	return p.Notify
}

// applyPlanRules adds the recipients and delivery methods of the plan's rules to a message.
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

// shouldNotify reports whether people are called for this class. They are called for alerts escalated from below, and
// for the severities that the plan's rules name, or for high and critical if the rules name none.
func (c alertClass) shouldNotify(p plan.Notify) bool {
	var named []int
	for _, r := range p.Rules {
		if len(r.Posts)+len(r.Roles)+len(r.Via) > 0 {
			named = append(named, r.Severities...)
		}
	}
	if c.below {
		return true
	}
	if named == nil {
		return c.isUrgent()
	}
	return slices.Contains(named, c.severity())
}

// isUrgent reports whether the class is critical (1) or high (2).
func (c alertClass) isUrgent() bool { return c.severity() <= 2 }
