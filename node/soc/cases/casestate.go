package cases

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/clockguard"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// caseState is the state of a case, derived from its events, as one site sees it at one time.
//
// A case is an incident, a ticket, a warning, a period or a register. A period is a time of heightened protection, or
// an exercise. A register is a list of records that a site must keep; a RegisterEntryAdded event adds one record.
// Warnings and periods are broadcast to the sites below. The embedded caseHeader holds the attributes that the case was
// opened with.
//
// A case is handled under an emergency plan, which defines roles, deadlines, approval chains and registers. The plan
// also defines forms, which are documents to complete and send, and facts, which are the properties from which a case's
// severity level is decided. An edition is one version of that plan.
//
// Each event is stored as an entry (an act) in the log that sites replicate to each other. An event's What is its kind,
// its By is the role that acted, and its origin is the site that entered it. Its home is the site under which the act
// is filed. That is normally the case's site, but a site that replies to a broadcast files the reply under itself.
type caseState struct {
	*caseHeader
	number string
	// localSite is the site on which this code runs. The embedded Site is the site that the case belongs to.
	localSite        identity.Site
	tree             *topology.Lineage
	now              time.Time
	clockGuard       *clockguard.Guard
	edition          *activeplan.Edition
	plan             *plan.Plan // the edition's plan, with only the registers that concern this case
	calendar         *plan.Calendar
	directory        Directory
	maskPersonalData func(string) string
	verify           func(Document, *Signature) error // checks a document's digital signature
	messenger        Messenger
	noticeRecipients func(key string) ([]Addressee, error)
	siteName         func(identity.Site) string
	siteTree         func() (Tree, error)
	// installed is when the local site was installed.
	installed time.Time

	allEvents []*event // all events that were stored under the case's number, including those that do not count
	events    []*event // the events that count, corrected and in order
	byID      map[string]*event
	quotaUsed map[quotaKey]int
	// evalCase is the case in the form that the plan's evaluator takes as input.
	evalCase eval.Case
	// evaluated holds the level, deadlines and approval chains that the plan yields for evalCase.
	evaluated *eval.View

	// deliveryPreview holds the people whom a ticket's notice would reach if it were sent now. It is set only when the
	// case is shown.
	deliveryPreview Delivery
}

// findOpening returns the case's opening, which is the event that defines the case by carrying its header in the field
// Header. If there are several, the earliest counts. An opening must come from the site whose code begins the case's
// number.
func findOpening(number string, events []*event) (first *event) {
	for _, e := range events {
		h := e.Header
		if h == nil || h.Site != e.act.Case.Home || !isPlausibleTime(h.Opened) ||
			!oneOf(h.Kind, KindIncident, KindTicket, KindWarning, KindPeriod, KindRegister) {
			continue
		}
		opener := e.origin()
		// the number of a warning or period has the code of the issuing site, although a site below may have drafted it
		if h.Kind.isBroadcast() {
			opener = h.Site
		}
		isEarliest := first == nil || compareEvents(e, first) < 0
		if strings.HasPrefix(number, opener.String()+"-") && isEarliest {
			first = e
		}
	}
	return first
}

// voidBackdatedOpenings neutralizes any opening from another site that arrived after the first opening, but is dated
// before it. Such an opening could turn an incident into a drill, or select a more lenient plan.
//
// The result has a copy of the event without its header. If the event was only an opening, the copy also has no kind,
// so isTrusted rejects it. events must be in order of arrival.
func voidBackdatedOpenings(number string, events []*event, localSite identity.Site) []*event {
	events = slices.Clone(events)
	var first *event
	for i, e := range events {
		if isOpening := findOpening(number, events[i:i+1]) != nil; !isOpening {
			continue
		}
		switch {
		case first == nil:
			first = e
		case e.origin() != localSite && compareEvents(e, first) < 0:
			voided := *e
			voided.Header = nil
			if voided.What == opened {
				voided.What = ""
			}
			events[i] = &voided
		}
	}
	return events
}

