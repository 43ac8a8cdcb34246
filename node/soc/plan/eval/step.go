package eval

import (
	"strconv"

	"fengsui/node/soc/plan"
)

// stepOf returns the number of the step that an event completes; 0 for none.
func stepOf(e *Event) int { return number(e.Said["step"]) }

func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0
	}
	return n
}

// procedures returns those that the class or fault of the case opens.
func (g *game) procedures(i int) []*plan.Procedure {
	var all []*plan.Procedure
	for n := range g.Procedures {
		if g.holds(g.Procedures[n].If, i) {
			all = append(all, &g.Procedures[n])
		}
	}
	return all
}

// stepsDone lists the steps taken up to event i. A case that begins in the middle had those before.
func (g *game) stepsDone(i int) map[int]bool {
	done := map[int]bool{}
	for j := range g.events[:i+1] {
		if n := stepOf(&g.events[j]); n > 0 {
			done[n] = true
			for before := 1; j == 0 && before < n; before++ {
				done[before] = true
			}
		}
	}
	return done
}

// refuseStepRole refuses a step that is another's.
func (g *game) refuseStepRole(i int) *Refusal {
	e := &g.events[i]
	n := stepOf(e)
	for _, p := range g.procedures(i) {
		if n < 1 || n > len(p.Steps) || e.By == "" {
			continue
		}
		if s := p.Steps[n-1]; len(s.By) > 0 && !g.isOne(e.By, s.By) {
			return refuse(WrongRole, plan.StepClause(p.Clause, n), s.By[0])
		}
	}
	return nil
}

// refuseStepOrder refuses a step of a numbered procedure before those that stand above it.
func (g *game) refuseStepOrder(i int) *Refusal {
	n := stepOf(&g.events[i])
	if n == 0 {
		return nil
	}
	done := g.stepsDone(i - 1)
	for _, p := range g.procedures(i) {
		if !p.Numbered || n > len(p.Steps) {
			continue
		}
		for before, s := range p.Steps[:n-1] {
			if !s.May && !done[before+1] {
				r := refuse(WrongOrder, plan.StepClause(p.Clause, before+1), s.Do.ZH+" | step "+strconv.Itoa(before+1))
				r.Step = plan.StepClause(p.Clause, n)
				return r
			}
		}
	}
	return nil
}
