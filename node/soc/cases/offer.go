package cases

import (
	"cmp"
	"errors"
	"maps"
	"reflect"
	"slices"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// asked is what a person adds to an offer.
var asked = map[string][]string{
	verified: {"class", "facts", "level"}, graded: {"class", "facts", "level"}, regraded: {"facts", "level", "reason"}, retested: {"result"}, "state": {"facts"},
	released: {"text"}, Summarised: {"text"},
	extended: {"until", "reason"}, Dismissed: {"outcome", "reason"}, warningProposed: {"colour"}, warningRaised: {"colour"}, warningLowered: {"colour"},
}

// offer tries an entry, with stand-ins for what the person will add. It is nil for what is not this caller's business.
func (c *course) offer(who Caller, in Entry, ask ...string) *Offer {
	o := &Offer{Name: c.say("event", in.What), Entry: in, Ask: append(ask, asked[in.What]...), Sign: takesSignature(in.What) || in.What == Signed}
	if in.What == reported && in.Said["via"] != inWriting {
		o.Ask = append(o.Ask, "answered")
	}
	standIns := map[string]string{
		"reason": "-", "result": "passed", "outcome": "withdrawn", "until": c.minute(c.now), "level": c.plan.LevelKey(plan.Level(c.level().Rank%len(c.plan.Levels.Names) + 1)),
	}
	maps.DeleteFunc(standIns, func(key, _ string) bool { return !oneOf(key, o.Ask...) })
	maps.Copy(standIns, in.Said)
	if in.Said, in.Stated = standIns, "-"; oneOf("text", o.Ask...) {
		in.Text = "-"
	}
	e, err := c.admit(who, in)
	if e == nil || !c.permits(who, e) {
		return nil
	}
	o.Form, o.Foreign = e.Said["form"], !c.holds(who, e.By)
	if e.Stated = ""; in.What == PaperApproved && c.refuseAuthor(e) != nil { // its author can only write down another's approval
		o.Foreign = true
	}
	if o.Refusal, _ = errors.AsType[*Refusal](err); o.Refusal != nil && (c.end() != nil || in.What == Signed) {
		return nil
	}
	if !oneOf("colour", o.Ask...) { // else who may depends on the answer
		o.Entry.By = e.By
	}
	return o
}

func appendOffer(list []Offer, o *Offer) []Offer {
	if o == nil {
		return list
	}
	return append(list, *o)
}

// entryOf returns an entry that fits a pattern of the plan.
func entryOf(p plan.Pattern) Entry {
	in := Entry{What: p.Event, Said: map[string]string{}}
	for _, cond := range p.Where {
		switch {
		case len(cond.In) == 0:
		case cond.Key == "by":
			in.By = cond.In[0]
		case cond.Key == "to":
			in.To = cond.In[:1]
		default:
			in.Said[cond.Key] = cond.In[0]
		}
	}
	return in
}

// offers lists what can happen beside clocks, tasks and chains.
func (c *course) offers(who Caller) (list []Offer) {
	add := func(kinds ...string) {
		for _, what := range kinds {
			list = appendOffer(list, c.offer(who, Entry{What: what}))
		}
	}
	if c.first(verdictAsked) != nil && c.first(noticeSent, warningIssued) == nil {
		list = appendOffer(list, c.offer(who, Entry{What: assessed}, "result", "text"))
	}
	switch c.Kind {
	case KindIncident:
		if c.grading() == nil {
			add(c.gradedBy(), Dismissed)
		} else {
			add(regraded, retested, closed)
		}
		for _, in := range c.awaited() {
			if o := c.offer(who, in); o != nil {
				for _, key := range slices.Sorted(maps.Keys(in.Said)) {
					o.Name.ZH += "：" + sayValue(c.plan, key, in.Said[key]).ZH
				}
				if in.What == released && len(in.To) > 0 {
					to := c.office(in.To[0])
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
	case KindWarning, KindPeriod:
		for _, in := range c.warningEntries(who) {
			list = appendOffer(list, c.offer(who, in))
		}
		list = appendOffer(list, c.summaryOffer(who))
	}
	return list
}

// awaited returns the events that the plan's rules for this incident speak of, and that have not happened.
func (c *course) awaited() (list []Entry) {
	applies := func(procedure string, levels []plan.Level) bool {
		return (len(levels) == 0 || oneOf(c.view.Level, levels...)) &&
			(procedure == "" || slices.ContainsFunc(c.view.Procedures, func(p eval.Procedure) bool { return p.ID == procedure }))
	}
	var patterns []plan.Pattern
	undone := map[string]bool{} // by a new draft, say
	for _, s := range c.plan.Flow {
		patterns = append(patterns, s.After...)
	}
	for _, g := range c.plan.Gates {
		if !applies(g.Procedure, g.Levels) || !slices.ContainsFunc(g.For, func(p plan.Pattern) bool { return c.knows(p.Event) }) {
			continue
		}
		for _, need := range slices.Concat(g.Needs, slices.Concat(g.NeedsAny...)) {
			patterns = append(patterns, *cmp.Or(need.Event, &plan.Pattern{Event: "state"}))
			if need.Event != nil && slices.ContainsFunc(g.Since, func(p plan.Pattern) bool { return follows(c.last(p.Event), c.lastLike(entryOf(*need.Event))) }) {
				undone[need.Event.Event] = true
			}
		}
		patterns = append(patterns, g.For...)
	}
	for _, k := range c.plan.Clocks {
		if applies(k.Procedure, k.Levels) && (len(k.Done) == 0 || k.Procedure != "") {
			patterns = append(patterns, k.After...)
		}
	}
	for _, p := range patterns {
		in := entryOf(p)
		elsewhere := oneOf(in.What, discovered, reported, verified, graded, regraded, retested, closed, responseStarted, responseEnded, plan.StepDone)
		happened := !oneOf(in.What, "state", released) && !undone[in.What] && c.lastLike(in) != nil
		if !elsewhere && !happened && !slices.ContainsFunc(list, func(o Entry) bool { return reflect.DeepEqual(o, in) }) {
			list = append(list, in)
		}
	}
	return list
}

func (c *course) lastLike(in Entry) *event {
	return c.lastThat(func(e *event) bool {
		return e.What == in.What && oneOf(in.By, "", e.By) && e.Said["subject"] == in.Said["subject"] && oneOf(in.Said["result"], "", e.Said["result"])
	})
}

func takesSignature(what string) bool {
	return oneOf(what, reviewed, approved, PaperApproved, PublicCleared) || isAnnouncement(what)
}

// signing is the event that holds the signature of an approval: itself, or a later one from the site of its role.
func (c *course) signing(approval *event) *event {
	return c.lastThat(func(e *event) bool {
		return e.Signature != nil && e.Stated == "" && (e == approval || e.What == Signed && e.Said["event"] == approval.id() && e.By == approval.By)
	})
}

// step shows a step of a chain, which e has taken unless it is nil.
func (c *course) step(who Caller, s plan.Sign, e *event) Step {
	out := Step{What: Word(s.Event), Role: c.office(s.Who)}
	if e == nil {
		return out
	}
	out.At, out.Who, out.Stated = e.At, e.Who, e.Stated
	if signed := c.signing(e); signed != nil {
		out.Who, out.Signature = signed.Who, signed.Signature
		if c.verify != nil && c.verify(c.paperOf(e), signed.Signature) != nil {
			out.Signature, out.Unsigned = nil, true
		}
	} else if out.Unsigned = takesSignature(e.What); out.Unsigned {
		out.Offer = c.offer(who, Entry{What: Signed, Said: map[string]string{"event": e.id()}})
	}
	return out
}

func (c *course) stepOf(who Caller, e *event) Step {
	return c.step(who, plan.Sign{Event: plan.Word(c.say("event", e.What)), Who: e.By}, e)
}

// chain is a chain of the plan, and the events that have taken its steps.
type chain struct {
	*plan.Chain
	subject Word
	steps   []plan.Sign
	taken   []*event
	said    map[string]string
}

func (c *course) chains() (list []chain) {
	if c.Kind == KindWarning {
		return c.warningChains()
	}
	for _, rule := range c.view.Chains {
		if c.Kind != KindIncident || c.grading() == nil || rule.Event == responseEnded && c.first(responseStarted) == nil {
			continue
		}
		ch := chain{Chain: rule.Chain, subject: Word(rule.Subject), steps: slices.Concat(rule.Steps, rule.Then), said: map[string]string{"subject": rule.Subject.EN}}
		for _, s := range ch.steps {
			ch.taken = append(ch.taken, c.lastThat(func(e *event) bool {
				return e.What == s.Event.EN && (e.By == s.Who || e.What == told && oneOf(s.Who, e.To...)) && (e.What == rule.Event || e.Said["subject"] == rule.Subject.EN)
			}))
		}
		list = append(list, ch)
	}
	return list
}

// next is the step that the chain waits for. Telling and filing hold nothing up.
func (ch chain) next() int {
	for i, s := range ch.steps {
		if ch.taken[i] == nil && !oneOf(s.Event.EN, told, filed) {
			return i
		}
	}
	return len(ch.steps)
}

func (c *course) showChain(who Caller, ch chain) Chain {
	out := Chain{Subject: ch.subject, Clause: ch.Clause}
	for i, s := range ch.steps {
		step := c.step(who, s, ch.taken[i])
		if ch.taken[i] == nil && i <= ch.next() {
			in := Entry{What: s.Event.EN, By: s.Who, Said: ch.said}
			if oneOf(in.What, told, filed) { // the role is who gets it
				in.By, in.To = "", []string{s.Who}
			}
			step.Offer = c.offer(who, in)
		}
		out.Steps = append(out.Steps, step)
	}
	return out
}
