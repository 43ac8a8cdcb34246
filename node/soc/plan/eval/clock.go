package eval

import (
	"slices"
	"time"

	"fengsui/node/soc/plan"
)

// Clock is something that is owed, or was.
type Clock struct {
	ID         string
	What       plan.Word
	From       string   // who owes it
	To         []string // who must have it
	Any        bool     // one of them is enough
	Open       []string // who has not
	Via        string
	Start      time.Time
	Due        plan.Due
	Remind     plan.Due
	May        bool      // a right, not a duty
	Met        time.Time // when the last of it was done
	Paused     bool
	Period     string // 2026-03 of a monthly report
	Clause     string
	EscalateTo []string // who is told when it runs out

	Rule  *plan.Clock // nil for a register
	After string      // the kind of event that started it
	MetBy string      // ID of the event that did the last of it
	Ended time.Time   // when it was started anew, or ended for good

	provisional bool // the calendar of the due day is not known yet
}

// Done tells that nothing is open any more.
func (c *Clock) Done() bool { return len(c.Open) == 0 }

// Late tells whether it is owed and its time is over.
func (c *Clock) Late(now time.Time) bool {
	end := c.Due.Ends()
	return !c.Done() && !c.May && !c.Paused && !end.IsZero() && now.After(end)
}

// Provisional tells that the due day was counted without next year's holidays.
func (c *Clock) Provisional() bool { return c.provisional }

// clockRun is a clock from one start to the next.
type clockRun struct {
	Clock
	rule  *plan.Clock
	start int   // event
	end   int   // the last event that belongs to it
	met   []int // event by receiver, -1 where none
	ended bool  // the plan ended it for good
}

// clockRuns returns every time that a clock was started; the last one counts, the others are history.
func (ev *evaluator) clockRuns(rule *plan.Clock) []clockRun {
	if !ev.procedureApplies(rule.Procedure) {
		return nil
	}
	var starts []int
	for i := range ev.events {
		if ev.matchesAny(rule.After, i) && (starts == nil || !ev.isFollowUp(rule, starts[len(starts)-1], i)) {
			starts = append(starts, i)
		}
	}
	var all []clockRun
	for n, start := range starts {
		end := ev.last()
		if n+1 < len(starts) {
			end = starts[n+1] - 1
		}
		if !levelMatches(ev.ruleLevel(start, end), rule.Levels) || !ev.holds(rule.If, end) {
			continue
		}
		for _, from := range owners(rule.From) {
			all = append(all, ev.newRun(rule, from, start, end))
		}
	}
	return all
}

// isFollowUp tells that event i only follows up the report that started a printed time, as the paper follows the call. That buys its receiver no time,
// unless the level has changed.
func (ev *evaluator) isFollowUp(rule *plan.Clock, start, i int) bool {
	if rule.Within.N == 0 || ev.events[start].What != reported || ev.events[i].What != reported {
		return false
	}
	for j := start + 1; j <= i; j++ {
		if ev.levelChange(&ev.events[j], j) != "" {
			return false
		}
	}
	return true
}

func owners(roles []string) []string {
	if len(roles) == 0 {
		return []string{""}
	}
	return roles
}

func (ev *evaluator) newRun(rule *plan.Clock, from string, start, end int) clockRun {
	began := ev.events[start].At
	r := clockRun{rule: rule, start: start, end: end, Clock: Clock{
		ID: rule.ID, What: rule.What, From: from, To: rule.To, Any: rule.Any, Via: rule.Via, Start: began, Due: ev.calendar.After(began, rule.Within),
		May: rule.May, Clause: rule.Clause, EscalateTo: rule.Tell, Rule: rule, After: ev.events[start].What,
	}}
	if end < ev.last() {
		r.Ended = ev.events[end+1].At
	}
	if !rule.Remind.IsZero() {
		r.Remind = ev.calendar.After(began, rule.Remind)
	}
	r.provisional = rule.Within.Unit == plan.Workdays && !ev.calendar.Covers(r.Due.At)
	ev.applyAdjustments(&r)
	receivers := rule.To
	if len(receivers) == 0 {
		receivers = []string{""}
	}
	for _, to := range receivers {
		met := ev.fulfillingEvent(&r, to)
		r.met = append(r.met, met)
		if met < 0 {
			r.Open = append(r.Open, to)
		} else if at := ev.events[met].At; at.After(r.Met) {
			r.Met, r.MetBy = at, ev.events[met].ID
		}
	}
	if rule.Any && len(r.Open) < len(receivers) {
		r.Open = nil
	}
	if len(rule.Until) > 0 {
		for i := start + 1; i <= end && !r.ended; i++ {
			if r.ended = ev.matchesAny(rule.Until, i); r.ended {
				r.Ended = ev.events[i].At
			}
		}
	}
	return r
}

