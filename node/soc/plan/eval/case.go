package eval

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fengsui/node/soc/plan"
)

// These kinds of events are built in. All others are defined by the emergency plan.
const (
	reported  = "reported"
	notified  = "told" // a role was told of a decision, as a step of an approval chain
	approved  = "approved"
	extended  = "extended" // a deadline was extended
	corrected = "corrected"
	filed     = "filed"     // a submission for the record, as opposed to a report
	confirmed = "confirmed" // a recipient acknowledged an announcement, such as a warning
	regraded  = "regraded"  // the incident's severity level was changed
	verified  = "verified"
	graded    = "graded"
	received  = "received" // a report from outside was taken in

	responseStarted = "response started"
	responseEnded   = "response ended"

	warningProposed = "warning proposed"
	warningIssued   = "warning issued"
	warningRaised   = "warning raised"
	warningLowered  = "warning lowered"
	warningCleared  = "warning cleared"
)

// Event is an entry in the timeline of a case.
type Event struct {
	ID          string // assigned by the origin
	Origin      string // the site that entered it
	Number      uint64 // sequence number at the origin
	At          time.Time
	Error       time.Duration // how far the origin's clock may have been off
	Kind        string
	By          string
	To          []string
	Attrs       map[string]string // further attributes: level, via, subject, step, until, reason, facts …
	EmptyFields []string          // fields of its form that were left empty
}

// Span is the inclusive range of days in which a mode, such as a period of heightened protection, is active.
type Span struct{ From, Until time.Time }

// Case holds the facts and events of one incident, warning or ticket.
type Case struct {
	// Facts are the named properties of the case on which the plan's conditions depend, such as its class.
	Facts  map[string]string // initial facts, by their English names
	Units  []string          // the units (organizations) involved; each must meet its obligations separately
	Modes  map[string]Span
	Events []Event
	// Since applies only to registers, which are records that are due periodically. Deadlines before Since are waived.
	// If Since is zero, the deadlines start with the day, month or year of the first event.
	Since time.Time
}

// evaluator holds an emergency plan, a calendar and the events of a case, sorted by time. The plan's terms have an
// English name, EN, under which they are stored, and a Chinese name, ZH.
type evaluator struct {
	*plan.Plan
	calendar     *plan.Calendar
	initialFacts map[string]string
	units        []string
	waivedBefore time.Time
	modes        map[string]Span
	events       []Event
	facts        []map[string]string // facts known after each event
	firstGrading int                 // see findFirstGrading
}

func newEvaluator(p *plan.Plan, calendar *plan.Calendar, kase Case) *evaluator {
	ev := &evaluator{
		Plan:         p,
		calendar:     calendar,
		initialFacts: kase.Facts,
		units:        kase.Units,
		waivedBefore: kase.Since,
		modes:        kase.Modes,
		events:       applyCorrections(kase.Events),
	}
	slices.SortStableFunc(ev.events, compareEvents)
	currentFacts := kase.Facts
	for _, e := range ev.events {
		// Events share one map of facts, which is copied when an event sets a fact.
		isSetByEvent := func(f plan.Fact) bool {
			_, ok := e.Attrs[f.EN]
			return ok
		}
		if slices.ContainsFunc(p.Facts, isSetByEvent) {
			next := map[string]string{}
			for name, v := range currentFacts {
				next[name] = v
			}
			for _, f := range p.Facts {
				if v, ok := e.Attrs[f.EN]; ok {
					next[f.EN] = v
				}
			}
			currentFacts = next
		}
		ev.facts = append(ev.facts, currentFacts)
	}
	ev.firstGrading = ev.findFirstGrading()
	return ev
}

// compareEvents orders events in the same way at every site, whatever the order in which they have arrived.
func compareEvents(a, b Event) int {
	return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Origin, b.Origin), cmp.Compare(a.Number, b.Number))
}

// applyCorrections returns a copy of events in which each correction is applied to the event that it names. The latest
// one wins. Corrections stay in the list too. The stored timeline is not modified.
func applyCorrections(events []Event) []Event {
	result := slices.Clone(events)
	var corrections []Event
	for _, e := range events {
		if e.Kind == corrected {
			corrections = append(corrections, e)
		}
	}
	slices.SortStableFunc(corrections, compareEvents)
	for _, correction := range corrections {
		i := slices.IndexFunc(result, func(e Event) bool { return e.ID != "" && e.ID == correction.Attrs["event"] })
		if i < 0 {
			continue
		}
		attrs := map[string]string{}
		for k, v := range result[i].Attrs {
			attrs[k] = v
		}
		for k, v := range correction.Attrs {
			// "at" and "by" correct the event's time and actor; an invalid time is ignored. "event" and "reason"
			// describe the correction itself. Any other key corrects the attribute of that name.
			switch at, err := parseTime(v, correction.At.Location()); {
			case k == "at" && err == nil:
				result[i].At = at
			case k == "by":
				result[i].By = v
			case k != "event" && k != "reason" && k != "at":
				attrs[k] = v
			}
		}
		result[i].Attrs = attrs
	}
	return result
}

