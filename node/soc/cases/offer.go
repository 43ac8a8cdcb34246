package cases

import (
	"errors"
	"maps"
	"reflect"
	"slices"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// promptedAttrs lists, by kind of event, the attributes that a user must fill in before submitting an offer.
//
// An Entry is a request to record an event in a case. In both, What is the kind of event, By is the role that acted,
// and To lists the recipients. An Offer is a prefilled entry that the caller may submit.
var promptedAttrs = map[string][]string{
	// An incident first gets its severity level from one of the next two kinds of event. The emergency plan, which
	// holds the rules for handling cases, decides which one. A regraded event changes that level later.
	verified: {"class", "facts", "level"},
	graded:   {"class", "facts", "level"},
	regraded: {"facts", "level", "reason"},
	retested: {"result"},
	// An entry of the kind "state" supplies facts about the case.
	"state": {"facts"},
	// A released event records that information was published, for example to the public.
	released:        {"text"},
	Summarised:      {"text"},
	extended:        {"until", "reason"},
	Dismissed:       {"outcome", "reason"},
	warningProposed: {"colour"},
	warningRaised:   {"colour"},
	warningLowered:  {"colour"},
}

// offer builds the offer for an entry. prompts names attributes that the user must fill in, besides those in
// promptedAttrs. offer validates the entry in a dry run, with placeholders for those attributes. It returns nil if the
// entry is not available to this caller. The offer has Sign set if the user must sign the entry with a personal key.
func (c *caseState) offer(caller Caller, entry Entry, prompts ...string) *Offer {
	o := &Offer{
		Name:    c.localize("event", entry.What),
		Entry:   entry,
		Prompts: append(prompts, promptedAttrs[entry.What]...),
		Sign:    takesSignature(entry.What) || entry.What == Signed,
	}
	// For a report that is not made in writing, the user must also name the person who took the report.
	if entry.What == reported && entry.Attrs["via"] != inWriting {
		o.Prompts = append(o.Prompts, "answered")
	}
	// Levels are ranked from 1. The placeholder for the level is the next rank, wrapping around, so that it differs
	// from the current level.
	nextLevel := plan.Level(c.level().Rank%len(c.plan.Levels.Names) + 1)
	placeholders := map[string]string{
		"reason":  "-",
		"result":  "passed",
		"outcome": "withdrawn",
		"until":   c.formatMinute(c.now),
		"level":   c.plan.LevelKey(nextLevel),
	}
	maps.DeleteFunc(placeholders, func(key, _ string) bool { return !oneOf(key, o.Prompts...) })
	maps.Copy(placeholders, entry.Attrs)
	entry.Attrs = placeholders
	// DecidedBy names the person who decided, when the caller records the entry on that person's behalf. A placeholder
	// name lets the dry run pass even if the caller does not hold the required role.
	entry.DecidedBy = "-"
	if oneOf("text", o.Prompts...) {
		entry.Text = "-"
	}
	// admit validates the entry and returns the event that it would record. If the plan refuses the entry, admit
	// returns the event together with a *Refusal. The event is nil only if the entry is invalid.
	e, err := c.admit(caller, entry)
	if e == nil || !c.isPermitted(caller, e) {
		return nil
	}
	o.Form = e.Attrs["form"]
	// OnBehalf means that the caller can only record the decision of another person, who holds the role.
	o.OnBehalf = !c.holdsRole(caller, e.By)
	// Remove the placeholder, so that refuseAuthor checks the caller rather than the placeholder name. Authors may not
	// approve their own document.
	e.DecidedBy = ""
	// the author can only record another person's approval
	if oneOf(entry.What, DocumentApproved, PublicCleared) && c.refuseAuthor(e) != nil {
		o.OnBehalf = true
	}
	o.Refusal, _ = errors.AsType[*Refusal](err)
	// An entry that the plan refuses for now is still offered, with the reason for the refusal. It is left out if the
	// case is closed or the entry is a signature.
	if o.Refusal != nil && (c.closingEvent() != nil || entry.What == Signed) {
		return nil
	}
	// The role that may act on a warning depends on the warning's colour, so By stays empty if the user has yet to
	// choose the colour.
	if !oneOf("colour", o.Prompts...) {
		o.Entry.By = e.By
	}
	o.EntryZH = c.translateEntry(o.Entry)
	return o
}

// translateEntry returns an entry in Chinese terms. A term stays as it is unless its translation is accepted for it.
func (c *caseState) translateEntry(entry Entry) *Entry {
	translateRole := func(role string) string {
		if zh := c.officeName(role).ZH; c.storedRoleName(zh) == role {
			return zh
		}
		return role
	}
	if zh := c.localize("event", entry.What).ZH; c.storedEventName(zh) == entry.What {
		entry.What = zh
	}
	entry.By = translateRole(entry.By)
	entry.To = slices.Clone(entry.To)
	for i, role := range entry.To {
		entry.To[i] = translateRole(role)
	}
	entry.Attrs = maps.Clone(entry.Attrs)
	for key, value := range entry.Attrs {
		zh := localizeValue(c.plan, key, value).ZH
		if stored, err := normalizeAttrs(c.plan, map[string]string{key: zh}, c.now); err == nil && stored[key] == value {
			entry.Attrs[key] = zh
		}
	}
	return &entry
}

// storedEventName returns the name under which a kind of event is stored. It also knows the program's own kinds.
func (c *caseState) storedEventName(name string) string {
	if stored := c.plan.StoredName("event", name); stored != name {
		return stored
	}
	for _, stored := range slices.Sorted(maps.Keys(builtinEvents)) {
		if builtinEvents[stored] == name {
			return stored
		}
	}
	return name
}

func appendOffer(list []Offer, o *Offer) []Offer {
	if o == nil {
		return list
	}
	return append(list, *o)
}

// entryOf returns an entry that matches a pattern of the emergency plan. A pattern names an event, with conditions on
// its attributes. For each condition, the entry takes the first allowed value.
func entryOf(p plan.Pattern) Entry {
	entry := Entry{What: p.Event, Attrs: map[string]string{}}
	for _, cond := range p.Where {
		switch {
		case len(cond.In) == 0:
			// The condition lists no allowed value to take.
		case cond.Key == "by":
			entry.By = cond.In[0]
		case cond.Key == "to":
			entry.To = cond.In[:1]
		default:
			entry.Attrs[cond.Key] = cond.In[0]
		}
	}
	return entry
}

// offers lists the entries that the caller can make on the case as a whole. Entries that belong to a deadline, a task
// or an approval chain are offered with that item instead.
func (c *caseState) offers(caller Caller) (list []Offer) {
	add := func(kinds ...string) {
		for _, eventKind := range kinds {
			list = appendOffer(list, c.offer(caller, Entry{What: eventKind}))
		}
	}
	// Once verification has been requested, offer to record its result, until a notice or a warning is issued. That
	// result is an assessed event. It is unrelated to the verified event, which sets an incident's level.
	if c.first(verificationRequested) != nil && c.first(noticeSent, warningIssued) == nil {
		list = appendOffer(list, c.offer(caller, Entry{What: assessed}, "result", "text"))
	}
	switch c.Kind {
	case KindIncident:
		// The incident has no level yet. firstGradingEvent returns the kind of event that first sets the level.
		if c.lastLevelDecision() == nil {
			add(c.firstGradingEvent(), Dismissed)
		} else {
			add(regraded, retested, closed)
		}
		for _, entry := range c.awaitedEntries() {
			if o := c.offer(caller, entry); o != nil {
				// Several offers can have the same kind of event, so add the attribute values to the Chinese name.
				for _, key := range slices.Sorted(maps.Keys(entry.Attrs)) {
					o.Name.ZH += "：" + localizeValue(c.plan, key, entry.Attrs[key]).ZH
				}
				if entry.What == released && len(entry.To) > 0 {
					// The recipient is a role of the plan. Look up the name that the role has in this case.
					to := c.officeName(entry.To[0])
					o.Name = Word{o.Name.ZH + "：" + to.ZH, o.Name.EN + ": " + to.EN}
				}
				list = append(list, *o)
			}
		}
	case KindTicket:
		if c.first(noticeSent) == nil {
			add(noticeSent)
		} else {
			add(retestAsked, retested, closed)
		}
		add(Dismissed)
	// A case of KindPeriod is a key period, a declared time of heightened protection.
	case KindWarning, KindPeriod:
		for _, entry := range c.warningEntries(caller) {
			list = appendOffer(list, c.offer(caller, entry))
		}
		list = appendOffer(list, c.summaryOffer(caller))
	}
	return list
}

// awaitedEntries returns entries for the events that the emergency plan still expects in this incident. It collects
// them from three parts of the plan: Flow (the states of a case and the events that lead to them), Gates (preconditions
// of events) and Clocks (deadlines).
func (c *caseState) awaitedEntries() (list []Entry) {
	// A plan rule can be restricted to incident levels and to a procedure, which is a list of steps for a class of
	// incidents. c.evaluated, the result of applying the plan to this case, holds the case's level and procedures.
	applies := func(procedure string, levels []plan.Level) bool {
		return (len(levels) == 0 || oneOf(c.evaluated.Level, levels...)) &&
			(procedure == "" ||
				slices.ContainsFunc(c.evaluated.Procedures, func(p eval.Procedure) bool { return p.ID == procedure }))
	}
	var patterns []plan.Pattern
	// invalidated holds the events that must be repeated because a later event, such as a new draft, has invalidated
	// them.
	invalidated := map[string]bool{}
	for _, s := range c.plan.Flow {
		patterns = append(patterns, s.After...)
	}
	// A gate blocks the events in its For list until its needs are met. A need is either an event or a condition on the
	// case's facts. An entry of the kind "state" supplies facts.
	for _, gate := range c.plan.Gates {
		isSupported := func(p plan.Pattern) bool { return c.supportsEvent(p.Event) }
		if !applies(gate.Procedure, gate.Levels) || !slices.ContainsFunc(gate.For, isSupported) {
			continue
		}
		for _, need := range slices.Concat(gate.Needs, slices.Concat(gate.NeedsAny...)) {
			if need.Event == nil {
				patterns = append(patterns, plan.Pattern{Event: "state"})
				continue
			}
			patterns = append(patterns, *need.Event)
			// gate.Since lists events that reset the gate. If one of them happened after the needed event, the needed
			// event must be repeated.
			happenedSince := func(p plan.Pattern) bool {
				return follows(c.last(p.Event), c.lastLike(entryOf(*need.Event)))
			}
			if slices.ContainsFunc(gate.Since, happenedSince) {
				invalidated[need.Event.Event] = true
			}
		}
		patterns = append(patterns, gate.For...)
	}
	for _, deadline := range c.plan.Clocks {
		// Add the events that start a deadline, if the deadline is for a report or belongs to one of the plan's
		// procedures.
		isReport := len(deadline.Done) == 0 // a deadline that lists no completing event is the deadline of a report
		if applies(deadline.Procedure, deadline.Levels) && (isReport || deadline.Procedure != "") {
			patterns = append(patterns, deadline.After...)
		}
	}
	for _, p := range patterns {
		candidate := entryOf(p)
		offeredElsewhere := oneOf(candidate.What, discovered, reported, verified, graded, regraded, retested, closed,
			responseStarted, responseEnded, plan.StepDone)
		isRepeatable := oneOf(candidate.What, "state", released)
		alreadyRecorded := !isRepeatable && !invalidated[candidate.What] && c.lastLike(candidate) != nil
		isDuplicate := func(listed Entry) bool { return reflect.DeepEqual(listed, candidate) }
		if !offeredElsewhere && !alreadyRecorded && !slices.ContainsFunc(list, isDuplicate) {
			list = append(list, candidate)
		}
	}
	return list
}

// lastLike returns the last event that has the entry's kind and "subject" attribute. If the entry gives a role or a
// "result" attribute, the event must have those too.
func (c *caseState) lastLike(entry Entry) *event {
	return c.lastMatching(func(e *event) bool {
		if e.What != entry.What || e.Attrs["subject"] != entry.Attrs["subject"] {
			return false
		}
		roleMatches := entry.By == "" || entry.By == e.By
		resultMatches := entry.Attrs["result"] == "" || entry.Attrs["result"] == e.Attrs["result"]
		return roleMatches && resultMatches
	})
}

func takesSignature(eventKind string) bool {
	return oneOf(eventKind, reviewed, approved, DocumentApproved, PublicCleared) || isAnnouncement(eventKind)
}

// signatureEvent returns the event that holds the digital signature of an approval, or nil. The signature is either on
// the approval itself, or on a later Signed event by the same role. An event that was recorded on another person's
// behalf does not count.
func (c *caseState) signatureEvent(approval *event) *event {
	return c.lastMatching(func(e *event) bool {
		if e.Signature == nil || e.DecidedBy != "" {
			return false
		}
		signsAfterwards := e.What == Signed && e.Attrs["event"] == approval.id() && e.By == approval.By
		return e == approval || signsAfterwards
	})
}

// showStep returns the view of one step of an approval chain. In the plan's step s, Who is the role that must act. e is
// the event that completed the step, or nil. In an event and in the view, Who is the person who acted.
func (c *caseState) showStep(caller Caller, s plan.ApprovalStep, e *event) Step {
	out := Step{What: Word(s.Event), Role: c.officeName(s.Who)}
	if e == nil {
		return out
	}
	out.At, out.Who, out.DecidedBy = e.At, e.Who, e.DecidedBy
	out.Offline = c.offlineApproval(e)
	if signed := c.signatureEvent(e); signed != nil {
		out.Who = signed.Who
		out.Signature = signed.Signature
		// A signature that fails verification is shown as missing.
		if c.verify != nil && c.verify(c.documentToSign(e), signed.Signature) != nil {
			out.Signature = nil
			out.Unsigned = true
		}
	} else if takesSignature(e.What) && !e.needsNoSignature() {
		out.Unsigned = true
		out.Offer = c.offer(caller, Entry{What: Signed, Attrs: map[string]string{"event": e.id()}})
	}
	return out
}

// stepOf returns the view of an event as a completed approval step.
func (c *caseState) stepOf(caller Caller, e *event) Step {
	return c.showStep(caller, plan.ApprovalStep{Event: plan.Word(c.localize("event", e.What)), Who: e.By}, e)
}

// chain is an approval chain of the plan. stepEvents[i] is the event that completed steps[i], or nil. attrs holds the
// attributes for the entries that are offered for its steps.
type chain struct {
	*plan.Chain
	subject    Word
	steps      []plan.ApprovalStep
	stepEvents []*event
	attrs      map[string]string
}

// chains returns the approval chains that apply to the case now. The plan names events and subjects in both languages,
// and the English name (EN) serves as the identifier.
func (c *caseState) chains() (list []chain) {
	if c.Kind == KindWarning {
		return c.warningChains()
	}
	for _, rule := range c.evaluated.Chains {
		// The chain for ending the emergency response applies only after the response has started.
		endsUnstartedResponse := rule.Event == responseEnded && c.first(responseStarted) == nil
		if c.Kind != KindIncident || c.lastLevelDecision() == nil || endsUnstartedResponse {
			continue
		}
		ch := chain{
			Chain:   rule.Chain,
			subject: Word(rule.Subject),
			// Then lists the steps that are allowed once all of Steps are signed.
			steps: slices.Concat(rule.Steps, rule.Then),
			attrs: map[string]string{"subject": rule.Subject.EN},
		}
		for _, s := range ch.steps {
			ch.stepEvents = append(ch.stepEvents, c.lastMatching(func(e *event) bool {
				if e.What != s.Event.EN {
					return false
				}
				roleActed := e.By == s.Who
				roleWasInformed := e.What == informed && oneOf(s.Who, e.To...)
				belongsToChain := e.What == rule.Event || e.Attrs["subject"] == rule.Subject.EN
				return (roleActed || roleWasInformed) && belongsToChain
			}))
		}
		list = append(list, ch)
	}
	return list
}

// nextStep returns the index of the step that the chain is waiting for, or len(ch.steps) if there is none. Steps that
// only inform a role or file a document with it never block the chain.
func (ch chain) nextStep() int {
	for i, s := range ch.steps {
		if ch.stepEvents[i] == nil && !oneOf(s.Event.EN, informed, filed) {
			return i
		}
	}
	return len(ch.steps)
}

func (c *caseState) showChain(caller Caller, ch chain) Chain {
	out := Chain{Subject: ch.subject, Clause: ch.Clause}
	for i, s := range ch.steps {
		step := c.showStep(caller, s, ch.stepEvents[i])
		// Offer the step that the chain waits for, and any earlier non-blocking step that is still open.
		if ch.stepEvents[i] == nil && i <= ch.nextStep() {
			entry := Entry{What: s.Event.EN, By: s.Who, Attrs: ch.attrs}
			if oneOf(entry.What, informed, filed) { // the step's role is the receiver
				entry.By = ""
				entry.To = []string{s.Who}
			}
			step.Offer = c.offer(caller, entry)
		}
		out.Steps = append(out.Steps, step)
	}
	return out
}
