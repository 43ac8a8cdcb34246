package cases

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// isAnnouncement reports whether an event of the given kind issues a warning, changes its colour or clears it. A
// warning is a kind of case, and its colour is its severity. An event is an entry in a case's history, and its What
// field is its kind.
func isAnnouncement(what string) bool {
	return oneOf(what, warningIssued, warningRaised, warningLowered, warningCleared)
}

// announcement returns the latest event that was announced to the sites below, which they must confirm.
//
// Two kinds of case are announced: warnings and periods. A period is a declared span of days, such as a time of
// heightened protection or an exercise. It is announced only once, when it is opened.
func (c *caseState) announcement() *event {
	if c.Kind == KindPeriod {
		// c.first, c.last and c.all search the case's history by the kind of event.
		return c.first(opened)
	}
	return c.lastMatching(func(e *event) bool { return isAnnouncement(e.What) })
}

// proposal returns the proposal to issue, change or clear the warning that awaits a decision, or nil. A proposal is
// pending if no announcement has been made since. follows(a, b) means that a is not nil, and b is nil or earlier.
func (c *caseState) proposal() *event {
	if p := c.last(warningProposed); follows(p, c.announcement()) {
		return p
	}
	return nil
}

// colour returns the colour in force or, before the warning is issued, the intended one.
func (c *caseState) colour() plan.Colour { return c.colourOf(cmp.Or(c.announcement(), c.proposal())) }

// nextColour returns the proposed colour or, without a proposal, the current one.
func (c *caseState) nextColour() plan.Colour {
	return c.colourOf(cmp.Or(c.proposal(), c.announcement()))
}

// colourOf returns the colour that e names. If e is nil, it returns the colour with which the case was opened.
func (c *caseState) colourOf(e *event) plan.Colour {
	name := c.Colour
	if e != nil {
		name = e.Attrs["colour"]
	}
	// c.plan is the emergency plan that governs the case. It defines the colours and their levels.
	colour, _ := c.plan.Colour(name)
	return colour
}

// nextAnnouncement returns the kind of announcement that would follow from the proposal. Proposing the colour in force
// means proposing to clear the warning. If an issued warning has no proposal, the result defaults to warningRaised.
func (c *caseState) nextAnnouncement() string {
	// A lower Level is more severe.
	switch current, next := c.colour().Level, c.nextColour().Level; {
	case c.announcement() == nil:
		return warningIssued
	case next < current || c.proposal() == nil:
		return warningRaised
	case next > current:
		return warningLowered
	}
	return warningCleared
}

// refuseWarning returns a refusal if e breaks a rule on announcing or confirming a warning or period, and otherwise
// nil. A lower Level is more severe.
//
// A confirmation or reminder holds the ID of the announcement that it refers to in Attrs["event"]. A confirmation with
// a nonempty To is recorded on behalf of those receivers, and its DecidedBy names the person who actually confirmed.
func (c *caseState) refuseWarning(e *event) *Refusal {
	if !c.Kind.isBroadcast() { // neither a warning nor a period
		return nil
	}
	announced := c.announcement()
	switch {
	case announced == nil &&
		oneOf(e.What, warningRaised, warningLowered, warningCleared, confirmed, Reminded, TaskAdded):
		return c.refuseUntil(warningIssued)
	case announced != nil && oneOf(e.What, warningIssued, Dismissed):
		return refusal("已经发布了", "it has been issued")
	case e.What == warningRaised && c.colourOf(e).Level >= c.colour().Level,
		e.What == warningLowered && c.colourOf(e).Level <= c.colour().Level:
		return refusal("升级要更高的颜色，降级要更低的", "raising takes a graver colour, lowering a milder one")
	case e.What == confirmed && e.Attrs["event"] != announced.id():
		return refusal("预警刚有变化，请再看一遍", "it has changed: read it again")
	case e.What == confirmed && len(e.To) > 0 && e.DecidedBy == "":
		return refusal("代为确认要写明对方是谁", "to confirm for others, state who gave their word")
	// e.Who is the person who entered the event. e.Unit is that person's unit, an organisation that this site looks
	// after, or "" for the site's own staff.
	case e.What == confirmed && len(e.To) == 0 && c.hasConfirmed(e.Who, e.Unit):
		return alreadyDone()
	}
	return nil
}

