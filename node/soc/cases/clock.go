package cases

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// clock is one deadline of a case. The embedded Clock is the form in which the deadline is displayed. The other fields
// hold the data from which it was derived.
//
// derived is the deadline as computed from the case's emergency plan. Its From is the role that must act, and its To
// lists the roles to report to. A role that a government body holds is called an office. A register is a list of
// records that the plan requires a site to keep.
type clock struct {
	Clock
	derived  eval.Clock
	approval *event // the approval that awaits its signature
	record   *event // the register record that expires
	waiver   *event // set if State is Waived
}

// isOpen reports whether the obligation can still be met. Past is set once the clock was restarted or its case has
// ended, which makes State final.
func (c *Clock) isOpen() bool { return !c.Past && oneOf(c.State, Running, Paused, Overdue) }

// limit returns the time that the plan prints, or else the site's own measure. It is zero if there is neither.
func (c *Clock) limit() time.Time { return cmp.Or(c.Due, c.Alarm) }

// isReport reports whether the clock is met by any report. Other clocks are met by one of the events that their rule
// lists in Done, so a rule with an empty Done stands for a report.
func (c *clock) isReport() bool { return c.derived.Rule != nil && len(c.derived.Rule.Done) == 0 }

// bySoonest orders clocks by urgency. Open clocks come first. Among those, required clocks precede optional ones,
// running clocks precede paused ones, and clocks with a time limit precede those without. Clocks of equal rank are
// ordered by their time limit. An obligation without a Due time has its Alarm time as the limit.
func bySoonest(a, b *Clock) int {
	timeLimit := func(clock *Clock) time.Time { return cmp.Or(clock.limit(), clock.NextReportDue) }
	rank := func(clock *Clock) int {
		// Higher ranks sort first.
		switch {
		case !clock.isOpen():
			return 0
		case clock.Optional:
			return 1
		case clock.State == Paused:
			return 2
		case timeLimit(clock).IsZero():
			return 3
		}
		return 4
	}
	return cmp.Or(cmp.Compare(rank(b), rank(a)), timeLimit(a).Compare(timeLimit(b)), a.Start.Compare(b.Start))
}

// allDeadlines returns all deadlines that are open or have a verdict. A verdict is a final state, such as OnTime or
// Late.
//
// The deadlines come from the duty to confirm an announcement (such as a warning from a site above), the records of a
// register, the sender of a ticket, the evaluation of the emergency plan, and approvals that lack a signature.
func (c *caseState) allDeadlines() []clock {
	list := slices.Concat(c.confirmationClocks("" /* unit */), c.recordClocks(), c.answerClocks())
	// The evaluation yields three lists: deadlines that are running or were met (Clocks), deadlines that were restarted
	// or terminated (Past), and the deadlines for keeping registers (Registers).
	for _, derived := range slices.Concat(c.evaluated.Clocks, c.evaluated.Past, c.evaluated.Registers) {
		// A warning is sent down the tree of sites. Each site shows only the deadlines of the roles at its own depth in
		// the tree. actingSite is this site if the case came from above, and otherwise the case's own site.
		if c.Kind == KindWarning && c.depthOf(derived.From) != depth(c.actingSite()) {
			continue
		}
		if deadline := c.newClock(derived); c.settleClock(&deadline) {
			list = append(list, deadline)
		}
	}
	for _, e := range c.events {
		// An approval that was entered without a signature gets a deadline for signing it. This applies only to cases
		// of this site and of the sites below it. Offices above the province (the province is at depth 1) are exempt,
		// because they have no signing key.
		awaitsSignature := takesSignature(e.What) && e.Signature == nil && !e.needsNoSignature()
		if awaitsSignature && c.depthOf(e.By) > 0 && c.tree.Contains(c.localSite, c.Site) {
			list = append(list, c.signatureClock(e))
		}
	}
	slices.SortStableFunc(list, func(a, b clock) int { return bySoonest(&a.Clock, &b.Clock) })
	return list
}

