package eval

import (
	"strconv"

	"fengsui/node/soc/plan"
)

// stepOf returns the number of the step that an event completes, counted from 1, or 0 if it completes none. An event is
// an entry in the timeline of a case, such as an incident. The steps are those of a procedure, a list of tasks that the
// emergency plan prescribes for the case.
func stepOf(e *Event) int { return atoiOrZero(e.Attrs["step"]) }

func atoiOrZero(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0
	}
	return n
}

// procedures returns the procedures whose conditions, such as the class of the case, hold after event i.
func (ev *evaluator) procedures(i int) []*plan.Procedure {
	var all []*plan.Procedure
	for n := range ev.Procedures {
		if ev.conditionsHold(ev.Procedures[n].If, i) {
			all = append(all, &ev.Procedures[n])
		}
	}
	return all
}

// stepsDone returns the steps taken up to event i. If a case begins in the middle of a procedure, the earlier steps
// count as taken.
func (ev *evaluator) stepsDone(i int) map[int]bool {
	done := map[int]bool{}
	for j := range ev.events[:i+1] {
		if n := stepOf(&ev.events[j]); n > 0 {
			done[n] = true
			// If the case's first event completes a step, mark all earlier steps as taken.
			for before := 1; j == 0 && before < n; before++ {
				done[before] = true
			}
		}
	}
	return done
}

// refuseStepRole returns a refusal if event i completes a step whose roles (Step.By) do not include that of the event's
// author (Event.By). Otherwise it returns nil.
func (ev *evaluator) refuseStepRole(i int) *Refusal {
	e := &ev.events[i]
	n := stepOf(e)
	for _, p := range ev.procedures(i) {
		if n < 1 || n > len(p.Steps) || e.By == "" {
			continue
		}
		if s := p.Steps[n-1]; len(s.By) > 0 && !ev.hasAnyRole(e.By, s.By) {
			// The refusal cites the plan's clause for the step, and names the step's first role as the one needed.
			return newRefusal(WrongRole, plan.StepClause(p.Clause, n), s.By[0])
		}
	}
	return nil
}

// refuseStepOrder returns a refusal if event i completes a step of a numbered procedure while an earlier mandatory step
// is still open. Otherwise it returns nil. Only the steps of a numbered procedure must be taken in order.
func (ev *evaluator) refuseStepOrder(i int) *Refusal {
	n := stepOf(&ev.events[i])
	if n == 0 {
		return nil
	}
	done := ev.stepsDone(i - 1)
	for _, p := range ev.procedures(i) {
		if !p.Numbered || n > len(p.Steps) {
			continue
		}
		for before, s := range p.Steps[:n-1] {
			// May marks an optional step.
			if !s.May && !done[before+1] {
				// The refusal cites the plan's clause for the missing step, and names that step as "Chinese | English".
				// Its field StepClause cites the clause of the refused step.
				r := newRefusal(WrongOrder, plan.StepClause(p.Clause, before+1),
					s.Do.ZH+" | step "+strconv.Itoa(before+1))
				r.StepClause = plan.StepClause(p.Clause, n)
				return r
			}
		}
	}
	return nil
}