// confirmation returns the event that confirms the last announcement for a unit, or nil. If unit is "", the
// confirmation is that of the site itself.
func (c *caseState) confirmation(unit string) *event {
	a := c.announcement()
	return c.lastMatching(func(e *event) bool {
		if e.What != confirmed {
			return false
		}
		// Either the unit or site confirmed by itself, or the confirmation was recorded on its behalf. e.origin is the
		// site that recorded the event. c.localSite is this site, and c.Site is the site that opened the case.
		own := e.Unit == unit && e.origin() == c.localSite && len(e.To) == 0
		applies := own || oneOf(receiverKey{site: c.localSite, unit: unit}, c.addresseesOf(e)...)
		return applies && e.Attrs["event"] == a.id()
	})
}

// ConfirmClock is the ID of the deadline for confirming an announcement.
const ConfirmClock = "confirm"

// confirmationClocks returns the clock (deadline) by which a unit must confirm the announcement. If unit is "", the
// deadline is that of this site. The result is empty if no confirmation is outstanding.
func (c *caseState) confirmationClocks(unit string) []clock {
	a := c.announcement()
	if a == nil || c.closingEvent() != nil || !c.isAddressedTo(c.localSite) {
		return nil
	}
	isIssuer := unit == "" && c.localSite == c.Site
	if isIssuer || c.confirmation(unit) != nil {
		return nil
	}
	// The plan's delay before a reminder is the time allowed to confirm.
	within := c.plan.Warning.Remind
	// Obligation names the required action, as a Word: a term in Chinese (ZH) and English (EN). After is the kind of
	// event that started the clock. c.dueAfter adds the allowed time according to the working calendar.
	deadline := c.newClock(eval.Clock{
		ID:         ConfirmClock,
		Obligation: plan.Word(c.localize("event", confirmed)),
		After:      a.What,
		Start:      a.At,
		Due:        c.dueAfter(a.At, within),
		// Open lists the receivers for which the deadline is still outstanding. It holds one unnamed receiver, because
		// a deadline with an empty list would count as met.
		Open: []string{""},
	})
	deadline.Within = localizeSpan(c.plan, within)
	return []clock{deadline}
}

// warningChains returns the approval chain of the proposed change to the warning. If no change is proposed, it returns
// the chain of the last announcement. An approval chain is the sequence of approvals that the emergency plan requires.
// The result has at most one element.
func (c *caseState) warningChains() []chain {
	announcements := c.all(warningIssued, warningRaised, warningLowered, warningCleared)
	what := c.nextAnnouncement()
	colour := c.nextColour()
	// Without a proposal, show the chain that led to the last announcement. Remove that announcement from the list, so
	// that the list ends with the one before it.
	if n := len(announcements); n > 0 && c.proposal() == nil {
		what = announcements[n-1].What
		announcements = announcements[:n-1]
	}
	// Only steps taken after the previous announcement count. The more severe of the old and new colours selects the
	// chain.
	var previousAnnouncement *event
	level, facts := colour.Level, c.facts()
	if n := len(announcements); n > 0 {
		previousAnnouncement = announcements[n-1]
		level = min(level, c.colourOf(previousAnnouncement).Level)
	}
	for i, rule := range c.plan.Warning.Chains {
		// Facts are the inputs that the plan asks for about a case. A fact without a value counts as false.
		isUnmet := func(cond plan.Cond) bool { return !cond.Holds(cmp.Or(facts[cond.Key], "false")) }
		if !oneOf(level, rule.Levels...) || slices.ContainsFunc(rule.If, isUnmet) {
			continue
		}
		ch := chain{
			Chain:   &c.plan.Warning.Chains[i],
			subject: c.localize("event", what), // the announcement that the chain approves
			attrs:   map[string]string{"colour": colour.EN},
		}
		for _, s := range rule.Steps {
			// The plan describes the chain only for issuing a warning. To raise, lower or clear the warning, the
			// issuing step is replaced by that event.
			if s.Event.EN == warningIssued {
				s.Event = plan.Word(ch.subject)
			}
			ch.steps = append(ch.steps, s)
			// stepEvents holds, for each step, the event that completed it, or nil.
			ch.stepEvents = append(ch.stepEvents,
				c.lastMatching(func(e *event) bool { return e.What == s.Event.EN && follows(e, previousAnnouncement) }))
		}
		return []chain{ch}
	}
	return nil
}

