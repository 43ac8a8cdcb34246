package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// isPrerequisite reports whether a step with this event must be taken before the action that its approval chain allows.
//
// An approval chain lists the steps (Steps) that lead up to an action, and the events that perform the action (Then).
// Each step is an event and the role that performs it. Steps that only notify a role, or file a record with it, may
// also follow the action. All other steps are prerequisites.
func isPrerequisite(event string) bool { return event != notified && event != filed }

// subjectOf returns the subject of event i. The subject is the action that the event requests, approves or performs,
// such as "start response". Subjects and events are identified by their English names (EN).
//
// An event that performs the action of a chain has that chain's subject. Any other event names its subject in an
// attribute, which is translated to English.
func (ev *evaluator) subjectOf(i int) string {
	e := &ev.events[i]
	for _, c := range ev.Chains {
		// c.Event is set only if the subject is itself a kind of event, such as starting the response.
		if c.Event == e.Kind && c.Event != "" {
			return c.Subject.EN
		}
	}
	return ev.StoredName("subject", e.Attrs["subject"])
}

// requestedLevel returns the level whose chain applies to a subject at event i. Whoever started a response ends it, so
// a later regrading does not change that chain.
func (ev *evaluator) requestedLevel(subject string, i int) plan.Level {
	endsResponse := func(c plan.Chain) bool { return c.Event == responseEnded && c.Subject.EN == subject }
	if slices.ContainsFunc(ev.Chains, endsResponse) {
		if level := ev.responseLevel(i); level != 0 {
			return level
		}
	}
	return ev.statedLevel(subject, i)
}

// statedLevel returns the incident level that applies to a subject at event i. A case may have no level yet while an
// approval is under way. The level is therefore taken from the subject's most recent event that states one. If there is
// no such event since the case's level was last changed (regraded), the case's own level applies.
func (ev *evaluator) statedLevel(subject string, i int) plan.Level {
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
		// A chain without levels applies at every level. c.If holds further conditions on the case's facts.
		if c.Subject.EN == subject && (len(c.Levels) == 0 || slices.Contains(c.Levels, level)) &&
			ev.conditionsHold(c.If, i) {
			return c
		}
	}
	return nil
}

// chainPosition is a step of a chain, with the role that must take it. A stepIndex of len(Steps) stands for the action
// that the chain allows.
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

// isStepTaken reports whether the step with index stepIndex was taken before event i. The step counts only if it was
// taken for the same level, and if the action that the chain allows has not happened since. If the case's first event
// is a later step of the chain, all steps before that one count as taken.
func (ev *evaluator) isStepTaken(c *plan.Chain, subject string, stepIndex, i int) bool {
	s := c.Steps[stepIndex]
	// i may lie past the newest event, whose index is ev.lastEventIndex().
	level := ev.requestedLevel(subject, min(i, ev.lastEventIndex()))
	isLaterStep := func(p chainPosition) bool { return p.stepIndex > stepIndex }
	for j := i - 1; j >= 0; j-- {
		e := &ev.events[j]
		if ev.subjectOf(j) != subject {
			continue
		}
		// Steps that were taken for another level do not count. Level 0 means that there was no level yet.
		if earlierLevel := ev.requestedLevel(subject, j); earlierLevel != 0 && earlierLevel != level {
			return false
		}
		// By is the event's actor, and Who is the role that the step requires. An event without an actor is accepted.
		if e.Kind == s.Event.EN && (e.By == "" || ev.hasRole(e.By, s.Who)) {
			return true
		}
		// The case began at a later step of the chain.
		if j == 0 && slices.ContainsFunc(positionsOf(c, e.Kind), isLaterStep) {
			return true
		}
		// The allowed action has happened, which uses up all steps before it.
		if slices.ContainsFunc(c.Then, func(action plan.ApprovalStep) bool { return action.Event.EN == e.Kind }) {
			return false
		}
	}
	return false
}

// checkChain checks event i against its approval chain. roleRefusal is set if the actor lacks the role for the step.
// orderRefusal is set if an earlier step has not been taken. The two are separate results, because the caller, Refuse,
// gives them different priorities. A refusal cites the clause of the emergency plan that defines the chain.
func (ev *evaluator) checkChain(i int) (roleRefusal, orderRefusal *Refusal) {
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
		// The actor lacks the role. If the event is the chain's final action, the refusal names the first missing
		// prerequisite. Otherwise, or if none is missing, it names the role that the event needs.
		if expected.stepIndex == len(c.Steps) {
			for n, s := range c.Steps {
				if isPrerequisite(s.Event.EN) && !ev.isStepTaken(c, subject, n, i) {
					return newRefusal(WrongRole, c.Clause, ev.describeStep(s)), nil
				}
			}
		}
		return newRefusal(WrongRole, c.Clause,
			ev.describeStep(plan.ApprovalStep{Event: plan.Word{EN: e.Kind}, Who: expected.role})), nil
	}
	// The actor has the role. Check that all prerequisites before this position were taken.
	for n, s := range c.Steps[:positions[matched].stepIndex] {
		if isPrerequisite(s.Event.EN) && !ev.isStepTaken(c, subject, n, i) {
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