// applyAdjustments applies what people did to a clock: a time set from above, an extension, a pause.
func (ev *evaluator) applyAdjustments(r *clockRun) {
	zone := r.Start.Location()
	var paused time.Time
	for i := r.start; i <= r.end; i++ {
		e := &ev.events[i]
		until, err := parseTime(e.Attrs["until"], zone)
		due := plan.Due{At: until, Dated: len(e.Attrs["until"]) == len("2006-01-02")}
		switch {
		case err == nil && ev.matchesAny(r.rule.SetBy, i):
			r.Start, r.Due = e.At, due
		case err == nil && e.What == extended && r.rule.Extend != nil && ev.refersTo(e, r.rule):
			r.Due = due
		case paused.IsZero() && ev.matchesAny(r.rule.PauseFrom, i):
			paused = e.At
		case !paused.IsZero() && ev.matchesAny(r.rule.PauseTo, i):
			r.Due, paused = ev.extendByPause(r.Due, r.rule.Within, paused, e.At), time.Time{}
		}
	}
	r.Paused = !paused.IsZero()
}

// refersTo tells whether an event that names a clock, by id or name, names this one.
func (ev *evaluator) refersTo(e *Event, rule *plan.Clock) bool {
	name := e.Attrs["clock"]
	return name == "" || name == rule.ID || ev.StoredName("clock", name) == rule.What.EN
}

// extendByPause moves a due time by a pause: hours by its length, days by those that it took away.
func (ev *evaluator) extendByPause(d plan.Due, s plan.Span, from, until time.Time) plan.Due {
	if d.Word != "" {
		return d
	}
	if !d.Dated {
		d.At = d.At.Add(until.Sub(from))
		return d
	}
	lost := 0
	for day := plan.Midnight(from).AddDate(0, 0, 1); !day.After(plan.Midnight(until)); day = day.AddDate(0, 0, 1) {
		if s.Unit != plan.Workdays || ev.calendar.IsWorkday(day) {
			lost++
		}
	}
	unit := plan.Days
	if s.Unit == plan.Workdays {
		unit = plan.Workdays
	}
	return ev.calendar.After(d.At, plan.Span{N: lost, Unit: unit})
}

// fulfillingEvent returns the first event of a run that gave a receiver what it is owed, or -1.
func (ev *evaluator) fulfillingEvent(r *clockRun, to string) int {
	for i := range ev.events[:r.end+1] {
		e := &ev.events[i]
		if i == r.start || i < r.start && !e.At.Equal(ev.events[r.start].At) {
			continue
		}
		if len(r.rule.Done) > 0 {
			if ev.matchesAny(r.rule.Done, i) && ev.countsFor(e, r.rule, r.From) && (to == "" || len(e.To) == 0 || ev.isAddressedTo(e, to)) {
				return i
			}
			continue
		}
		if e.What == reported && (r.From == "" || ev.hasRole(e.By, r.From)) && (to == "" || ev.isAddressedTo(e, to)) && viaSatisfies(e.Attrs["via"], r.Via) {
			return i
		}
	}
	return -1
}

func (ev *evaluator) isAddressedTo(e *Event, to string) bool {
	return slices.ContainsFunc(e.To, func(name string) bool { return ev.hasRole(name, to) })
}

// viaSatisfies tells whether a way of reporting is the one that is asked for. A telephone call is also oral; a letter is no call.
func viaSatisfies(via, required string) bool {
	return required == "" || via == "" || via == required || required == "oral" && via == "phone"
}

// countsFor tells whether what was done counts for this clock. Two offices may owe the same thing, an arrival say: then each does its own. Where nobody
// else owes it, whoever did it did it for the one who owes it, as the retest of a repair.
func (ev *evaluator) countsFor(e *Event, rule *plan.Clock, from string) bool {
	if from == "" || e.By == "" || ev.hasRole(e.By, from) {
		return true
	}
	return !slices.ContainsFunc(ev.Clocks, func(c plan.Clock) bool {
		return len(c.Done) > 0 && c.Done[0].Event == rule.Done[0].Event && c.Procedure == rule.Procedure && ev.hasAnyRole(e.By, c.From)
	})
}