// settleClock gives an open clock its final state if it was waived, restarted or cancelled, or if the case is closed.
// It reports whether the clock is still listed. One that has ended stays as overdue if its time had passed, or if it
// was still owed at the end. Nothing counts as missed in a case that was dismissed before its level was decided.
func (c *caseState) settleClock(deadline *clock) bool {
	if !deadline.isOpen() {
		return true
	}
	derived := &deadline.derived
	closing := c.closingEvent()
	ended := timeutil.Earlier(derived.Ended, closing.time())
	if deadline.waiver = c.findWaiver(derived); deadline.waiver != nil {
		deadline.State = Waived
		deadline.Past = true
		deadline.NextReportDue = time.Time{}
		return true
	}
	if ended.IsZero() {
		return true
	}
	dismissedUngraded := closing != nil && closing.What == Dismissed && c.lastLevelDecision() == nil
	missed := deadline.State == Overdue && deadline.limit().Before(ended) && !dismissedUngraded
	isRequired := derived.Rule != nil && !deadline.Optional
	endedByClosing := derived.Ended.IsZero() && closing.What == closed
	// The end of a response does not excuse it if no progress was ever reported.
	neverReported := derived.Cancelled && !derived.Rule.Again.IsZero()
	deadline.State = Overdue
	deadline.Past = true
	return missed || (isRequired && (endedByClosing || neverReported))
}

// clocksOf returns the clocks that the caller may see. The site's staff see all of them. A user of a unit (an
// organisation that the site looks after) sees only the unit's own.
func (c *caseState) clocksOf(who Caller, all []clock) []clock {
	if who.Staff {
		return all
	}
	confirmation := c.confirmationClocks(c.unitOf(who))
	ofUnitRoles := slices.DeleteFunc(slices.Clone(all), func(deadline clock) bool {
		return !c.isUnitRole(deadline.derived.From)
	})
	return append(confirmation, ofUnitRoles...)
}

// newClock converts a deadline that the plan's evaluator derived to its displayed form, and sets its state.
func (c *caseState) newClock(derived eval.Clock) clock {
	result := clock{derived: derived, Clock: Clock{
		ID:          derived.ID,
		What:        Word(derived.Obligation),
		From:        c.officeName(derived.From),
		To:          c.officeNames(derived.To),
		Via:         c.localize("via", derived.Via),
		After:       c.localize("event", derived.After),
		Period:      derived.Period,
		Start:       derived.Start,
		Due:         derived.Due.LastInstant(),
		Alarm:       derived.OwnLimit,
		Optional:    derived.Optional,
		Past:        derived.Done() && !derived.Ended.IsZero(),
		Provisional: derived.Provisional(), // Due may change, because the holidays of its year are not known yet
		Clause:      derived.Clause,        // cites the clause of the plan that imposes the obligation
	}}
	if derived.Rule != nil {
		result.Within = localizeSpan(c.plan, derived.Rule.Within)
	} else if u, ok := findUnit(c.directory.Units(c.actingSite()), derived.From); ok {
		// A register's deadline has no rule, and its From may be the ID of a unit. Show that unit's name.
		result.From.ZH = u.Name
	}
	switch {
	case derived.Done():
		result.Done = derived.MetAt
		c.evaluateMet(&result.Clock, c.byID[derived.MetBy])
	case derived.Paused:
		result.State = Paused
	case derived.Late(c.now):
		result.State = Overdue
	default:
		result.State = Running
	}
	if derived.Rule != nil && !derived.Rule.Again.IsZero() {
		c.evaluateRepeats(&result)
	}
	return result
}

// evaluateRepeats applies the interval between progress reports. Each is due that long after the one before. If the
// plan prints no number for them, a longer gap makes the clock late, and overdue for as long as the gap lasts.
func (c *caseState) evaluateRepeats(deadline *clock) {
	derived := &deadline.derived
	ended := timeutil.Earlier(derived.Ended, c.closingEvent().time())
	lastReport := derived.Start
	var delay time.Duration
	for _, e := range c.all(reported) {
		isInRun := e.At.After(lastReport) && (ended.IsZero() || !e.At.After(ended))
		// In a warning, the reports of other sites are not evaluated.
		if e.By == derived.From && isInRun && c.isEvaluated(e) {
			delay = max(delay, e.At.Sub(c.after(lastReport, derived.Rule.Again)))
			lastReport = e.At
		}
	}
	next := c.after(lastReport, derived.Rule.Again)
	if ended.IsZero() {
		deadline.NextReportDue = next
		deadline.Provisional = deadline.Provisional || c.dueAfter(lastReport, derived.Rule.Again).Provisional
	} else {
		delay = max(delay, ended.Sub(next))
	}
	switch {
	case !derived.Done() || derived.Optional || !deadline.Due.IsZero():
	case ended.IsZero() && c.now.After(next):
		deadline.State = Overdue
		deadline.Start = lastReport
		deadline.Alarm = next
		deadline.Done = time.Time{}
		deadline.LateBy = 0
	case delay > deadline.LateBy:
		deadline.State = Late
		deadline.LateBy = delay
	}
}

