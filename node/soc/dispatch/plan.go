package dispatch

import (
	"slices"
	"strconv"

	"fengsui/node/soc/notify"
	"fengsui/node/soc/plan"
)

// planned returns the chapter on notification of the plan in force.
func (o *Service) planned() plan.Notify {
	p, err := o.cfg.Plan()
	if err != nil { // people are told all the same
		return plan.Notify{}
	}
	return p.Notify
}

// follow gives a message the receivers and ways of the plan's rules for it.
func (o *Service) follow(m *notify.Message, rules []plan.NotifyRule) {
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
			if o.HasHolder(role) {
				add(notify.Address{Role: role})
			}
		}
		m.Via = append(m.Via, r.Via...)
	}
}

func (l lane) severity() int {
	n, _ := strconv.Atoi(l.level) // see lanes
	return n
}

// calledBy tells whether people are called for a lane: for the severities that the plan's rules name, or without any for high and critical.
func (l lane) calledBy(p plan.Notify) bool {
	var named []int
	for _, r := range p.Rules {
		if len(r.Posts)+len(r.Roles)+len(r.Via) > 0 {
			named = append(named, r.Severities...)
		}
	}
	return l.below || slices.Contains(named, l.severity()) || named == nil && l.urgent()
}

func (l lane) urgent() bool { return l.severity() <= 2 }
