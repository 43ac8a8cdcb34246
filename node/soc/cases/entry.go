package cases

import (
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/document/uservalue"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
)

// Limits of user input, in characters.
const (
	attrMax  = 500
	fieldMax = 4000
)

// requiredAttrs lists the attributes that each kind of entry must have. The key "text" stands for the entry's Text.
//
// An entry is a user's request to add an event to the history of a case. Cases follow the emergency response plan ("the
// plan"), which defines roles, levels and deadlines. A clock is one deadline of a case. A unit is an organisation that
// the site looks after. Called records a phone call other than a report, and HopAdded a step of the attack path.
var requiredAttrs = map[string][]string{
	Noted:        {"text"},
	Decided:      {"text"},
	Called:       {"text"},
	Dismissed:    {"outcome", "reason"},
	HopAdded:     {"source", "target", "text"},
	MemberJoined: {"name"},
	MemberLeft:   {"name"}, TaskAdded: {"text"}, TaskDone: {"task"},
	TaskReopened: {"task"}, FileWithdrawn: {"sm3"}, DocumentApproved: {"form"}, Signed: {"event"},
	ReceiptSigned: {"event"}, Corrected: {"event", "reason"},
	ReportFaultFound: {"finding", "reason"}, PublicDrafted: {"text"}, RegisterEntryAdded: {"register"},
	reported: {"via"}, verified: {"level"}, graded: {"level"},
	regraded: {"level"}, retested: {"result"}, extended: {"clock", "until"}, plan.StepDone: {"step"},
	warningProposed: {"colour"}, warningIssued: {"colour"}, warningRaised: {"colour"}, warningLowered: {"colour"},
	UsersWarned: {"text"}, VulnerabilityAdded: {"vulnerability"}, AttackersNamed: {"text"}, Summarised: {"text"},
	Waived: {"duty", "reason"},
}

// parseEntry converts an entry to an event, with defaults filled in and with names in their stored (English) form. It
// validates the entry itself, but not against the rules of the plan.
//
// In both types, What is the kind of event, By is the role that acted, and To lists the receivers. DecidedBy names the
// person who made the decision, if the caller only records it on that person's behalf.
func (c *caseState) parseEntry(caller Caller, in Entry) (*event, error) {
	e := &event{
		What: c.storedEventName(in.What),
		By:   c.storedRoleName(in.By),
		Who:  caller.Person,
		Unit: c.unitOf(caller),
		At:   c.eventTime(in.At),
	}
	e.Text = strings.TrimSpace(in.Text)
	e.DecidedBy = strings.TrimSpace(in.DecidedBy)
	if !c.supportsEvent(e.What) {
		return nil, invalidf("%q is nothing that can happen in this %s", in.What, c.Kind)
	}
	if !isPlausibleTime(e.At) || in.At.After(c.now.Add(clockSlack)) {
		return nil, invalidf("it cannot have happened at %s", in.At.Format(time.RFC3339))
	}
	var err error
	e.Attrs, err = normalizeAttrs(c.plan, in.Attrs, c.now)
	if err != nil {
		return nil, err
	}
	for _, to := range in.To {
		role := c.storedRoleName(to)
		// The receivers of a reminder or a confirmation are sites, units or people. All other receivers are roles.
		if _, ok := c.plan.Role(role); !ok && !oneOf(e.What, Reminded, confirmed) {
			return nil, invalidf("the plan has no role %.100q", to)
		}
		e.To = append(e.To, role)
	}
	if _, ok := c.plan.Role(e.By); !ok && e.By != "" {
		return nil, invalidf("the plan has no role %q", in.By)
	}
	if !caller.Staff {
		// The caller belongs to a unit, and may not grade, backdate or speak for others. Keep only the attributes
		// that name a task, a file (by its SM3 digest), a report's channel, the person who took the report, or an
		// event.
		maps.DeleteFunc(e.Attrs, func(key, _ string) bool {
			return !oneOf(key, "task", "sm3", "via", "answered", "event")
		})
		e.At = c.eventTime(time.Time{})
		e.DecidedBy = ""
		if !c.isPermitted(caller, e) {
			return nil, staffOnly()
		}
	}
	if err := c.checkFactNames(e); err != nil {
		return nil, err
	}
	if len(in.Hosts) > 0 && !caller.Staff {
		return nil, staffOnly()
	}
	if err := c.addHostOutcomes(e, in.Hosts); err != nil {
		return nil, err
	}
	c.fillDefaults(caller, e)
	e.ForwardToUnits = c.shouldForward(caller, e)
	for _, key := range requiredAttrs[e.What] {
		value := e.Attrs[key]
		if key == "text" {
			value = e.Text
		}
		if value == "" {
			return nil, invalidf("%q wants its %s", e.What, key)
		}
	}
	return e, c.checkTargets(e)
}

