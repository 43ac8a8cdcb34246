package plan

import (
	"fmt"
	"slices"
	"strconv"
)

// maxCombinations bounds how many sets of answers are tried to find a gap in a decision table.
const maxCombinations = 200_000

// check runs the validations that need the complete emergency plan. Each problem is reported at a node of the plan's
// syntax tree, which the plan's elements keep in their at field.
func (r *reader) check() {
	p := r.plan
	ids := map[string]bool{}
	requireUniqueID := func(s Source, id string) {
		if id != "" && ids[id] {
			r.addProblem(s.at, "the id %s stands here for the second time", id)
		}
		ids[id] = true
	}
	requireSource := func(s Source, what string) {
		if s.Clause == "" && s.Product == "" {
			r.addProblem(s.at, "%s rests on no text: give its clause, or say product: and why it is there", what)
		}
	}
	// Every rule must cite a clause of a regulation or a product decision. The plan has these kinds of rules: Clocks
	// set deadlines, and Registers are lists of records that a site must keep. Linkage holds device actions. Gates are
	// preconditions on events, and Chains say who must approve an event.
	for _, c := range p.Clocks {
		requireUniqueID(c.Source, c.ID)
		requireSource(c.Source, "the clock "+c.ID)
	}
	for _, g := range p.Registers {
		requireUniqueID(g.Source, g.ID)
		requireSource(g.Source, "the register "+g.ID)
	}
	for _, a := range p.Linkage {
		requireUniqueID(a.Source, a.ID)
		requireSource(a.Source, "the rule "+a.ID)
	}
	for _, g := range p.Gates {
		requireSource(g.Source, "the gate")
	}
	for _, c := range slices.Concat(p.Chains, p.Warning.Chains) {
		requireSource(c.Source, "the chain")
	}
	r.checkTables()
	r.checkCycles()
	r.checkResponseChains()
}

// factDomain holds the values to try for one fact. A fact is an input that the user answers for each incident. The
// plan's decision tables map these answers to a severity level.
type factDomain struct {
	key    string
	values []string
}

// checkTables tries every combination of answers. Each combination must get a level, and each row must decide at least
// one combination. The check is skipped if there are more than maxCombinations.
func (r *reader) checkTables() {
	var domains []factDomain
	combinations := 1
	for _, t := range r.plan.Levels.Tables {
		for _, row := range t {
			for _, c := range row.If {
				if !slices.ContainsFunc(domains, func(domain factDomain) bool { return domain.key == c.Key }) {
					domains = append(domains, factDomain{c.Key, r.possibleAnswers(c.Key)})
					combinations *= len(domains[len(domains)-1].values)
				}
			}
		}
	}
	if len(domains) == 0 || combinations > maxCombinations {
		return
	}
	// used holds the rows that have decided, by their syntax node. gap describes the first combination that gets no
	// level.
	used := map[*node]bool{}
	gap := ""
	answers := map[string]string{}
	for n := range combinations {
		for _, domain := range domains {
			// n is a mixed-radix number with one digit for each fact.
			answers[domain.key] = domain.values[n%len(domain.values)]
			n /= len(domain.values)
		}
		found := false
		for _, t := range r.plan.Levels.Tables {
			if row := t.Row(func(c Cond) bool { return c.Holds(answers[c.Key]) }); row != nil {
				used[row.at] = true
				found = true
			}
		}
		if !found && gap == "" {
			for _, domain := range domains {
				f, _ := r.plan.Fact(domain.key)
				gap += fmt.Sprintf(" %s=%s", f.ZH, r.answerLabel(f, answers[domain.key]))
			}
		}
	}
	if gap != "" {
		r.addProblem(r.plan.root.get("levels"), "no row gives a level for%s; add one, or else: true", gap)
	}
	for _, t := range r.plan.Levels.Tables {
		for _, row := range t {
			if !used[row.at] {
				r.addProblem(row.at, "this row never decides: those above it take every case")
			}
		}
	}
}

// answerLabel returns the Chinese label (ZH) of an answer to f. Answers are identified by their English word (EN).
func (r *reader) answerLabel(f Fact, value string) string {
	for _, w := range f.Values {
		if w.EN == value {
			return w.ZH
		}
	}
	return value
}

// possibleAnswers returns the values to try for a fact. A number is tried only from 0 to 3, so a row that needs a
// larger number counts as never deciding.
func (r *reader) possibleAnswers(key string) []string {
	f, _ := r.plan.Fact(key)
	switch f.Kind {
	case FactBool:
		return []string{"true", "false"}
	case FactNumber:
		return []string{"0", "1", "2", "3"}
	}
	// A fact that lists no values is tried with the empty answer.
	values := make([]string, max(1, len(f.Values)))
	for i, w := range f.Values {
		values[i] = w.EN
	}
	return values
}

// Row returns the first row whose conditions hold.
func (t Table) Row(holds func(Cond) bool) *Row {
	for i := range t {
		fails := func(c Cond) bool { return !holds(c) }
		if t[i].Else || !slices.ContainsFunc(t[i].If, fails) {
			return &t[i]
		}
	}
	return nil
}

// Holds reports whether any of the given values satisfies the condition. A value satisfies it by being in c.In. If c.In
// is empty, the value must instead be a number that reaches the minimum, c.Least.
func (c Cond) Holds(given ...string) bool {
	return slices.ContainsFunc(given, func(v string) bool {
		if len(c.In) == 0 {
			n, err := strconv.Atoi(v)
			return err == nil && n >= c.Least
		}
		return slices.Contains(c.In, v)
	})
}

// checkCycles finds events that depend on themselves through gates. A gate makes the events in its For field wait for
// those in its Needs field.
func (r *reader) checkCycles() {
	// waits maps each event to the events that must precede it. Only unconditional gates count. A gate is conditional
	// if it applies only to events with certain attributes (Where), or only after another event (After).
	waits := map[string][]string{}
	for _, g := range r.plan.Gates {
		for _, target := range g.For {
			for _, need := range g.Needs {
				if need.Event != nil && len(target.Where) == 0 && len(g.After) == 0 {
					waits[target.Event] = append(waits[target.Event], need.Event.Event)
				}
			}
		}
	}
	for _, g := range r.plan.Gates {
		for _, target := range g.For {
			// Follow the prerequisites of the event, breadth first, and see whether they lead back to it.
			seen := map[string]bool{}
			for todo := slices.Clone(waits[target.Event]); len(todo) > 0; todo = todo[1:] {
				if todo[0] == target.Event && len(target.Where) == 0 {
					r.addProblem(g.at, "%s waits for itself: no step of the circle can ever be taken",
						r.plan.ChineseName(namespaceEvent, target.Event))
					return
				}
				if !seen[todo[0]] {
					seen[todo[0]] = true
					todo = append(todo, waits[todo[0]]...)
				}
			}
		}
	}
}

// checkResponseChains finds levels that have no approval chain for starting or ending the response, if the plan has
// such chains for other levels.
func (r *reader) checkResponseChains() {
	for _, event := range []string{"response started", "response ended"} {
		var chains []Chain
		for _, c := range r.plan.Chains {
			if c.Event == event {
				chains = append(chains, c)
			}
		}
		for i, n := range r.plan.Levels.Names {
			l := Level(i + 1)
			coversLevel := func(c Chain) bool { return len(c.Levels) == 0 || slices.Contains(c.Levels, l) }
			if len(chains) > 0 && !slices.ContainsFunc(chains, coversLevel) {
				r.addProblem(chains[0].at, "nobody signs for %s at level %s: add a chain", chains[0].Subject.ZH, n.Key)
			}
		}
	}
}
