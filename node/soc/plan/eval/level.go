package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// decidedLevel returns the case's severity level as set by the newest deciding event up to index i, or 0 if there is
// none. The emergency plan lists the deciding kinds of event in Levels.DecidedBy. Levels are numbered from 1, the most
// severe.
func (ev *evaluator) decidedLevel(i int) plan.Level {
	// The evaluator embeds the plan. ev.Level is the plan's lookup of a level by its key or name.
	for ; i >= 0; i-- {
		if l, ok := ev.Level(ev.events[i].Attrs["level"]); ok && ev.matchesAny(ev.Levels.DecidedBy, i) {
			return l
		}
	}
	return 0
}

// advisedRow returns the most severe row that the plan's decision tables select after event i. Each row gives a level
// for a set of conditions on facts, which are the details that users enter about a case. A fact is answered once it has
// a value. advisedRow returns nil if no fact that the tables use is answered.
func (ev *evaluator) advisedRow(tables []plan.Table, i int) *plan.Row {
	facts := ev.factsAt(i)
	isAnswered := func(c plan.Cond) bool { return facts[c.Key] != "" }
	rowHasAnswer := func(r plan.Row) bool { return slices.ContainsFunc(r.If, isAnswered) }
	tableHasAnswer := func(t plan.Table) bool { return slices.ContainsFunc(t, rowHasAnswer) }
	if !slices.ContainsFunc(tables, tableHasAnswer) {
		return nil
	}
	var mostSevere *plan.Row
	for _, t := range tables {
		// A table selects its first row whose conditions all hold.
		row := t.Row(func(c plan.Cond) bool { return ev.conditionsHold([]plan.Cond{c}, i) })
		if row != nil && (mostSevere == nil || row.Level < mostSevere.Level) {
			mostSevere = row
		}
	}
	return mostSevere
}

// Advise returns the most severe row that the tables give for the facts, or nil if none of the tables' facts is
// answered.
func Advise(p *plan.Plan, tables []plan.Table, facts map[string]string) *plan.Row {
	return newEvaluator(p, nil, Case{Facts: facts}).advisedRow(tables, beforeFirstEvent)
}

// beforeFirstEvent is the event index at which only the initial facts of a case are known.
const beforeFirstEvent = -1

// Unanswered returns the keys of the unanswered facts that could raise the level. A fact qualifies if a row more severe
// than level has several conditions, and the condition on this fact is the only one that is not met.
func Unanswered(p *plan.Plan, tables []plan.Table, facts map[string]string, level plan.Level) (keys []string) {
	ev := newEvaluator(p, nil, Case{Facts: facts})
	for _, row := range slices.Concat(tables...) {
		isMet := func(c plan.Cond) bool { return ev.conditionsHold([]plan.Cond{c}, beforeFirstEvent) }
		unmet := slices.DeleteFunc(slices.Clone(row.If), isMet)
		isMoreSevere := level == 0 || row.Level < level
		lacksOneOfSeveral := len(unmet) == 1 && len(row.If) > 1
		if !isMoreSevere || !lacksOneOfSeveral {
			continue
		}
		if key := unmet[0].Key; facts[key] == "" && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// level returns the effective level after event i: the decided one, or else the advised one, or else the plan's
// default.
func (ev *evaluator) level(i int) plan.Level {
	if l := ev.decidedLevel(i); l != 0 {
		return l
	}
	if row := ev.advisedRow(ev.Levels.Tables, i); row != nil {
		return row.Level
	}
	return ev.Levels.UntilDecided
}

// levelChange returns plan.Up or plan.Down if event i changes the decided level, and "" otherwise.
func (ev *evaluator) levelChange(e *Event, i int) string {
	next, ok := ev.Level(e.Attrs["level"])
	before := ev.decidedLevel(i - 1)
	switch {
	case !ok || before == 0 || next == before:
		return ""
	case next < before:
		return plan.Up
	}
	return plan.Down
}

// ruleLevel returns the level that applies to a rule of the plan that event i has started. Normally this is the case's
// level after the event at index now. Warnings are graded by colour instead, so if event i is a warning, it is the
// level that the plan assigns to that colour.
func (ev *evaluator) ruleLevel(i, now int) plan.Level {
	if i >= 0 && isWarning(ev.events[i].Kind) {
		return ev.colourOf(i).Level
	}
	return ev.level(now)
}

// levelMatches reports whether l is one of levels. An empty list matches every level.
func levelMatches(l plan.Level, levels []plan.Level) bool {
	return len(levels) == 0 || slices.Contains(levels, l)
}
