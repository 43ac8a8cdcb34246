package eval

import (
	"cmp"
	"slices"

	"fengsui/node/soc/plan"
)

// These periods apply to a time limit in words if the plan sets no period of its own.
var (
	defaultAtOnce   = plan.Span{N: 10, Unit: plan.Minutes}
	defaultPromptly = plan.Span{N: 1, Unit: plan.Hours}
)

// ownPeriod returns the period by which the site measures a rule whose regulation prints no number. It is zero if the
// rule has a number, or sets no time at all.
func (ev *evaluator) ownPeriod(rule *plan.Clock) plan.Span {
	switch rule.Within.Word {
	case "":
		return plan.Span{}
	case plan.AtOnce:
		return cmp.Or(ev.Alarm, defaultAtOnce)
	case plan.Promptly:
		return cmp.Or(rule.Remind, rule.Again, defaultPromptly)
	}
	return rule.Again
}

// triggers reports whether event i starts a rule that follows the patterns. Whichever event first decides the level
// counts as both the verification and the grading, so that no duty depends on the word that the user chose.
func (ev *evaluator) triggers(patterns []plan.Pattern, i int) bool {
	if ev.matchesAny(patterns, i) {
		return true
	}
	if i != ev.firstGrading {
		return false
	}
	return slices.ContainsFunc(patterns, func(p plan.Pattern) bool {
		return isGrading(p.Event) && ev.matches(plan.Pattern{Event: ev.events[i].Kind, Where: p.Where}, i)
	})
}

func isGrading(event string) bool { return event == verified || event == graded }

// findFirstGrading returns the index of the event that first decides the level, or -1. It also returns -1 if the
// incident was verified before that, because the duties have then begun.
func (ev *evaluator) findFirstGrading() int {
	for i, e := range ev.events {
		if _, ok := ev.Level(e.Attrs["level"]); ok && ev.matchesAny(ev.Levels.DecidedBy, i) {
			return i
		}
		if e.Kind == verified {
			break
		}
	}
	return -1
}

// latestTrigger returns the index of the newest event that triggers the patterns, or -1.
func (ev *evaluator) latestTrigger(patterns []plan.Pattern) int {
	i := ev.lastEventIndex()
	for i >= 0 && !ev.triggers(patterns, i) {
		i--
	}
	return i
}

// findUnansweredFacts returns the unanswered facts on which a required deadline depends at the case's level.
func (ev *evaluator) findUnansweredFacts() (list []UnansweredFact) {
	last := ev.lastEventIndex()
	facts := ev.factsAt(last)
	isUnanswered := func(c plan.Cond) bool {
		// The code follows from the class.
		return facts[c.Key] == "" && c.Key != "code"
	}
	rulesOut := func(c plan.Cond) bool { return !isUnanswered(c) && !ev.conditionsHold([]plan.Cond{c}, last) }
	level := ev.level(last)
	for _, rule := range ev.Clocks {
		conditions := rule.If
		i := slices.IndexFunc(ev.Procedures, func(p plan.Procedure) bool { return p.ID == rule.Procedure })
		if i >= 0 && !ev.procedureApplies(rule.Procedure) {
			conditions = ev.Procedures[i].If // the rule's own conditions matter only once its procedure applies
		}
		if rule.May || !levelMatches(level, rule.Levels) || slices.ContainsFunc(conditions, rulesOut) {
			continue
		}
		for _, c := range conditions {
			isListed := slices.ContainsFunc(list, func(q UnansweredFact) bool { return q.Fact == c.Key })
			if isUnanswered(c) && !isListed {
				list = append(list, UnansweredFact{Fact: c.Key, Clause: rule.Clause})
			}
		}
	}
	return list
}

// responseLevel returns the level at which the newest response up to event i was started, or 0. If the response was
// started again after a regrading, the most severe level counts.
func (ev *evaluator) responseLevel(i int) (level plan.Level) {
	for j := i; j >= 0; j-- {
		switch ev.events[j].Kind {
		case responseEnded:
			if level != 0 {
				return level
			}
		case responseStarted:
			started := ev.statedLevel(ev.subjectOf(j), j)
			if level == 0 || (started != 0 && started < level) {
				level = started
			}
		}
	}
	return level
}
