package eval

import (
	"slices"
	"strconv"
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
)

// maxPeriods bounds the number of calendar periods (days, months or years) for which one list of records is checked.
const maxPeriods = 800

// registerRuns returns the deadlines of the emergency plan's registers. A register (plan.RecordList) is a list of
// records that a site must keep up to date, such as its monthly reports. Its From field lists the roles that must make
// the records, and its To field lists their recipients.
//
// The plan is evaluated for a case, which is a history of events (ev.events). Making a record is one such event. The
// deadlines begin with the first event of the case. Each returned run (clockRun) is one occurrence of a deadline, such
// as that of the report for March.
func (ev *evaluator) registerRuns(now time.Time) []clockRun {
	var runs []clockRun
	for i := range ev.Registers {
		r := &ev.Registers[i]
		for _, party := range ev.expandUnits(r.From) {
			switch {
			// Each means once per calendar day, month or year. Every means a fixed interval after the last record.
			case r.Each != "":
				runs = append(runs, ev.periodRuns(r, party, now)...)
			case !r.Every.IsZero():
				runs = append(runs, ev.intervalRuns(r, party)...)
			}
		}
	}
	return runs
}

// expandUnits returns the parties that are responsible for the roles. A role that stands for a kind of unit
// (organization) is replaced with every known unit. Without roles, the result is a single empty name, which matches
// anyone.
func (ev *evaluator) expandUnits(roles []string) []string {
	var parties []string
	for _, name := range rolesOrAnyone(roles) {
		if r, ok := ev.Role(name); ok && r.IsUnitKind() && len(ev.units) > 0 {
			parties = append(parties, ev.units...)
		} else {
			parties = append(parties, name)
		}
	}
	return parties
}

// isRecordOf reports whether event i is a record of the register r that was made by party. An empty party accepts any
// author, and an event without an author counts for any party.
func (ev *evaluator) isRecordOf(r *plan.RecordList, party string, i int) bool {
	e := &ev.events[i]
	// A record matches the register's Done patterns or, if there are none, names the register.
	isRecord := e.Attrs["register"] == r.ID
	if len(r.Done) > 0 {
		isRecord = ev.matchesAny(r.Done, i)
	}
	if !isRecord {
		return false
	}
	return party == "" || e.By == "" || ev.hasRole(e.By, party)
}

// newRegisterRun returns an unfulfilled run of the register r, for which party is responsible. The run's start and end
// are indexes of events; a start of -1 means that no event started it. A plan.Clock is an ordinary deadline rule. A
// register has none, so the run gets an empty one.
func (ev *evaluator) newRegisterRun(r *plan.RecordList, party string) clockRun {
	return clockRun{
		rule:       &plan.Clock{},
		startIndex: -1,
		endIndex:   ev.lastEventIndex(),
		Clock:      Clock{ID: r.ID, Obligation: r.What, From: party, To: r.To, Clause: r.Clause},
	}
}

// intervalRuns returns the runs of a register that is due a fixed time after its last record. Each record starts a
// separate run, so that a missed deadline stays visible after the late record arrives.
func (ev *evaluator) intervalRuns(r *plan.RecordList, party string) []clockRun {
	var runs []clockRun
	for i := range ev.events {
		if !ev.isRecordOf(r, party, i) {
			continue
		}
		// This record fulfils the previous run.
		if n := len(runs); n > 0 {
			runs[n-1].metIndexes = []int{i}
			runs[n-1].MetAt = ev.events[i].At
			runs[n-1].Open = nil
			runs[n-1].endIndex = i
		}
		next := ev.newRegisterRun(r, party)
		next.startIndex = i
		next.Start = ev.events[i].At
		// Open lists the recipients that still wait for the record. A run is unfulfilled while Open is not empty, so it
		// gets one unnamed recipient.
		next.Open = []string{""}
		next.Due = ev.calendar.After(next.Start, r.Every)
		runs = append(runs, next)
	}
	return runs
}