// eventTime returns the time to record for a new event. stated is the time that the user gave, or zero for now. The
// result is moved forward if necessary, so that the event sorts after those that the user has already seen. That is
// needed if another site's clock is ahead, or if the user gave only the minute.
func (c *caseState) eventTime(stated time.Time) time.Time {
	// The true time lies between at and at+slack. If the case has events in that interval, the result is the time of
	// the last of them.
	at, slack := stated, time.Duration(0)
	if stated.IsZero() || stated.After(c.now) {
		at = c.now
		slack = clockSlack
	} else if stated.Equal(stated.Truncate(time.Minute)) {
		slack = time.Minute
	}
	limit := at.Add(slack)
	lastKnown := c.lastMatching(func(e *event) bool { return e.At.Before(limit) })
	return timeutil.Later(at, lastKnown.time())
}

// supportsEvent reports whether an event of the given kind can occur in this kind of case. Two kinds of case are
// broadcast to the sites below: warnings and periods. A period is a time of heightened protection, or an exercise. An
// announcement is an event that issues a warning, changes its colour (severity) or clears it.
func (c *caseState) supportsEvent(eventKind string) bool {
	isKnown := builtinEvents[eventKind] != "" ||
		slices.ContainsFunc(c.plan.Events, func(w plan.Word) bool { return w.EN == eventKind })
	switch {
	case !isKnown:
		return false
	case eventKind == FileWithdrawn:
		return true
	// Any case accepts records if the plan has registers, and a register's case accepts nothing else.
	case eventKind == RegisterEntryAdded || c.Kind == KindRegister:
		return eventKind == RegisterEntryAdded && len(c.plan.Registers) > 0
	case eventKind == warningProposed || isAnnouncement(eventKind):
		return c.Kind == KindWarning && !c.isReceivedNotice()
	// Only a broadcast needs to be confirmed by its receivers, or reminded of.
	case oneOf(eventKind, confirmed, Reminded):
		return c.Kind.isBroadcast()
	case eventKind == verificationRequested:
		return false // only the program adds this event, when it opens a case that needs verification
	case oneOf(eventKind, AttackersNamed, Summarised):
		return c.Kind == KindPeriod
	case eventKind == noticeSent:
		return c.Kind == KindTicket
	case eventKind == closed:
		return c.Kind != KindWarning || c.isReceivedNotice()
	case oneOf(eventKind, occurred, verified, graded, regraded, responseStarted, responseEnded, ReportFaultFound,
		UsersWarned,
		VulnerabilityAdded):
		return c.Kind == KindIncident
	}
	return true
}

// normalizeAttrs validates an entry's attributes against the plan, and converts them to their stored names.
func normalizeAttrs(p *plan.Plan, attrs map[string]string, now time.Time) (map[string]string, error) {
	out := map[string]string{}
	for _, givenKey := range slices.Sorted(maps.Keys(attrs)) {
		key := p.StoredName("fact", givenKey)
		v := strings.TrimSpace(attrs[givenKey])
		if v == "" {
			continue
		}
		// A fact is a property of an incident that the plan uses to grade it. Answer returns the stored form of a value
		// that the plan enumerates: that of a fact, class, code, level or colour. It rejects a value that the plan does
		// not list.
		v, err := p.Answer(givenKey, v)
		if err != nil {
			return nil, invalidf("%v", err)
		}
		stored, ok := normalizeAttr(p, key, v, now)
		if !ok || utf8.RuneCountInString(key+v) > attrMax {
			return nil, invalidf("%.60q is no %.60s that the plan knows, or longer than %d characters", v, givenKey,
				attrMax)
		}
		out[key] = stored
	}
	return out, nil
}

// normalizeAttr returns the stored form of an attribute's value, and reports whether the value is valid.
func normalizeAttr(p *plan.Plan, key, v string, now time.Time) (string, bool) {
	// The caller has already validated the value of a fact.
	if _, ok := p.Fact(key); ok {
		return v, true
	}
	switch key {
	case "until", "at", attrGiven:
		direction := uservalue.Past
		if key == "until" {
			direction = uservalue.Future
		}
		date, err := uservalue.ParseTimeIn(v, now, direction, p.Zone)
		layout := time.DateOnly
		if date.HasClock {
			layout = minuteLayout
		}
		return date.In(p.Zone).Format(layout), err == nil && isPlausibleTime(date.Time)
	case "day", "month", "year":
		layouts := map[string]string{"day": time.DateOnly, "month": "2006-01", "year": "2006"}
		v, _ = uservalue.Period.Normalize(v, now) // an unknown name stays, and is refused here
		t, err := time.Parse(layouts[key], v)
		return v, err == nil && isPlausibleTime(t)
	// "finding" is the verdict of a higher site on a report: the report was false, or it was withheld.
	case "finding":
		return v, oneOf(v, "false", "withheld")
	case "needs":
		return p.StoredName("event", v), true
	case "via", "result", "subject", "outcome":
		name := p.StoredName(key, v)
		// The value is valid if the plan or the program has a Chinese translation for it. For an unknown value,
		// localize returns the name unchanged.
		return name, localize(p, key, name).ZH != name
	case "form":
		return p.StoredName(key, v), true
	}
	return v, true
}

