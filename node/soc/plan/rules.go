package plan

import (
	"slices"
	"strconv"
	"strings"
)

// eventKeys are the built-in attributes of an event that a condition may test. A condition may also test the incident's
// "class" and "code", and the emergency plan's facts. Facts are the properties of an incident that the plan defines and
// a user fills in for each case.
//
// An event is an entry in the timeline of a case, such as a report. "by" is the role that acts, "to" lists the
// receiving roles, and "via" is the channel, such as a telephone. "colour" is the level of a warning.
var eventKeys = []string{
	"by", "to", "via", "subject", "level", "result", "outcome", "change", "step", "form", "colour", "reason",
}

// patterns reads event patterns, such as 核实, [核实, 重新定级] or {报告: {to: 市网安办}}.
func (r *reader) patterns(n *node) []Pattern {
	var all []Pattern
	for _, item := range n.items() {
		if !item.isMap {
			all = append(all, Pattern{Event: r.event(item)})
			continue
		}
		for _, m := range item.members {
			all = append(all, Pattern{r.event(m.key), r.conds(m.value)})
		}
	}
	return all
}

// event reads the Chinese or English name of an event, and returns the English name, which is the one that is stored.
func (r *reader) event(n *node) string {
	name := r.text(n)
	index := slices.IndexFunc(r.plan.Events, func(w Word) bool { return w.ZH == name || w.EN == name })
	if index < 0 {
		r.addProblem(n, "%s is nothing that can happen in this plan; name it under events", name)
		return name
	}
	return r.plan.Events[index].EN
}

// conds reads conditions, such as {影响对象: [关键信息基础设施], 重要系统家数: ">=2"}.
func (r *reader) conds(n *node) []Cond {
	var all []Cond
	if !n.isMap {
		r.addProblem(n, "conditions are wanted here: {影响对象: 其他}")
	}
	for _, m := range n.members {
		c := Cond{Key: m.key.text}
		if f, ok := r.plan.Fact(m.key.text); ok {
			c.Key = f.EN
			r.factValues(&c, f, m.value)
		} else {
			r.builtinKeyValues(&c, m)
		}
		all = append(all, c)
	}
	return all
}

// factValues reads into c the values that a condition accepts for the fact f.
func (r *reader) factValues(c *Cond, f Fact, n *node) {
	for _, item := range n.items() {
		text := r.text(item)
		switch {
		case f.Kind == FactNumber:
			// ">=2" sets the minimum, c.Least. A plain number is added to the accepted values, c.In, and must match
			// exactly.
			bound, isMinimum := strings.CutPrefix(text, ">=")
			v, err := strconv.Atoi(strings.TrimSpace(bound))
			if err != nil {
				r.addProblem(item, "%s is a number; write \">=2\" or 2", f.ZH)
			}
			if isMinimum {
				c.Least = v
			} else {
				c.In = append(c.In, text)
			}
		case f.Kind == FactBool:
			r.boolean(item) // called only to report a value that is not a boolean
			c.In = append(c.In, text)
		default:
			j := slices.IndexFunc(f.Values, func(w Word) bool { return w.ZH == text || w.EN == text })
			if j < 0 {
				r.addProblem(item, "%s is no answer to %s; there are %s", text, f.ZH, joinWords(f.Values))
				continue
			}
			c.In = append(c.In, f.Values[j].EN)
		}
	}
}

// builtinKeyValues reads into c the values that a condition accepts for a key that is not a fact.
func (r *reader) builtinKeyValues(c *Cond, m member) {
	values := m.value.items()
	switch c.Key {
	case "by", "to":
		c.In = r.readRoleList(m.value)
	case "class":
		for _, item := range values {
			class, ok := r.plan.Class(r.text(item))
			if !ok {
				r.addProblem(item, "%s is no class of incidents; they stand under classes", item.text)
			}
			c.In = append(c.In, class.EN)
		}
	case "level":
		for _, l := range r.levelList(m.value) {
			c.In = append(c.In, r.plan.LevelKey(l))
		}
	case "change":
		for _, item := range values {
			// A level is raised (升) or lowered (降).
			change, ok := map[string]string{"升": Up, "降": Down}[r.text(item)]
			if !ok {
				r.addProblem(item, "a level changes by 升 or 降")
			}
			c.In = append(c.In, change)
		}
	case "code", "step":
		c.In = r.texts(m.value)
	default:
		if !slices.Contains(eventKeys, c.Key) {
			r.addProblem(m.key, "%s is no question of this plan (facts), and events do not say it", c.Key)
			return
		}
		for _, item := range values {
			text := r.text(item)
			// The plan's vocabulary maps each term that is defined for this key to its English name.
			en := r.plan.words[c.Key][text]
			if en == "" {
				r.addProblem(item, "%s is no %s of this plan; name it under words", text, c.Key)
			}
			c.In = append(c.In, en)
		}
	}
}

// Directions in which a level changes.
const (
	Up   = "up"
	Down = "down"
)

func joinWords(words []Word) string {
	var all []string
	for _, w := range words {
		all = append(all, w.ZH)
	}
	return strings.Join(all, ", ")
}

// facts reads the definitions of the facts. A Word is a term of the plan in Chinese and English. The first argument of
// r.readTerm and r.readTerms, here and below, is the namespace of the plan's vocabulary in which the term is defined.
func (r *reader) facts(n *node) {
	for _, m := range n.members {
		f := Fact{Word: r.readTerm(namespaceFact, m.key), Kind: FactChoice}
		switch {
		// 是否 declares a yes-or-no fact, 数 a number, and a list gives the choices.
		case m.value.isScalar && m.value.text == "是否":
			f.Kind = FactBool
		case m.value.isScalar && m.value.text == "数":
			f.Kind = FactNumber
		case m.value.isList:
			f.Values = r.readTerms(namespaceValue, m.value)
		default:
			r.addProblem(m.value, "%s wants its answers: a list, 是否 or 数", f.ZH)
		}
		r.plan.Facts = append(r.plan.Facts, f)
	}
}

