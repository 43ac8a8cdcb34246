package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// decidedLevel returns the level that the newest event up to i decided; 0 while nobody has.
func (ev *evaluator) decidedLevel(i int) plan.Level {
	for ; i >= 0; i-- {
		if l, ok := ev.Level(ev.events[i].Attrs["level"]); ok && ev.matchesAny(ev.Levels.DecidedBy, i) {
			return l
		}
	}
	return 0
}

// advisedRow returns what the tables say to the answers known after event i: the gravest of several rows. It is nil where no question was answered.
func (ev *evaluator) advisedRow(tables []plan.Table, i int) *plan.Row {
	facts := ev.factsAt(i)
	if !slices.ContainsFunc(tables, func(t plan.Table) bool {
		return slices.ContainsFunc(t, func(r plan.Row) bool {
			return slices.ContainsFunc(r.If, func(c plan.Cond) bool { return facts[c.Key] != "" })
		})
	}) {
		return nil
	}
	var mostSevere *plan.Row
	for _, t := range tables {
		row := t.Row(func(c plan.Cond) bool { return ev.holds([]plan.Cond{c}, i) })
		if row != nil && (mostSevere == nil || row.Level < mostSevere.Level) {
			mostSevere = row
		}
	}
	return mostSevere
}

// Advise returns the row of some tables that answers call for; nil where none of their questions is answered.
func Advise(p *plan.Plan, tables []plan.Table, facts map[string]string) *plan.Row {
	return newEvaluator(p, nil, Case{Facts: facts}).advisedRow(tables, -1)
}

// Unanswered returns the questions that alone keep the answers from a row graver than a level: its other conditions hold.
func Unanswered(p *plan.Plan, tables []plan.Table, facts map[string]string, level plan.Level) (keys []string) {
	g := newEvaluator(p, nil, Case{Facts: facts})
	for _, row := range slices.Concat(tables...) {
		open := slices.DeleteFunc(slices.Clone(row.If), func(c plan.Cond) bool { return g.holds([]plan.Cond{c}, -1) })
		if (level == 0 || row.Level < level) && len(open) == 1 && len(row.If) > 1 && facts[open[0].Key] == "" && !slices.Contains(keys, open[0].Key) {
			keys = append(keys, open[0].Key)
		}
	}
	return keys
}

// level returns the one that counts after event i: the decided one, before that the advised one, before that what the plan says.
func (ev *evaluator) level(i int) plan.Level {
	if l := ev.decidedLevel(i); l != 0 {
		return l
	}
	if row := ev.advisedRow(ev.Levels.Tables, i); row != nil {
		return row.Level
	}
	return ev.Levels.UntilDecided
}

// levelChange says how event i changes the level.
func (ev *evaluator) levelChange(e *Event, i int) string {
	now, ok := ev.Level(e.Attrs["level"])
	before := ev.decidedLevel(i - 1)
	switch {
	case !ok || before == 0 || now == before:
		return ""
	case now < before:
		return plan.Up
	}
	return plan.Down
}

// ruleLevel returns the level by which a rule that event i started is judged after event now: that of its colour, if it is a warning.
func (ev *evaluator) ruleLevel(i, now int) plan.Level {
	if i >= 0 && isWarning(ev.events[i].What) {
		return ev.colourOf(i).Level
	}
	return ev.level(now)
}

func levelMatches(l plan.Level, levels []plan.Level) bool {
	return len(levels) == 0 || slices.Contains(levels, l)
}