// checkFactNames refuses a misspelt fact in a grading event that states no level. The level is then derived from the
// facts by the plan's tables, which would silently ignore the misspelt one.
func (c *caseState) checkFactNames(e *event) error {
	if !oneOf(e.What, verified, graded, regraded) || e.Attrs["level"] != "" {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(e.Attrs)) {
		_, isFact := c.plan.Fact(key)
		isStandardAttr := oneOf(key,
			"class", "reason", "clause", "subject", "result", "outcome", "via", "answered", "step", "form")
		if !isFact && !isStandardAttr {
			return invalidf("the plan asks no %.60q", key)
		}
	}
	return nil
}

// fillDefaults fills in the values that follow from the case. Finally, if the event names no acting role and the plan's
// rules apply to it (isEvaluated), it chooses a role that the plan allows.
func (c *caseState) fillDefaults(caller Caller, e *event) {
	setDefault := func(key, value string) {
		if e.Attrs[key] == "" && value != "" {
			e.setAttr(key, value)
		}
	}
	switch e.What {
	case verified, graded, regraded:
		facts := c.facts()
		maps.Copy(facts, e.Attrs)
		// The plan's tables suggest a level from the facts, and name the clause that supports it.
		advice := advise(c.plan, c.plan.Levels.Tables, facts)
		setDefault("level", advice.Level.Key)
		if advice.Level.Key == e.Attrs["level"] {
			setDefault("clause", advice.Clause)
		}
	case warningProposed, warningIssued, warningRaised, warningLowered:
		setDefault("colour", c.nextColour().EN)
	case warningCleared:
		e.setAttr("colour", c.colour().EN)
	case confirmed, Reminded:
		if a := c.announcement(); a != nil {
			setDefault("event", a.id())
		}
	case PublicCleared:
		// PublicCleared approves a public statement for release. It refers to the latest draft, and copies its text.
		if draft := c.last(PublicDrafted); draft != nil {
			setDefault("event", draft.id())
			e.Text = draft.Text
		}
	case Signed:
		e.At = c.eventTime(time.Time{})
		// The event adds a digital signature to an earlier approval. It is made in the approval's role, and never on
		// another person's behalf.
		if approval := c.byID[e.Attrs["event"]]; approval != nil {
			e.By = approval.By
			e.DecidedBy = ""
		}
	case extended:
		for _, clock := range c.evaluated.Clocks {
			// Default to the first deadline that is still open and may be extended.
			if clock.Rule.Extend != nil && !clock.Done() {
				setDefault("clock", clock.ID)
			}
		}
	case reported:
		c.fillReportParties(caller, e)
	case ReceiptSigned, Waived:
		e.At = c.eventTime(time.Time{})
	case assessed:
		// An assessment records the result of a verification, unlike the event verified, which grades an incident.
		//
		// For a warning whose verification was requested, a missing result means "passed", because clients of earlier
		// releases send no result.
		if c.Kind == KindWarning && c.first(verificationRequested) != nil {
			setDefault("result", "passed")
		}
		if c.first(verificationRequested) != nil {
			// Do not date an assessment before the request for verification, or before an earlier assessment.
			e.At = timeutil.Later(e.At, c.last(assessed, verificationRequested).At)
		}
	case closed, Dismissed, retested: // the latest of these decides the case's state, so date it after all other events
		e.At = timeutil.Later(e.At, c.evalCase.Events[len(c.evalCase.Events)-1].At)
	}
	if e.By == "" && c.isEvaluated(e) && !oneOf(e.What, reported, RegisterEntryAdded) {
		e.By = c.roleFor(caller, e)
	}
}

