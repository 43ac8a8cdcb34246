package examples

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// comparison collects the differences between the result of an example and its expectations. An example is a test case
// for an emergency plan. It gives the events of one incident (a case), and the obligations that the plan must then
// produce. view is the state that the plan has derived from those events.
//
// Throughout this file, a clause is the number of the plan's provision on which a result is based. A term (plan.Word)
// is a name or phrase of the plan, in Chinese and in English.
type comparison struct {
	plan   *plan.Plan
	result *Result
	view   *eval.View
	diffs  []string
}

func (c *comparison) addDiff(format string, args ...any) {
	c.diffs = append(c.diffs, fmt.Sprintf(format, args...))
}

func compare(p *plan.Plan, e *Expect, result *Result) []string {
	c := &comparison{plan: p, result: result, view: result.View}
	c.checkLevel(e.Level)
	c.checkClocks(e)
	c.checkVerdicts(e.Verdicts)
	// Refused lists the events that the plan must reject. Unlike the other expectations, it is also checked if it is
	// absent: the example then expects no refusals.
	if e.Refused != nil {
		c.checkRefusals(*e.Refused)
	} else if len(result.Refused) > 0 {
		c.checkRefusals(nil)
	}
	c.checkChain(e.Chain)
	if e.Escalations != nil {
		c.checkEscalations(*e.Escalations)
	}
	c.checkWarning(e.Warning)
	// A warning is an early notice of a threat, which its recipients must confirm. Unconfirmed lists those that have
	// not done so.
	if e.Unconfirmed != nil && !sameSet(*e.Unconfirmed, c.view.Warning.Unconfirmed) {
		c.addDiff("not confirmed: %s, expected %s", joinNames(c.view.Warning.Unconfirmed), joinNames(*e.Unconfirmed))
	}
	c.checkProcedure(e)
	// Each expected duty must have begun. An example may write it with or without the role that has the duty.
	for _, d := range e.Duties {
		matchesDuty := func(have eval.Duty) bool {
			return matchesTerm(d, have.Word) || matchesTerm(c.withoutRolePrefix(d), have.Word)
		}
		if !slices.ContainsFunc(c.view.Duties, matchesDuty) {
			c.addDiff("the duty %q does not begin", d)
		}
	}
	if e.State != "" && !matchesTerm(e.State, c.view.State) {
		c.addDiff("the case is %q, expected %q", c.view.State.EN, e.State)
	}
	if e.Next != "" && !matchesTerm(e.Next, c.view.Next) {
		c.addDiff("next is %q, expected %q", c.view.Next.EN, e.Next)
	}
	// Code and Sub are the incident's class and subclass.
	if e.Code != nil && (e.Code.Class != c.view.Code || !unsetOrSame(e.Code.Sub, c.view.Sub)) {
		c.addDiff("the class is %s %s, expected %s %s", c.view.Code, c.view.Sub, e.Code.Class, e.Code.Sub)
	}
	return c.diffs
}

func (c *comparison) checkLevel(want *Level) {
	if want == nil {
		return
	}
	if got := c.plan.LevelKey(c.view.Level); got != want.Is {
		c.addDiff("the level is %q, expected %s", got, want.Is)
	}
	if want.Clause != "" && want.Clause != c.view.LevelClause {
		c.addDiff("the level rests on %q, expected %s", c.view.LevelClause, want.Clause)
	}
}

