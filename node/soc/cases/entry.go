package cases

import (
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/node/soc/plan"
)

// Bounds of what is typed, in characters.
const (
	saidMax  = 500
	fieldMax = 4000
)

// wanted lists what an entry must say; "text" is its text.
var wanted = map[string][]string{
	Noted: {"text"}, Decided: {"text"}, Called: {"text"}, Dismissed: {"outcome", "reason"}, HopAdded: {"source", "target", "text"}, MemberJoined: {"name"},
	MemberLeft: {"name"}, TaskAdded: {"text"}, TaskDone: {"task"}, TaskReopened: {"task"}, FileWithdrawn: {"sm3"}, PaperApproved: {"form"}, Signed: {"event"},
	Receipted: {"event"}, Corrected: {"event", "reason"}, Faulted: {"finding", "reason"}, PublicDrafted: {"text"}, Recorded: {"register"},
	reported: {"via"}, verified: {"level"}, graded: {"level"}, regraded: {"level"}, retested: {"result"}, extended: {"clock", "until"}, plan.StepDone: {"step"},
	warningProposed: {"colour"}, warningIssued: {"colour"}, warningRaised: {"colour"}, warningLowered: {"colour"},
	UsersWarned: {"text"}, VulnerabilityAdded: {"vulnerability"}, AttackersNamed: {"text"}, Summarised: {"text"},
}

// read makes an event of an entry, in stored names and with what was left to the program. It says what is wrong with the entry in itself.
func (c *course) read(who Caller, in Entry) (*event, error) {
	e := &event{What: c.plan.Named("event", in.What), By: c.roleNamed(in.By), Who: who.Person, Unit: c.unitOf(who), At: c.moment(in.At)}
	e.Text, e.Stated = strings.TrimSpace(in.Text), strings.TrimSpace(in.Stated)
	if !c.knows(e.What) {
		return nil, invalidf("%q is nothing that can happen in this %s", in.What, c.Kind)
	}
	if !credible(e.At) || in.At.After(c.now.Add(clockSlack)) {
		return nil, invalidf("it cannot have happened at %s", in.At.Format(time.RFC3339))
	}
	var err error
	if e.Said, err = storedNames(c.plan, in.Said); err != nil {
		return nil, err
	}
	for _, to := range in.To {
		role := c.roleNamed(to)
		if _, ok := c.plan.Role(role); !ok && !oneOf(e.What, Reminded, confirmed) {
			return nil, invalidf("the plan has no role %.100q", to)
		}
		e.To = append(e.To, role)
	}
	if _, ok := c.plan.Role(e.By); !ok && e.By != "" {
		return nil, invalidf("the plan has no role %q", in.By)
	}
	if !who.Staff { // a unit grades nothing and speaks for no other
		maps.DeleteFunc(e.Said, func(key, _ string) bool { return !oneOf(key, "task", "sm3", "via", "answered", "event") })
		if e.At, e.Stated = c.moment(time.Time{}), ""; !c.permits(who, e) {
			return nil, staffOnly()
		}
	}
	if err := c.checkQuestions(e); err != nil {
		return nil, err
	}
	c.complete(who, e)
	e.Deliver = c.delivers(who, e)
	for _, key := range wanted[e.What] {
		if key == "text" && e.Text == "" || key != "text" && e.Said[key] == "" {
			return nil, invalidf("%q wants its %s", e.What, key)
		}
	}
	return e, c.checkNamed(e)
}

// moment places an event behind those that its writer has seen, though another site's clock is ahead or the writer gave only the minute.
func (c *course) moment(given time.Time) time.Time {
	at, slack := given, time.Duration(0)
	if given.IsZero() || given.After(c.now) {
		at, slack = c.now, clockSlack
	} else if given.Equal(given.Truncate(time.Minute)) {
		slack = time.Minute
	}
	limit := at.Add(slack)
	return latest(at, c.lastThat(func(e *event) bool { return e.At.Before(limit) }).time())
}

