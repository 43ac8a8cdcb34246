// Package outline presents an emergency plan as tables, for people who will not read the plan's file. The tables show
// the criteria and time limits of each incident level, the steps for each class of incident, and the obligations that
// an example would trigger. The package makes no decisions; package eval does.
//
// The package has no state, and is safe for concurrent use.
package outline

import (
	"cmp"
	"fmt"
	"slices"

	"fengsui/internal/bilingual"
	"fengsui/node/soc/plan"
)

// BilingualText is a text in Chinese and English.
type BilingualText bilingual.Text

// Outline is a plan as tables.
type Outline struct {
	Name    BilingualText `json:"name"`
	Version int           `json:"version"`
	// Text is the plan's source file, unchanged.
	Text string `json:"text" doc:"as it is written"`
	// Levels names the incident levels, the most severe first.
	Levels []BilingualText `json:"levels,omitempty" doc:"from the gravest down"`
	// Criteria shows which facts lead to each level.
	Criteria []Row `json:"criteria,omitempty"`
	// Times shows the time limit of each duty at each level.
	Times []Row `json:"times,omitempty"`
	// Chains names, for each approval chain and level, the role that makes the final decision.
	Chains     []Row       `json:"chains,omitempty" doc:"who takes the last decision of each"`
	Procedures []Procedure `json:"procedures,omitempty"`
	Classes    []Choice    `json:"classes,omitempty"`
	// Facts lists the facts that the criteria depend on.
	Facts []Choice `json:"facts,omitempty" doc:"those that the criteria ask for"`
}

// Row is a row of a table that has a column for each incident level.
type Row struct {
	Name BilingualText `json:"name"`
	Note BilingualText `json:"note"`
	// Timed is set if the plan gives a numeric time limit for at least one cell.
	Timed bool      `json:"timed,omitempty" doc:"the plan prints a number somewhere in it"`
	Cells []Outcome `json:"cells"`
}

// Outcome is the result of one rule for one level.
type Outcome struct {
	Level int `json:"level"`
	// Rule is set for criteria only. It numbers the rows of all the plan's decision tables, starting at 1.
	Rule   int           `json:"rule,omitempty" doc:"of a criterion: its place among the rows of all tables, from 1"`
	Text   BilingualText `json:"say"`
	Clause string        `json:"clause,omitempty"`
}

// Procedure is a list of steps.
type Procedure struct {
	ID     string          `json:"id"`
	Name   BilingualText   `json:"name"`
	Clause string          `json:"clause,omitempty"`
	Steps  []BilingualText `json:"steps,omitempty"`
}

// Choice is a name with its possible values. It describes either a group of incident classes, or a fact. A fact is an
// input to grading that the user supplies for each case. A fact without values is a number.
type Choice struct {
	Name   BilingualText   `json:"name"`
	Values []BilingualText `json:"values,omitempty"`
}

// Of returns the outline of a plan.
func Of(p *plan.Plan) *Outline {
	o := &Outline{Name: BilingualText(p.Name), Version: p.Version, Text: string(p.Document)}
	for _, l := range p.Levels.Names {
		o.Levels = append(o.Levels, BilingualText(l.Word))
	}
	for i, r := range slices.Concat(p.Levels.Tables...) {
		o.addCriterion(p, r, i+1)
	}
	// p.Clocks holds the plan's deadline rules. A rule starts with one of the events in After. The roles in From must
	// then perform the duty What within the time limit Within. Each rule that belongs to no procedure becomes a row of
	// Times.
	for _, c := range p.Clocks {
		// Within.Word is set if the limit is a phrase, such as "at once", instead of a number.
		row := Row{Name: dutyText(p, c.What, c.Via), Timed: c.Within.Word == ""}
		if len(c.After) > 0 {
			after := localize(p, "event", c.After[0].Event)
			row.Note = join("，", ", ", BilingualText{after.ZH + "后", "once " + after.EN},
				localize(p, "role", c.From...))
		}
		// May means that reporting to the roles in To is a right, not a duty.
		if c.May {
			row.Note = join("，可报", ", may report to ", row.Note, localize(p, "role", c.To...))
		}
		if c.Procedure == "" {
			o.addCell(&o.Times, row, c.Levels, Outcome{Text: timeLimitText(p, c.Within), Clause: c.Clause})
		}
	}
	// An approval chain is a sequence of signatures (Steps), followed by the actions that they allow (Then). Its
	// deciding step is the one that performs the chain's Event. Each chain becomes a cell that names the role of that
	// step.
	for _, c := range p.Chains {
		steps := slices.Concat(c.Steps, c.Then)
		if i := slices.IndexFunc(steps, func(s plan.ApprovalStep) bool { return s.Event.EN == c.Event }); i >= 0 {
			o.addCell(&o.Chains, Row{Name: BilingualText(c.Subject)}, c.Levels, Outcome{
				Text:   localize(p, "role", steps[i].Who),
				Clause: c.Clause,
			})
		}
	}
	for _, source := range p.Procedures {
		procedure := Procedure{ID: source.ID, Name: BilingualText(source.Name), Clause: source.Clause}
		for _, s := range source.Steps {
			procedure.Steps = append(procedure.Steps, BilingualText(s.Do))
		}
		o.Procedures = append(o.Procedures, procedure)
	}
	// Consecutive classes of the same group become the values of one Choice.
	for _, c := range p.Classes {
		group := BilingualText(cmp.Or(c.Group, c.Word))
		startsGroup := len(o.Classes) == 0 || o.Classes[len(o.Classes)-1].Name != group
		if startsGroup {
			o.Classes = append(o.Classes, Choice{Name: group})
		}
		last := &o.Classes[len(o.Classes)-1]
		last.Values = append(last.Values, BilingualText(c.Word))
	}
	return o
}

