package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// Reason classifies a refusal.
type Reason string

// These are the standard reasons for a refusal. A gate, which is a precondition that the plan sets for an event, may
// define its own.
const (
	WrongRole      Reason = "wrong role"
	WrongIssuer    Reason = "wrong issuer" // the actor's role may not issue, change or clear the warning
	WrongOrder     Reason = "wrong order"
	FieldMissing   Reason = "field missing"
	NotApproved    Reason = "not approved"
	NoReason       Reason = "no reason given"
	NotExtendable  Reason = "not extendable"
	NotOpen        Reason = "not open at this level" // an optional report is not allowed at the case's severity
	CriterionUnmet Reason = "criterion not met"
)

// Refusal explains, in the terms of the emergency plan, why an event is not allowed. Clause cites the clause of the
// regulation that the event violates.
type Refusal struct {
	Reason     Reason
	Message    string   // in Chinese, if the plan defines one
	Missing    []string // names of empty fields
	Needs      string   // the missing precondition, as "中文 | English"
	Clause     string
	StepClause string // for a step taken out of order, its clause; Clause then cites the step that was skipped
}

func newRefusal(reason Reason, clause, needs string) *Refusal {
	return &Refusal{Reason: reason, Clause: clause, Needs: needs}
}

// Refuse checks whether the emergency plan p allows the new event e in case c, and returns nil if it does. A case is
// the history of one incident, warning or ticket. An event is one entry in that history, such as a report or an
// approval. Only the events that c already holds are considered. The first event of a case is never refused, because
// its preconditions were met elsewhere.
//
// Each check in this file takes i, the index of e among the evaluator's events. e.By is the role of the actor. Most
// role checks are skipped if e.By is empty.
func Refuse(p *plan.Plan, calendar *plan.Calendar, c Case, e Event) *Refusal {
	if len(c.Events) == 0 {
		return nil
	}
	c.Events = append(slices.Clone(c.Events), e)
	// Make e sort after all other events, by moving its time forward to that of the newest event.
	earlier := c.Events[:len(c.Events)-1]
	candidate := &c.Events[len(c.Events)-1]
	for i := range earlier {
		if earlier[i].At.After(e.At) {
			candidate.At = earlier[i].At
		}
	}
	// Events with the same time are sorted by origin, and this origin sorts last.
	candidate.Origin = "\xff"
	ev := newEvaluator(p, calendar, c)
	i := ev.lastEventIndex()
	// Check the approval chain, which is the sequence of roles that must approve an action. roleRefusal is set if the
	// actor has the wrong role, and orderRefusal if an earlier approval is missing. They have different priorities
	// below.
	var roleRefusal, orderRefusal *Refusal
	if isWarning(e.Kind) || e.Kind == warningProposed {
		roleRefusal, orderRefusal = ev.warningRefusals(i)
	} else {
		roleRefusal, orderRefusal = ev.checkChain(i)
	}
	// The first refusal wins, so the checks are in order of priority.
	for _, check := range []func(int) *Refusal{
		func(int) *Refusal { return roleRefusal },
		ev.refuseStepRole,
		ev.refuseDisallowedReport,
		ev.refuseExtension,
		ev.refuseDueTime,
		ev.refuseGates,
		func(int) *Refusal { return orderRefusal },
		ev.refuseStepOrder,
		ev.refuseForm,
	} {
		if r := check(i); r != nil {
			return r
		}
	}
	return nil
}

// refuseDisallowedReport refuses an optional report that the plan does not allow at the case's current level
// (severity).
//
// The plan defines reports in its deadline rules (plan.Clock). A rule's Done lists the events that fulfil it. If that
// list is empty, the rule is fulfilled by a report, and May marks that report as optional. The report is allowed if no
// rule matches it, or if any matching rule is mandatory or covers the current level.
func (ev *evaluator) refuseDisallowedReport(i int) *Refusal {
	e := &ev.events[i]
	if e.Kind != reported {
		return nil
	}
	matchesReport := func(rule *plan.Clock) bool {
		return len(rule.Done) == 0 && ev.hasAnyRole(e.By, rule.From) &&
			slices.ContainsFunc(rule.To, func(to string) bool { return ev.isAddressedTo(e, to) }) &&
			viaSatisfies(e.Attrs["via"], rule.Via)
	}
	var disallowed *plan.Clock
	for n := range ev.Clocks {
		rule := &ev.Clocks[n]
		if !matchesReport(rule) {
			continue
		}
		isMandatory := !rule.May
		if isMandatory || levelMatches(ev.level(i), rule.Levels) {
			return nil
		}
		if disallowed == nil {
			disallowed = rule
		}
	}
	if disallowed == nil {
		return nil
	}
	return newRefusal(NotOpen, disallowed.Clause, "")
}