// knows tells whether an event belongs to this kind of case.
func (c *course) knows(what string) bool {
	switch {
	case ownEvents[what] == "" && !slices.ContainsFunc(c.plan.Events, func(w plan.Word) bool { return w.EN == what }):
		return false
	case what == Recorded || c.Kind == KindRegister:
		return what == Recorded && len(c.plan.Registers) > 0
	case what == warningProposed || isAnnouncement(what):
		return c.Kind == KindWarning
	case oneOf(what, confirmed, Reminded):
		return c.Kind.descends()
	case what == verdictAsked:
		return false // the program enters it
	case oneOf(what, AttackersNamed, Summarised):
		return c.Kind == KindPeriod
	case what == noticeSent:
		return c.Kind == KindTicket
	case what == closed:
		return c.Kind != KindWarning
	case oneOf(what, occurred, verified, graded, regraded, responseStarted, responseEnded, Faulted, UsersWarned, VulnerabilityAdded):
		return c.Kind == KindIncident
	}
	return true
}

// storedNames checks what an entry says against the plan, and translates it.
func storedNames(p *plan.Plan, said map[string]string) (map[string]string, error) {
	out := map[string]string{}
	for _, given := range slices.Sorted(maps.Keys(said)) {
		key, v := p.Named("fact", given), strings.TrimSpace(said[given])
		if v == "" {
			continue
		}
		v, err := p.Answer(given, v)
		if err != nil {
			return nil, invalidf("%v", err)
		}
		stored, ok := storedName(p, key, v)
		if !ok || utf8.RuneCountInString(key+v) > saidMax {
			return nil, invalidf("%.60q is no %.60s that the plan knows, or longer than %d characters", v, given, saidMax)
		}
		out[key] = stored
	}
	return out, nil
}

func storedName(p *plan.Plan, key, v string) (string, bool) {
	if _, ok := p.Fact(key); ok {
		return v, true
	}
	switch key {
	case "until", "at":
		due, ok := parseMoment(v, p.Zone)
		if due.Dated {
			return v, ok
		}
		return due.At.Format(minuteLayout), ok
	case "day", "month", "year":
		t, err := time.Parse(map[string]string{"day": time.DateOnly, "month": "2006-01", "year": "2006"}[key], v)
		return v, err == nil && credible(t)
	case "finding":
		return v, oneOf(v, "false", "withheld")
	case "needs":
		return p.Named("event", v), true
	case "via", "result", "subject", "outcome":
		name := p.Named(key, v)
		return name, say(p, key, name).ZH != name
	case "form":
		return p.Named(key, v), true
	}
	return v, true
}

// checkQuestions refuses a misspelt question where the level is left to the tables, which would pass over its answer.
func (c *course) checkQuestions(e *event) error {
	if !oneOf(e.What, verified, graded, regraded) || e.Said["level"] != "" {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(e.Said)) {
		if _, ok := c.plan.Fact(key); !ok && !oneOf(key, "class", "reason", "clause", "subject", "result", "outcome", "via", "answered", "step", "form") {
			return invalidf("the plan asks no %.60q", key)
		}
	}
	return nil
}

// complete fills in what follows from the case.
func (c *course) complete(who Caller, e *event) {
	fallBack := func(key, value string) {
		if e.Said[key] == "" && value != "" {
			e.set(key, value)
		}
	}
	switch e.What {
	case verified, graded, regraded:
		facts := c.facts()
		maps.Copy(facts, e.Said)
		advice := advise(c.plan, c.plan.Levels.Tables, facts)
		if fallBack("level", advice.Level.Key); advice.Level.Key == e.Said["level"] {
			fallBack("clause", advice.Clause)
		}
	case warningProposed, warningIssued, warningRaised, warningLowered:
		fallBack("colour", c.nextColour().EN)
	case warningCleared:
		e.set("colour", c.colour().EN)
	case confirmed, Reminded:
		if a := c.announcement(); a != nil {
			fallBack("event", a.id())
		}
	case PublicCleared:
		if draft := c.last(PublicDrafted); draft != nil {
			fallBack("event", draft.id())
			e.Text = draft.Text
		}
	case Signed:
		e.At = c.moment(time.Time{})
		if approval := c.byID[e.Said["event"]]; approval != nil {
			e.By, e.Stated = approval.By, ""
		}
	case extended:
		for _, k := range c.view.Clocks {
			if k.Rule.Extend != nil && !k.Done() {
				fallBack("clock", k.ID)
			}
		}
	case reported:
		c.address(who, e)
	case Receipted:
		e.At = c.moment(time.Time{})
	case assessed:
		if c.Kind == KindWarning && c.first(verdictAsked) != nil { // earlier releases' callers give no result
			fallBack("result", "passed")
		}
		if c.first(verdictAsked) != nil {
			e.At = latest(e.At, c.last(assessed, verdictAsked).At)
		}
	case closed, Dismissed, retested: // the latest counts, and is not to be slipped in before others
		e.At = latest(e.At, c.played.Events[len(c.played.Events)-1].At)
	}
	if e.By == "" && c.plays(e) && !oneOf(e.What, reported, Recorded) {
		e.By = c.roleFor(who, e)
	}
}