// after returns the last instant of a span that starts at t, according to the working calendar.
func (c *caseState) after(t time.Time, s plan.Span) time.Time {
	return c.dueAfter(t, s).At
}

// dueAfter returns the deadline that lies the span s after t, with its provisional flag.
func (c *caseState) dueAfter(t time.Time, s plan.Span) plan.Due {
	due := c.calendar.After(t.In(c.plan.Zone), s)
	return plan.Due{At: due.LastInstant(), Provisional: due.Provisional}
}

// evaluateMet sets the verdict of a clock whose obligation was met by the event metBy, which may be nil. The verdict is
// Late if the action itself was late, and Delayed if a report was sent in time but received late. It is Unclear if the
// action was too close to the deadline to tell.
//
// A report also needs proof. A written report to a site above is proved by that site's receipt. A call is proved by the
// name of the person who answered, or by a receipt.
func (c *caseState) evaluateMet(clock *Clock, metBy *event) {
	// metBy.Error is the uncertainty of the system time at the site that entered the event. The tolerance is that
	// uncertainty, up to the limit clockSlack.
	var tolerance time.Duration
	if metBy != nil {
		tolerance = min(metBy.Error.Abs(), clockSlack)
	}
	if metBy != nil && metBy.What == reported {
		isAboveSender := func(role string) bool { return c.depthOf(role) < depth(metBy.origin()) }
		if metBy.Attrs["via"] != inWriting {
			clock.Unproven = metBy.Attrs["answered"] == "" && len(c.receipts(metBy)) == 0
		} else if slices.ContainsFunc(metBy.To, isAboveSender) {
			for _, r := range c.receipts(metBy) {
				clock.Received = timeutil.Earlier(clock.Received, r.At)
			}
			clock.Unproven = clock.Received.IsZero()
		}
	}
	switch lateness := clock.Done.Sub(clock.limit()); {
	case clock.limit().IsZero() || clock.Optional:
		clock.State = OnTime
	case lateness > tolerance:
		clock.State = Late
		clock.LateBy = lateness
	case clock.Received.After(clock.limit().Add(tolerance)):
		clock.State = Delayed
		clock.LateBy = clock.Received.Sub(clock.limit())
	case lateness.Abs() < tolerance:
		clock.State = Unclear
	default:
		clock.State = OnTime
	}
}

// signatureClock returns the deadline for signing an approval afterwards.
func (c *caseState) signatureClock(approval *event) clock {
	defaultWithin := plan.Span{N: 24, Unit: plan.Hours}
	within := cmp.Or(c.plan.SignWithin, defaultWithin)
	derived := eval.Clock{
		ID:         "signature." + approval.id(),
		Obligation: plan.Word{ZH: "补签", EN: "signature"},
		From:       approval.By,
		After:      approval.What,
		Start:      approval.At,
		Due:        c.dueAfter(approval.At, within),
		MetAt:      c.signatureEvent(approval).time(),
	}
	if derived.MetAt.IsZero() {
		// Open lists the recipients that are still outstanding. A signature has no recipient, so add an empty
		// placeholder to keep the clock open.
		derived.Open = []string{""}
	}
	deadline := c.newClock(derived)
	deadline.Within = localizeSpan(c.plan, within)
	deadline.approval = approval
	return deadline
}

// receiversOf returns the roles that the next report for a clock goes to. If any one recipient suffices, it returns
// only the first. If the clock was met, it returns all recipients. Otherwise it returns those still outstanding.
func receiversOf(clock *eval.Clock) []string {
	switch {
	case clock.AnyRecipient:
		return clock.To[:min(1, len(clock.To))]
	case clock.Done() || len(clock.To) == 0:
		return clock.To
	}
	return clock.Open
}