// issuer returns the role that announces the next colour.
func (c *caseState) issuer() string {
	for _, ch := range c.warningChains() {
		for _, s := range ch.steps {
			if isAnnouncement(s.Event.EN) {
				return s.Who
			}
		}
	}
	return ""
}

// warningEntries lists the actions that the caller can record on a warning or period at this site. Each action is
// returned as a prefilled Entry.
func (c *caseState) warningEntries(who Caller) (list []Entry) {
	if c.isReceivedNotice() {
		return []Entry{{What: closed}, {What: Dismissed}}
	}
	a := c.announcement()
	if a == nil {
		if len(c.warningChains()) == 0 {
			list = append(list, Entry{What: warningIssued})
		}
		// Offer the assessment only if no verification was asked for. If one was, caseState.offers already offers the
		// assessment, with a prompt for its result.
		if c.first(verificationRequested) == nil {
			list = append(list, Entry{What: assessed})
		}
		return append(list, Entry{What: Dismissed})
	}
	// Callers must confirm if they belong to a site below the issuer, or to a unit (Staff is false).
	mustConfirm := c.tree.Above(c.Site, c.localSite) || !who.Staff
	if mustConfirm && !c.hasConfirmed(who.Person, c.unitOf(who)) {
		list = append(list, Entry{What: confirmed, Attrs: map[string]string{"event": a.id()}})
	}
	if !who.Staff {
		return list
	}
	list = append(list, Entry{What: Reminded})
	// Only the issuing site and the sites above it may change the warning. Contains(a, b) reports whether site b is a
	// or lies below a.
	if !c.tree.Contains(c.localSite, c.Site) {
		return list
	}
	list = append(list, Entry{What: warningProposed}, Entry{What: warningCleared}, Entry{What: closed})
	for _, colour := range c.plan.Warning.Colours {
		// Offer the colours that are one level more or less severe than the current one.
		var what string
		switch current := c.colour().Level; colour.Level {
		case current - 1:
			what = warningRaised
		case current + 1:
			what = warningLowered
		default:
			continue
		}
		// A pending proposal in the same direction supplies the colour instead.
		if c.proposal() != nil && what == c.nextAnnouncement() {
			colour = c.nextColour()
		}
		list = append(list, Entry{What: what, Attrs: map[string]string{"colour": colour.EN}})
	}
	return list
}

// isAddressedTo reports whether a warning or period is for a site. Sites on the path to a target are included.
func (c *caseState) isAddressedTo(site identity.Site) bool {
	if !c.tree.Contains(c.Site, site) {
		return false
	}
	isAboveOrBelow := func(target identity.Site) bool {
		return c.tree.Contains(target, site) || c.tree.Contains(site, target)
	}
	return len(c.Targets) == 0 || slices.ContainsFunc(c.Targets, isAboveOrBelow)
}

// isShownAt reports whether a site shows the case at all. That is so if the case is addressed to the site. It is also
// so if the site relays, or once relayed, the data of the site that opened the case.
func (c *caseState) isShownAt(site identity.Site) bool {
	return c.tree.EverCarried(site, c.Site) || c.isAddressedTo(site)
}

