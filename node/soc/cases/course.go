package cases

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// course is a case as one site sees it at one moment.
type course struct {
	*head
	number    string
	here      identity.Site
	tree      *topology.Lineage
	now       time.Time
	guard     *clockguard.Guard
	edition   *activeplan.Edition
	plan      *plan.Plan // the edition's, with the registers that concern this case
	calendar  *plan.Calendar
	directory Directory
	mask      func(string) string
	verify    func(Document, *Signature) error
	messenger Messenger
	notified  func(key string) ([]Addressee, error)
	siteName  func(identity.Site) string
	installed time.Time

	held   []*event // all that name the case
	events []*event // those that count, corrected and in order
	byID   map[string]*event
	shares map[share]int
	played eval.Case
	view   *eval.View

	preview Reach // only where it is shown
}

// opening returns the event that says what the case is. Only the site in its number can say that.
func opening(number string, events []*event) (first *event) {
	for _, e := range events {
		h := e.Head
		if h == nil || h.Site != e.act.Case.Home || !credible(h.Opened) || !oneOf(h.Kind, KindIncident, KindTicket, KindWarning, KindPeriod, KindRegister) {
			continue
		}
		opener := e.origin()
		if h.Kind.descends() { // a site above may issue what was drafted below
			opener = h.Site
		}
		if strings.HasPrefix(number, opener.String()+"-") && (first == nil || inOrder(e, first) < 0) {
			first = e
		}
	}
	return first
}

// openedOnce voids the openings that another site has sent afterwards and dated before its first: it could make a drill of an incident, or choose a milder
// plan. The events are in the order in which they came.
func openedOnce(number string, events []*event, here identity.Site) []*event {
	events = slices.Clone(events)
	var first *event
	for i, e := range events {
		switch {
		case opening(number, events[i:i+1]) == nil:
		case first == nil:
			first = e
		case e.origin() != here && inOrder(e, first) < 0:
			void := *e
			if void.Head = nil; void.What == opened {
				void.What = ""
			}
			events[i] = &void
		}
	}
	return events
}

// planOf leaves out the registers that do not concern the case.
func (h *head) planOf(edition *activeplan.Edition) *plan.Plan {
	p := *edition.Plan
	p.Registers = nil
	for _, r := range edition.Registers {
		if r.ID == h.Register || r.During != "" && r.During == h.Mode {
			p.Registers = append(p.Registers, r)
		}
	}
	return &p
}

func (e *Engine) newCourse(number string, h *head, edition *activeplan.Edition, events []*event) *course {
	c := &course{
		head: h, number: number, here: e.Log.Site, now: time.Now().In(edition.Zone), edition: edition, plan: h.planOf(edition), calendar: e.Plans.Calendar(),
		tree: e.Lineage, directory: e.Directory, mask: e.Mask, verify: e.Verify, held: slices.Clone(events),
		messenger: e.Messenger, notified: e.Notified, siteName: e.SiteName, installed: e.Installed, guard: e.Clock,
	}
	c.play()
	return c
}

func (c *course) play() {
	slices.SortFunc(c.held, inOrder)
	c.events, c.byID = nil, make(map[string]*event, len(c.held))
	c.shares = map[share]int{}
	for _, e := range c.held {
		if c.byID[e.id()] != nil || !c.believes(e) {
			continue
		}
		s, most := c.shareOf(e.origin(), e)
		if c.shares[s]++; c.shares[s] > most {
			continue
		}
		c.events, c.byID[e.id()] = append(c.events, e), e
	}
	c.correct()

	// The judge takes the first event for granted with all that had to come before it, so that is none of anybody's choosing.
	c.played = eval.Case{Facts: map[string]string{}, Events: []eval.Event{{What: opened, At: c.Opened.In(c.plan.Zone)}}}
	maps.Copy(c.played.Facts, c.Facts)
	until := c.now
	for _, e := range c.events {
		if !c.plays(e) {
			continue
		}
		j := c.forJudge(e)
		c.played.Events[0].At, until = earliest(c.played.Events[0].At, j.At), latest(until, j.At)
		c.played.Events = append(c.played.Events, j)
		if class := e.Said["class"]; class != "" {
			c.played.Facts["class"] = class
		}
	}
	if c.Kind == KindPeriod {
		c.played.Modes = map[string]eval.Span{c.Mode: {From: c.From.In(c.plan.Zone), Until: c.Until.In(c.plan.Zone)}}
	}
	c.played.Since = earliest(c.played.Events[0].At, c.installed) // also for a site below, whose own day of installation is not known here
	for _, r := range c.plan.Registers {
		for _, u := range c.directory.Units(c.seat(), r.From...) {
			c.played.Units = append(c.played.Units, u.ID)
		}
	}
	c.view = eval.Derive(c.plan, c.calendar, c.played, until)
}