// lastEventIndex returns the index of the newest event.
func (ev *evaluator) lastEventIndex() int { return len(ev.events) - 1 }

// factsAt returns the facts known after event i.
func (ev *evaluator) factsAt(i int) map[string]string {
	if i < 0 || len(ev.facts) == 0 {
		return ev.initialFacts
	}
	return ev.facts[min(i, len(ev.facts)-1)]
}

// conditionsHold reports whether the case's facts meet conds after event i.
func (ev *evaluator) conditionsHold(conds []plan.Cond, i int) bool {
	facts := ev.factsAt(i)
	for _, c := range conds {
		given := facts[c.Key]
		// The fact "class" is the class of incident. It may be given in either language, and is compared by its English
		// name. Each class has a letter code, which is the default for the fact "code".
		class, hasClass := ev.Class(facts["class"])
		switch {
		case c.Key == "class" && hasClass:
			given = class.EN
		case c.Key == "code" && given == "" && hasClass:
			given = class.Code
		}
		if given == "" && slices.Contains(c.In, "false") { // a missing fact counts as "false", so this condition holds
			continue
		}
		if !c.Holds(given) {
			return false
		}
	}
	return true
}

// hasRole reports whether the actor called name has the role. An actor is normally named by a role, in English or
// Chinese. Some roles stand for a kind of unit, however. A name that is not itself a role is taken to be a unit's name,
// and matches every role that stands for a kind of unit.
func (ev *evaluator) hasRole(name, role string) bool {
	if name == role {
		return true
	}
	r, _ := ev.Role(role)
	if r.ZH == name {
		return true
	}
	_, isOtherRole := ev.Role(name)
	return r.IsUnitKind() && !isOtherRole && name != ""
}

func (ev *evaluator) hasAnyRole(name string, roles []string) bool {
	return slices.ContainsFunc(roles, func(r string) bool { return ev.hasRole(name, r) })
}

// matches reports whether event i matches the pattern.
func (ev *evaluator) matches(p plan.Pattern, i int) bool {
	e := &ev.events[i]
	// Any event that has a step number also counts as a StepDone event.
	countsAsStepDone := p.Event == plan.StepDone && e.Attrs["step"] != ""
	if e.Kind != p.Event && !countsAsStepDone {
		return false
	}
	return !slices.ContainsFunc(p.Where, func(c plan.Cond) bool { return !ev.satisfies(e, c, i) })
}

// satisfies reports whether e, the event at index i, meets the condition.
func (ev *evaluator) satisfies(e *Event, c plan.Cond, i int) bool {
	switch c.Key {
	case "by":
		return ev.hasAnyRole(e.By, c.In)
	case "to":
		return slices.ContainsFunc(e.To, func(name string) bool { return ev.hasAnyRole(name, c.In) })
	case "level":
		l, ok := ev.Level(e.Attrs["level"])
		return ok && c.Holds(ev.LevelKey(l))
	case "change":
		// The condition tests whether the event raises or lowers the incident's level.
		return c.Holds(ev.levelChange(e, i))
	}
	if v, ok := e.Attrs[c.Key]; ok {
		// The condition may list the value as it was entered, or by its English name.
		return c.Holds(v, ev.StoredName(c.Key, v))
	}
	// The event has no such attribute, so test the case's fact of that name.
	if _, ok := ev.Fact(c.Key); ok {
		return ev.conditionsHold([]plan.Cond{c}, i)
	}
	return false
}

func (ev *evaluator) matchesAny(patterns []plan.Pattern, i int) bool {
	return slices.ContainsFunc(patterns, func(p plan.Pattern) bool { return ev.matches(p, i) })
}

// latestMatch returns the index of the newest event up to i that matches one of the patterns, or -1.
func (ev *evaluator) latestMatch(patterns []plan.Pattern, i int) int {
	for ; i >= 0; i-- {
		if ev.matchesAny(patterns, i) {
			return i
		}
	}
	return -1
}

// parseTime parses a date, optionally with hours and minutes.
func parseTime(text string, zone *time.Location) (time.Time, error) {
	form := "2006-01-02"
	if strings.Contains(text, ":") {
		form += " 15:04"
	}
	return time.ParseInLocation(form, text, zone)
}