// receiverKey identifies a site, or a unit of it.
type receiverKey struct {
	site identity.Site
	unit string
}

// addresseesOf returns the receivers that a confirmation or reminder names in e.To. They are sites below the site at
// which e was recorded, or units of that site.
func (c *caseState) addresseesOf(e *event) (list []receiverKey) {
	for _, to := range e.To {
		// An element of To may be the ID of a unit or the code of a site. It is always listed as a unit, and also as a
		// site if it names one below.
		list = append(list, receiverKey{site: e.origin(), unit: to})
		if c.wasAbove(e.origin(), identity.Site(to)) {
			list = append(list, receiverKey{site: identity.Site(to)})
		}
	}
	return list
}

// receivers returns the status of the last announcement at the given sites, and at all sites and units that have
// reported its delivery or answered it.
func (c *caseState) receivers(sites []identity.Site) (list []Receiver) {
	announced := c.announcement()
	if announced == nil {
		return nil
	}
	byKey := map[receiverKey]*Receiver{}
	add := func(site identity.Site, u Unit, at time.Time) {
		isIssuer := site == c.Site && u.ID == ""
		if c.isAddressedTo(site) && !isIssuer {
			byKey[receiverKey{site: site, unit: u.ID}] = &Receiver{Site: site, Unit: u, Delivered: at}
		}
	}
	for _, site := range sites {
		add(site, Unit{}, time.Time{})
	}
	// With a delivered event, a site reports that the announcement has reached it and the units in e.Units.
	for _, e := range c.all(delivered) {
		if e.Attrs["event"] == announced.id() {
			add(e.origin(), Unit{}, e.At)
			for _, u := range e.Units {
				add(e.origin(), u, e.At)
			}
		}
	}
	for _, e := range c.all(confirmed, Reminded, TaskDone, TaskReopened) {
		affected := c.addresseesOf(e)
		sender := receiverKey{site: e.origin(), unit: e.Unit}
		isForOtherAnnouncement := oneOf(e.What, confirmed, Reminded) && e.Attrs["event"] != announced.id()
		if isForOtherAnnouncement {
			continue
		}
		// If the event names no receivers, a reminder applies to all of them, and any other event to its sender.
		switch namesNoReceivers := len(affected) == 0; {
		case namesNoReceivers && e.What == Reminded:
			affected = slices.Collect(maps.Keys(byKey))
		case namesNoReceivers:
			affected = append(affected, sender)
			if byKey[sender] == nil { // a unit that the directory does not have
				add(sender.site, Unit{ID: sender.unit, Name: sender.unit}, e.At)
			}
		}
		for _, key := range affected {
			// An event counts only for receivers at the site that recorded it, or at a site that is or once was below
			// it.
			if r := byKey[key]; r != nil && c.tree.EverCarried(e.origin(), key.site) {
				r.apply(e)
			}
		}
	}
	for _, r := range byKey {
		list = append(list, *r)
	}
	slices.SortFunc(list, func(a, b Receiver) int {
		return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Unit.ID, b.Unit.ID))
	})
	return list
}

// remindersShown bounds the reminders listed per receiver, because a single event can remind thousands.
const remindersShown = 20

// apply updates the receiver's status with a confirmation, a reminder or a change to a task.
func (r *Receiver) apply(e *event) {
	switch {
	case oneOf(e.What, TaskDone, TaskReopened):
		r.Done = slices.DeleteFunc(r.Done, func(id string) bool { return id == e.Attrs["task"] })
		if e.What == TaskDone {
			r.Done = append(r.Done, e.Attrs["task"])
		}
	// Reminders and confirmations after the first confirmation are ignored.
	case !r.Confirmed.IsZero():
		return
	case e.What == Reminded:
		dropped := max(0, len(r.Reminded)+1-remindersShown)
		r.Reminded = append(r.Reminded[dropped:], e.At)
	// The confirmation was recorded on behalf of another person, whom DecidedBy names.
	case e.DecidedBy != "":
		r.Confirmed = e.At
		r.Who = e.DecidedBy
		r.Via = cmp.Or(e.Attrs["via"], byPhone)
	default:
		r.Confirmed = e.At
		r.Who = cmp.Or(e.Who.FullName, e.Who.Name)
	}
}

