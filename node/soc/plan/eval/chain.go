package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// isPrerequisite reports whether a step of an approval chain with this event must be taken before the action that the
// chain allows. Notifying and filing follow the action instead.
func isPrerequisite(event string) bool { return event != notified && event != filed }

// subjectOf returns the subject that event i requests or approves, such as "start response".
func (ev *evaluator) subjectOf(i int) string {
	e := &ev.events[i]
	for _, c := range ev.Chains {
		if c.Event == e.Kind && c.Event != "" {
			return c.Subject.EN
		}
	}
	return ev.StoredName("subject", e.Attrs["subject"])
}

// requestedLevel returns the level that applies to a subject at event i. During approval the case may have no level
// yet. The level is then the one that the subject's most recent event states, unless the case was regraded since.
func (ev *evaluator) requestedLevel(subject string, i int) plan.Level {
	for j := i; j >= 0 && ev.events[j].Kind != regraded; j-- {
		if l, ok := ev.Level(ev.events[j].Attrs["level"]); ok && ev.subjectOf(j) == subject {
			return l
		}
	}
	return ev.level(i)
}

// chainFor returns the approval chain that applies to a subject at event i, or nil.
func (ev *evaluator) chainFor(subject string, i int) *plan.Chain {
	if subject == "" {
		return nil
	}
	level := ev.requestedLevel(subject, i)
	for n := range ev.Chains {
		c := &ev.Chains[n]
		if c.Subject.EN == subject && (len(c.Levels) == 0 || slices.Contains(c.Levels, level)) && ev.holds(c.If, i) {
			return c
		}
	}
	return nil
}

// chainPosition is a step of a chain. The position after the last step is the action that the chain allows.
type chainPosition struct {
	role      string
	stepIndex int
}

// positionsOf returns the positions at which an event occurs in a chain. c.Steps are the approvals, and c.Then lists
// the actions that they allow.
func positionsOf(c *plan.Chain, event string) []chainPosition {
	var all []chainPosition
	for n, s := range c.Steps {
		if s.Event.EN == event {
			all = append(all, chainPosition{role: s.Who, stepIndex: n})
		}
	}
	for _, s := range c.Then {
		if s.Event.EN == event {
			all = append(all, chainPosition{role: s.Who, stepIndex: len(c.Steps)})
		}
	}
	return all
}

// isSigned reports whether a step of the chain was taken before event i. Only a step for the same level counts, and
// only if the action that the chain allows has not happened since. Steps that precede the first event of a case count
// as taken.
func (ev *evaluator) isSigned(c *plan.Chain, subject string, step, i int) bool {
	s := c.Steps[step]
	level := ev.requestedLevel(subject, min(i, ev.last()))
	isLaterStep := func(p chainPosition) bool { return p.stepIndex > step }
	for j := i - 1; j >= 0; j-- {
		e := &ev.events[j]
		if ev.subjectOf(j) != subject {
			continue
		}
		if earlierLevel := ev.requestedLevel(subject, j); earlierLevel != 0 && earlierLevel != level {
			return false
		}
		if e.Kind == s.Event.EN && (e.By == "" || ev.hasRole(e.By, s.Who)) {
			return true
		}
		// The case began at a later step of the chain.
		if j == 0 && slices.ContainsFunc(positionsOf(c, e.Kind), isLaterStep) {
			return true
		}
		// The allowed action has happened, which uses up all earlier signatures.
		if slices.ContainsFunc(c.Then, func(sign plan.ApprovalStep) bool { return sign.Event.EN == e.Kind }) {
			return false
		}
	}
	return false
}

// refuseChain checks that the actor of event i may take its step of a chain, and that the earlier steps were taken. It
// returns the two kinds of refusal separately, because Refuse gives them different priorities.
func (ev *evaluator) refuseChain(i int) (roleRefusal, orderRefusal *Refusal) {
	e := &ev.events[i]
	subject := ev.subjectOf(i)
	c := ev.chainFor(subject, i)
	if c == nil {
		return nil, nil
	}
	positions := positionsOf(c, e.Kind)
	if len(positions) == 0 {
		return nil, nil
	}
	// Find the position that the actor may take. The role is not checked if the event names no actor, or is a
	// notification.
	matched := slices.IndexFunc(positions, func(p chainPosition) bool {
		return e.By == "" || e.Kind == notified || ev.hasRole(e.By, p.role)
	})
	if matched < 0 {
		expected := positions[0]
		if expected.stepIndex == len(c.Steps) { // name the signature that is still missing
			for n, s := range c.Steps {
				if isPrerequisite(s.Event.EN) && !ev.isSigned(c, subject, n, i) {
					return newRefusal(WrongRole, c.Clause, ev.describeStep(s)), nil
				}
			}
		}
		return newRefusal(WrongRole, c.Clause,
			ev.describeStep(plan.ApprovalStep{Event: plan.Word{EN: e.Kind}, Who: expected.role})), nil
	}
	for n, s := range c.Steps[:positions[matched].stepIndex] {
		if isPrerequisite(s.Event.EN) && !ev.isSigned(c, subject, n, i) {
			reason := WrongOrder
			if positions[matched].stepIndex == len(c.Steps) {
				reason = NotApproved
			}
			return nil, newRefusal(reason, c.Clause, ev.describeStep(s))
		}
	}
	return nil, nil
}

// describeStep returns the role and action of a step for display, as "中文 | English".
func (ev *evaluator) describeStep(s plan.ApprovalStep) string {
	return ev.ChineseName("role", s.Who) + ev.ChineseName("event", s.Event.EN) + " | " + s.Who + " " + Verb(s.Event.EN)
}

// Verb returns the present-tense verb for an event, such as "reviews" for "reviewed".
func Verb(event string) string {
	verbs := map[string]string{
		notified:           "is told",
		filed:              "is filed with",
		"proposed":         "proposes",
		"reviewed":         "reviews",
		approved:           "approves",
		warningProposed:    "proposes",
		warningIssued:      "issues",
		"response started": "starts",
		"response ended":   "ends",
	}
	if v := verbs[event]; v != "" {
		return v
	}
	return event
}