// classes reads the incident classes. An entry holds either two letter codes from the standard LD/T 04-2022, such as
// "MI CV" for the class and the subclass, or a map from the names of subclasses to such codes.
func (r *reader) classes(n *node) {
	addClass := func(w, group Word, codes *node) {
		code, subclassCode, _ := strings.Cut(r.text(codes), " ")
		if code == "" {
			r.addProblem(codes, "%s wants its letters in LD/T 04-2022, such as MI CV", w.ZH)
		}
		r.plan.Classes = append(r.plan.Classes, Class{w, group, code, subclassCode})
	}
	for _, m := range n.members {
		group := r.readTerm(namespaceClass, m.key)
		if m.value.isScalar {
			addClass(group, group, m.value)
			continue
		}
		for _, s := range m.value.members {
			addClass(r.readTerm(namespaceClass, s.key), group, s.value)
		}
	}
}

func (r *reader) levels(n *node) {
	l := &r.plan.Levels
	r.readMap(n, "levels", []handler{
		{"names", func(n *node) {
			for _, m := range n.members {
				l.Names = append(l.Names, LevelName{m.key.text, r.readTerm("level", m.value)})
			}
		}},
		{"decided_by", func(n *node) { l.DecidedBy = r.patterns(n) }},
		{"until_decided", func(n *node) { l.UntilDecided = r.level(n) }},
		{"tables", func(n *node) { l.Tables = r.tables(n, r.level) }},
	})
	if len(l.Names) == 0 {
		r.addProblem(n, "name the levels, the gravest first: names: {I: 特别重大 | especially major, …}")
	}
}

func (r *reader) level(n *node) Level {
	l, ok := r.plan.Level(r.text(n))
	if !ok {
		r.addProblem(n, "%s is no level of this plan", n.text)
	}
	return l
}

func (r *reader) levelList(n *node) []Level {
	var all []Level
	for _, item := range n.items() {
		all = append(all, r.level(item))
	}
	return all
}

// tables reads decision tables, in which each row gives a level and the conditions under which it applies.
// r.sourceHandlers adds the handlers for the keys that cite the basis of a rule, such as its clause.
func (r *reader) tables(n *node, readLevel func(*node) Level) []Table {
	var all []Table
	for _, t := range n.items() {
		var table Table
		for _, row := range t.get("rows").items() {
			var out Row
			r.readMap(row, "a row", append(r.sourceHandlers(row, &out.Source), []handler{
				{"level", func(n *node) { out.Level = readLevel(n) }},
				{"if", func(n *node) { out.If = r.conds(n) }},
				{"else", func(n *node) { out.Else = r.boolean(n) }},
			}...))
			// A row needs a level, and either conditions or "else: true".
			if out.Level == 0 || out.If == nil && !out.Else {
				r.addProblem(row, "a row wants a level, and when it holds: if, or else: true")
			}
			table = append(table, out)
		}
		all = append(all, table)
	}
	return all
}

// clocks reads a list of deadline rules, which a plan calls clocks. After one of the events in "after", the roles in
// "from" must fulfil the obligation "what" towards the roles in "to", within the time "within". [Clock] describes the
// other keys.
//
// expandRows turns a rule with a "rows" key into one rule for each row.
func (r *reader) clocks(n *node) []Clock {
	var all []Clock
	for _, rule := range expandRows(n) {
		var c Clock
		r.readMap(rule, "a clock", append(r.sourceHandlers(rule, &c.Source), []handler{
			{"id", func(n *node) { c.ID = r.text(n) }},
			{"what", func(n *node) { c.What = r.readTerm(namespaceClock, n) }},
			{"after", func(n *node) { c.After = r.patterns(n) }},
			{"done", func(n *node) { c.Done = r.patterns(n) }},
			{"until", func(n *node) { c.Until = r.patterns(n) }},
			{"from", func(n *node) { c.From = r.readRoleList(n) }},
			{"to", func(n *node) { c.To = r.readRoleList(n) }},
			{"to_any", func(n *node) {
				c.To = r.readRoleList(n)
				c.Any = true
			}},
			{"via", func(n *node) { c.Via = r.readTerm("via", n).EN }},
			{"within", func(n *node) { c.Within = r.readTimeLimit(n) }},
			{"levels", func(n *node) { c.Levels = r.levelList(n) }},
			{"if", func(n *node) { c.If = r.conds(n) }},
			{"may", func(n *node) { c.May = r.boolean(n) }},
			{"remind", func(n *node) { c.Remind = r.readTimeLimit(n) }},
			{"again", func(n *node) { c.Again = r.readTimeLimit(n) }},
			{"tell", func(n *node) { c.Tell = r.readRoleList(n) }},
			{"set_by", func(n *node) { c.SetBy = r.patterns(n) }},
			{"extend", func(n *node) {
				c.Extend = &Extend{}
				r.readMap(n, "extend", []handler{
					{"reason", func(n *node) { c.Extend.Reason = r.boolean(n) }},
					{"by", func(n *node) { c.Extend.By = r.readRoleList(n) }},
				})
			}},
			{"pause", func(n *node) {
				r.readMap(n, "pause", []handler{
					{"from", func(n *node) { c.PauseFrom = r.patterns(n) }},
					{"until", func(n *node) { c.PauseTo = r.patterns(n) }},
				})
			}},
		}...))
		r.requireKeys(rule, "a clock", "id", "what", "after", "within")
		all = append(all, c)
	}
	return all
}