// refuseExtension checks an event that extends a deadline. It refuses the event if the plan makes the deadline fixed,
// if the actor lacks the required role, or if a required reason is missing.
func (ev *evaluator) refuseExtension(i int) *Refusal {
	e := &ev.events[i]
	if e.Kind != extended {
		return nil
	}
	var fixedRule *plan.Clock
	for n := range ev.Clocks {
		rule := &ev.Clocks[n]
		// A run is one instance of the deadline. A restart begins a new run, so only the last run can be current.
		runs := ev.clockRuns(rule)
		// Only a deadline that is current, still open and named by the event can be extended.
		if len(runs) == 0 {
			continue
		}
		newest := &runs[len(runs)-1]
		// endIndex is the index of the last event that the run covers
		isCurrent := newest.endIndex == ev.lastEventIndex()
		if !isCurrent || newest.Done() || !ev.refersTo(e, rule) {
			continue
		}
		switch {
		case rule.Extend == nil:
			// This deadline cannot be extended. Remember it only if another rule for the same obligation (What) allows
			// extensions, for example at another level. It causes a refusal after the loop, unless a later rule
			// accepts e.
			extendsSameObligation := func(other plan.Clock) bool {
				return other.Extend != nil && other.What.EN == rule.What.EN
			}
			if fixedRule == nil && slices.ContainsFunc(ev.Clocks, extendsSameObligation) {
				fixedRule = rule
			}
		case len(rule.Extend.By) > 0 && e.By != "" && !ev.hasAnyRole(e.By, rule.Extend.By):
			return newRefusal(WrongRole, rule.Clause, rule.Extend.By[0])
		case rule.Extend.Reason && e.Attrs["reason"] == "": // Reason means that a reason must be given
			return newRefusal(NoReason, rule.Clause, "")
		default:
			return nil
		}
	}
	if fixedRule == nil {
		return nil
	}
	return newRefusal(NotExtendable, fixedRule.Clause, "")
}

// refuseDueTime refuses an event that sets a due time (the attribute "until") if the actor's role may not set it. The
// due time would otherwise be ignored, and the actor would rely on a date that is not in effect.
func (ev *evaluator) refuseDueTime(i int) (r *Refusal) {
	e := &ev.events[i]
	if e.By == "" || e.Attrs["until"] == "" {
		return nil
	}
	for n := range ev.Clocks {
		for _, pattern := range ev.Clocks[n].SetBy {
			if pattern.Event != e.Kind {
				continue
			}
			// The patterns in SetBy match the events that may set the due time. Look in this pattern for a condition on
			// the actor's role that e does not meet. If there is none, e is allowed. Otherwise e is refused, unless a
			// later pattern allows it.
			unmetRole := slices.IndexFunc(pattern.Where, func(c plan.Cond) bool {
				return c.Key == "by" && len(c.In) > 0 && !ev.hasAnyRole(e.By, c.In)
			})
			if unmetRole < 0 {
				return nil
			}
			r = newRefusal(WrongRole, ev.Clocks[n].Clause, pattern.Where[unmetRole].In[0])
		}
	}
	return r
}

