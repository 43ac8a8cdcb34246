package eval

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/soc/plan"
)

// Clock is a current or past deadline of a case. It tracks one obligation of the emergency plan, such as the duty to
// report to certain recipients in time. The plan's rule that imposes such a deadline is a plan.Clock, which this file
// calls a deadline rule.
type Clock struct {
	ID           string
	Obligation   plan.Word // its name in Chinese and English
	From         string    // the responsible role or organization
	To           []string  // required recipients
	AnyRecipient bool      // one of them is enough
	Open         []string  // recipients still outstanding
	// Via is the required channel, such as "phone"; "" allows any.
	Via      string
	Start    time.Time
	Due      plan.Due
	Remind   plan.Due
	Optional bool      // the action is permitted but not required
	MetAt    time.Time // when the obligation was fulfilled for the latest recipient
	Paused   bool
	Period   string // such as 2026-03 for a monthly report
	// Clause cites the clause of the plan that imposes the obligation.
	Clause     string
	EscalateTo []string // roles notified when it expires

	// the deadline rule; nil for the deadline of a register (a list of records that the site must keep)
	Rule  *plan.Clock
	After string    // the kind of event that started it
	MetBy string    // ID of the event at MetAt
	Ended time.Time // when it was restarted or permanently ended

	// OwnLimit is the site's own measure of a time limit in words, such as "at once". It is zero if Due has a time.
	OwnLimit time.Time
	// Cancelled means that an event in Rule.Until has ended it, at Ended.
	Cancelled bool

	isOwnLimitProvisional bool
}

// Done reports whether no recipient is outstanding.
func (c *Clock) Done() bool { return len(c.Open) == 0 }

// Limit returns the last instant at which the obligation is met in time, or zero if it has no limit.
func (c *Clock) Limit() time.Time { return cmp.Or(c.Due.LastInstant(), c.OwnLimit) }

// Late reports whether the obligation is still open after its deadline.
func (c *Clock) Late(now time.Time) bool {
	end := c.Limit()
	return !c.Done() && !c.Optional && !c.Paused && !end.IsZero() && now.After(end)
}

// Provisional reports whether the due day may still change, because the holidays of its year are not known yet.
func (c *Clock) Provisional() bool { return c.Due.Provisional || c.isOwnLimitProvisional }

// clockRun is one instance of a deadline. It lasts from the event that starts it until the deadline is restarted. Its
// indexes refer to the case's events, evaluator.events.
type clockRun struct {
	Clock
	rule       *plan.Clock
	startIndex int   // index of the starting event
	endIndex   int   // index of the last event before the restart, or of the case's last event
	metIndexes []int // index of the fulfilling event for each recipient, or -1
}

// clockRuns returns the runs of a deadline rule: one for each starting event and each responsible role. The runs of the
// last starting event are current, and the earlier ones are history.
func (ev *evaluator) clockRuns(rule *plan.Clock) []clockRun {
	// A rule may belong to one of the plan's procedures. It then applies only if the case meets the conditions of that
	// procedure.
	if !ev.procedureApplies(rule.Procedure) {
		return nil
	}
	var starts []int
	for i := range ev.events {
		// rule.After matches the events that start the deadline.
		if !ev.triggers(rule.After, i) {
			continue
		}
		if starts == nil || !ev.isFollowUp(rule, starts[len(starts)-1], i) {
			starts = append(starts, i)
		}
	}
	var all []clockRun
	for n, start := range starts {
		end := ev.lastEventIndex()
		if n+1 < len(starts) {
			end = starts[n+1] - 1
		}
		// The rule applies only if, at the end of the run, the case has one of the rule's severity levels and meets the
		// rule's conditions. Early warnings are graded by colour instead of by level. If the starting event concerns
		// such a warning, ruleLevel returns the level that the plan assigns to its colour instead of the case's level.
		if !levelMatches(ev.ruleLevel(start, end), rule.Levels) || !ev.conditionsHold(rule.If, end) {
			continue
		}
		for _, role := range rolesOrAnyone(rule.From) {
			all = append(all, ev.newRun(rule, role, start, end))
		}
	}
	return all
}

