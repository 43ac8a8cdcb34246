package cases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/plan"
)

// job is an automatic action that a site must take for a case. A case is a log of events. The job counts as done once
// that log has an event from this site with the job's key.
type job struct {
	key string
	at  time.Time // zero: immediately

	checkDeliveryOf *event  // if set, check the delivery of this event's notice
	receipt         *event  // if set, add this event, which records that something was received
	notice          *Notice // if set, send this notice; if all three are nil, archive the case
}

// isDue reports whether a job that is scheduled for the time at should run. A forward jump of the system clock must not
// make a job due, so c.clockGuard discounts any jump since the case last changed. If the case changed after the jump,
// the new time applies.
func (c *caseState) isDue(at time.Time) bool {
	if at.After(c.now) {
		return false
	}
	var lastChanged time.Time
	// Unlike c.events, allEvents includes the duplicate, untrusted and over-quota events.
	for _, e := range c.allEvents {
		lastChanged = timeutil.Later(lastChanged, e.act.At)
	}
	return c.clockGuard.HasPassed(lastChanged, at)
}

// dueJobs returns the jobs that are due, and the next time at which the case changes without a new event. The type
// clock describes one deadline of the case. Throughout this file, c.localSite is this site, and c.Site is the site that
// owns the case.
func (c *caseState) dueJobs(deadlines []clock) (due []job, next time.Time) {
	wakeAt := func(t time.Time) {
		if t.After(c.now) {
			next = timeutil.Earlier(next, t)
		}
	}
	done := map[string]bool{}
	for _, e := range c.events {
		if e.JobKey != "" && e.origin() == c.localSite {
			done[e.JobKey] = true
		}
	}
	var all []job
	// A site shows the cases that are addressed to it, and those of the sites whose data it relays or once relayed.
	if c.isShownAt(c.localSite) {
		// handoverJobs announce a change of responsibility for an incident. forwardJobs pass reports and warnings on to
		// units, the monitored organisations. recordJobs announce and escalate the records that the site must keep.
		all = slices.Concat(c.newsJobs(), c.handoverJobs(), c.forwardJobs(done), c.deliveryJobs(done),
			c.deliveryCheckJobs(done), c.recordJobs(deadlines))
		for _, deadline := range deadlines {
			all = append(all, c.reminderJobs(deadline)...)
			// These are the first instants at which it is overdue.
			if deadline.isOpen() {
				wakeAt(deadline.limit().Add(time.Nanosecond))
			}
			wakeAt(deadline.NextReportDue.Add(time.Nanosecond))
		}
	}
	if closing := c.closingEvent(); closing != nil {
		// Cases with one number stay in the ledger, because their names depend on each other.
		if trimTag(c.number) == c.number {
			delay := archiveAfter
			if c.isReceivedNotice() {
				delay = closedNoticeLifetime
			}
			all = append(all, job{at: closing.act.At.Add(delay)}) // a job without an action archives the case
		}
	} else if c.Kind == KindPeriod || c.Kind == KindRegister {
		// A period (a time of heightened protection, or an exercise) and a register (a list of records that the site
		// must keep) are evaluated again each day.
		nextMidnight := plan.Midnight(c.now).AddDate(0, 0, 1)
		wakeAt(nextMidnight)
	}
	for _, j := range all {
		if done[j.key] {
			continue
		}
		wakeAt(j.at)
		if c.isDue(j.at) {
			due = append(due, j)
		}
	}
	return due, next
}

// noticeFor returns a notice for the holders of the given roles of the emergency plan. A role may stand for a unit (a
// monitored organisation) or for an office (a government body). A unit is notified directly. For any other role, or if
// no role is given, the notice goes to the officer on duty. For an office at this site, it also goes to the role's
// holders.
func (c *caseState) noticeFor(title Word, roles ...string) *Notice {
	n := &Notice{Title: title, ToDutyOfficer: len(roles) == 0}
	for _, role := range roles {
		switch {
		// A ticket to a whole site has no unit of the directory.
		case c.Incident != "" && !c.isOffice(role):
			n.ToDutyOfficer = true
		// The role is the ID of one of the case's units.
		case oneOf(role, c.evalCase.Units...):
			n.Units = append(n.Units, role)
		// The role stands for the unit that the case concerns, which only the owning site notifies.
		case c.isUnitRole(role) && c.Unit.ID != "" && c.localSite == c.Site:
			n.Units = []string{c.Unit.ID}
		case c.isOffice(role) && c.isRoleAt(role, c.localSite):
			n.Roles = append(n.Roles, role)
			n.ToDutyOfficer = true
		default:
			n.ToDutyOfficer = true
		}
	}
	return n
}

