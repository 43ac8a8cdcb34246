package eval

import (
	"slices"
	"time"

	"fengsui/node/soc/plan"
)

// Clock is something that is owed, or was.
type Clock struct {
	ID     string
	What   plan.Word
	From   string   // who owes it
	To     []string // who must have it
	Any    bool     // one of them is enough
	Open   []string // who has not
	Via    string
	Start  time.Time
	Due    plan.Due
	Remind plan.Due
	May    bool      // a right, not a duty
	Met    time.Time // when the last of it was done
	Paused bool
	Period string // 2026-03 of a monthly report
	Clause string
	Tell   []string // who is told when it runs out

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

// run is a clock from one start to the next.
type run struct {
	Clock
	rule  *plan.Clock
	start int   // event
	end   int   // the last event that belongs to it
	met   []int // event by receiver, -1 where none
	over  bool  // the plan ended it for good
}

// runs returns every time that a clock was started; the last one counts, the others are history.
func (g *game) runs(rule *plan.Clock) []run {
	if !g.concerns(rule.Procedure) {
		return nil
	}
	var starts []int
	for i := range g.events {
		if g.fitsAny(rule.After, i) && (starts == nil || !g.toldAgain(rule, starts[len(starts)-1], i)) {
			starts = append(starts, i)
		}
	}
	var all []run
	for n, start := range starts {
		end := g.last()
		if n+1 < len(starts) {
			end = starts[n+1] - 1
		}
		if !among(g.levelOf(start, end), rule.Levels) || !g.holds(rule.If, end) {
			continue
		}
		for _, from := range owners(rule.From) {
			all = append(all, g.run(rule, from, start, end))
		}
	}
	return all
}

// toldAgain tells that event i only follows up the report that started a printed time, as the paper follows the call. That buys its receiver no time,
// unless the level has changed.
func (g *game) toldAgain(rule *plan.Clock, start, i int) bool {
	if rule.Within.N == 0 || g.events[start].What != reported || g.events[i].What != reported {
		return false
	}
	for j := start + 1; j <= i; j++ {
		if g.change(&g.events[j], j) != "" {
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

func (g *game) run(rule *plan.Clock, from string, start, end int) run {
	began := g.events[start].At
	r := run{rule: rule, start: start, end: end, Clock: Clock{
		ID: rule.ID, What: rule.What, From: from, To: rule.To, Any: rule.Any, Via: rule.Via, Start: began, Due: g.calendar.After(began, rule.Within),
		May: rule.May, Clause: rule.Clause, Tell: rule.Tell, Rule: rule, After: g.events[start].What,
	}}
	if end < g.last() {
		r.Ended = g.events[end+1].At
	}
	if !rule.Remind.IsZero() {
		r.Remind = g.calendar.After(began, rule.Remind)
	}
	r.provisional = rule.Within.Unit == plan.Workdays && !g.calendar.Covers(r.Due.At)
	g.moved(&r)
	receivers := rule.To
	if len(receivers) == 0 {
		receivers = []string{""}
	}
	for _, to := range receivers {
		met := g.fulfilled(&r, to)
		r.met = append(r.met, met)
		if met < 0 {
			r.Open = append(r.Open, to)
		} else if at := g.events[met].At; at.After(r.Met) {
			r.Met, r.MetBy = at, g.events[met].ID
		}
	}
	if rule.Any && len(r.Open) < len(receivers) {
		r.Open = nil
	}
	if len(rule.Until) > 0 {
		for i := start + 1; i <= end && !r.over; i++ {
			if r.over = g.fitsAny(rule.Until, i); r.over {
				r.Ended = g.events[i].At
			}
		}
	}
	return r
}

// moved applies what people did to a clock: a time set from above, an extension, a pause.
func (g *game) moved(r *run) {
	zone := r.Start.Location()
	var paused time.Time
	for i := r.start; i <= r.end; i++ {
		e := &g.events[i]
		until, err := parseMoment(e.Said["until"], zone)
		due := plan.Due{At: until, Dated: len(e.Said["until"]) == len("2006-01-02")}
		switch {
		case err == nil && g.fitsAny(r.rule.SetBy, i):
			r.Start, r.Due = e.At, due
		case err == nil && e.What == extended && r.rule.Extend != nil && g.means(e, r.rule):
			r.Due = due
		case paused.IsZero() && g.fitsAny(r.rule.PauseFrom, i):
			paused = e.At
		case !paused.IsZero() && g.fitsAny(r.rule.PauseTo, i):
			r.Due, paused = g.later(r.Due, r.rule.Within, paused, e.At), time.Time{}
		}
	}
	r.Paused = !paused.IsZero()
}

// means tells whether an event that names a clock, by id or name, names this one.
func (g *game) means(e *Event, rule *plan.Clock) bool {
	name := e.Said["clock"]
	return name == "" || name == rule.ID || g.StoredName("clock", name) == rule.What.EN
}

// later moves a due time by a pause: hours by its length, days by those that it took away.
func (g *game) later(d plan.Due, s plan.Span, from, until time.Time) plan.Due {
	if d.Word != "" {
		return d
	}
	if !d.Dated {
		d.At = d.At.Add(until.Sub(from))
		return d
	}
	lost := 0
	for day := plan.Midnight(from).AddDate(0, 0, 1); !day.After(plan.Midnight(until)); day = day.AddDate(0, 0, 1) {
		if s.Unit != plan.Workdays || g.calendar.IsWorkday(day) {
			lost++
		}
	}
	unit := plan.Days
	if s.Unit == plan.Workdays {
		unit = plan.Workdays
	}
	return g.calendar.After(d.At, plan.Span{N: lost, Unit: unit})
}

// fulfilled returns the first event of a run that gave a receiver what it is owed, or -1.
func (g *game) fulfilled(r *run, to string) int {
	for i := range g.events[:r.end+1] {
		e := &g.events[i]
		if i == r.start || i < r.start && !e.At.Equal(g.events[r.start].At) {
			continue
		}
		if len(r.rule.Done) > 0 {
			if g.fitsAny(r.rule.Done, i) && g.doneBy(e, r.rule, r.From) && (to == "" || len(e.To) == 0 || g.reaches(e, to)) {
				return i
			}
			continue
		}
		if e.What == reported && (r.From == "" || g.is(e.By, r.From)) && (to == "" || g.reaches(e, to)) && carries(e.Said["via"], r.Via) {
			return i
		}
	}
	return -1
}

func (g *game) reaches(e *Event, to string) bool {
	return slices.ContainsFunc(e.To, func(name string) bool { return g.is(name, to) })
}

// carries tells whether a way of reporting is the one that is asked for. A telephone call is also oral; a letter is no call.
func carries(via, asked string) bool {
	return asked == "" || via == "" || via == asked || asked == "oral" && via == "phone"
}

// doneBy tells whether what was done counts for this clock. Two offices may owe the same thing, an arrival say: then each does its own. Where nobody
// else owes it, whoever did it did it for the one who owes it, as the retest of a repair.
func (g *game) doneBy(e *Event, rule *plan.Clock, from string) bool {
	if from == "" || e.By == "" || g.is(e.By, from) {
		return true
	}
	return !slices.ContainsFunc(g.Clocks, func(c plan.Clock) bool {
		return len(c.Done) > 0 && c.Done[0].Event == rule.Done[0].Event && c.Procedure == rule.Procedure && g.isOne(e.By, c.From)
	})
}