// checkClocks compares the clocks. A clock is an obligation with a deadline, such as a report that one role owes to
// others.
//
// The clocks in e.Clocks must exist, and those in e.Absent must not. The clocks in e.Missed must be overdue, and those
// in e.NotMissed must not. For the last two lists, only the recipients that are still waiting (clock.Open) count.
func (c *comparison) checkClocks(e *Expect) {
	// Registers holds the deadlines for the lists of records that the site must keep.
	clocks := slices.Concat(c.view.Clocks, c.view.Registers)
	for _, want := range e.Clocks {
		if !slices.ContainsFunc(clocks, func(clock eval.Clock) bool { return c.matchesClock(want, clock, clock.To) }) {
			c.addDiff("no clock is %s%s", want, c.describeSimilar(want, clocks))
		}
	}
	for _, unwanted := range e.Absent {
		if slices.ContainsFunc(clocks, func(clock eval.Clock) bool {
			return c.matchesClock(unwanted, clock, clock.To)
		}) {
			c.addDiff("there is a clock %s", unwanted)
		}
	}
	late := func(clock eval.Clock) bool { return clock.Late(c.result.Now) }
	for _, want := range e.Missed {
		if !slices.ContainsFunc(clocks, func(clock eval.Clock) bool {
			return late(clock) && c.matchesClock(want, clock, clock.Open)
		}) {
			c.addDiff("not missed: %s%s", want, c.describeSimilar(want, clocks))
		}
	}
	for _, unwanted := range e.NotMissed {
		if slices.ContainsFunc(clocks, func(clock eval.Clock) bool {
			return late(clock) && c.matchesClock(unwanted, clock, clock.Open)
		}) {
			c.addDiff("missed: %s", unwanted)
		}
	}
}

// matchesClock reports whether clock matches every field that is set in expected. Each expected recipient must be in
// recipients. The obligation applies to each recipient separately, so an example may name only some of them. An example
// lists the recipients under ToAny, and not under To, if it is enough to reach one of them.
func (c *comparison) matchesClock(expected Clock, clock eval.Clock, recipients []string) bool {
	expectedRecipients := slices.Concat(expected.To, expected.ToAny)
	isAbsent := func(recipient string) bool { return !slices.Contains(recipients, roleName(c.plan, recipient)) }
	period := expected.Day + expected.Month + expected.Year // an example sets at most one of these
	return unsetOrSameTerm(expected.What, clock.Obligation) &&
		unsetOrSame(roleName(c.plan, expected.From), clock.From) &&
		unsetOrSame(expected.Via, clock.Via) &&
		unsetOrSame(expected.Clause, clock.Clause) &&
		(expected.ToAny == nil || clock.AnyRecipient) &&
		(expected.Optional == nil || *expected.Optional == clock.Optional) &&
		!slices.ContainsFunc(expectedRecipients, isAbsent) &&
		sameTime(expected.Start, plan.Due{At: clock.Start}) &&
		sameTime(expected.Due, clock.Due) &&
		sameTime(expected.Remind, clock.Remind) &&
		unsetOrSame(period, clock.Period)
}

// unsetOrSame reports whether an expected value is either not given or equal to the actual one.
func unsetOrSame(want, have string) bool { return want == "" || want == have }

// sameTime reports whether a deadline matches want. An empty want matches anything, and "with a time" matches any
// deadline that is a point in time. Otherwise want is an exact time, a day, or the plan's wording for a deadline
// without a number, such as "at once". have.Word holds such a wording.
func sameTime(want string, have plan.Due) bool {
	if want == "" {
		return true
	}
	if want == "with a time" {
		return have.Word == "" && !have.At.IsZero()
	}
	t, err := parseTime(want)
	switch {
	case err != nil:
		return want == have.Word
	case have.At.IsZero() || have.Word != "":
		return false
	case len(want) == len("2006-01-02"):
		return plan.Midnight(have.At).Equal(t)
	}
	return have.At.Equal(t) && !have.WholeDay
}

// describeSimilar lists the plan's clocks that have the expected obligation and sender, for a failure message.
func (c *comparison) describeSimilar(expected Clock, all []eval.Clock) string {
	var similar []string
	for _, candidate := range all {
		if unsetOrSameTerm(expected.What, candidate.Obligation) &&
			(expected.From == "" || expected.From == candidate.From) {
			similar = append(similar, fmt.Sprintf("%s from %q to %s%s start %s due %s%s", candidate.ID, candidate.From,
				joinNames(candidate.To),
				candidate.Via, candidate.Start.Format("01-02 15:04"), candidate.Due.At.Format("2006-01-02 15:04"),
				candidate.Due.Word))
		}
	}
	if similar == nil {
		return ""
	}
	const listedMax = 4
	return "; there is " + strings.Join(similar[:min(len(similar), listedMax)], "; ")
}