// newTicketNotice returns a notice to a ticket's unit, or to the duty officer if the ticket goes to a whole site.
func (c *caseState) newTicketNotice(title Word) *Notice {
	if c.Incident != "" {
		return &Notice{Title: title, ToDutyOfficer: true}
	}
	return &Notice{Title: title, Units: []string{c.Unit.ID}}
}

// reminderJobs returns the reminders for a deadline. deadline.derived is the deadline as computed from the emergency
// plan, and its From is the role that must act. That role is reminded when half of the time has passed. When the time
// is over, the leader on duty is notified too. The site one tier above tracks the same deadline, and notifies its own
// staff if the deadline passes there.
func (c *caseState) reminderJobs(deadline clock) (list []job) {
	// A depth is a tier in the tree of sites. Normally the tier of the responsible role must act. In a case of
	// KindPeriod each site has its own duties, so the site whose duties are shown (actingSite) must act instead.
	responsibleDepth := c.depthOf(deadline.derived.From)
	if c.Kind == KindPeriod {
		responsibleDepth = depth(c.actingSite())
	}
	// add schedules a notice and returns it, so that the caller can set further fields. The title names the deadline by
	// who must act, by which channel and what they must do, and ends with the Chinese or English text.
	add := func(keyPrefix string, at time.Time, zh, en string, roles ...string) *Notice {
		subjectZH := deadline.From.ZH + deadline.Via.ZH + deadline.What.ZH
		// skips empty parts
		subjectEN := strings.Join(strings.Fields(deadline.From.EN+" "+deadline.Via.EN+" "+deadline.What.EN), " ")
		n := c.noticeFor(Word{ZH: subjectZH + zh, EN: subjectEN + ": " + en}, roles...)
		n.IsDeadline = true
		list = append(list, job{
			key:    fmt.Sprintf("%s/%s/%s/%d", keyPrefix, deadline.ID, deadline.derived.From, at.Unix()),
			at:     at,
			notice: n,
		})
		return n
	}
	responsibleHere := responsibleDepth == depth(c.localSite)
	endsAt := deadline.limit()
	// NextReportDue is set if the plan asks for repeated progress reports. Rule.Again is the interval between them. For
	// an incident, the leader on duty is notified when two reports in a row are missed.
	if responsibleHere && !deadline.NextReportDue.IsZero() {
		add("again", deadline.NextReportDue, "：该续报了", "the next one is due", deadline.derived.From)
		if c.Kind == KindIncident {
			secondReportDue := c.after(deadline.NextReportDue, deadline.derived.Rule.Again)
			n := add("missed", secondReportDue, "：两次没有续报", "two in a row were missed")
			n.Leader = true
		}
	}
	// Skip deadlines that need no reminder. ConfirmClock is the deadline for confirming an announcement, and its
	// reminders come from deliveryJobs.
	if !deadline.isOpen() || deadline.Optional || deadline.State == Paused || deadline.ID == ConfirmClock {
		return list
	}
	// The plan names further roles to notify when the deadline arrives, or at its start if it has no due time.
	if responsibleHere && len(deadline.derived.EscalateTo) > 0 {
		n := add("tell", cmp.Or(deadline.Due, deadline.Start), "：按预案通知",
			"told as the plan says", deadline.derived.EscalateTo...)
		n.Urgent = true
	}
	if responsibleHere && deadline.State == Running && !deadline.Due.IsZero() {
		start := cmp.Or(deadline.Start, plan.Midnight(deadline.Due))
		halfway := deadline.Due.Add(-deadline.Due.Sub(start) / 2)
		dueText := c.formatMinute(deadline.Due)
		zh, en := "："+dueText+" 到期", "due "+dueText
		if deadline.Provisional {
			zh += "（暂定）"
			en += " (provisional)"
		}
		n := add("remind", cmp.Or(deadline.derived.Remind.At, halfway), zh, en, deadline.derived.From)
		n.TimeLeft = plan.HalfLeft
	}
	// A progress report has the reminders above.
	isRepeated := deadline.Due.IsZero() && !deadline.NextReportDue.IsZero()
	if responsibleHere && !endsAt.IsZero() && !isRepeated {
		n := add("due", endsAt.Add(time.Nanosecond), "：时间已到，还没有完成", "the time is over", deadline.derived.From)
		n.ToDutyOfficer = true
		n.Leader = true
		n.Urgent = c.Kind == KindIncident
		n.TimeLeft = plan.NoneLeft
		// During an emergency response, also notify the roles that the plan lists for emergencies.
		if c.isResponding() {
			n.Roles = append(n.Roles, c.noticeFor(n.Title, c.plan.Notify.Emergency...).Roles...)
		}
	}
	responsibleOneTierBelow := responsibleDepth == depth(c.localSite)+1
	if responsibleOneTierBelow && !deadline.Due.IsZero() && oneOf(c.Kind, KindIncident, KindTicket) {
		n := add("below", endsAt.Add(time.Nanosecond), "：下级超时，本级还没有收到",
			"overdue below, for all that is known here")
		n.Urgent = c.Kind == KindIncident
	}
	return list
}

