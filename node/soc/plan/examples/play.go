package examples

import (
	"fmt"
	"slices"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// Result is the outcome of playing a scenario: the case with its accepted events, the refused events, and the case's
// state after the last event.
type Result struct {
	Case    eval.Case
	Refused map[string]*eval.Refusal
	Now     time.Time
	View    *eval.View
}

// idleEvent is an event in which only time passes.
const idleEvent = "now"

// Play enters a scenario's events one after another, as users would. A scenario is a worked example for the emergency
// plan p: the initial facts of a case, its events, and the expected results.
func Play(p *plan.Plan, calendar *plan.Calendar, s *Scenario) (*Result, error) {
	initial, err := initialCase(s.Facts)
	if err == nil {
		// Answers converts the facts to the form in which the plan stores them.
		initial.Facts, err = p.Answers(initial.Facts)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: facts: %w", s.File, err)
	}
	result := &Result{
		Case:    initial,
		Refused: map[string]*eval.Refusal{},
		Now:     time.Date(2026, 1, 1, 0, 0, 0, 0, chinatime.Zone()),
	}
	for n, fields := range s.Events {
		e, err := parseEvent(p, fields, n+1)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.File, err)
		}
		result.Now = e.At
		if e.Kind == idleEvent {
			continue
		}
		if e.ID == "" {
			e.ID = fmt.Sprintf("event %d", n+1)
		}
		// Refuse returns the reason why the plan does not allow the event, or nil if it does.
		if r := eval.Refuse(p, calendar, result.Case, e); r != nil {
			result.Refused[e.ID] = r
			continue
		}
		result.Case.Events = append(result.Case.Events, e)
	}
	result.View = eval.Derive(p, calendar, result.Case, result.Now)
	return result, nil
}

// Check plays a scenario and returns the differences between its expectations and the plan. No differences means that
// the example passes.
func Check(p *plan.Plan, calendar *plan.Calendar, s *Scenario) ([]string, error) {
	var diffs []string
	if s.Expect != nil {
		result, err := Play(p, calendar, s)
		if err != nil {
			return nil, err
		}
		diffs = compare(p, s.Expect, result)
		if diffs != nil {
			diffs = append(diffs, unknownEvents(p, result)...)
		}
	}
	// Each row is a separate example without events: a set of facts and the results expected for them.
	for n, row := range s.Rows {
		result, err := Play(p, calendar, &Scenario{File: s.File, Facts: row.Facts})
		if err != nil {
			return nil, err
		}
		e := &Expect{Steps: row.Steps, Procedure: row.Procedure, Code: row.Code, Warning: row.Warning}
		// A Clause cites a clause of the regulation. If the row lists steps, it is the clause expected for the
		// procedure. Otherwise it is the default for LevelClause, the clause that is expected to justify the level.
		if row.Level != "" {
			e.Level = &Level{Is: row.Level, Clause: row.LevelClause}
			if e.Level.Clause == "" && row.Steps == nil {
				e.Level.Clause = row.Clause
			}
		}
		if row.Steps != nil && row.Clause != "" && e.Procedure == nil {
			e.Procedure = &Procedure{Clause: row.Clause}
		}
		for _, d := range compare(p, e, result) {
			diffs = append(diffs, fmt.Sprintf("row %d: %s", n+1, d))
		}
	}
	return diffs, nil
}

// unknownEvents lists the events that no rule applies to, as a likely cause of a failure. Such an event is no failure
// by itself, because a scenario may contain more than its plan regulates.
func unknownEvents(p *plan.Plan, result *Result) (list []string) {
	for _, e := range result.Case.Events {
		known := slices.ContainsFunc(p.Events, func(w plan.Word) bool { return w.EN == e.Kind })
		line := fmt.Sprintf("the plan has no event %q, so no rule applies to it", e.Kind)
		if !known && !slices.Contains(list, line) {
			list = append(list, line)
		}
	}
	return list
}