// refuseGates refuses event i if it fails a gate, which is a precondition that the plan sets for such events.
func (ev *evaluator) refuseGates(i int) *Refusal {
	e := &ev.events[i]
	for n := range ev.Gates {
		gate := &ev.Gates[n]
		// Skip a gate that is for another procedure, event or level. ruleLevel(i, i) is the case's level after event i
		// or, if that event is a warning, the level of the warning's colour.
		if !ev.procedureApplies(gate.Procedure) || !ev.matchesAny(gate.For, i) ||
			!levelMatches(ev.ruleLevel(i, i), gate.Levels) {
			continue
		}
		// A gate with After applies only once one of those events has happened.
		if len(gate.After) > 0 && ev.latestMatch(gate.After, i-1) < 0 {
			continue
		}
		if len(gate.By) > 0 && e.By != "" && !ev.hasAnyRole(e.By, gate.By) {
			return newRefusal(WrongRole, gate.Clause, gate.By[0])
		}
		if gate.Reason && e.Attrs["reason"] == "" {
			return newRefusal(NoReason, gate.Clause, "")
		}
		// A need is an event that must have happened, or a fact that must be true. An event that matches Since
		// invalidates the events before it, so the gate's needs must be met again.
		since := ev.latestMatch(gate.Since, i-1)
		missing := ev.unmetNeeds(gate.Needs, since, i)
		// NeedsAny lists alternative sets of needs. If the gate has any, they take the place of Needs, and the
		// alternative with the fewest unmet needs is reported.
		for k, needs := range gate.NeedsAny {
			if m := ev.unmetNeeds(needs, since, i); k == 0 || len(m) < len(missing) {
				missing = m
			}
		}
		if len(missing) == 0 {
			continue
		}
		// Say is the gate's own wording of the refusal. Without it, a standard reason is used.
		r := newRefusal(Reason(gate.Say.EN), gate.Clause, missing[0].ZH+" | "+missing[0].EN)
		r.Message = gate.Say.ZH
		if r.Reason == "" {
			r.Reason = CriterionUnmet
			if missing[0].Event != nil {
				r.Reason = WrongOrder
			}
		}
		return r
	}
	return nil
}

// unmetNeeds returns the needs of a gate that are not met at event i. Only the newest event of a kind counts, so a
// failed retest cancels a passed one. Events up to index since (-1 for none) do not count.
func (ev *evaluator) unmetNeeds(needs []plan.Need, since, i int) []plan.Need {
	var unmet []plan.Need
	for _, need := range needs {
		if need.Event == nil {
			if ev.factsAt(i)[need.Fact] != "true" {
				unmet = append(unmet, need)
			}
			continue
		}
		// Split the conditions in two. Those in selector say which events are meant, for example by actor or subject.
		// The newest such event must then meet the remaining conditions, which are in outcome.
		selector := plan.Pattern{Event: need.Event.Event}
		outcome := plan.Pattern{Event: need.Event.Event}
		for _, c := range need.Event.Where {
			if slices.Contains([]string{"by", "to", "subject", "step", "form"}, c.Key) {
				selector.Where = append(selector.Where, c)
			} else {
				outcome.Where = append(outcome.Where, c)
			}
		}
		newest := ev.latestMatch([]plan.Pattern{selector}, i-1)
		isMet := newest > since && ev.matches(outcome, newest)
		// A case may begin in the middle of a procedure. The steps before that point are not required.
		if !isMet && !ev.precedesFirstStep(need.Event) {
			unmet = append(unmet, need)
		}
	}
	return unmet
}

// precedesFirstStep reports whether p names a procedure step earlier than the one with which the case began.
func (ev *evaluator) precedesFirstStep(p *plan.Pattern) bool {
	namesOneStep := p.Event == plan.StepDone && len(p.Where) == 1 && len(p.Where[0].In) == 1
	if !namesOneStep {
		return false
	}
	step := atoiOrZero(p.Where[0].In[0])
	return step < stepOf(&ev.events[0])
}

// refuseForm refuses an event if fields of the form that the plan prescribes for it were left empty. The refusal names
// all of those fields.
func (ev *evaluator) refuseForm(i int) *Refusal {
	e := &ev.events[i]
	if len(e.EmptyFields) == 0 {
		return nil
	}
	var form *plan.Form
	for n := range ev.Forms {
		f := &ev.Forms[n]
		// Find the first form for this kind of event, with the name that the event gives, if any.
		formName := e.Attrs["form"]
		nameMatches := formName == "" || formName == f.EN || formName == f.ZH
		if !nameMatches || !ev.matchesAny(f.For, i) {
			continue
		}
		form = f
		break
	}
	if form == nil {
		return nil
	}
	var emptyFields []string
	for _, f := range form.Fields {
		if slices.Contains(e.EmptyFields, f.Name) {
			emptyFields = append(emptyFields, f.Name)
		}
	}
	if emptyFields == nil {
		return nil
	}
	return &Refusal{Reason: FieldMissing, Missing: emptyFields, Clause: form.Clause}
}
