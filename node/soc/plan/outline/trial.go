package outline

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// Example is a hypothetical incident for trying out an emergency plan. Facts holds the answers from which the plan
// grades an incident.
type Example struct {
	Facts    map[string]string `json:"facts" maxProperties:"32" doc:"answers by their English names, and the class"`
	Occurred time.Time         `json:"occurred"`
	Verified time.Time         `json:"verified"`
}

// Trial is the result of Try: the severity level of an Example, and the plan's requirements at the time when the
// incident is verified. Rule is the number of the decision table row that gives the level, and Clause the clause of the
// plan that it rests on.
type Trial struct {
	// Level is 0 if the plan's decision tables yield no level.
	Level         int          `json:"level" doc:"0: the tables give none"`
	Rule          int          `json:"rule,omitempty" doc:"of the cell that decided"`
	Clause        string       `json:"clause,omitempty"`
	Deadlines     []Obligation `json:"clocks,omitempty" doc:"the soonest first"`
	Procedures    []string     `json:"procedures,omitempty"`
	InvalidAnswer string       `json:"refused,omitempty" doc:"an answer that the plan does not list; nothing else is given then"`
}

// Obligation is a deadline that the example would start.
type Obligation struct {
	What BilingualText `json:"what"`
	From BilingualText `json:"from"`
	To   BilingualText `json:"to"`
	Due  time.Time     `json:"due,omitzero"`
	// DueWording is the plan's wording for a deadline without a fixed time, such as "at once".
	DueWording  BilingualText `json:"soon" doc:"what the plan prints in the place of a number"`
	Provisional bool          `json:"provisional,omitempty" doc:"the calendar does not reach that far"`
}

// Try evaluates an example against a plan. It ignores the plan's registers, the lists of records that a site must keep,
// because their deadlines are periodic.
func Try(p *plan.Plan, calendar *plan.Calendar, e Example) *Trial {
	var err error
	// Answers validates the facts, and converts them to the form in which they are stored.
	e.Facts, err = p.Answers(e.Facts)
	if err != nil {
		return &Trial{InvalidAnswer: err.Error()}
	}
	p = new(*p) // a copy, so that the caller's plan keeps its registers
	p.Registers = nil
	example := eval.Case{Facts: e.Facts}
	now := e.Verified.In(p.Zone)
	// Derive twice: the first pass finds the level, which the "verified" event must carry.
	level := eval.Derive(p, calendar, example, now).Level
	example.Events = []eval.Event{
		{Number: 1, At: e.Occurred.In(p.Zone), Kind: "occurred"},
		{Number: 2, At: e.Occurred.In(p.Zone), Kind: "discovered"}, // some plans count from the discovery
		{Number: 3, At: now, Kind: "verified", Attrs: map[string]string{"level": p.LevelKey(level)}},
	}
	v := eval.Derive(p, calendar, example, now)
	t := &Trial{Level: int(v.Level), Clause: v.LevelClause}
	// Find the first row of that level whose conditions all hold. An unanswered fact counts as "false".
	isUnmet := func(cond plan.Cond) bool { return !cond.Holds(cmp.Or(e.Facts[cond.Key], "false")) }
	rowIndex := slices.IndexFunc(slices.Concat(p.Levels.Tables...), func(r plan.Row) bool {
		return r.Level == v.Level && !slices.ContainsFunc(r.If, isUnmet)
	})
	t.Rule = rowIndex + 1 // rules are numbered from 1, so 0 means that there is no such row
	// Clocks are the deadlines that the events have started.
	for _, x := range v.Clocks {
		// Skip a deadline whose year cannot be shown or encoded as JSON.
		if year := x.Due.LastInstant().Year(); year < 1 || year > 9999 {
			continue
		}
		t.Deadlines = append(t.Deadlines, Obligation{
			What:        dutyText(p, x.Obligation, x.Via),
			From:        localize(p, "role", x.From),
			To:          localize(p, "role", x.To...),
			Due:         x.Due.LastInstant(),
			Provisional: x.Due.Provisional,
			DueWording:  localize(p, "due", x.Due.Word),
		})
	}
	slices.SortStableFunc(t.Deadlines, func(a, b Obligation) int { return a.Due.Compare(b.Due) })
	for _, x := range v.Procedures {
		t.Procedures = append(t.Procedures, x.ID)
	}
	return t
}