// fillReportParties fills in a report's missing sender (By) and receivers (To) from an open clock that the report would
// meet.
func (c *caseState) fillReportParties(caller Caller, e *event) {
	// First try the clocks that require the report's channel ("via"), and then those that accept any channel.
	for _, via := range []string{e.Attrs["via"], ""} {
		for _, clock := range c.evaluated.Clocks {
			// Rule.Done lists the kinds of event that meet the deadline. If the list is empty, a report meets it.
			awaitsReport := !clock.Done() && len(clock.Rule.Done) == 0
			receiversMatch := len(e.To) == 0 || oneOf(e.To[0], clock.To...)
			if !awaitsReport || clock.Via != via || !receiversMatch {
				continue
			}
			senderMatches := e.By == clock.From || (e.By == "" && c.holdsRole(caller, clock.From))
			if senderMatches {
				e.By = clock.From
				if len(e.To) == 0 {
					e.To = receiversOf(&clock)
				}
				return
			}
		}
	}
}

// checkTargets verifies that the tasks, files and events that e refers to exist, and that e can apply to them.
func (c *caseState) checkTargets(e *event) error {
	target := c.byID[e.Attrs["event"]]
	isValidTarget := true
	switch e.What {
	case reported:
		if e.By == "" || len(e.To) == 0 {
			return invalidf("say by whom and to whom it was reported: no open clock tells")
		}
	case TaskDone, TaskReopened:
		// t.entry is the entry that completes the task. The steps of a procedure are also listed as tasks, but they are
		// completed by plan.StepDone, so they are refused here.
		t := c.task(e.Attrs["task"])
		isValidTarget = t != nil && t.entry.What == TaskDone
	case TaskAdded:
		needs := e.Attrs["needs"]
		// "needs" names the prerequisite of the task: another task, or a kind of event.
		isValidTarget = needs == "" || c.task(needs) != nil || c.supportsEvent(needs)
	case plan.StepDone:
		isValidTarget = c.task(stepPrefix+e.Attrs["step"]) != nil
	case FileWithdrawn:
		// A unit may withdraw only the files that it added itself. Staff, whose Unit is "", may withdraw any.
		added := c.fileEvent(e.Attrs["sm3"])
		isValidTarget = added != nil && (e.Unit == "" || added.Unit == e.Unit)
	case Signed:
		isValidTarget = target != nil && takesSignature(target.What) && c.signatureEvent(target) == nil
	case ReceiptSigned:
		// A receipt must refer to a report, and may name only receivers of that report.
		isNotReceiverOfReport := func(to string) bool { return !oneOf(to, target.To...) }
		isValidTarget = target != nil && target.What == reported && !slices.ContainsFunc(e.To, isNotReceiverOfReport)
	case retested:
		isValidTarget = e.Attrs["vulnerability"] == "" ||
			slices.ContainsFunc(c.vulnerabilities(), func(v Vulnerability) bool {
				return v.Name == e.Attrs["vulnerability"]
			})
	case extended:
		return c.checkExtension(e)
	case Waived:
		return c.checkWaiver(e)
	case AttackersNamed:
		var err error
		e.Text, err = normalizeAttackers(e.Text)
		return err
	case PublicCleared:
		isValidTarget = target != nil && target == c.last(PublicDrafted)
	case Corrected:
		// A site may correct only the events that were entered there.
		isValidTarget = target != nil && target.origin() == c.localSite
		if err := c.checkCorrection(e, target, isValidTarget); err != nil {
			return err
		}
	}
	if !isValidTarget {
		return invalidf("%q names nothing of this case that it can be about", e.What)
	}
	return nil
}

// checkExtension refuses a new deadline that ends before the case began.
func (c *caseState) checkExtension(e *event) error {
	until, hasTime := parseDueTime(e.Attrs["until"], c.plan.Zone)
	// A deadline is given to the minute, and the clock of the site that opened the case may be ahead.
	if hasTime && until.LastInstant().Add(time.Minute+clockSlack).Before(c.Opened) {
		return invalidf("the new deadline %s lies before the case was opened", e.Attrs["until"])
	}
	return nil
}

// checkCorrection checks the attributes and the time of e, which corrects the event target. enteredHere is true if
// target exists and was entered at this site. Otherwise the attributes are not checked, because the caller rejects the
// correction anyway.
func (c *caseState) checkCorrection(e, target *event, enteredHere bool) error {
	for key := range e.Attrs {
		if enteredHere && !oneOf(key, "event", "reason") && !c.isCorrectable(target, key) {
			return invalidf("the %.60s of %q cannot be corrected: enter it anew, or send a new version", key,
				target.What)
		}
	}
	if corrected, hasTime := parseDueTime(e.Attrs["at"], c.plan.Zone); hasTime && corrected.At.After(c.now) {
		return invalidf("it cannot have happened at %s", e.Attrs["at"])
	}
	return nil
}
