package cases

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// clock is a Clock with what it was made of.
type clock struct {
	Clock
	run      eval.Clock
	approval *event // that waits for its signature
	record   *event // of a register, that runs out
}

func (k *Clock) open() bool { return !k.Past && oneOf(k.State, Running, Paused, Overdue) }

func (k *clock) isReport() bool { return k.run.Rule != nil && len(k.run.Rule.Done) == 0 }

// bySoonest puts open clocks first, and of those the ones with a number, an alarm or a next time.
func bySoonest(a, b *Clock) int {
	ends := func(k *Clock) time.Time { return cmp.Or(earliest(k.Due, k.Alarm), k.Again) }
	rank := func(k *Clock) int {
		return slices.Index([]bool{!k.open(), k.May, k.State == Paused, ends(k).IsZero(), true}, true)
	}
	return cmp.Or(cmp.Compare(rank(b), rank(a)), ends(a).Compare(ends(b)), a.Start.Compare(b.Start))
}

// clocks returns all that is owed or has a verdict.
func (c *course) clocks() []clock {
	list, end := append(c.unconfirmed(""), c.recordClocks()...), c.end()
	for _, run := range slices.Concat(c.view.Clocks, c.view.Past, c.view.Registers) {
		if c.Kind == KindWarning && c.depthOf(run.From) != depth(c.seat()) {
			continue
		}
		k := c.clock(run)
		if ended := earliest(run.Ended, end.time()); k.open() && !ended.IsZero() {
			missed := k.State == Overdue && k.Due.Before(ended) && (end == nil || end.What != Dismissed || c.grading() != nil)
			neverMade := run.Ended.IsZero() && end.What == closed && k.isReport() && !k.May && !k.Due.IsZero()
			if !missed && !neverMade {
				continue
			}
			k.State, k.Past = Overdue, true
		}
		list = append(list, k)
	}
	for _, e := range c.events {
		if takesSignature(e.What) && e.Signature == nil && c.depthOf(e.By) > 0 && c.tree.Contains(c.here, c.Site) { // above the province nobody has a key
			list = append(list, c.signatureClock(e))
		}
	}
	slices.SortStableFunc(list, func(a, b clock) int { return bySoonest(&a.Clock, &b.Clock) })
	return list
}

// clocksOf leaves a unit its own.
func (c *course) clocksOf(who Caller, all []clock) []clock {
	if who.Staff {
		return all
	}
	return append(c.unconfirmed(c.unitOf(who)), slices.DeleteFunc(slices.Clone(all), func(k clock) bool { return !c.isUnits(k.run.From) })...)
}

func (c *course) clock(run eval.Clock) clock {
	k := clock{run: run, Clock: Clock{
		ID: run.ID, What: Word(run.What), From: c.office(run.From), To: c.offices(run.To), Via: c.say("via", run.Via), After: c.say("event", run.After),
		Period: run.Period, Start: run.Start, Due: run.Due.Ends(), May: run.May, Past: run.Done() && !run.Ended.IsZero(), Provisional: run.Provisional(), Clause: run.Clause,
	}}
	var lastReport time.Time
	if run.Rule != nil {
		k.Within = saySpan(c.plan, run.Rule.Within)
		if !run.Rule.Again.IsZero() && run.Ended.IsZero() && c.end() == nil {
			lastReport = c.lastThat(func(e *event) bool { return e.What == reported && e.By == run.From && c.plays(e) }).time()
			k.Again = c.after(latest(run.Start, lastReport), run.Rule.Again)
		}
	} else if u, ok := findUnit(c.directory.Units(c.seat()), run.From); ok {
		k.From.ZH = u.Name
	}
	if run.Due.Word == plan.AtOnce {
		k.Alarm = c.after(run.Start, c.plan.Alarm)
	}
	switch {
	case run.Done() && cmp.Or(k.Due, k.Alarm).IsZero() && !c.passed(k.Again).IsZero(): // the next one is owed, and the first has no verdict to keep
		k.State, k.Start = Running, latest(run.Start, lastReport)
	case run.Done():
		k.Done = run.Met
		c.judge(&k.Clock, c.byID[run.MetBy])
	case run.Paused:
		k.State = Paused
	case run.Late(c.now):
		k.State = Overdue
	default:
		k.State = Running
	}
	return k
}

func (c *course) after(t time.Time, s plan.Span) time.Time {
	return c.calendar.After(t.In(c.plan.Zone), s).Ends()
}

// judge gives a clock that was met its verdict. A paper to a site above is proved by that site's receipt, a call by the name of who took it.
func (c *course) judge(k *Clock, by *event) {
	var unsure time.Duration
	if by != nil {
		unsure = min(by.Error.Abs(), clockSlack)
	}
	if by != nil && by.What == reported {
		if by.Said["via"] != inWriting {
			k.Unproven = by.Said["answered"] == "" && len(c.receipts(by)) == 0
		} else if slices.ContainsFunc(by.To, func(role string) bool { return c.depthOf(role) < depth(by.origin()) }) {
			for _, r := range c.receipts(by) {
				k.Received = earliest(k.Received, r.At)
			}
			k.Unproven = k.Received.IsZero()
		}
	}
	switch over := k.Done.Sub(k.Due); {
	case k.Due.IsZero() || k.May:
		k.State = OnTime
	case over > unsure:
		k.State, k.LateBy = Late, over
	case k.Received.After(k.Due.Add(unsure)):
		k.State, k.LateBy = Delayed, k.Received.Sub(k.Due)
	case over.Abs() < unsure:
		k.State = Unclear
	default:
		k.State = OnTime
	}
}