// periodRuns returns the runs of a register that is due once in each calendar period: a day, a month or a year. There
// is one run for each period.
func (ev *evaluator) periodRuns(r *plan.RecordList, party string, now time.Time) []clockRun {
	if len(ev.events) == 0 {
		return nil
	}
	firstDay := plan.Midnight(ev.events[0].At)
	lastDay := plan.Midnight(now)
	// The register applies only during the named mode. A mode is a range of days with special duties, such as an
	// exercise.
	if r.During != "" {
		mode, ok := ev.modes[r.During]
		if !ok {
			return nil
		}
		firstDay = mode.From
		if mode.Until.Before(lastDay) {
			lastDay = mode.Until
		}
	}
	// Find the first record for each period. A record for a period before firstDay extends the range back to that
	// period.
	recordByPeriod := map[string]int{}
	for i := range ev.events {
		if ev.isRecordOf(r, party, i) {
			period := periodOf(r.Each, &ev.events[i])
			if _, seen := recordByPeriod[period]; !seen {
				recordByPeriod[period] = i
			}
			periodBegin, err := time.ParseInLocation(periodLayout(r.Each), period, now.Location())
			if err == nil && periodBegin.Before(firstDay) {
				firstDay = periodBegin
			}
		}
	}
	var runs []clockRun
	periodBegin := periodStart(r.Each, firstDay)
	for ; !periodBegin.After(lastDay) && len(runs) < maxPeriods; periodBegin = nextPeriod(r.Each, periodBegin) {
		if r.Each == plan.EachMonth && nextPeriod(r.Each, periodBegin).After(lastDay) {
			break // the report for a month is not expected until the month is over
		}
		run := ev.newRegisterRun(r, party)
		run.Period = periodBegin.Format(periodLayout(r.Each))
		run.Due = periodDue(r, periodBegin)
		if i, ok := recordByPeriod[run.Period]; ok {
			run.metIndexes = []int{i}
			run.MetAt = ev.events[i].At
		} else if r.During == "" && run.Due.LastInstant().Before(ev.waivedBefore) {
			// This period has no record, but its deadline is waived, because it precedes both the site's installation
			// and the case's first event. It therefore gets no run. If it is the last period, extend the range to the
			// next one, so that a new site sees when its first record is due.
			lastDay = timeutil.Later(lastDay, nextPeriod(r.Each, periodBegin))
			continue
		} else {
			// The record is outstanding. All recipients wait for it, or one unnamed recipient if the register lists
			// none.
			run.Open = []string{""}
			if len(r.To) > 0 {
				run.Open = r.To
			}
		}
		runs = append(runs, run)
	}
	return runs
}

// periodOf returns the period that a record covers, such as "2026-03". A record may name its period in an attribute.
// Otherwise a daily or yearly record covers the day or year in which it was made, and a monthly record covers the month
// before.
func periodOf(each plan.Period, e *Event) string {
	if named := e.Attrs[string(each)]; named != "" {
		return named
	}
	if each == plan.EachMonth {
		return periodStart(each, e.At).AddDate(0, -1, 0).Format(periodLayout(each))
	}
	return e.At.Format(periodLayout(each))
}

func periodLayout(each plan.Period) string {
	return map[plan.Period]string{plan.EachDay: "2006-01-02", plan.EachMonth: "2006-01", plan.EachYear: "2006"}[each]
}

func periodStart(each plan.Period, t time.Time) time.Time {
	y, m, d := t.Date()
	switch each {
	case plan.EachMonth:
		d = 1
	case plan.EachYear:
		m, d = 1, 1
	}
	return time.Date(y, m, d, 0, 0, 0, 0, t.Location())
}

func nextPeriod(each plan.Period, periodBegin time.Time) time.Time {
	switch each {
	case plan.EachMonth:
		return periodBegin.AddDate(0, 1, 0)
	case plan.EachYear:
		return periodBegin.AddDate(1, 0, 0)
	}
	return periodBegin.AddDate(0, 0, 1)
}

// periodDue returns the deadline for the record of the period that starts at periodBegin. A daily record is due on its
// own day. A monthly record is due on day r.Before of the next month, and a yearly record on the date r.Before (MM-DD)
// of its own year. If r.Before is not set, they are due on the last day of that month or year.
func periodDue(r *plan.RecordList, periodBegin time.Time) plan.Due {
	d := plan.Due{At: periodBegin, WholeDay: true}
	switch r.Each {
	case plan.EachMonth:
		dueDay, err := strconv.Atoi(r.Before)
		if err != nil {
			dueDay = 31
		}
		nextMonth := periodBegin.AddDate(0, 1, 0)
		daysInNextMonth := nextMonth.AddDate(0, 1, -1).Day()
		d.At = nextMonth.AddDate(0, 0, min(dueDay, daysInNextMonth)-1)
	case plan.EachYear:
		d.At = periodBegin.AddDate(1, 0, -1)
		if before, err := time.ParseInLocation("2006-01-02", periodBegin.Format("2006-")+r.Before,
			periodBegin.Location()); err == nil {
			d.At = before
		}
	}
	return d
}

// modeStarted reports whether the case has the named mode, and its first day has begun.
func (ev *evaluator) modeStarted(mode string, now time.Time) bool {
	m, ok := ev.modes[mode]
	return ok && !now.Before(m.From)
}

// procedureApplies reports whether the current facts of the case meet the conditions of the plan's procedure with this
// ID. An empty ID always applies.
func (ev *evaluator) procedureApplies(procedure string) bool {
	if procedure == "" {
		return true
	}
	i := slices.IndexFunc(ev.Procedures, func(p plan.Procedure) bool { return p.ID == procedure })
	return i >= 0 && ev.conditionsHold(ev.Procedures[i].If, ev.lastEventIndex())
}
