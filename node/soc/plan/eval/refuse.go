package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// Why says for what kind of reason something was refused.
type Why string

// Reasons. A gate of the plan may bring one of its own.
const (
	WrongRole      Why = "wrong role"
	WrongIssuer    Why = "wrong issuer"
	WrongOrder     Why = "wrong order"
	FieldMissing   Why = "field missing"
	NotApproved    Why = "not approved"
	NoReason       Why = "no reason given"
	NotExtendable  Why = "not extendable"
	NotOpen        Why = "not open at this level"
	CriterionUnmet Why = "criterion not met"
)

// Refusal says why something may not happen, in the words of the plan.
type Refusal struct {
	Why     Why
	Say     string   // in Chinese, where the plan has words for it
	Missing []string // fields
	Needs   string   // what must come first: 中文 | English
	Clause  string
	Step    string // of a step out of order: its own clause, while Clause is that of the step that is missing
}

func refuse(why Why, clause, needs string) *Refusal {
	return &Refusal{Why: why, Clause: clause, Needs: needs}
}

// Refuse judges whether an event may happen in a case, by what is known when it is entered; nil lets it through. The first event of a case is never
// refused: whatever had to come before it was done elsewhere.
func Refuse(p *plan.Plan, c *plan.Calendar, k Case, e Event) *Refusal {
	if len(k.Events) == 0 {
		return nil
	}
	k.Events = append(slices.Clone(k.Events), e)
	for i := range k.Events[:len(k.Events)-1] { // judged as the last, whatever its time
		if k.Events[i].At.After(e.At) {
			k.Events[len(k.Events)-1].At = k.Events[i].At
		}
	}
	k.Events[len(k.Events)-1].Origin = "\xff"
	g := play(p, c, k)
	i := g.last()
	var role, order *Refusal
	if isWarning(e.What) || e.What == warningProposed {
		role, order = g.refuseWarning(i)
	} else {
		role, order = g.refuseChain(i)
	}
	for _, judge := range []func(int) *Refusal{
		func(int) *Refusal { return role }, g.refuseStepRole, g.refuseClosed, g.refuseExtension, g.refuseSetting, g.refuseGates,
		func(int) *Refusal { return order }, g.refuseStepOrder, g.refuseForm,
	} {
		if r := judge(i); r != nil {
			return r
		}
	}
	return nil
}

// refuseClosed refuses a report that is a right, at a level at which the right does not hold.
func (g *game) refuseClosed(i int) *Refusal {
	e := &g.events[i]
	if e.What != reported {
		return nil
	}
	closed := func(c *plan.Clock) bool {
		return len(c.Done) == 0 && g.isOne(e.By, c.From) && slices.ContainsFunc(c.To, func(to string) bool { return g.reaches(e, to) }) && carries(e.Said["via"], c.Via)
	}
	var first *plan.Clock
	for n := range g.Clocks {
		c := &g.Clocks[n]
		switch {
		case !closed(c):
		case !c.May || among(g.level(i), c.Levels):
			return nil
		case first == nil:
			first = c
		}
	}
	if first == nil {
		return nil
	}
	return refuse(NotOpen, first.Clause, "")
}

// refuseExtension refuses more time where the plan gives none, or not to this person, or not without a reason.
func (g *game) refuseExtension(i int) *Refusal {
	e := &g.events[i]
	if e.What != extended {
		return nil
	}
	var fixed *plan.Clock
	for n := range g.Clocks {
		c := &g.Clocks[n]
		runs := g.runs(c)
		if n := len(runs) - 1; n < 0 || runs[n].end != g.last() || runs[n].Done() || !g.means(e, c) {
			continue
		}
		switch {
		case c.Extend == nil:
			if fixed == nil && slices.ContainsFunc(g.Clocks, func(o plan.Clock) bool { return o.Extend != nil && o.What.EN == c.What.EN }) {
				fixed = c
			}
		case len(c.Extend.By) > 0 && e.By != "" && !g.isOne(e.By, c.Extend.By):
			return refuse(WrongRole, c.Clause, c.Extend.By[0])
		case c.Extend.Reason && e.Said["reason"] == "":
			return refuse(NoReason, c.Clause, "")
		default:
			return nil
		}
	}
	if fixed == nil {
		return nil
	}
	return refuse(NotExtendable, fixed.Clause, "")
}