// receiptFor returns an event which records that e was delivered to the given units, or to this site if units is nil.
func receiptFor(e *event, units []Unit) *event {
	return &event{What: delivered, Units: units, eventTexts: eventTexts{Attrs: map[string]string{"event": e.id()}}}
}

// newsJobs returns the notices to people at this site about the actions of others, and the receipts for those actions.
func (c *caseState) newsJobs() (list []job) {
	isOwnCase := c.localSite == c.Site
	isOwnTicket := isOwnCase && c.Kind == KindTicket
	isOpen := c.closingEvent() == nil
	isOfficeHere := func(role string) bool { return c.isOffice(role) && c.isRoleAt(role, c.localSite) }
	for _, e := range c.events {
		var n *Notice
		byStaff := e.Unit == ""
		byOutsider := !byStaff || e.origin() != c.localSite // a unit or another site
		reportedToHere := e.What == reported && c.tree.Above(c.localSite, e.origin()) &&
			slices.ContainsFunc(e.To, isOfficeHere)
		switch {
		// A site below has sent a written report to an office at this site.
		case reportedToHere && e.Attrs["via"] == inWriting:
			list = append(list, job{key: "receipt/" + e.id(), receipt: receiptFor(e, nil)})
			n = c.noticeFor(Word{"收到书面报告", "a written report has come"}, e.To...)
		// The remaining branches do not apply to a closed case, a warning or a period. This empty branch leaves n nil,
		// so that no notice is sent.
		case !isOpen || c.Kind.isBroadcast():
		case isOwnTicket && c.opensUnassessedDraft(e):
			n = &Notice{
				Title:         Word{"已根据告警自动起草工单，请核实", "a ticket was drafted from alerts: verify it"},
				ToDutyOfficer: true,
				ToDutyAnalyst: true,
			}
		// The duty officer learns of a ticket to the whole site when it is sent.
		case isOwnTicket && e.What == opened && c.Incident != "":
		case c.isAnswerFromBelow(e):
			n = c.noticeFor(Word{"工单已反馈，请复测", "a ticket was answered: retest it"})
		// The staff have acted on a ticket that was sent, so its unit is notified.
		case isOwnTicket && byStaff && oneOf(e.What, noticeSent, retested, extended, Noted) &&
			c.first(noticeSent) != nil:
			n = c.newTicketNotice(c.localize("event", e.What))
		// A unit or another site has acted on this site's case.
		case isOwnCase && byOutsider &&
			oneOf(e.What, opened, retestAsked, Noted, responseStarted, responseEnded, regraded):
			n = c.noticeFor(c.localize("event", e.What))
		// A site below has set or changed the severity level of a case.
		case c.tree.Above(c.localSite, e.origin()) && oneOf(e.What, verified, graded, regraded):
			n = c.noticeFor(c.localize("event", e.What))
		}
		if n != nil {
			n.Urgent = c.Kind == KindIncident && e.What != Noted
			list = append(list, job{key: "news/" + e.id(), notice: n})
		}
	}
	if !isOpen || !c.tree.Contains(c.localSite, c.Site) {
		return list
	}
	return append(list, c.stepAndTaskJobs()...)
}

// opensUnassessedDraft reports whether the program has drafted the case from alerts with e, and nobody has assessed it.
func (c *caseState) opensUnassessedDraft(e *event) bool {
	byProgram := e.Who == Person{}
	return e.What == opened && byProgram && c.Source == "alert" && c.first(assessed) == nil
}

// isAnswerFromBelow reports whether an event answers a ticket that this site has sent to another.
func (c *caseState) isAnswerFromBelow(e *event) bool {
	isSentTicket := c.Kind == KindTicket && c.isOpenedHere() && c.localSite != c.Site
	return isSentTicket && e.What == retestAsked && (e.Unit != "" || e.origin() != c.localSite)
}