func (c Clock) String() string {
	var parts []string
	for _, p := range []struct{ label, value string }{
		{"", c.What},
		{"from ", c.From},
		{"to ", strings.Join(slices.Concat(c.To, c.ToAny), ", ")},
		{"via ", c.Via},
		{"start ", c.Start},
		{"due ", c.Due},
		{"for ", c.Day + c.Month + c.Year},
		{"by ", c.Clause},
	} {
		if p.value != "" {
			parts = append(parts, p.label+p.value)
		}
	}
	return strings.Join(parts, " ")
}

// checkVerdicts checks the plan's verdict on each listed event. A verdict indicates whether the event met its deadline,
// and by how much it was late.
func (c *comparison) checkVerdicts(all []Verdict) {
	for _, want := range all {
		v, ok := c.view.Verdicts[want.Event]
		got := "on time"
		if v.Late {
			got = "late"
		} else if v.Uncertain { // so close to the deadline that an error in the site's time could change the outcome
			got = "unclear"
		}
		if !ok {
			c.addDiff("no clock asks for %s", want.Event)
		} else if got != want.Is || !unsetOrSame(want.LateBy, formatDelay(v)) {
			c.addDiff("%s is %s %s, expected %s %s", want.Event, got, formatDelay(v), want.Is, want.LateBy)
		}
	}
}

// formatDelay formats a verdict's delay as examples write it, such as "3d", "2h" or "2h15m".
func formatDelay(v eval.Verdict) string {
	if v.Days > 0 {
		return fmt.Sprintf("%dd", v.Days)
	}
	if v.LateBy == 0 {
		return ""
	}
	text := v.LateBy.Round(time.Minute).String() // 2h15m0s
	text = strings.TrimSuffix(text, "0s")
	if hours, ok := strings.CutSuffix(text, "h0m"); ok {
		return hours + "h"
	}
	return text
}