// refuseSetting refuses a time that somebody sets whose word does not set it: they would believe in a date that no clock has.
func (g *game) refuseSetting(i int) (r *Refusal) {
	e := &g.events[i]
	if e.By == "" || e.Said["until"] == "" {
		return nil
	}
	for n := range g.Clocks {
		for _, p := range g.Clocks[n].SetBy {
			if p.Event != e.What {
				continue
			}
			by := slices.IndexFunc(p.Where, func(c plan.Cond) bool { return c.Key == "by" && len(c.In) > 0 && !g.isOne(e.By, c.In) })
			if by < 0 {
				return nil
			}
			r = refuse(WrongRole, g.Clocks[n].Clause, p.Where[by].In[0])
		}
	}
	return r
}

func (g *game) refuseGates(i int) *Refusal {
	e := &g.events[i]
	for n := range g.Gates {
		gate := &g.Gates[n]
		if !g.concerns(gate.Procedure) || !g.fitsAny(gate.For, i) || !among(g.levelOf(i, i), gate.Levels) ||
			len(gate.After) > 0 && g.latest(gate.After, i-1) < 0 {
			continue
		}
		if len(gate.By) > 0 && e.By != "" && !g.isOne(e.By, gate.By) {
			return refuse(WrongRole, gate.Clause, gate.By[0])
		}
		if gate.Reason && e.Said["reason"] == "" {
			return refuse(NoReason, gate.Clause, "")
		}
		since := g.latest(gate.Since, i-1)
		missing := g.missing(gate.Needs, since, i)
		for k, needs := range gate.NeedsAny {
			if m := g.missing(needs, since, i); k == 0 || len(m) < len(missing) {
				missing = m
			}
		}
		if len(missing) == 0 {
			continue
		}
		r := refuse(Why(gate.Say.EN), gate.Clause, missing[0].ZH+" | "+missing[0].EN)
		r.Say = gate.Say.ZH
		if r.Why == "" {
			if r.Why = CriterionUnmet; missing[0].Event != nil {
				r.Why = WrongOrder
			}
		}
		return r
	}
	return nil
}

// missing returns what a gate still waits for at event i. Of events the newest of its kind counts: a retest that failed undoes one that passed.
// Events up to since, which is -1 for none, do not count.
func (g *game) missing(needs []plan.Need, since, i int) []plan.Need {
	var all []plan.Need
	for _, n := range needs {
		if n.Event == nil {
			if g.known(i)[n.Fact] != "true" {
				all = append(all, n)
			}
			continue
		}
		who, how := plan.Pattern{Event: n.Event.Event}, plan.Pattern{Event: n.Event.Event}
		for _, c := range n.Event.Where {
			if slices.Contains([]string{"by", "to", "subject", "step", "form"}, c.Key) {
				who.Where = append(who.Where, c)
			} else {
				how.Where = append(how.Where, c)
			}
		}
		if at := g.latest([]plan.Pattern{who}, i-1); at <= since || !g.fits(how, at) {
			if !g.before(n.Event) {
				all = append(all, n)
			}
		}
	}
	return all
}

// before tells that a step of a procedure lies before the one that the case began with.
func (g *game) before(p *plan.Pattern) bool {
	return p.Event == plan.StepDone && len(p.Where) == 1 && len(p.Where[0].In) == 1 && stepOf(&g.events[0]) > number(p.Where[0].In[0])
}

// refuseForm refuses a paper with gaps, and names them all.
func (g *game) refuseForm(i int) *Refusal {
	e := &g.events[i]
	if len(e.Lacks) == 0 {
		return nil
	}
	var form *plan.Form
	for n := range g.Forms {
		f := &g.Forms[n]
		if named := e.Said["form"]; named != "" && named != f.EN && named != f.ZH || !g.fitsAny(f.For, i) {
			continue
		}
		form = f
		break
	}
	if form == nil {
		return nil
	}
	var gaps []string
	for _, f := range form.Fields {
		if slices.Contains(e.Lacks, f.Name) {
			gaps = append(gaps, f.Name)
		}
	}
	if gaps == nil {
		return nil
	}
	return &Refusal{Why: FieldMissing, Missing: gaps, Clause: form.Clause}
}
