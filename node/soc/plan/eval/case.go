package eval

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fengsui/node/soc/plan"
)

// Events that the program itself knows; every other word is the plan's.
const (
	reported  = "reported"
	notified  = "told"
	approved  = "approved"
	extended  = "extended"
	corrected = "corrected"
	filed     = "filed"
	confirmed = "confirmed"
	regraded  = "regraded"

	warningProposed = "warning proposed"
	warningIssued   = "warning issued"
	warningRaised   = "warning raised"
	warningLowered  = "warning lowered"
	warningCleared  = "warning cleared"
)

// Event is something that happened.
type Event struct {
	ID          string // at its origin
	Origin      string // the site that entered it
	Number      uint64 // there
	At          time.Time
	Error       time.Duration // how far the origin's clock may have been off
	What        string
	By          string
	To          []string
	Attrs       map[string]string // what else it says: level, via, subject, step, until, reason, facts …
	EmptyFields []string          // fields of its form that were left empty
}

// Span of days in which a mode holds, such as a key period. Both ends are within it.
type Span struct{ From, Until time.Time }

// Case is everything known of one incident, warning or ticket.
type Case struct {
	Facts  map[string]string // answers known from the start, by the stored names
	Units  []string          // the units of which each owes its own
	Modes  map[string]Span
	Events []Event
	Since  time.Time // no register owes what was due before; zero: from the period of the first event on
}

// evaluator is a plan, a calendar and a case in order of time.
type evaluator struct {
	*plan.Plan
	calendar     *plan.Calendar
	initialFacts map[string]string
	units        []string
	since        time.Time
	modes        map[string]Span
	events       []Event
	facts        []map[string]string // known after each event
}

func newEvaluator(p *plan.Plan, c *plan.Calendar, k Case) *evaluator {
	g := &evaluator{Plan: p, calendar: c, initialFacts: k.Facts, units: k.Units, since: k.Since, modes: k.Modes, events: applyCorrections(k.Events)}
	slices.SortStableFunc(g.events, func(a, b Event) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Origin, b.Origin), cmp.Compare(a.Number, b.Number))
	})
	known := k.Facts
	for _, e := range g.events {
		if slices.ContainsFunc(p.Facts, func(f plan.Fact) bool { _, ok := e.Attrs[f.EN]; return ok }) {
			next := map[string]string{}
			for name, v := range known {
				next[name] = v
			}
			for _, f := range p.Facts {
				if v, ok := e.Attrs[f.EN]; ok {
					next[f.EN] = v
				}
			}
			known = next
		}
		g.facts = append(g.facts, known)
	}
	return g
}

// applyCorrections puts what corrections say over the events that they name. Both stay on the timeline; only what follows is derived anew.
func applyCorrections(events []Event) []Event {
	all := slices.Clone(events)
	for _, c := range events {
		if c.What != corrected {
			continue
		}
		i := slices.IndexFunc(all, func(e Event) bool { return e.ID != "" && e.ID == c.Attrs["event"] })
		if i < 0 {
			continue
		}
		attrs := map[string]string{}
		for k, v := range all[i].Attrs {
			attrs[k] = v
		}
		for k, v := range c.Attrs {
			switch at, err := parseTime(v, c.At.Location()); {
			case k == "at" && err == nil:
				all[i].At = at
			case k == "by":
				all[i].By = v
			case k != "event" && k != "reason" && k != "at":
				attrs[k] = v
			}
		}
		all[i].Attrs = attrs
	}
	return all
}

// last is the index of the newest event.
func (ev *evaluator) last() int { return len(ev.events) - 1 }

// factsAt returns the answers known after event i.
func (ev *evaluator) factsAt(i int) map[string]string {
	if i < 0 || len(ev.facts) == 0 {
		return ev.initialFacts
	}
	return ev.facts[min(i, len(ev.facts)-1)]
}

// holds tells whether conditions on the case hold after event i.
func (ev *evaluator) holds(conds []plan.Cond, i int) bool {
	facts := ev.factsAt(i)
	for _, c := range conds {
		given := facts[c.Key]
		class, ok := ev.Class(facts["class"])
		switch {
		case c.Key == "class" && ok:
			given = class.EN
		case c.Key == "code" && given == "" && ok:
			given = class.Code
		}
		if given == "" && slices.Contains(c.In, "false") { // what nobody says is not so
			continue
		}
		if !c.Holds(given) {
			return false
		}
	}
	return true
}

// hasRole tells whether somebody holds a role. A unit may be named by its own name.
func (ev *evaluator) hasRole(name, role string) bool {
	if name == role {
		return true
	}
	r, _ := ev.Role(role)
	if r.ZH == name {
		return true
	}
	_, other := ev.Role(name)
	return r.IsUnitKind() && !other && name != ""
}

func (ev *evaluator) hasAnyRole(name string, roles []string) bool {
	return slices.ContainsFunc(roles, func(r string) bool { return ev.hasRole(name, r) })
}

// matches tells whether event i is one of those that a pattern means.
func (ev *evaluator) matches(p plan.Pattern, i int) bool {
	e := &ev.events[i]
	if e.What != p.Event && (p.Event != plan.StepDone || e.Attrs["step"] == "") {
		return false
	}
	return !slices.ContainsFunc(p.Where, func(c plan.Cond) bool { return !ev.satisfies(e, c, i) })
}

// satisfies tells whether an event fulfils a condition on itself.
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
		return c.Holds(ev.levelChange(e, i))
	}
	if v, ok := e.Attrs[c.Key]; ok {
		return c.Holds(v, ev.StoredName(c.Key, v))
	}
	if _, ok := ev.Fact(c.Key); ok {
		return ev.holds([]plan.Cond{c}, i)
	}
	return false
}

func (ev *evaluator) matchesAny(all []plan.Pattern, i int) bool {
	return slices.ContainsFunc(all, func(p plan.Pattern) bool { return ev.matches(p, i) })
}

// latestMatch returns the newest event up to i that fits, or -1.
func (ev *evaluator) latestMatch(all []plan.Pattern, i int) int {
	for ; i >= 0; i-- {
		if ev.matchesAny(all, i) {
			return i
		}
	}
	return -1
}

// parseTime reads a day or a minute.
func parseTime(text string, zone *time.Location) (time.Time, error) {
	form := "2006-01-02"
	if strings.Contains(text, ":") {
		form += " 15:04"
	}
	return time.ParseInLocation(form, text, zone)
}