// Addressee is a recipient of a notice: a person in the directory, an account, or both.
type Addressee struct {
	ID, Account string
	Name, Unit  string
}

// code returns the name by which a confirmation by telephone refers to the person. No site code or unit ID begins with
// "@".
func (a Addressee) code() string { return "@" + cmp.Or(a.ID, a.Account) }

// Confirmation records whether one person has confirmed the last announcement. Unit is the name of the person's unit,
// or "" for the site's own staff. Via is the means of confirmation, such as the telephone, or "" if the person
// confirmed on this platform.
type Confirmation struct {
	// Code is the value to put in Entry.To when recording this person's confirmation by telephone.
	Code      string    `json:"code" doc:"for to of a confirmation by telephone"`
	Name      string    `json:"name"`
	Unit      string    `json:"unit,omitempty" doc:"its name; absent: the site's staff"`
	Confirmed time.Time `json:"confirmed,omitzero"`
	Via       string    `json:"via,omitempty" doc:"absent: on the platform"`

	person Addressee
}

// ownConfirmations returns the confirmations of the last announcement that were entered at this site.
func (c *caseState) ownConfirmations() []*event {
	id := c.announcement().id()
	return slices.DeleteFunc(c.all(confirmed), func(e *event) bool {
		return e.origin() != c.localSite || e.Attrs["event"] != id
	})
}

// hasConfirmed reports whether a person has confirmed the last announcement for a unit, or for the site if unit is "".
func (c *caseState) hasConfirmed(who Person, unit string) bool {
	id := c.announcement().id()
	return c.lastMatching(func(e *event) bool {
		return e.What == confirmed && e.Who.Name == who.Name && e.Unit == unit && len(e.To) == 0 &&
			e.origin() == c.localSite && e.Attrs["event"] == id
	}) != nil
}

// confirmations lists the people who were notified of the last announcement at this site, and any others who have
// confirmed it here.
func (c *caseState) confirmations() (list []Confirmation) {
	announced := c.announcement()
	if announced == nil || c.noticeRecipients == nil {
		return nil
	}
	// Notices are keyed by case number, kind and event ID. The announcement was sent in a notice of the kind "news". If
	// the recipients of that notice cannot be read, the people who have confirmed are still shown.
	people, _ := c.noticeRecipients(c.noticeKey("news/" + announced.id()))
	byCode := map[string]int{}
	byAccount := map[string]int{}
	// add lists a person unless they are listed already, and returns their index in list. byCode and byAccount hold
	// these indexes.
	add := func(addressee Addressee) int {
		if _, seen := byCode[addressee.code()]; !seen {
			byCode[addressee.code()] = len(list)
			list = append(list, Confirmation{
				Code:   addressee.code(),
				Name:   addressee.Name,
				Unit:   addressee.Unit,
				person: addressee,
			})
		}
		if addressee.Account != "" {
			byAccount[addressee.Account] = byCode[addressee.code()]
		}
		return byCode[addressee.code()]
	}
	for _, p := range people {
		add(p)
	}
	markConfirmed := func(i int, at time.Time, via string) {
		if list[i].Confirmed.IsZero() {
			list[i].Confirmed = at
			list[i].Via = via
		}
	}
	units := c.directory.Units(c.localSite)
	for _, e := range c.ownConfirmations() {
		for _, to := range e.To {
			if i, ok := byCode[to]; ok {
				markConfirmed(i, e.At, cmp.Or(e.Attrs["via"], byPhone))
			}
		}
		if len(e.To) == 0 {
			i, ok := byAccount[e.Who.Name]
			if !ok {
				unit, _ := findUnit(units, e.Unit)
				i = add(Addressee{Account: e.Who.Name, Name: cmp.Or(e.Who.FullName, e.Who.Name), Unit: unit.Name})
			}
			markConfirmed(i, e.At, "")
		}
	}
	return list
}

