package cases

import (
	"cmp"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// openingEvent returns the event that opened the case, or an empty event if there is none.
//
// A case consists of events, whose kind is in the field What. c.first and c.last return the first and the last event of
// any of the given kinds, or nil. The time of a nil event is zero.
func (c *caseState) openingEvent() *event { return cmp.Or(c.first(opened), &event{}) }

// level returns the case's severity level under its emergency plan, the procedure by which the case is handled. One
// kind of case, a warning, is issued with a colour such as red or orange, and the plan maps that colour to a level. Any
// other case has no level until an event has assigned one.
func (c *caseState) level() Level {
	switch {
	case c.Kind == KindWarning:
		return levelOf(c.plan, c.colour().Level)
	case c.lastLevelDecision() == nil:
		return Level{}
	}
	return levelOf(c.plan, c.evaluated.Level)
}

// row returns the case's entry in a list. clocks are the case's deadlines. A Word is a text in Chinese and English.
//
// A case is an incident, a ticket, a warning or a period. A ticket asks a unit (a monitored organization) to fix a
// problem. A period is an exercise or a time of heightened protection, and Mode tells the two apart.
func (c *caseState) row(clocks []clock) Row {
	class, _ := c.plan.Class(c.evalCase.Facts["class"])
	r := Row{
		Number:         c.number,
		Kind:           c.Kind,
		Title:          c.Title,
		Site:           c.Site,
		Unit:           c.Unit,
		Address:        c.Address,
		Source:         c.Source,
		Drill:          c.Drill,
		Class:          Word(class.Word),
		ParentClass:    Word(class.Group),
		ClassCode:      class.NationalCode(),
		Level:          c.level(),
		Severity:       c.Severity,
		Mode:           c.Mode,
		From:           c.From,
		Until:          c.Until,
		Occurred:       c.first(occurred, discovered).time(),
		Opened:         c.Opened,
		Sent:           c.first(noticeSent, warningIssued).time(),
		Closed:         c.closingEvent().time(),
		Answered:       c.first(verified, graded, fixed, retestAsked).time(),
		ReportingStats: c.reportingStats(clocks),
		Delivery:       c.deliveryStatus(),
		Incident:       c.Incident,
		CampaignHosts:  c.listCampaignHosts(),
	}
	for _, e := range c.events {
		// e.act is the log record that stores the event. Events that stay local to this site, such as drafts, do not
		// count as changes.
		if e.act.Case.Topic != topicLocal {
			r.Changed = timeutil.Later(r.Changed, e.act.At)
		}
		// Answered is the time of the first reaction to the case: its verification, the assignment of a level (graded),
		// a fix or a retest request. In a ticket, any event that a unit's user has entered (e.Unit is set) counts too.
		if e.Unit != "" && c.Kind == KindTicket {
			r.Answered = timeutil.Earlier(r.Answered, e.At)
		}
	}
	// Collect the addresses and assets from the case itself and from each step (hop) of the attack. hop.Group is the ID
	// of the alert group from which a step was taken, if any.
	r.addEndpoints(Hop{Target: c.Address, Asset: c.Asset.Name})
	for _, hop := range c.attackPath() {
		r.addEndpoints(hop)
		if hop.Group != "" {
			r.Groups = append(r.Groups, hop.Group)
		}
	}
	switch c.Kind {
	case KindWarning:
		r.Colour = Word(c.colour().Word)
		r.Active = !r.Sent.IsZero() && r.Closed.IsZero()
	case KindPeriod:
		r.Sent = c.Opened
		// Until is the period's last day, so the period ends one day later.
		r.Active = r.Closed.IsZero() && !c.now.Before(c.From) && c.now.Before(c.Until.AddDate(0, 0, 1))
	}
	// stage.Now marks the current stage. A closed case has none, and shows how it ended instead.
	for _, stage := range c.stages() {
		if stage.Now {
			r.Stage = stage.Name
		}
	}
	switch end := c.closingEvent(); {
	case end == nil && r.Stage.EN == "closing":
		// The stage's own name would read as if the case were closed.
		r.Stage.ZH = "待办结"
	case end == nil:
		// The case is still open, so it keeps its current stage.
	case end.What == Dismissed:
		r.Outcome, r.Stage = end.Attrs["outcome"], c.localize("outcome", end.Attrs["outcome"])
	case end.What == warningCleared:
		r.Stage = Word{"已解除", "cleared"}
	default:
		r.Stage = Word{"已办结", "closed"}
	}
	for _, deadline := range clocks {
		// A Late deadline was met after it had passed. An Overdue one has passed and is still not met.
		if oneOf(deadline.State, Late, Overdue) {
			r.Late++
		}
		if !deadline.isOpen() || deadline.Optional {
			continue
		}
		if r.NextDeadline == nil {
			r.NextDeadline = new(deadline.Clock)
		}
		if r.NextReport == nil && deadline.Via != (Word{}) {
			r.NextReport = new(deadline.Clock)
		}
	}
	return r
}

// stages returns the case's stages, which are the same under every emergency plan. Each stage has the time at which it
// was completed, if any. The current stage is the one after the last completed stage.
func (c *caseState) stages() (list []Phase) {
	add := func(zh, en string, at time.Time) { list = append(list, Phase{Name: Word{zh, en}, At: at}) }
	switch c.Kind {
	case KindIncident:
		add("发现", "discovery", c.first(discovered, opened).time())
		add("核实", "verification", c.first(verified, graded).time())
		add("上报", "report", c.firstReport())
		add("响应", "response", c.first(responseStarted).time())
		// Disposal is the hands-on work of dealing with the incident.
		add("处置", "disposal", c.last(disposed).time())
		add("结束", "end", c.last(responseEnded).time())
		add("总结", "review", c.last(reviewFinished).time())
		add("归档", "archive", c.first(closed).time())
	case KindTicket:
		retestRequest := c.last(retestAsked)
		// A retest request completes the fix stage, unless a failed retest has followed it.
		if !c.awaitsRetest() && c.retestPassed() == nil {
			retestRequest = nil
		}
		add("发现", "discovery", c.first(discovered, opened).time())
		add("通知", "notice", c.first(noticeSent).time())
		noticeStage := &list[len(list)-1]
		noticeStage.Missed = c.deliveryStatus().Missed()
		add("整改", "fix", cmp.Or(retestRequest, c.retestPassed()).time())
		add("复测", "retest", c.retestPassed().time())
		add("办结", "closing", c.first(closed).time())
	case KindWarning:
		if c.isReceivedNotice() {
			add("排查", "search", c.first(Decided).time())
			add("反馈", "reply", c.lastMatching(func(e *event) bool { return e.JobKey == replyJobKey }).time())
			add("办结", "closing", c.closingEvent().time())
			break
		}
		add("拟稿", "draft", c.first(warningProposed, warningIssued).time())
		add("审批", "approval", c.first(warningIssued).time())
		add("生效", "in force", c.closingEvent().time())
	case KindPeriod:
		add("准备", "preparation", c.zeroIfFuture(c.From))
		add("进行", "in force", c.zeroIfFuture(c.Until.AddDate(0, 0, 1)))
		add("总结", "review", c.closingEvent().time())
	}
	// Find the stage after the last one that has a time, and mark it as current.
	current := len(list)
	for current > 0 && list[current-1].At.IsZero() {
		current--
	}
	if current < len(list) && c.closingEvent() == nil {
		list[current].Now = true
	}
	return list
}

// firstReport returns when an office (a government body, as opposed to a unit) first reported the incident after it was
// verified.
func (c *caseState) firstReport() time.Time {
	grading := c.first(verified, graded)
	for _, e := range c.all(reported) {
		if grading != nil && follows(e, grading) && c.isOffice(e.By) {
			return e.At
		}
	}
	return time.Time{}
}

func (c *caseState) zeroIfFuture(t time.Time) time.Time {
	if t.After(c.now) {
		return time.Time{}
	}
	return t
}

// hopsMax bounds an attack path.
const hopsMax = 200

// attackPath returns the steps of the attack in order. An alert group that is added again replaces its earlier step
// with the newer count.
func (c *caseState) attackPath() (hops []Hop) {
	for _, e := range c.all(AlertsAdded, HopAdded) {
		hop := Hop{At: e.At, Source: e.Attrs["source"], Target: e.Attrs["target"], Description: e.Text}
		// An event that adds an alert group carries a complete step. Other events describe a step in their attributes.
		if e.Hop != nil {
			hop = *e.Hop
			hops = slices.DeleteFunc(hops, func(h Hop) bool { return h.Group == hop.Group })
		}
		if len(hops) < hopsMax {
			hops = append(hops, hop)
		}
	}
	slices.SortStableFunc(hops, func(a, b Hop) int { return a.At.Compare(b.At) })
	return hops
}

// members returns the people who have joined the case and have not left it.
func (c *caseState) members() (list []Member) {
	for _, e := range c.all(MemberJoined, MemberLeft) {
		list = slices.DeleteFunc(list, func(m Member) bool { return m.Name == e.Attrs["name"] })
		if e.What == MemberJoined {
			list = append(list, Member{
				Name:   e.Attrs["name"],
				Duty:   e.Attrs["duty"],
				Office: e.Attrs["office"],
				Phone:  e.Attrs["phone"],
			})
		}
	}
	return list
}

// canRead reports whether the caller may read an event. Staff, who work at the site's security centre, may read all
// events. A unit's user may read the unit's own events, and announcements, which issue, recolour or clear a warning.
//
// In a ticket, the user may also read all other events except delivery statuses and notified events. A notified event
// records that the program has sent an automatic message, whereas noticeSent is the step of sending the ticket itself.
func (c *caseState) canRead(who Caller, e *event) bool {
	if who.Staff || isAnnouncement(e.What) {
		return true
	}
	if c.Kind == KindTicket && e.What != notified && e.Delivery == nil {
		return true
	}
	return e.origin() == c.localSite && e.Unit != "" && oneOf(e.Unit, who.Units...)
}

// objections finds the events that the emergency plan would have refused, and returns the refusals by event ID. Each
// event is checked against all earlier events. Such an event can exist because the site that accepted it had not yet
// received some of the earlier ones.
func (c *caseState) objections() map[string]*Refusal {
	// Registers, which are lists of records that a site must keep, are not checked. Neither is a case of a site above,
	// such as a warning: this site does not know the proposals that preceded its events. Contains(a, b) reports whether
	// site b is a or is below a.
	if c.Kind == KindRegister || !c.tree.Contains(c.localSite, c.Site) {
		return nil
	}
	found := map[string]*Refusal{}
	earlierState := c.evalCase
	for i, e := range c.evalCase.Events {
		earlierState.Events = c.evalCase.Events[:i]
		if r := eval.Refuse(c.plan, c.calendar, earlierState, e); r != nil {
			found[e.ID] = c.fromPlanRefusal(r)
		}
	}
	return found
}

// deliveryKey identifies one delivery status of a ticket's notice. sent is the ID of the event that sent the notice.
type deliveryKey struct{ sent, state string }

// timeline returns one line for each event that is shown to the caller. tasks supplies the descriptions of the tasks to
// which events refer.
func (c *caseState) timeline(who Caller, tasks []task) []Line {
	lines := []Line{}
	objections := c.objections()
	lastStatus := deliveryKey{}
	for _, e := range c.events {
		// In a warning or period, each receiver's confirmations and tasks are shown in the list of receivers instead.
		shownWithReceivers := c.Kind.isBroadcast() && oneOf(e.What, confirmed, delivered, TaskDone, TaskReopened)
		// A notified event has a text only if its message was about a deadline.
		isBookkeeping := oneOf(e.What, drafted, verificationRequested) || (e.What == notified && e.Text == "")
		if shownWithReceivers || isBookkeeping || !c.canRead(who, e) {
			continue
		}
		l := Line{
			ID:        e.id(),
			At:        e.At,
			Entered:   e.act.At,
			Site:      e.origin(),
			Who:       e.Who,
			OfUnit:    e.Unit != "",
			What:      c.localize("event", e.What),
			By:        c.officeName(e.By),
			To:        c.officeNames(e.To),
			Attrs:     map[string]Word{},
			Text:      e.Text,
			DecidedBy: e.DecidedBy,
			Corrected: e.corrected,
			Objection: objections[e.id()],
			Unsigned:  e.act.Unsigned,
		}
		// A delivery status is shown only if it is final and differs from the previous one. deliveryTexts has a text
		// only for the final states, so l.What is empty for the others.
		if e.Delivery != nil {
			status := deliveryKey{sent: e.Attrs["event"], state: e.Delivery.State}
			l.What = deliveryTexts[status.state]
			l.Text = ""
			if l.What == (Word{}) || status == lastStatus {
				continue
			}
			lastStatus = status
		}
		for key, v := range e.Attrs {
			l.Attrs[key] = localizeValue(c.plan, key, v)
		}
		// An event names its task either by ID, or by the procedure step that the task stands for.
		isEventsTask := func(t task) bool { return oneOf(t.ID, e.Attrs["task"], stepPrefix+e.Attrs["step"]) }
		if i := slices.IndexFunc(tasks, isEventsTask); i >= 0 {
			// A task's text in the plan may begin with a generic term for an office. Replace that term with the
			// office's actual name.
			l.Attrs["task"] = c.renameLeadingOffice(tasks[i].Description)
		}
		lines = append(lines, l)
	}
	return lines
}

// show returns the view of the case for the caller. sites lists this site and all below it.
func (c *caseState) show(who Caller, sites []identity.Site) View {
	clocks := c.allDeadlines()
	tasks := c.tasks(c.unitOf(who))
	v := View{
		Row:        c.row(clocks).redactFor(who),
		Now:        c.now,
		Asset:      c.Asset,
		Plan:       planNameOf(c.edition),
		Stages:     c.stages(),
		Timeline:   c.timeline(who, tasks),
		Files:      c.files(who),
		Indicators: c.Indicators,
		Offers:     c.offers(who),
	}
	for _, deadline := range c.clocksOf(who, clocks) {
		v.Clocks = append(v.Clocks, c.showClock(who, deadline))
	}
	if a := c.announcement(); a != nil {
		// Receivers should confirm a warning before the plan's reminder falls due.
		v.ConfirmBy = c.after(a.At, c.plan.Warning.Remind)
	}
	if c.Kind == KindPeriod || c.canRead(who, c.openingEvent()) {
		v.Text = c.openingEvent().Text
	}
	// A unit's user sees nothing further of an incident.
	if !who.Staff && c.Kind == KindIncident {
		return v
	}
	for _, t := range tasks {
		if t.Done.IsZero() {
			t.Offer = c.offer(who, t.entry)
		}
		t.Description = c.renameLeadingOffice(t.Description)
		v.Tasks = append(v.Tasks, t.Task)
	}
	v.Reports = c.reports(who)
	if who.Staff || c.Kind == KindTicket {
		v.Path = c.attackPath()
	}
	if who.Staff {
		c.addStaffDetails(who, &v, sites)
		v.Obligations = c.showObligations(who, clocks)
	}
	if c.isReceivedTicket() {
		c.showAsReceiver(who, &v)
	}
	return v
}

func (c *caseState) addStaffDetails(who Caller, v *View, sites []identity.Site) {
	v.Informant = c.openingEvent().Informant
	v.Facts = c.facts()
	if c.Kind == KindIncident {
		v.Assets = c.affectedAssets()
	}
	v.Members = c.members()
	v.Receivers = c.receivers(sites)
	v.InCharge = c.inCharge()
	v.Confirmations = c.confirmations()
	v.Vulnerabilities = c.vulnerabilities()
	// The seal is a digest that the closing site has stored in the closing event. checkSeal compares it with this
	// site's copy of the case.
	v.Seal = c.checkSeal()
	v.Summary = cmp.Or(c.last(Summarised), &event{}).Text
	for _, network := range c.attackers() {
		v.Attackers = append(v.Attackers, network.String())
	}
	v.Advice = advise(c.plan, c.levelTables(), v.Facts)
	v.DeliveryPreview = c.deliveryPreview
	if draft := c.last(PublicDrafted); draft != nil {
		approval := c.lastMatching(func(e *event) bool {
			return e.What == PublicCleared && e.Attrs["event"] == draft.id()
		})
		// The latest draft of the statement for the public needs one approval (PublicCleared). It is shown like a step
		// of an approval chain.
		step := c.showStep(who, plan.ApprovalStep{Event: plan.Word(c.localize("event", PublicCleared))}, approval)
		if approval == nil {
			step.Offer = c.offer(who, Entry{What: PublicCleared, Attrs: map[string]string{"event": draft.id()}})
		}
		v.Public = Public{Text: draft.Text, Who: draft.Who, Approval: &step}
	}
	// Approval chains (the approvals that an action needs, in order) and draft forms are shown only at the case's site
	// and above it.
	if !c.tree.Contains(c.localSite, c.Site) {
		return
	}
	for _, ch := range c.chains() {
		v.Chains = append(v.Chains, c.showChain(who, ch))
	}
	for _, f := range c.forms() {
		if c.closingEvent() == nil {
			v.Forms = append(v.Forms, c.showForm(who, f, v.Clocks))
		}
	}
}

// levelTables returns the plan's tables that map the facts of a case to a severity level.
func (c *caseState) levelTables() []plan.Table {
	if c.Kind == KindWarning {
		return c.plan.Warning.Tables
	}
	return c.plan.Levels.Tables
}

// redactFor removes from a row the details that a unit's user may not see. These are the delivery status, the addresses
// and the asset names. Except in a ticket, they also include the alert groups and the offices' compliance with their
// deadlines.
func (r Row) redactFor(who Caller) Row {
	if !who.Staff {
		r.Delivery = Delivery{}
		r.SourceIPs = nil
		r.TargetIPs = nil
		r.AssetNames = nil
		r.CampaignHosts = nil
	}
	if !who.Staff && r.Kind != KindTicket {
		r.ReportingStats = nil
		r.NextDeadline = nil
		r.NextReport = nil
		r.Late = 0
		r.Groups = nil
	}
	return r
}