// checkRefusals checks that the plan has refused exactly the wanted events, for the wanted reasons.
func (c *comparison) checkRefusals(want []Refused) {
	unexpected := maps.Clone(c.result.Refused)
	for _, w := range want {
		r := unexpected[w.Event]
		delete(unexpected, w.Event)
		switch {
		case r == nil:
			c.addDiff("%s is not refused; expected: %s", w.Event, w.Why)
		case w.Why != "" && string(r.Reason) != w.Why:
			c.addDiff("%s is refused as %q, expected %q", w.Event, r.Reason, w.Why)
		case w.Missing != nil && !sameSet(w.Missing, r.Missing):
			c.addDiff("%s lacks %s, expected %s", w.Event, joinNames(r.Missing), joinNames(w.Missing))
		// If a step is taken out of order, StepClause cites that step, and Clause the step that was skipped.
		case w.Clause != "" && r.Clause != w.Clause && r.StepClause != w.Clause:
			c.addDiff("%s is refused by %q, expected %s", w.Event, r.Clause, w.Clause)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(unexpected)) {
		r := unexpected[id]
		c.addDiff("%s is refused: %s, by %s; needs %s", id, r.Reason, r.Clause, r.Needs)
	}
}

// checkChain checks that some approval chain contains the wanted steps in order, possibly with other steps between
// them. A chain's steps are its approvals (Steps), followed by the events that the approvals allow (Then).
func (c *comparison) checkChain(want []ApprovalStep) {
	if want == nil {
		return
	}
	for _, chain := range c.view.Chains {
		matched := 0
		for _, s := range slices.Concat(chain.Steps, chain.Then) {
			if matched == len(want) {
				break
			}
			next := want[matched]
			sameRole := roleName(c.plan, next.Who) == s.Who
			// An example names a step by its verb, so compare that with the verb of the step's event.
			if sameRole && slices.Equal(stems(next.Does), stems(eval.Verb(s.Event.EN))) {
				matched++
			}
		}
		if matched == len(want) {
			return
		}
	}
	c.addDiff("no chain is signed in the order %v", want)
}

// checkEscalations checks that exactly the wanted escalations occur. An escalation is the automatic notification that a
// deadline has expired.
func (c *comparison) checkEscalations(want []Escalation) {
	unmatched := slices.Clone(c.view.Escalations)
	for _, w := range want {
		i := slices.IndexFunc(unmatched, func(escalation eval.Escalation) bool {
			return sameTime(w.At, plan.Due{At: escalation.At}) && sameSet(w.To, escalation.To) &&
				(w.Clause == "" || w.Clause == escalation.Clause)
		})
		if i < 0 {
			c.addDiff("nobody is told at %s: %s", w.At, w.Clause)
			continue
		}
		unmatched = slices.Delete(unmatched, i, i+1)
	}
	for _, extra := range unmatched {
		c.addDiff("%s are told at %s by %s", joinNames(extra.To), extra.At.Format("2006-01-02 15:04"), extra.Clause)
	}
}

// checkWarning compares a warning's state and its colour, which stands for a level of severity.
func (c *comparison) checkWarning(w *Warning) {
	if w == nil {
		return
	}
	have := c.view.Warning
	state := have.State
	if state == "" {
		state = "none"
	}
	colourMatches := unsetOrSame(w.Colour, have.Colour.EN)
	levelMatches := w.Level == "" || w.Level == c.plan.LevelKey(have.Colour.Level)
	if state != w.Is || !colourMatches || !levelMatches {
		c.addDiff("the warning is %s %s %s, expected %s %s %s", state, have.Colour.EN,
			c.plan.LevelKey(have.Colour.Level), w.Is, w.Colour, w.Level)
	}
}

// checkProcedure checks that one of the procedures that the plan has started for the case fits the example. e.Procedure
// gives the expected clause and, unless it is 0, the number of steps. e.Steps gives the text of each step. Either may
// be absent.
func (c *comparison) checkProcedure(e *Expect) {
	if e.Procedure == nil && e.Steps == nil {
		return
	}
	var started []string
	for _, p := range c.view.Procedures {
		fits := e.Steps == nil || len(e.Steps) == len(p.Steps)
		if want := e.Procedure; want != nil {
			stepCountMatches := want.Steps == 0 || want.Steps == len(p.Steps)
			fits = fits && want.Clause == p.Clause && stepCountMatches
		}
		for i := 0; fits && i < len(e.Steps); i++ {
			fits = matchesTerm(e.Steps[i], p.Steps[i].Do)
		}
		if fits {
			return
		}
		started = append(started, fmt.Sprintf("%s with %d steps", p.Clause, len(p.Steps)))
	}
	c.addDiff("the procedure does not open; open are: %s", joinNames(started))
}

// withoutRolePrefix removes the words at the start of a duty that name the role that has it, such as "county" or
// "county command office". It tries every role of the plan, and removes the longest match.
func (c *comparison) withoutRolePrefix(duty string) string {
	shortest := duty
	for _, r := range c.plan.Roles {
		rest := duty
		for word := range strings.FieldsSeq(r.EN) {
			after, ok := strings.CutPrefix(rest, word+" ")
			if !ok {
				break
			}
			rest = after
		}
		if len(rest) < len(shortest) {
			shortest = rest
		}
	}
	return shortest
}

// stems returns the English words of text without articles and possessives, and with singular and plural made equal.
func stems(text string) (list []string) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		switch word {
		case "the", "a", "an", "its", "their":
			continue // dropped
		case "is", "are":
			list = append(list, "is")
		default:
			list = append(list, strings.TrimSuffix(word, "s"))
		}
	}
	return list
}

// matchesTerm reports whether want refers to the plan's term have. It matches exactly in either language, or by English
// word stems, possibly with words left out.
func matchesTerm(want string, have plan.Word) bool {
	if want == have.ZH || want == have.EN {
		return true
	}
	// The wanted stems must occur in order among the term's stems.
	wanted, available := stems(want), stems(have.EN)
	for _, word := range available {
		if len(wanted) > 0 && wanted[0] == word {
			wanted = wanted[1:]
		}
	}
	return len(wanted) == 0
}

// unsetOrSameTerm reports whether want is empty, or equals the plan's term in either language.
func unsetOrSameTerm(want string, have plan.Word) bool {
	return want == "" || want == have.EN || want == have.ZH
}

func sameSet(a, b []string) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(s string) bool { return !slices.Contains(b, s) })
}

func joinNames(all []string) string {
	if len(all) == 0 {
		return "nobody"
	}
	return strings.Join(all, ", ")
}