// unconfirmedPeople returns the people who were notified and have not confirmed.
func (c *caseState) unconfirmedPeople() (list []Addressee) {
	for _, p := range c.confirmations() {
		if p.Confirmed.IsZero() {
			list = append(list, p.person)
		}
	}
	return list
}

// SourceNotice marks a warning that records a notice (通报) which the site has received. Such a warning is never issued,
// so no site below sees it. The sites above see its title and timeline. Its text and its entries stay at the site.
const SourceNotice = "notice"

// OpenNoticesMax limits the received notices that are open at a site.
const OpenNoticesMax = 200

// closedNoticeLifetime is how long a closed notice still takes the results of sites that return, and a new reply.
const closedNoticeLifetime = 30 * 24 * time.Hour

// IsFinalNotice reports whether a notice has been closed for so long that its record takes nothing more.
func (r *Row) IsFinalNotice() bool {
	return !r.Closed.IsZero() && time.Since(r.Closed) >= closedNoticeLifetime
}

// replyJobKey marks the event that records the signed reply to a notice.
const replyJobKey = "reply"

func (h *caseHeader) isReceivedNotice() bool {
	return h.Kind == KindWarning && h.Source == SourceNotice
}

// NoticeChange is written to the record of a received notice as a whole, or not at all.
type NoticeChange struct {
	// Decision is a line for the timeline, and may be empty.
	Decision string
	File     *Upload
	// IsReply says that File is the signed reply.
	IsReply bool
	// Entries are opaque to this package. Each must fit into an event.
	Entries []json.RawMessage
}

// OpenNotice opens the record of a received notice, whose text is first.File. It returns the number of the record, which
// is that of an earlier one if the same text is still open. due may be zero.
func (e *Engine) OpenNotice(
	ctx context.Context, who Caller, title string, due time.Time, first NoticeChange,
) (number string, err error) {
	if !who.Staff {
		return "", staffOnly()
	}
	edition := e.Plans.InForce()
	header := &caseHeader{
		Kind: KindWarning, Source: SourceNotice, Site: e.Log.Site, Plan: edition.Digest,
		Opened: time.Now().In(edition.Zone), Title: fmt.Sprintf("%.*s", titleMax, e.Mask(title)), Until: due,
	}
	var known string
	err = e.write(ctx, opened, func() (*change, error) {
		// The claim comes first, because it conflicts with any case that another node opens meanwhile.
		next, claim, err := e.nextNumber(ctx, header.Opened)
		if err != nil {
			return nil, err
		}
		if known, err = e.findOpenNotice(ctx, sm3Of(first.File.Content)); err != nil || known != "" {
			return nil, cmp.Or(err, ErrDuplicate)
		}
		number = next
		ch := &change{caseState: e.newCaseState(number, header, edition, nil)}
		ch.add(&event{What: opened, At: header.Opened, Who: who.Person})
		err = e.addNoticeChange(ch, who, first)
		ch.extraLogEntries = append(ch.extraLogEntries, claim)
		return ch, err
	})
	if known != "" {
		return known, nil
	}
	return number, err
}

// findOpenNotice returns the number of the open notice with a text, or "" if there is room for a new one.
func (e *Engine) findOpenNotice(ctx context.Context, digest string) (string, error) {
	rows, err := e.ListOpenNotices(ctx)
	if err != nil {
		return "", err
	}
	for i := range rows {
		c, err := e.load(ctx, systemCaller, rows[i].Number)
		if err != nil {
			return "", err
		}
		if text := c.first(fileAdded); text != nil && text.Attrs["sm3"] == digest {
			return rows[i].Number, nil
		}
	}
	if len(rows) >= OpenNoticesMax {
		return "", invalidf("a site has at most %d open notices: close those that have been answered", OpenNoticesMax)
	}
	return "", nil
}