// planOf returns the edition's plan without the registers that do not concern the case.
func (h *caseHeader) planOf(edition *activeplan.Edition) *plan.Plan {
	p := *edition.Plan
	p.Registers = nil
	for _, r := range edition.Registers {
		// Keep the case's own register. If the case is a period, also keep the registers that the plan requires during
		// that kind of period (Mode), such as an exercise.
		keptDuringCase := r.During != "" && r.During == h.Mode
		if r.ID == h.Register || keptDuringCase {
			p.Registers = append(p.Registers, r)
		}
	}
	return &p
}

func (e *Engine) newCaseState(number string, h *caseHeader, edition *activeplan.Edition, events []*event) *caseState {
	c := &caseState{
		caseHeader:       h,
		number:           number,
		localSite:        e.Log.Site,
		now:              time.Now().In(edition.Zone),
		edition:          edition,
		plan:             h.planOf(edition),
		calendar:         e.Plans.Calendar(),
		tree:             e.Lineage,
		directory:        e.Directory,
		maskPersonalData: e.Mask,
		verify:           e.Verify,
		allEvents:        slices.Clone(events),
		messenger:        e.Messenger,
		noticeRecipients: e.NoticeRecipients,
		siteName:         e.SiteName,
		siteTree:         e.Tree,
		installed:        e.Installed,
		clockGuard:       e.Clock,
	}
	c.replay()
	return c
}

// replay rebuilds the derived state from allEvents. It drops duplicate, untrusted and over-quota events, applies
// corrections, and evaluates the rest against the plan.
func (c *caseState) replay() {
	slices.SortFunc(c.allEvents, compareEvents)
	c.events = nil
	c.byID = make(map[string]*event, len(c.allEvents))
	c.quotaUsed = map[quotaKey]int{}
	for _, e := range c.allEvents {
		if c.byID[e.id()] != nil || !c.isTrusted(e) {
			continue
		}
		quota, limit := c.quotaOf(e.origin(), e)
		c.quotaUsed[quota]++
		if c.quotaUsed[quota] > limit {
			continue
		}
		c.events = append(c.events, e)
		c.byID[e.id()] = e
	}
	c.applyCorrections()

	// The plan's evaluator accepts the first event without checks, and assumes that its prerequisites are met. The
	// first event must therefore not be one that a user chose. A synthetic event of the kind opened is put first
	// instead.
	c.evalCase = eval.Case{
		Facts:  map[string]string{},
		Events: []eval.Event{{Kind: opened, At: c.Opened.In(c.plan.Zone)}},
	}
	maps.Copy(c.evalCase.Facts, c.Facts)
	evaluateUntil := c.now
	for _, e := range c.events {
		if !c.isEvaluated(e) {
			continue
		}
		evalEvent := c.toEvalEvent(e)
		// Widen the evaluated span of time to cover this event.
		c.evalCase.Events[0].At = timeutil.Earlier(c.evalCase.Events[0].At, evalEvent.At)
		evaluateUntil = timeutil.Later(evaluateUntil, evalEvent.At)
		c.evalCase.Events = append(c.evalCase.Events, evalEvent)
		if class := e.Attrs["class"]; class != "" {
			c.evalCase.Facts["class"] = class
		}
	}
	// Tell the evaluator which kind of period (Mode) is in force, and for how long.
	if c.Kind == KindPeriod {
		c.evalCase.Modes = map[string]eval.Span{c.Mode: {From: c.From.In(c.plan.Zone), Until: c.Until.In(c.plan.Zone)}}
	}
	// Registers have no deadlines before Since. It is the time of the first event or of this site's installation,
	// whichever is earlier. The local installation time is also used for the cases of sites below, because their
	// installation times are not known here.
	c.evalCase.Since = timeutil.Earlier(c.evalCase.Events[0].At, c.installed)
	// Collect the units (supervised organizations) that must keep the registers. r.From lists the roles that are
	// responsible for a register.
	for _, r := range c.plan.Registers {
		for _, u := range c.directory.Units(c.actingSite(), r.From...) {
			c.evalCase.Units = append(c.evalCase.Units, u.ID)
		}
	}
	c.evaluated = eval.Derive(c.plan, c.calendar, c.evalCase, evaluateUntil)
}