// isFollowUp reports whether event i only repeats the event at index start, as when a written report follows a call,
// or the verification follows the grading. A follow-up does not restart the deadline. An event that changes the level,
// or comes after such a change, is no follow-up.
func (ev *evaluator) isFollowUp(rule *plan.Clock, start, i int) bool {
	first, next := ev.events[start].Kind, ev.events[i].Kind
	// Under a rule that says "promptly", each report from below is passed on by itself.
	isUrgent := rule.Within.N > 0 || rule.Within.Word == plan.AtOnce
	repeatsReport := isUrgent && (first == reported || first == received) && next == reported
	repeatsGrading := isGrading(next) && (isGrading(first) || first == regraded || start == ev.firstGrading)
	if !repeatsReport && !repeatsGrading {
		return false
	}
	for j := start + 1; j <= i; j++ {
		// levelChange returns the direction of the change, or "" if the event does not change the level.
		if ev.levelChange(&ev.events[j], j) != "" {
			return false
		}
	}
	return true
}

// rolesOrAnyone returns roles, or a single empty name if there are none, so that a rule without a responsible role
// still has one run.
func rolesOrAnyone(roles []string) []string {
	if len(roles) == 0 {
		return []string{""}
	}
	return roles
}

// newRun evaluates a deadline rule for one responsible role, over the events with the indexes start to end.
func (ev *evaluator) newRun(rule *plan.Clock, role string, start, end int) clockRun {
	began := ev.events[start].At
	r := clockRun{rule: rule, startIndex: start, endIndex: end, Clock: Clock{
		ID:           rule.ID,
		Obligation:   rule.What,
		From:         role,
		To:           rule.To,
		AnyRecipient: rule.Any,
		Via:          rule.Via,
		Start:        began,
		Due:          ev.calendar.After(began, rule.Within),
		Optional:     rule.May,
		Clause:       rule.Clause,
		EscalateTo:   rule.Tell,
		Rule:         rule,
		After:        ev.events[start].Kind,
	}}
	if end < ev.lastEventIndex() {
		r.Ended = ev.events[end+1].At
	}
	if !rule.Remind.IsZero() {
		r.Remind = ev.calendar.After(began, rule.Remind)
	}
	ev.applyAdjustments(&r)
	if period := ev.ownPeriod(rule); !period.IsZero() && r.Due.Word != "" {
		limit := ev.calendar.After(began, period)
		r.OwnLimit = limit.LastInstant()
		r.isOwnLimitProvisional = limit.Provisional
	}
	recipients := rule.To
	if len(recipients) == 0 {
		recipients = []string{""} // an obligation without recipients is tracked as if it had one unnamed recipient
	}
	for _, to := range recipients {
		met := ev.fulfillingEvent(&r, to)
		r.metIndexes = append(r.metIndexes, met)
		if met < 0 {
			r.Open = append(r.Open, to)
		} else if at := ev.events[met].At; at.After(r.MetAt) {
			r.MetAt = at
			r.MetBy = ev.events[met].ID
		}
	}
	if rule.Any && len(r.Open) < len(recipients) {
		r.Open = nil
	}
	// rule.Until matches the events that end the deadline permanently.
	if len(rule.Until) > 0 {
		for i := start + 1; i <= end && !r.Cancelled; i++ {
			r.Cancelled = ev.matchesAny(rule.Until, i)
			if r.Cancelled {
				r.Ended = ev.events[i].At
			}
		}
	}
	return r
}

// applyAdjustments applies manual changes to a deadline: a due time set by a higher authority, an extension, or a
// pause.
func (ev *evaluator) applyAdjustments(r *clockRun) {
	zone := r.Start.Location()
	var pausedAt time.Time
	for i := r.startIndex; i <= r.endIndex; i++ {
		e := &ev.events[i]
		// An event that sets or extends a deadline gives the new due time in its attribute "until". For other events,
		// parsing fails. A date without a time of day means that the whole day is allowed.
		until, untilErr := parseTime(e.Attrs["until"], zone)
		due := plan.Due{At: until, WholeDay: len(e.Attrs["until"]) == len("2006-01-02")}
		switch {
		// SetBy matches the events by which a higher authority sets the due time.
		case untilErr == nil && ev.matchesAny(r.rule.SetBy, i):
			r.Start = e.At
			r.Due = due
		case untilErr == nil && e.Kind == extended && r.rule.Extend != nil && ev.refersTo(e, r.rule):
			r.Due = due
		case pausedAt.IsZero() && ev.matchesAny(r.rule.PauseFrom, i):
			pausedAt = e.At
		case !pausedAt.IsZero() && ev.matchesAny(r.rule.PauseTo, i):
			r.Due = ev.extendByPause(r.Due, r.rule.Within, pausedAt, e.At)
			pausedAt = time.Time{}
		}
	}
	r.Paused = !pausedAt.IsZero()
}