func (c *course) signatureClock(approval *event) clock {
	within := cmp.Or(c.plan.SignWithin, plan.Span{N: 24, Unit: plan.Hours})
	run := eval.Clock{
		ID: "signature." + approval.id(), What: plan.Word{ZH: "补签", EN: "signature"}, From: approval.By, After: approval.What, Start: approval.At,
		Due: plan.Due{At: c.after(approval.At, within)}, Met: c.signing(approval).time(),
	}
	if run.Met.IsZero() {
		run.Open = []string{""}
	}
	k := c.clock(run)
	k.Within, k.approval = saySpan(c.plan, within), approval
	return k
}

func receiversOf(k *eval.Clock) []string {
	switch {
	case k.Any:
		return k.To[:min(1, len(k.To))]
	case k.Done() || len(k.To) == 0:
		return k.To
	}
	return k.Open
}

// showClock adds what meets a clock, and what lengthens it.
func (c *course) showClock(who Caller, k clock) Clock {
	switch rule := k.run.Rule; {
	case !k.open() && k.Again.IsZero():
	case k.approval != nil:
		k.Offer = c.stepOf(who, k.approval).Offer
	case k.ID == confirmClock:
		k.Offer = c.offer(who, Entry{What: confirmed, Said: map[string]string{"event": c.announcement().id()}})
	case k.record != nil:
		said := map[string]string{"register": c.Register, "replaces": k.record.id()}
		k.Offer = &Offer{Name: k.What, Entry: Entry{What: Recorded, Said: said, Fields: maps.Clone(k.record.Fields), Text: k.record.Text}}
	case rule == nil:
		said := map[string]string{"register": k.ID}
		if k.Period != "" {
			said[string(registerOf(c.plan, k.ID).Each)] = k.Period
		}
		if oneOf(k.run.From, c.played.Units...) {
			said["unit"] = k.run.From
		}
		k.Offer = &Offer{Name: k.What, Entry: Entry{What: Recorded, Said: said}}
	case k.isReport():
		k.Offer = c.offer(who, Entry{What: reported, By: k.run.From, To: receiversOf(&k.run), Said: map[string]string{"via": cmp.Or(k.run.Via, byPhone)}})
	default:
		in := entryOf(rule.Done[0])
		if in.To = k.run.To; in.What != retested { // nobody retests their own repair
			in.By = cmp.Or(in.By, k.run.From)
		}
		k.Offer = c.offer(who, in)
	}
	if who.Staff && k.isReport() {
		k.Receipts = c.acknowledgements(who, &k.run)
	}
	if rule := k.run.Rule; rule != nil && k.open() {
		if rule.Extend != nil {
			k.Extend = c.offer(who, Entry{What: extended, Said: map[string]string{"clock": k.ID}})
		} else if len(rule.SetBy) > 0 {
			k.Extend = c.offer(who, entryOf(rule.SetBy[0]), "until")
		}
	}
	return k.Clock
}

// conduct counts the reports of a case by who owed them.
func (c *course) conduct(clocks []clock) (list []Conduct) {
	of := func(role string) *Conduct {
		key := Conduct{Site: ancestor(c.Site, c.depthOf(role)), Who: c.office(role)}
		if (role == "" || c.isUnits(role)) && c.Unit.Name != "" {
			key.Who = Word{c.Unit.Name, c.Unit.Name}
		}
		i := slices.IndexFunc(list, func(o Conduct) bool { return o.Site == key.Site && o.Who == key.Who })
		if i < 0 {
			i, list = len(list), append(list, key)
		}
		return &list[i]
	}
	for _, k := range clocks {
		if !k.isReport() || k.May || k.Due.IsZero() {
			continue
		}
		switch k.State {
		case OnTime, Unclear:
			of(k.run.From).OnTime++
		case Delayed:
			of(k.run.From).Delayed++
		case Late:
			of(k.run.From).Late++
		case Overdue:
			of(k.run.From).Missing++
		}
	}
	for _, e := range c.all(Faulted) {
		if who := of(cmp.Or(e.To...)); e.Said["finding"] == "false" {
			who.False++
		} else {
			who.Withheld++
		}
	}
	return list
}

// ancestor is the site at some depth above s.
func ancestor(s identity.Site, at int) identity.Site {
	prefix := s.Prefix()[:2*min(max(at, 0), depth(s))]
	return identity.Site(prefix + strings.Repeat("0", max(0, 2*countyDepth-len(prefix))))
}
