package eval

import (
	"slices"
	"strconv"
	"time"

	"fengsui/node/soc/plan"
)

// periodsMax bounds how far back a register is looked at.
const periodsMax = 800

// registers returns what the plan's lists are due for, from the first event on.
func (g *game) registers(now time.Time) []run {
	var all []run
	for i := range g.Registers {
		r := &g.Registers[i]
		for _, from := range g.eachOf(r.From) {
			switch {
			case r.Each != "":
				all = append(all, g.periods(r, from, now)...)
			case !r.Every.IsZero():
				all = append(all, g.every(r, from)...)
			}
		}
	}
	return all
}

// eachOf names those who owe: of a kind of unit every one that is known.
func (g *game) eachOf(roles []string) []string {
	var all []string
	for _, name := range owners(roles) {
		if r, ok := g.Role(name); ok && r.IsUnitKind() && len(g.units) > 0 {
			all = append(all, g.units...)
		} else {
			all = append(all, name)
		}
	}
	return all
}

// did tells whether event i is a record of a register, by who owes it.
func (g *game) did(r *plan.RecordList, from string, i int) bool {
	e := &g.events[i]
	if len(r.Done) == 0 && e.Said["register"] != r.ID || len(r.Done) > 0 && !g.fitsAny(r.Done, i) {
		return false
	}
	return from == "" || e.By == "" || g.is(e.By, from)
}

func (g *game) entry(r *plan.RecordList, from string) run {
	return run{rule: &plan.Clock{}, start: -1, end: g.last(), Clock: Clock{ID: r.ID, What: r.What, From: from, To: r.To, Clause: r.Clause}}
}

// every is due a span after the last time. Each earlier time is a run of its own, so that a late record stays late.
func (g *game) every(r *plan.RecordList, from string) []run {
	var all []run
	for i := range g.events {
		if !g.did(r, from, i) {
			continue
		}
		if n := len(all); n > 0 {
			all[n-1].met, all[n-1].Met, all[n-1].Open, all[n-1].end = []int{i}, g.events[i].At, nil, i
		}
		next := g.entry(r, from)
		next.start, next.Start, next.Open = i, g.events[i].At, []string{""}
		next.Due = g.calendar.After(next.Start, r.Every)
		all = append(all, next)
	}
	return all
}

// periods are due once in each day, month or year.
func (g *game) periods(r *plan.RecordList, from string, now time.Time) []run {
	if len(g.events) == 0 {
		return nil
	}
	first, last := plan.Midnight(g.events[0].At), plan.Midnight(now)
	if r.During != "" {
		mode, ok := g.modes[r.During]
		if !ok {
			return nil
		}
		first = mode.From
		if mode.Until.Before(last) {
			last = mode.Until
		}
	}
	done := map[string]int{}
	for i := range g.events {
		if g.did(r, from, i) {
			name := periodOf(r.Each, &g.events[i])
			if _, twice := done[name]; !twice {
				done[name] = i
			}
			if day, err := time.ParseInLocation(periodForm(r.Each), name, now.Location()); err == nil && day.Before(first) {
				first = day
			}
		}
	}
	var all []run
	for day := startOf(r.Each, first); !day.After(last) && len(all) < periodsMax; day = nextOf(r.Each, day) {
		if r.Each == plan.EachMonth && nextOf(r.Each, day).After(last) {
			break // a month is reported when it is over
		}
		p := g.entry(r, from)
		p.Period, p.Due = day.Format(periodForm(r.Each)), dueOf(r, day)
		if i, ok := done[p.Period]; ok {
			p.met, p.Met = []int{i}, g.events[i].At
		} else if r.During == "" && p.Due.Ends().Before(g.since) {
			if next := nextOf(r.Each, day); next.After(last) { // a new site sees when its first record is due
				last = next
			}
			continue
		} else {
			p.Open = []string{""}
			if len(r.To) > 0 {
				p.Open = r.To
			}
		}
		all = append(all, p)
	}
	return all
}

// periodOf names the period that a record is for: the one it names, else the day or year it was made in, or the month before.
func periodOf(each plan.Period, e *Event) string {
	if named := e.Said[string(each)]; named != "" {
		return named
	}
	if each == plan.EachMonth {
		return startOf(each, e.At).AddDate(0, -1, 0).Format(periodForm(each))
	}
	return e.At.Format(periodForm(each))
}

func periodForm(each plan.Period) string {
	return map[plan.Period]string{plan.EachDay: "2006-01-02", plan.EachMonth: "2006-01", plan.EachYear: "2006"}[each]
}

func startOf(each plan.Period, t time.Time) time.Time {
	y, m, d := t.Date()
	switch each {
	case plan.EachMonth:
		d = 1
	case plan.EachYear:
		m, d = 1, 1
	}
	return time.Date(y, m, d, 0, 0, 0, 0, t.Location())
}

func nextOf(each plan.Period, day time.Time) time.Time {
	switch each {
	case plan.EachMonth:
		return day.AddDate(0, 1, 0)
	case plan.EachYear:
		return day.AddDate(1, 0, 0)
	}
	return day.AddDate(0, 0, 1)
}

// dueOf is the last day of a period's record.
func dueOf(r *plan.RecordList, day time.Time) plan.Due {
	d := plan.Due{At: day, Dated: true}
	switch r.Each {
	case plan.EachMonth:
		n, err := strconv.Atoi(r.Before)
		if err != nil {
			n = 31
		}
		next := day.AddDate(0, 1, 0)
		d.At = next.AddDate(0, 0, min(n, next.AddDate(0, 1, -1).Day())-1)
	case plan.EachYear:
		d.At = day.AddDate(1, 0, -1)
		if before, err := time.ParseInLocation("2006-01-02", day.Format("2006-")+r.Before, day.Location()); err == nil {
			d.At = before
		}
	}
	return d
}

// during tells whether a mode of the case has begun.
func (g *game) during(mode string, now time.Time) bool {
	m, ok := g.modes[mode]
	return ok && !now.Before(m.From)
}

func (g *game) concerns(procedure string) bool {
	if procedure == "" {
		return true
	}
	i := slices.IndexFunc(g.Procedures, func(p plan.Procedure) bool { return p.ID == procedure })
	return i >= 0 && g.holds(g.Procedures[i].If, g.last())
}