// refersTo reports whether an event names this deadline rule, by its ID or by the name of its obligation. An event that
// names no rule refers to all. StoredName translates a Chinese name or an alias into the English name.
func (ev *evaluator) refersTo(e *Event, rule *plan.Clock) bool {
	name := e.Attrs["clock"]
	return name == "" || name == rule.ID || ev.StoredName("clock", name) == rule.What.EN
}

// extendByPause postpones a due time. A deadline in hours moves by the length of the pause, and one in days by the days
// that were lost.
func (ev *evaluator) extendByPause(due plan.Due, limit plan.Span, pausedAt, resumedAt time.Time) plan.Due {
	// A deadline that is given in words, such as "at once", has no time to move.
	if due.Word != "" {
		return due
	}
	// WholeDay means that the deadline is a whole day rather than an exact time.
	if !due.WholeDay {
		due.At = due.At.Add(resumedAt.Sub(pausedAt))
		return due
	}
	lostDays := 0
	firstLostDay := plan.Midnight(pausedAt).AddDate(0, 0, 1)
	for day := firstLostDay; !day.After(plan.Midnight(resumedAt)); day = day.AddDate(0, 0, 1) {
		if limit.Unit != plan.Workdays || ev.calendar.IsWorkday(day) {
			lostDays++
		}
	}
	unit := plan.Days
	if limit.Unit == plan.Workdays {
		unit = plan.Workdays
	}
	postponed := ev.calendar.After(due.At, plan.Span{N: lostDays, Unit: unit})
	postponed.Provisional = postponed.Provisional || due.Provisional
	return postponed
}

// fulfillingEvent returns the index of the first event that fulfils a run for one recipient, or -1. An empty recipient
// means that the obligation has no particular recipient.
func (ev *evaluator) fulfillingEvent(r *clockRun, recipient string) int {
	for i := range ev.events[:r.endIndex+1] {
		e := &ev.events[i]
		// The starting event does not count. An earlier event counts only if it has the same timestamp.
		isTooEarly := i < r.startIndex && !e.At.Equal(ev.events[r.startIndex].At)
		if i == r.startIndex || isTooEarly {
			continue
		}
		// Done lists the events that fulfil the rule. A rule without any is fulfilled by a report.
		if len(r.rule.Done) > 0 {
			if !ev.matchesAny(r.rule.Done, i) || !ev.countsFor(e, r.rule, r.From) {
				continue
			}
			if recipient == "" || len(e.To) == 0 || ev.isAddressedTo(e, recipient) {
				return i
			}
			continue
		}
		if e.Kind != reported {
			continue
		}
		senderMatches := r.From == "" || ev.hasRole(e.By, r.From)
		recipientMatches := recipient == "" || ev.isAddressedTo(e, recipient)
		if senderMatches && recipientMatches && viaSatisfies(e.Attrs["via"], r.Via) {
			return i
		}
	}
	return -1
}

func (ev *evaluator) isAddressedTo(e *Event, to string) bool {
	return slices.ContainsFunc(e.To, func(name string) bool { return ev.hasRole(name, to) })
}

// viaSatisfies reports whether a reporting channel satisfies the required one. A telephone call counts as oral, but a
// letter does not count as a call. A report that names no channel satisfies any requirement.
func viaSatisfies(via, required string) bool {
	isOralByPhone := required == "oral" && via == "phone"
	return required == "" || via == "" || via == required || isOralByPhone
}

// countsFor reports whether event e fulfils the obligation of the given role, considering who acted. If two roles have
// the same obligation, such as to arrive on site, each must fulfil its own. An actor who has no such obligation is
// taken to act on behalf of the responsible role, as when someone else retests a fix.
func (ev *evaluator) countsFor(e *Event, rule *plan.Clock, role string) bool {
	if role == "" || e.By == "" || ev.hasRole(e.By, role) {
		return true
	}
	// ev.Clocks holds all deadline rules of the plan. Two rules impose the same obligation if they belong to the same
	// procedure and are fulfilled by the same kind of event.
	actorHasOwnObligation := slices.ContainsFunc(ev.Clocks, func(c plan.Clock) bool {
		isSameObligation := len(c.Done) > 0 && c.Done[0].Event == rule.Done[0].Event && c.Procedure == rule.Procedure
		return isSameObligation && ev.hasAnyRole(e.By, c.From)
	})
	return !actorHasOwnObligation
}