// believes tells whether an event's site may say it. What the plan allows was judged there, by what was known there.
func (c *course) believes(e *event) bool {
	if home := e.act.Case.Home; home != c.Site && (!c.Kind.descends() || !c.wasAbove(c.Site, home) || !isAnswer(e.What) || e.isPaper()) {
		return false
	}
	switch {
	case e.What == "", oneOf(e.What, drafted, notified) && e.origin() != c.here:
		return false
	case e.What == Recorded && len(c.plan.Registers) == 0 && c.Kind != KindRegister, e.isPaper() && ownEvents[e.What] != "":
		return false
	case e.Signature != nil && (e.Stated != "" || !takesSignature(e.What) && e.What != Signed || len(e.Signature.Digest) > saidMax): // the next approval quotes it
		return false
	case e.What == Faulted:
		return c.wasAbove(e.origin(), c.Site)
	case !c.signerFits(e):
		return false
	}
	return e.By == "" || e.Stated != "" || c.sitsAt(e.By, e.origin())
}

// wasAbove holds for a site from which the other has been moved away since, too.
func (c *course) wasAbove(a, b identity.Site) bool { return a != b && c.tree.Carried(a, b) }

// isAnswer tells what the sites below may add to a warning or period.
func isAnswer(what string) bool {
	return oneOf(what, confirmed, reported, Noted, Called, TaskDone, TaskReopened, Reminded, Recorded, Receipted, FileWithdrawn, fileAdded, delivered, notified)
}

// seat is the site whose duties are shown. Each site below owes its own in a warning or period.
func (c *course) seat() identity.Site {
	if c.wasAbove(c.Site, c.here) {
		return c.here
	}
	return c.Site
}

// plays tells whether the plan's rules look at an event.
func (c *course) plays(e *event) bool {
	switch {
	case c.Kind.descends() && oneOf(e.What, reported, Recorded):
		return e.origin() == c.seat()
	case e.What == Recorded:
		return e.Said["replaces"] == ""
	}
	return !oneOf(e.What, confirmed, opened, drafted, fileAdded, delivered, notified) && ownEvents[e.What] == ""
}

func (c *course) forJudge(e *event) eval.Event {
	j := eval.Event{ID: e.id(), Number: uint64(len(c.played.Events)), At: e.At.In(c.plan.Zone), What: e.What, By: e.By, To: e.To, Said: e.Said}
	if r := registerOf(c.plan, e.Said["register"]); r != nil && e.What == Recorded {
		if j.By = cmp.Or(e.Said["unit"], e.By); len(r.Done) > 0 {
			j.What = r.Done[0].Event
		}
	}
	return j
}

// correct puts what corrections say over the events they name. A site corrects only its own.
func (c *course) correct() {
	fixes := c.all(Corrected)
	for _, fix := range fixes {
		old := c.byID[fix.Said["event"]]
		if old == nil || old.origin() != fix.origin() {
			continue
		}
		e := *old
		e.corrected, e.Said = true, maps.Clone(e.Said)
		for key, v := range fix.Said {
			if !c.correctable(old, key) {
				continue
			}
			if key != "at" {
				e.set(key, v)
			} else if at, ok := parseMoment(v, c.plan.Zone); ok {
				e.At = at.At
			}
		}
		c.events[slices.Index(c.events, old)], c.byID[e.id()] = &e, &e
	}
	if len(fixes) > 0 {
		slices.SortFunc(c.events, inOrder)
	}
}

// correctable leaves out what gates and chains were judged by. A paper is corrected by a new version.
func (c *course) correctable(e *event, key string) bool {
	_, fact := c.plan.Fact(key)
	return c.plays(e) && !e.isPaper() && !c.inChain(e.What) && (fact || oneOf(key, "at", "class", "answered") || key == "level" && e.Said[key] != "")
}

func (c *course) all(kinds ...string) (list []*event) {
	for _, e := range c.events {
		if oneOf(e.What, kinds...) {
			list = append(list, e)
		}
	}
	return list
}

func (c *course) first(kinds ...string) *event {
	if i := slices.IndexFunc(c.events, func(e *event) bool { return oneOf(e.What, kinds...) }); i >= 0 {
		return c.events[i]
	}
	return nil
}

func (c *course) last(kinds ...string) *event {
	return c.lastThat(func(e *event) bool { return oneOf(e.What, kinds...) })
}

func (c *course) lastThat(fits func(*event) bool) *event {
	for _, e := range slices.Backward(c.events) {
		if fits(e) {
			return e
		}
	}
	return nil
}

// follows tells that a has happened, and b before it or not at all.
func follows(a, b *event) bool { return a != nil && (b == nil || inOrder(a, b) > 0) }

// end is the event that closed the case.
func (c *course) end() *event { return c.first(closed, Dismissed, warningCleared) }

// grading is the event that last decided the level.
func (c *course) grading() *event {
	return c.lastThat(func(e *event) bool { return e.Said["level"] != "" && names(c.plan.Levels.DecidedBy, e.What) })
}

func names(patterns []plan.Pattern, what string) bool {
	return slices.ContainsFunc(patterns, func(p plan.Pattern) bool { return p.Event == what })
}

// facts returns the newest answer to each of the plan's questions.
func (c *course) facts() map[string]string {
	facts := maps.Clone(c.played.Facts)
	for _, e := range c.played.Events {
		for key, v := range e.Said {
			if _, ok := c.plan.Fact(key); ok {
				facts[key] = v
			}
		}
	}
	return facts
}

func (c *course) say(chapter, name string) Word { return say(c.plan, chapter, name) }

// earliest passes over a zero time.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