// stepAndTaskJobs returns the notifications for people at this site whose approval step is next, or whose task is due.
func (c *caseState) stepAndTaskJobs() (list []job) {
	isOwnCase := c.localSite == c.Site
	for _, approval := range c.chains() {
		// A chain is a sequence of approval steps. stepEvents holds the event that completed each step, and i is the
		// index of the next step.
		i := approval.nextStep()
		isUnderWay := i > 0 && i < len(approval.steps) && approval.stepEvents[0] != nil
		if isUnderWay && c.isRoleAt(approval.steps[i].Who, c.localSite) {
			s := approval.steps[i]
			n := c.noticeFor(Word{
				approval.subject.ZH + "：等你" + s.Event.ZH, approval.subject.EN + ": it is your turn",
			}, s.Who)
			n.Urgent = true
			list = append(list, job{key: fmt.Sprintf("turn/%s/%d", approval.stepEvents[0].id(), i), notice: n})
		}
	}
	// The empty argument selects no particular unit.
	for _, t := range c.tasks("") {
		if isOwnCase && t.Done.IsZero() && !t.Due.IsZero() {
			list = append(list, job{
				key: "task/" + t.ID,
				at:  t.Due,
				notice: &Notice{
					Title:         Word{"任务到期：" + t.Description.ZH, "task due: " + t.Description.EN},
					ToDutyOfficer: true,
					IsDeadline:    true,
				},
			})
		}
	}
	return list
}

// maxUnitsPerNotice limits the units that one receipt or one notice names.
const maxUnitsPerNotice = 100

// maxClearingReminderDelay is how late a reminder about a cleared warning is still sent.
const maxClearingReminderDelay = 24 * time.Hour

// deliveryJobs returns the jobs that deliver an announcement to this site and its units, and that remind those who have
// not confirmed it. An announcement is the event that opens a period, or that issues, changes or clears a warning.
func (c *caseState) deliveryJobs(done map[string]bool) (list []job) {
	announcement := c.announcement()
	if announcement == nil || !c.isAddressedTo(c.localSite) {
		return nil
	}
	title := Word{"保障期通知", "a period is announced"}
	if colour := c.colour(); c.Kind == KindWarning {
		title = Word{
			c.localize("event", announcement.What).ZH + "：" + colour.ZH + "色",
			announcement.What + ": " + colour.EN,
		}
	}
	if key := "receipt/" + announcement.id(); !done[key] {
		list = append(list, job{key: key, receipt: receiptFor(announcement, nil)})
		// A site that only lies on the path to a target does not deliver to its units.
		containsHere := func(target identity.Site) bool { return c.tree.Contains(target, c.localSite) }
		if len(c.Targets) == 0 || slices.ContainsFunc(c.Targets, containsHere) {
			for units := range slices.Chunk(c.directory.Units(c.localSite), maxUnitsPerNotice) {
				list = append(list, job{key: key, receipt: receiptFor(announcement, units)})
			}
		}
		return list // a later call adds the notices, whose recipients depend on these receipts
	}
	// addNotice schedules a notice. Once the notice is due, it is addressed to those receivers at this site that have
	// not confirmed and for which include returns true.
	addNotice := func(key string, at time.Time, title Word, include func(Receiver) bool) *Notice {
		n := &Notice{Title: title, Urgent: c.Kind == KindWarning && c.closingEvent() == nil}
		if !done[key] && !at.After(c.now) {
			// Given no sites, receivers lists only the sites and units that have a receipt or have answered.
			for _, r := range c.receivers(nil) {
				if r.Site != c.localSite || !r.Confirmed.IsZero() || !include(r) {
					continue
				}
				if r.Unit.ID == "" { // the receiver is the site itself
					n.ToDutyOfficer = true
					n.Leader = true
				} else {
					n.Units = append(n.Units, r.Unit.ID)
				}
			}
		}
		list = append(list, job{key: key, at: at, notice: n})
		return n
	}
	everybody := func(Receiver) bool { return true }
	reminder := Word{"请确认收到。" + title.ZH, "please confirm: " + title.EN}
	addNotice("news/"+announcement.id(), time.Time{}, title, everybody)
	// Remind while the case is open, or shortly after the announcement that cleared the warning.
	remindAt := c.after(announcement.At, c.plan.Warning.Remind)
	justCleared := c.closingEvent() == announcement && c.now.Sub(remindAt) < maxClearingReminderDelay
	if !remindAt.IsZero() && (c.closingEvent() == nil || justCleared) {
		key := "remind/" + announcement.id()
		n := addNotice(key, remindAt, reminder, everybody)
		if !done[key] && !remindAt.After(c.now) {
			n.People = c.unconfirmedPeople()
		}
	}
	if c.closingEvent() != nil {
		return list
	}
	// Pass on the reminders that people have entered, if they did so at this site or at a site that is or was above it.
	// Each reminder goes to the receivers whose list of reminder times includes it.
	for _, e := range c.all(Reminded) {
		if c.tree.EverCarried(e.origin(), c.localSite) {
			addNotice("news/"+e.id(), time.Time{}, reminder, func(r Receiver) bool {
				return slices.ContainsFunc(r.Reminded, e.At.Equal)
			})
		}
	}
	return list
}