// addCell adds a cell for the given levels, or for all if none are given, to the row with the same name and note.
func (o *Outline) addCell(rows *[]Row, row Row, levels []plan.Level, cell Outcome) {
	i := slices.IndexFunc(*rows, func(r Row) bool { return r.Name == row.Name && r.Note == row.Note })
	if i < 0 {
		i = len(*rows)
		*rows = append(*rows, row)
	}
	r := &(*rows)[i]
	r.Timed = r.Timed || row.Timed
	for n := range o.Levels {
		cell.Level = n + 1
		if len(levels) == 0 || slices.Contains(levels, plan.Level(cell.Level)) {
			r.Cells = append(r.Cells, cell)
		}
	}
}

// addCriterion adds a row of a decision table to Criteria. The row is named after the fact in its last condition, and
// its cell says what that condition requires. The other conditions become the note. A row without conditions is the
// table's fallback.
func (o *Outline) addCriterion(p *plan.Plan, r plan.Row, rule int) {
	row := Row{Name: BilingualText{"以上都不是", "none of these"}}
	requirement := BilingualText{"其余情形", "all else"}
	for i, c := range r.If {
		if i > 0 {
			// row.Name and requirement still describe the previous condition, which now moves to the note.
			previous := join("：", ": ", row.Name, requirement)
			row.Note = join("；", "; ", row.Note, previous)
		}
		fact := factChoice(p, c.Key)
		if !slices.ContainsFunc(o.Facts, func(choice Choice) bool { return choice.Name == fact.Name }) {
			o.Facts = append(o.Facts, fact)
		}
		row.Name = fact.Name
		// A condition either lists the accepted values (In) or sets a numeric minimum (Least).
		if len(c.In) > 0 {
			accepted := slices.DeleteFunc(slices.Clone(fact.Values), func(word BilingualText) bool {
				return !c.Holds(word.EN)
			})
			requirement = join("或", " or ", accepted...)
		} else {
			requirement = BilingualText{ZH: fmt.Sprint(c.Least, " 以上"), EN: fmt.Sprint(c.Least, " or more")}
		}
	}
	o.addCell(&o.Criteria, row, []plan.Level{r.Level}, Outcome{Rule: rule, Text: requirement, Clause: r.Clause})
}

func factChoice(p *plan.Plan, key string) Choice {
	f, _ := p.Fact(key)
	fact := Choice{Name: cmp.Or(BilingualText(f.Word), BilingualText{key, key})}
	for _, v := range f.Values {
		fact.Values = append(fact.Values, BilingualText(v))
	}
	if f.Kind == plan.FactBool {
		fact.Values = []BilingualText{{"是", "true"}, {"否", "false"}}
	}
	return fact
}

// join concatenates the non-empty words, with a separator for each language.
func join(sepZH, sepEN string, words ...BilingualText) (all BilingualText) {
	for _, w := range words {
		if all != (BilingualText{}) && w != (BilingualText{}) {
			w = BilingualText{sepZH + w.ZH, sepEN + w.EN}
		}
		all = BilingualText{all.ZH + w.ZH, all.EN + w.EN}
	}
	return all
}

// localize joins the names into one text in both languages. kind is the kind of name, such as "role" or "event".
func localize(p *plan.Plan, kind string, names ...string) (all BilingualText) {
	for _, name := range names {
		all = join("、", ", ", all, BilingualText{p.ChineseName(kind, name), name})
	}
	return all
}

// dutyText names a duty. via is the means of communication, such as "phone", and may be empty.
func dutyText(p *plan.Plan, what plan.Word, via string) BilingualText {
	return join("", " ", localize(p, "via", via), BilingualText(what))
}

func timeLimitText(p *plan.Plan, s plan.Span) BilingualText {
	if s.Word != "" {
		return localize(p, "due", s.Word)
	}
	units := map[plan.Unit]string{
		plan.Minutes:  "分钟",
		plan.Hours:    "小时",
		plan.Days:     "天",
		plan.Workdays: "个工作日",
		plan.Months:   "个月",
		plan.Years:    "年",
	}
	w := BilingualText{fmt.Sprint(s.N, " ", units[s.Unit]), s.String()}
	if s.N == 1 {
		// Drop the plural "s".
		w.EN = w.EN[:len(w.EN)-1]
	}
	return w
}