// isTrusted reports whether an event's origin is entitled to enter it. The plan's rules are not checked again, because
// the origin checked them against the events that it knew.
func (c *caseState) isTrusted(e *event) bool {
	// An event whose home is not the case's site counts only as a reply to a warning or period. It must come from a
	// site below, and must not send a form.
	if home := e.act.Case.Home; home != c.Site {
		isFromBelow := c.Kind.isBroadcast() && c.wasAbove(c.Site, home)
		if !isFromBelow || !isReplyToBroadcast(e.What) || e.hasForm() {
			return false
		}
	}
	switch {
	// Voided and unreadable events have no kind.
	case e.What == "":
		return false
	// Drafts, and events that log a sent notice, count only at their own site.
	case oneOf(e.What, drafted, notified) && e.origin() != c.localSite:
		return false
	// A record needs a register to hold it.
	case e.What == RegisterEntryAdded && len(c.plan.Registers) == 0 && c.Kind != KindRegister:
		return false
	// A built-in event, which the program defines rather than the plan, cannot send a form.
	case e.hasForm() && builtinEvents[e.What] != "":
		return false
	case e.Signature != nil && !e.isSignatureAllowed():
		return false
	// Only a site above may find that a report was false or withheld.
	case e.What == ReportFaultFound:
		return c.wasAbove(e.origin(), c.Site)
	// An event that belongs to an approval chain must name a role that may enter it.
	case !c.hasValidSigner(e):
		return false
	}
	// If the event names a role, that role must be held at the event's origin. The exception is an event that records
	// another person's decision, in which DecidedBy names that person.
	return e.By == "" || e.DecidedBy != "" || c.isRoleAt(e.By, e.origin())
}

// isSignatureAllowed reports whether a signed event may carry its signature. The event must be of a kind that can be
// signed, and must not be entered on another person's behalf. The length of the digest is limited, because the next
// approval quotes the digest.
func (e *event) isSignatureAllowed() bool {
	isSignable := takesSignature(e.What) || e.What == Signed
	return e.DecidedBy == "" && isSignable && len(e.Signature.Digest) <= attrMax
}

// wasAbove reports whether site a is above site b, or was above it before b was moved. EverCarried reports whether b's
// data has ever been allowed to pass through a.
func (c *caseState) wasAbove(a, b identity.Site) bool { return a != b && c.tree.EverCarried(a, b) }

// isReplyToBroadcast reports whether the sites below may add this kind of event to a warning or period. A delivered
// event records that another event has reached a site or its units. A notified event records that an automatic notice
// was sent.
func isReplyToBroadcast(what string) bool {
	return oneOf(what, confirmed, reported, Noted, Called, TaskDone, TaskReopened, Reminded, RegisterEntryAdded,
		ReceiptSigned,
		FileWithdrawn, fileAdded, delivered, notified)
}

// actingSite returns the site whose duties are shown. In a warning or period, each site below has its own duties.
func (c *caseState) actingSite() identity.Site {
	if c.wasAbove(c.Site, c.localSite) {
		return c.localSite
	}
	return c.Site
}

// isEvaluated reports whether an event is passed to the plan's evaluator. In a warning or period, only the acting
// site's own reports and register records are passed. In other kinds of case, a register record is passed unless it
// replaces an earlier one. Built-in and bookkeeping events are never passed.
func (c *caseState) isEvaluated(e *event) bool {
	switch {
	case c.Kind.isBroadcast() && oneOf(e.What, reported, RegisterEntryAdded):
		return e.origin() == c.actingSite()
	case e.What == RegisterEntryAdded:
		return e.Attrs["replaces"] == ""
	}
	return !oneOf(e.What, confirmed, opened, drafted, fileAdded, delivered, notified) && builtinEvents[e.What] == ""
}

// toEvalEvent converts an event for the plan's evaluator. A register record counts as the event that fulfils its
// register.
func (c *caseState) toEvalEvent(e *event) eval.Event {
	out := eval.Event{
		ID:     e.id(),
		Number: uint64(len(c.evalCase.Events)),
		At:     e.At.In(c.plan.Zone),
		Kind:   e.What,
		By:     e.By,
		To:     e.To,
		Attrs:  e.Attrs,
	}
	// r.Done lists the events that fulfil the register. A record that was made for a unit counts as that unit's action.
	if r := registerOf(c.plan, e.Attrs["register"]); r != nil && e.What == RegisterEntryAdded {
		out.By = cmp.Or(e.Attrs["unit"], e.By)
		out.At = c.recordTime(r, e).In(c.plan.Zone)
		if len(r.Done) > 0 {
			out.Kind = r.Done[0].Event
		}
	}
	return out
}