// showClock returns a clock with two offers, where they apply: one to meet the deadline, and one to extend it. An offer
// is a prefilled entry that the user can submit.
func (c *caseState) showClock(who Caller, deadline clock) Clock {
	switch rule := deadline.derived.Rule; {
	// Nothing remains to be done, so there is no offer.
	case !deadline.isOpen() && deadline.NextReportDue.IsZero():
	case deadline.ID == answerClockID:
		// The ticket itself offers the answer.
	case deadline.approval != nil:
		// The deadline is for a signature. Reuse the offer that is shown with the approval's step.
		deadline.Offer = c.stepOf(who, deadline.approval).Offer
	case deadline.ID == ConfirmClock:
		deadline.Offer = c.offer(who, Entry{What: confirmed, Attrs: map[string]string{"event": c.announcement().id()}})
	case deadline.record != nil:
		attrs := map[string]string{"register": c.Register, "replaces": deadline.record.id()}
		deadline.Offer = &Offer{
			Name: deadline.What,
			Entry: Entry{
				What:   RegisterEntryAdded,
				Attrs:  attrs,
				Fields: maps.Clone(deadline.record.Fields),
				Text:   deadline.record.Text,
			},
		}
	// A clock without a rule is a register's periodic deadline.
	case rule == nil:
		attrs := map[string]string{"register": deadline.ID}
		if deadline.Period != "" {
			periodKind := registerOf(c.plan, deadline.ID).Each // day, month or year
			attrs[string(periodKind)] = deadline.Period
		}
		if oneOf(deadline.derived.From, c.evalCase.Units...) {
			attrs["unit"] = deadline.derived.From
		}
		deadline.Offer = &Offer{Name: deadline.What, Entry: Entry{What: RegisterEntryAdded, Attrs: attrs}}
	case deadline.isReport():
		deadline.Offer = c.offer(who, Entry{
			What:  reported,
			By:    deadline.derived.From,
			To:    receiversOf(&deadline.derived),
			Attrs: map[string]string{"via": cmp.Or(deadline.derived.Via, byPhone)},
		})
	default:
		// Offer an entry for the first of the events that would meet the clock.
		entry := entryOf(rule.Done[0])
		entry.To = deadline.derived.To
		if entry.What != retested { // the party that made a fix does not retest it
			entry.By = cmp.Or(entry.By, deadline.derived.From)
		}
		deadline.Offer = c.offer(who, entry)
	}
	if who.Staff && deadline.isReport() {
		deadline.Receipts = c.acknowledgements(who, &deadline.derived)
	}
	if rule := deadline.derived.Rule; rule != nil && deadline.isOpen() {
		if rule.Extend != nil {
			deadline.Extend = c.offer(who, Entry{What: extended, Attrs: map[string]string{"clock": deadline.ID}})
		} else if len(rule.SetBy) > 0 {
			// Without an extension rule, the deadline can be moved by entering the event that sets it. The offer asks
			// the user for the attribute "until".
			deadline.Extend = c.offer(who, entryOf(rule.SetBy[0]), "until")
		}
	}
	return deadline.Clock
}

// reportingStats counts the reports of a case by responsible party and by punctuality.
func (c *caseState) reportingStats(clocks []clock) (list []ReportingStats) {
	countsFor := func(role string) *ReportingStats {
		key := ReportingStats{Site: ancestor(c.Site, c.depthOf(role)), Who: c.officeName(role)}
		if (role == "" || c.isUnitRole(role)) && c.Unit.Name != "" {
			key.Who = Word{c.Unit.Name, c.Unit.Name}
		}
		i := slices.IndexFunc(list, func(stats ReportingStats) bool {
			return stats.Site == key.Site && stats.Who == key.Who
		})
		if i < 0 {
			i = len(list)
			list = append(list, key)
		}
		return &list[i]
	}
	for _, deadline := range clocks {
		needsForm := deadline.derived.Rule != nil && matchesEvent(deadline.derived.Rule.Done, reported)
		if !deadline.isReport() && !needsForm || deadline.Optional {
			continue
		}
		switch deadline.State {
		case OnTime, Unclear:
			countsFor(deadline.derived.From).OnTime++
		case Delayed:
			countsFor(deadline.derived.From).Delayed++
		case Late:
			countsFor(deadline.derived.From).Late++
		case Overdue:
			countsFor(deadline.derived.From).Missing++
		case Waived:
			countsFor(deadline.derived.From).Waived++
		}
	}
	for _, e := range c.all(ReportFaultFound) {
		// A site above has found that a role made a false report or withheld one. That role is the first non-empty
		// entry of e.To, which cmp.Or returns. It is "" if there is none.
		counts := countsFor(cmp.Or(e.To...))
		if e.Attrs["finding"] == "false" {
			counts.False++
		} else {
			counts.Withheld++
		}
	}
	return list
}

// ancestor returns the ancestor of s at the given depth. A site code has two digits per level, padded with zeros to six
// digits.
func ancestor(s identity.Site, targetDepth int) identity.Site {
	const digitsPerLevel = 2
	levels := min(max(targetDepth, 0), depth(s))
	prefix := s.Prefix()[:digitsPerLevel*levels]
	padding := max(0, digitsPerLevel*countyDepth-len(prefix))
	return identity.Site(prefix + strings.Repeat("0", padding))
}