// ListOpenNotices returns the received notices that are open at this site, the newest first.
func (e *Engine) ListOpenNotices(ctx context.Context) (list []Row, err error) {
	err = e.Each(ctx, systemCaller, Filter{Kind: KindWarning, State: "open"}, func(r *Row) bool {
		if r.Source == SourceNotice && r.Site == e.Log.Site {
			list = append(list, *r)
		}
		return true
	})
	return list, err
}

// ListFollowedNotices returns the open notices of this site, and then the closed ones that are not final.
func (e *Engine) ListFollowedNotices(ctx context.Context) ([]Row, error) {
	open, err := e.ListOpenNotices(ctx)
	if err != nil {
		return nil, err
	}
	recent, err := e.ListClosedNotices(ctx)
	return append(open, recent...), err
}

// ListClosedNotices returns the closed notices of this site that are not final.
func (e *Engine) ListClosedNotices(ctx context.Context) ([]Row, error) {
	return e.ListRecentlyClosed(ctx, func(r *Row) bool {
		return r.Kind == KindWarning && r.Source == SourceNotice && !r.IsFinalNotice()
	})
}

func (e *Engine) addNoticeChange(ch *change, who Caller, in NoticeChange) error {
	if in.Decision != "" {
		ev, err := ch.admit(who, Entry{What: Decided, Text: in.Decision})
		if err != nil {
			return err
		}
		ch.add(ev)
	}
	// Earlier releases keep an event of this kind at the site too, and do not show it.
	for _, body := range in.Entries {
		ev := &event{What: notified, NoticeEntry: body}
		if in.IsReply {
			ev.JobKey = replyJobKey
		}
		if r := ch.refuseExcess(ev); r != nil {
			return r
		}
		ch.add(ev)
	}
	if in.File == nil {
		return nil
	}
	f, err := in.File.check()
	if err != nil {
		return err
	}
	return e.addFile(ch, who, *in.File, f)
}

// ChangeNotice adds to the record of a received notice. A closed one takes no decision.
func (e *Engine) ChangeNotice(ctx context.Context, who Caller, number string, in NoticeChange) error {
	action := Noted
	switch {
	case in.Decision != "":
		action = Decided
	case in.File != nil:
		action = fileAdded
	}
	return e.write(ctx, action, func() (*change, error) {
		c, err := e.loadNotice(ctx, who, number)
		if err != nil {
			return nil, err
		}
		row := Row{Closed: c.closingEvent().time()}
		if row.IsFinalNotice() {
			return nil, readOnly()
		}
		ch := &change{caseState: c, addsReply: in.IsReply}
		return ch, e.addNoticeChange(ch, who, in)
	})
}

func (e *Engine) loadNotice(ctx context.Context, who Caller, number string) (*caseState, error) {
	if !who.Staff {
		return nil, staffOnly()
	}
	c, err := e.load(ctx, who, number)
	switch {
	case err != nil:
		return nil, err
	case !c.isReceivedNotice():
		return nil, fmt.Errorf("%w: %s is no received notice", ErrUnknown, number)
	case c.Site != c.localSite:
		return nil, fmt.Errorf("%w: only %s keeps the record of the notice %s", ErrUnknown, c.Site, number)
	}
	return c, nil
}

// ReadNotice returns a notice that this site has received, with its entries in order. The caller must not modify them.
func (e *Engine) ReadNotice(ctx context.Context, who Caller, number string) (Row, []json.RawMessage, error) {
	c, err := e.loadNotice(ctx, who, number)
	if err != nil {
		return Row{}, nil, err
	}
	var entries []json.RawMessage
	for _, ev := range c.all(notified) {
		if ev.NoticeEntry != nil {
			entries = append(entries, ev.NoticeEntry)
		}
	}
	return c.row(nil /* clocks */), entries, nil
}