// address takes sender and receivers of a report from an open clock, where they were left out: from one that asks for this way, else from one that takes any.
func (c *course) address(who Caller, e *event) {
	for _, via := range []string{e.Said["via"], ""} {
		for _, k := range c.view.Clocks {
			if k.Done() || len(k.Rule.Done) > 0 || k.Via != via || len(e.To) > 0 && !oneOf(e.To[0], k.To...) {
				continue
			}
			if e.By == k.From || e.By == "" && c.holds(who, k.From) {
				if e.By = k.From; len(e.To) == 0 {
					e.To = receiversOf(&k)
				}
				return
			}
		}
	}
}

// checkNamed makes sure that what an event names is there.
func (c *course) checkNamed(e *event) error {
	other := c.byID[e.Said["event"]]
	ok := true
	switch e.What {
	case reported:
		if e.By == "" || len(e.To) == 0 {
			return invalidf("say by whom and to whom it was reported: no open clock tells")
		}
	case TaskDone, TaskReopened:
		ok = c.task(e.Said["task"]) != nil && c.task(e.Said["task"]).entry.What == TaskDone
	case TaskAdded:
		needs := e.Said["needs"]
		ok = needs == "" || c.task(needs) != nil || c.knows(needs)
	case plan.StepDone:
		ok = c.task(stepPrefix+e.Said["step"]) != nil
	case FileWithdrawn:
		added := c.fileAdded(e.Said["sm3"])
		ok = added != nil && (e.Unit == "" || added.Unit == e.Unit)
	case Signed:
		ok = other != nil && takesSignature(other.What) && c.signing(other) == nil
	case Receipted:
		ok = other != nil && other.What == reported && !slices.ContainsFunc(e.To, func(to string) bool { return !oneOf(to, other.To...) })
	case retested:
		ok = e.Said["vulnerability"] == "" || slices.ContainsFunc(c.vulnerabilities(), func(v Vulnerability) bool { return v.Name == e.Said["vulnerability"] })
	case AttackersNamed:
		_, err := parseNetworks(e.Text)
		return err
	case PublicCleared:
		ok = other != nil && other == c.last(PublicDrafted)
	case Corrected:
		ok = other != nil && other.origin() == c.here
		if err := c.checkCorrection(e, other, ok); err != nil {
			return err
		}
	}
	if !ok {
		return invalidf("%q names nothing of this case that it can be about", e.What)
	}
	return nil
}

// checkCorrection checks the fields and the time of a correction. The fields are checked only if the corrected event,
// other, is one of this site's.
func (c *course) checkCorrection(e, other *event, isOwn bool) error {
	for key := range e.Said {
		if isOwn && !oneOf(key, "event", "reason") && !c.correctable(other, key) {
			return invalidf("the %.60s of %q cannot be corrected: enter it anew, or send a new version", key, other.What)
		}
	}
	if at, given := parseMoment(e.Said["at"], c.plan.Zone); given && at.At.After(c.now) {
		return invalidf("it cannot have happened at %s", e.Said["at"])
	}
	return nil
}
