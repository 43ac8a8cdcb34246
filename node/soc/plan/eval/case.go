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
	told      = "told"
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
	ID     string // at its origin
	Origin string // the site that entered it
	Number uint64 // there
	At     time.Time
	Error  time.Duration // how far the origin's clock may have been off
	What   string
	By     string
	To     []string
	Said   map[string]string // what else it says: level, via, subject, step, until, reason, facts …
	Lacks  []string          // fields of its form that were left empty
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

// game is a plan, a calendar and a case in order of time.
type game struct {
	*plan.Plan
	calendar *plan.Calendar
	given    map[string]string
	units    []string
	since    time.Time
	modes    map[string]Span
	events   []Event
	facts    []map[string]string // known after each event
}

func play(p *plan.Plan, c *plan.Calendar, k Case) *game {
	g := &game{Plan: p, calendar: c, given: k.Facts, units: k.Units, since: k.Since, modes: k.Modes, events: correct(k.Events)}
	slices.SortStableFunc(g.events, func(a, b Event) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Origin, b.Origin), cmp.Compare(a.Number, b.Number))
	})
	known := k.Facts
	for _, e := range g.events {
		if slices.ContainsFunc(p.Facts, func(f plan.Fact) bool { _, ok := e.Said[f.EN]; return ok }) {
			next := map[string]string{}
			for name, v := range known {
				next[name] = v
			}
			for _, f := range p.Facts {
				if v, ok := e.Said[f.EN]; ok {
					next[f.EN] = v
				}
			}
			known = next
		}
		g.facts = append(g.facts, known)
	}
	return g
}

// correct puts what corrections say over the events that they name. Both stay on the timeline; only what follows is derived anew.
func correct(events []Event) []Event {
	all := slices.Clone(events)
	for _, c := range events {
		if c.What != corrected {
			continue
		}
		i := slices.IndexFunc(all, func(e Event) bool { return e.ID != "" && e.ID == c.Said["event"] })
		if i < 0 {
			continue
		}
		said := map[string]string{}
		for k, v := range all[i].Said {
			said[k] = v
		}
		for k, v := range c.Said {
			switch at, err := parseMoment(v, c.At.Location()); {
			case k == "at" && err == nil:
				all[i].At = at
			case k == "by":
				all[i].By = v
			case k != "event" && k != "reason" && k != "at":
				said[k] = v
			}
		}
		all[i].Said = said
	}
	return all
}

// last is the index of the newest event.
func (g *game) last() int { return len(g.events) - 1 }

// known returns the answers known after event i.
func (g *game) known(i int) map[string]string {
	if i < 0 || len(g.facts) == 0 {
		return g.given
	}
	return g.facts[min(i, len(g.facts)-1)]
}

// holds tells whether conditions on the case hold after event i.
func (g *game) holds(conds []plan.Cond, i int) bool {
	facts := g.known(i)
	for _, c := range conds {
		given := facts[c.Key]
		class, ok := g.Class(facts["class"])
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

// is tells whether somebody holds a role. A unit may be named by its own name.
func (g *game) is(name, role string) bool {
	if name == role {
		return true
	}
	r, _ := g.Role(role)
	if r.ZH == name {
		return true
	}
	_, other := g.Role(name)
	return r.IsUnitKind() && !other && name != ""
}

func (g *game) isOne(name string, roles []string) bool {
	return slices.ContainsFunc(roles, func(r string) bool { return g.is(name, r) })
}

// fits tells whether event i is one of those that a pattern means.
func (g *game) fits(p plan.Pattern, i int) bool {
	e := &g.events[i]
	if e.What != p.Event && (p.Event != plan.StepDone || e.Said["step"] == "") {
		return false
	}
	return !slices.ContainsFunc(p.Where, func(c plan.Cond) bool { return !g.says(e, c, i) })
}

// says tells whether an event fulfils a condition on itself.
func (g *game) says(e *Event, c plan.Cond, i int) bool {
	switch c.Key {
	case "by":
		return g.isOne(e.By, c.In)
	case "to":
		return slices.ContainsFunc(e.To, func(name string) bool { return g.isOne(name, c.In) })
	case "level":
		l, ok := g.Level(e.Said["level"])
		return ok && c.Holds(g.LevelKey(l))
	case "change":
		return c.Holds(g.change(e, i))
	}
	if v, ok := e.Said[c.Key]; ok {
		return c.Holds(v, g.StoredName(c.Key, v))
	}
	if _, ok := g.Fact(c.Key); ok {
		return g.holds([]plan.Cond{c}, i)
	}
	return false
}

func (g *game) fitsAny(all []plan.Pattern, i int) bool {
	return slices.ContainsFunc(all, func(p plan.Pattern) bool { return g.fits(p, i) })
}

// latest returns the newest event up to i that fits, or -1.
func (g *game) latest(all []plan.Pattern, i int) int {
	for ; i >= 0; i-- {
		if g.fitsAny(all, i) {
			return i
		}
	}
	return -1
}

// parseMoment reads a day or a minute.
func parseMoment(text string, zone *time.Location) (time.Time, error) {
	form := "2006-01-02"
	if strings.Contains(text, ":") {
		form += " 15:04"
	}
	return time.ParseInLocation(form, text, zone)
}