// applyCorrections applies each correction to the event that it names. A site can correct only its own events.
func (c *caseState) applyCorrections() {
	corrections := c.all(Corrected)
	for _, correction := range corrections {
		old := c.byID[correction.Attrs["event"]]
		if old == nil || old.origin() != correction.origin() {
			continue
		}
		e := *old
		e.corrected = true
		e.Attrs = maps.Clone(e.Attrs)
		for key, v := range correction.Attrs {
			if !c.isCorrectable(old, key) {
				continue
			}
			if key != "at" {
				e.setAttr(key, v)
			} else if due, ok := parseDueTime(v, c.plan.Zone); ok {
				e.At = due.At
			}
		}
		c.events[slices.Index(c.events, old)] = &e
		c.byID[e.id()] = &e
	}
	if len(corrections) > 0 {
		slices.SortFunc(c.events, compareEvents)
	}
}

// isCorrectable reports whether an attribute of an event may be corrected. The correctable attributes are the plan's
// facts, the time, the class, the person who answered, and a level that the event already states. The plan's
// preconditions and approval chains were evaluated on the other attributes, so those must not change.
//
// A step of an approval chain cannot be corrected at all. An event that sent a form is corrected by a new version of
// the document instead.
func (c *caseState) isCorrectable(e *event, key string) bool {
	_, isFact := c.plan.Fact(key)
	isStatedLevel := key == "level" && e.Attrs[key] != ""
	isCorrectableKey := isFact || oneOf(key, "at", "class", "answered") || isStatedLevel
	return c.isEvaluated(e) && !e.hasForm() && !c.inChain(e.What) && isCorrectableKey
}

func (c *caseState) all(kinds ...string) (list []*event) {
	for _, e := range c.events {
		if oneOf(e.What, kinds...) {
			list = append(list, e)
		}
	}
	return list
}

func (c *caseState) first(kinds ...string) *event {
	if i := slices.IndexFunc(c.events, func(e *event) bool { return oneOf(e.What, kinds...) }); i >= 0 {
		return c.events[i]
	}
	return nil
}

func (c *caseState) last(kinds ...string) *event {
	return c.lastMatching(func(e *event) bool { return oneOf(e.What, kinds...) })
}

func (c *caseState) lastMatching(match func(*event) bool) *event {
	for _, e := range slices.Backward(c.events) {
		if match(e) {
			return e
		}
	}
	return nil
}

// follows reports whether event a exists and comes after event b. A nil b counts as earlier than any event.
func follows(a, b *event) bool { return a != nil && (b == nil || compareEvents(a, b) > 0) }

// closingEvent returns the event that closed the case, or nil.
func (c *caseState) closingEvent() *event { return c.first(closed, Dismissed, warningCleared) }

// lastLevelDecision returns the event that last decided the case's severity level, or nil.
func (c *caseState) lastLevelDecision() *event {
	return c.lastMatching(func(e *event) bool {
		return e.Attrs["level"] != "" && matchesEvent(c.plan.Levels.DecidedBy, e.What)
	})
}

func matchesEvent(patterns []plan.Pattern, what string) bool {
	return slices.ContainsFunc(patterns, func(p plan.Pattern) bool { return p.Event == what })
}

// facts returns the newest value of each of the plan's facts.
func (c *caseState) facts() map[string]string {
	facts := maps.Clone(c.evalCase.Facts)
	for _, e := range c.evalCase.Events {
		for key, v := range e.Attrs {
			if _, ok := c.plan.Fact(key); ok {
				facts[key] = v
			}
		}
	}
	return facts
}

// localize returns the Chinese and English forms of a name from the given section of the plan's vocabulary.
func (c *caseState) localize(section, name string) Word { return localize(c.plan, section, name) }
