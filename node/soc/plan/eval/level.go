package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// decided returns the level that the newest event up to i decided; 0 while nobody has.
func (g *game) decided(i int) plan.Level {
	for ; i >= 0; i-- {
		if l, ok := g.Level(g.events[i].Said["level"]); ok && g.fitsAny(g.Levels.DecidedBy, i) {
			return l
		}
	}
	return 0
}

// advised returns what the tables say to the answers known after event i: the gravest of several rows. It is nil where no question was answered.
func (g *game) advised(tables []plan.Table, i int) *plan.Row {
	facts := g.known(i)
	if !slices.ContainsFunc(tables, func(t plan.Table) bool {
		return slices.ContainsFunc(t, func(r plan.Row) bool {
			return slices.ContainsFunc(r.If, func(c plan.Cond) bool { return facts[c.Key] != "" })
		})
	}) {
		return nil
	}
	var gravest *plan.Row
	for _, t := range tables {
		row := t.Row(func(c plan.Cond) bool { return g.holds([]plan.Cond{c}, i) })
		if row != nil && (gravest == nil || row.Level < gravest.Level) {
			gravest = row
		}
	}
	return gravest
}

// Advise returns the row of some tables that answers call for; nil where none of their questions is answered.
func Advise(p *plan.Plan, tables []plan.Table, facts map[string]string) *plan.Row {
	return play(p, nil, Case{Facts: facts}).advised(tables, -1)
}

// Unanswered returns the questions that alone keep the answers from a row graver than a level: its other conditions hold.
func Unanswered(p *plan.Plan, tables []plan.Table, facts map[string]string, level plan.Level) (keys []string) {
	g := play(p, nil, Case{Facts: facts})
	for _, row := range slices.Concat(tables...) {
		open := slices.DeleteFunc(slices.Clone(row.If), func(c plan.Cond) bool { return g.holds([]plan.Cond{c}, -1) })
		if (level == 0 || row.Level < level) && len(open) == 1 && len(row.If) > 1 && facts[open[0].Key] == "" && !slices.Contains(keys, open[0].Key) {
			keys = append(keys, open[0].Key)
		}
	}
	return keys
}

// level returns the one that counts after event i: the decided one, before that the advised one, before that what the plan says.
func (g *game) level(i int) plan.Level {
	if l := g.decided(i); l != 0 {
		return l
	}
	if row := g.advised(g.Levels.Tables, i); row != nil {
		return row.Level
	}
	return g.Levels.UntilDecided
}

// change says how event i changes the level.
func (g *game) change(e *Event, i int) string {
	now, ok := g.Level(e.Said["level"])
	before := g.decided(i - 1)
	switch {
	case !ok || before == 0 || now == before:
		return ""
	case now < before:
		return plan.Up
	}
	return plan.Down
}

// levelOf returns the level by which a rule that event i started is judged after event now: that of its colour, if it is a warning.
func (g *game) levelOf(i, now int) plan.Level {
	if i >= 0 && isWarning(g.events[i].What) {
		return g.colourOf(i).Level
	}
	return g.level(now)
}

func among(l plan.Level, levels []plan.Level) bool {
	return len(levels) == 0 || slices.Contains(levels, l)
}
