package worklist

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
)

// shiftLength is how soon the deadline of a site below must end to concern this site.
const shiftLength = 4 * time.Hour

// These are the English names of the stages of a ticket, which also serve as their IDs.
const (
	stageFix     = "fix"
	stageRetest  = "retest"
	stageClosing = "closing"
)

func (s *State) listCases() (items []WorkItem) {
	var overdue []*cases.Row
	for i := range s.Cases {
		r := &s.Cases[i]
		var item WorkItem
		isWork := false
		switch r.Kind {
		case cases.KindIncident:
			item, isWork = s.describeIncident(r)
		case cases.KindTicket:
			item, isWork = s.describeTicket(r)
			if !isWork && r.Stage.EN == stageFix && s.isOverdue(r.NextDeadline) {
				overdue = append(overdue, r)
			}
		case cases.KindWarning, cases.KindPeriod:
			item, isWork = s.describeWarning(r)
		}
		if isWork {
			items = append(items, item)
		}
	}
	for i := range s.ClosedIncidents {
		item, _ := s.describeIncident(&s.ClosedIncidents[i])
		item.Done = Text{ZH: "已结案", EN: "closed"}
		items = append(items, item)
	}
	for i := range s.ClosedNotices {
		if r := &s.ClosedNotices[i]; slices.Contains(s.OutdatedReplies, r.Number) {
			item, _ := s.describeWarning(r)
			item.rank = rankLater // the mere end of its block outdates every reply
			items = append(items, item)
		}
	}
	if overdue != nil {
		items = append(items, s.describeOverdueTickets(overdue))
	}
	return items
}

// addCaseHosts gives the item of a case its first hosts, and the state of their isolations.
func (s *State) addCaseHosts(item *WorkItem) {
	i := slices.IndexFunc(s.Cases, func(r cases.Row) bool { return r.Number == item.ID })
	if i < 0 {
		return
	}
	hosts := s.FindHosts(&s.Cases[i])
	item.Hosts = hosts[:min(len(hosts), maxNamed)]
	for _, h := range item.Hosts {
		if h.Isolation.State != "" {
			item.Orders = append(item.Orders, WorkOrder{Action: blockstate.Isolate, Target: h.Name, Outcome: h.Isolation})
		}
	}
}

// findLimit returns when a clock runs out, or the zero time.
func findLimit(c *cases.Clock) time.Time {
	if c == nil || c.State == cases.Paused {
		return time.Time{}
	}
	return cmp.Or(c.Due, c.Alarm, c.NextReportDue)
}

func (s *State) isOverdue(c *cases.Clock) bool {
	limit := findLimit(c)
	return !limit.IsZero() && s.Now.After(limit)
}

// addDeadline gives an item the end of a clock. With less than a third of its time left, the item comes first.
func (s *State) addDeadline(item *WorkItem, c *cases.Clock) {
	item.Due = findLimit(c)
	if item.Due.IsZero() {
		return
	}
	item.IsProvisional = c.Provisional
	if s.isPressing(c) {
		item.IsUrgent = true
		item.rank = rankDeadline
	}
}

// isPressing reports whether a clock has run out, or has less than a third of its time left.
func (s *State) isPressing(c *cases.Clock) bool {
	limit := findLimit(c)
	if limit.IsZero() {
		return false
	}
	return s.isOverdue(c) || !c.Start.IsZero() && limit.Sub(s.Now) < limit.Sub(c.Start)/3
}

func (s *State) describeIncident(r *cases.Row) (item WorkItem, isWork bool) {
	item = WorkItem{
		Kind: KindIncident, ID: r.Number, Since: r.Opened,
		Title:  quote(r.Title),
		Detail: joinParts(s.nameOtherSite(r.Site), quote(r.Unit.Name), Text(r.Level.Name)),
		Done:   joinParts(formatText("已到%s阶段", "at the stage of %s", Text(r.Stage)), s.describeTickets(r.Number)),
		Next:   Text{ZH: "继续处置并结案", EN: "finish the work, and close it"},
		rank:   rankCase,
	}
	clock := r.NextDeadline
	// A late report is held against the site, so no other deadline may hide it.
	if s.isPressing(r.NextReport) {
		clock = r.NextReport
	}
	if clock == nil {
		return item, r.Site == s.Site
	}
	s.addDeadline(&item, clock)
	item.Next = Text(clock.What)
	if clock.Via != (cases.Word{}) {
		item.Next = formatText("%s%s", "%[2]s (%[1]s)", Text(clock.Via), Text(clock.What))
	}
	var receivers []Text
	for _, to := range clock.To {
		receivers = append(receivers, Text(to))
	}
	item.Waiting = joinNames(receivers)
	if r.Site != s.Site {
		// A site below handles its own incidents, and they must not push this site's work down.
		item.rank = rankCase
		item.Next = formatText("督促%s", "urge: %s", item.Next)
		return item, item.IsUrgent || !item.Due.IsZero() && item.Due.Sub(s.Now) < shiftLength
	}
	if clock.Via != (cases.Word{}) {
		item.Clock = clock.ID
		item.Action = "call"
	}
	if clock.Via.EN == "written" {
		item.Action = "write"
	}
	return item, true
}

// describeTicket returns a ticket as this site sees it: as its receiver, its sender, or the site of its unit.
func (s *State) describeTicket(r *cases.Row) (item WorkItem, isWork bool) {
	if r.IsTicketTo(s.Site) {
		return s.describeReceivedTicket(r)
	}
	item = WorkItem{
		Kind: KindTicket, ID: r.Number, Since: r.Opened,
		Title: quote(r.Title), Detail: quote(r.Unit.Name),
		rank: rankCase,
	}
	isSender := r.FindOpener() == s.Site
	unit := quote(r.Unit.Name)
	switch {
	case r.Site != s.Site && !isSender:
		return item, false
	case r.Sent.IsZero():
		item.Done = Text{ZH: "已起草，尚未派发", EN: "drafted, and not sent"}
		item.Next = Text{ZH: "核实并派发", EN: "verify and send it"}
		item.rank = rankRoutine
	case r.Stage.EN == stageRetest:
		item.Done = formatText("%s已反馈", "%s has answered", unit)
		item.Next = Text{ZH: "复测并办结", EN: "retest and close it"}
		item.Action = "retest"
		item.Waiting = unit
	case r.Stage.EN == stageClosing:
		item.Done = Text{ZH: "复测通过", EN: "the retest has passed"}
		item.Next = Text{ZH: "办结", EN: "close it"}
		item.rank = rankRoutine
	case r.Site == s.Site && isSender && r.Incident != "":
		return s.describeOwnHits(r, item), true
	// A ticket to a whole site is in that site's list, whether or not a message has reached anybody there.
	case r.Delivery.Missed() && !r.IsTicketTo(r.Site):
		item.Done = Text{ZH: "已派发，但未通知到任何人", EN: "sent, but nobody was notified"}
		item.Next = formatText("电话通知%s", "notify %s by phone", unit)
		item.Due = findLimit(r.NextDeadline)
	case !isSender:
		item.Done = formatText("已转给%s", "passed on to %s", unit)
		item.Next = formatText("督促%s整改", "urge %s to fix it", unit)
		item.Waiting = s.nameSite(r.FindOpener())
		s.addDeadline(&item, r.NextDeadline)
	default:
		return item, false
	}
	return item, true
}

// describeReceivedTicket returns a ticket from above. Once it is answered, it is the sender's work.
func (s *State) describeReceivedTicket(r *cases.Row) (item WorkItem, isWork bool) {
	sender := s.nameSite(r.FindOpener())
	item = WorkItem{
		Kind: KindTicket, ID: r.Number, IsUrgent: true, Since: r.Opened, Action: "answer",
		Title:   quote(r.Title),
		Detail:  formatText("%s派来的工单", "a ticket from %s", sender),
		Done:    Text{ZH: "尚未反馈", EN: "not answered yet"},
		Next:    formatText("处置后向%s反馈", "deal with it, then answer %s", sender),
		Waiting: sender,
		rank:    rankAwaited,
	}
	if !r.Answered.IsZero() {
		item.Done = Text{ZH: "反馈被退回", EN: "the answer was sent back"}
	}
	// A ticket also returns for a new hit, which finds no fault with the answer.
	open := slices.DeleteFunc(slices.Clone(r.CampaignHosts), func(h cases.CampaignHost) bool { return !h.Answered.IsZero() })
	if len(open) > 0 && (!r.Answered.IsZero() || len(open) < len(r.CampaignHosts)) {
		item.Done = formatText("还有 %d 台主机须核实", "hosts still to check: %d", len(open))
	}
	s.addDeadline(&item, r.NextDeadline)
	return item, r.Stage.EN != stageRetest && r.Stage.EN != stageClosing
}

func (s *State) describeOverdueTickets(rows []*cases.Row) WorkItem {
	item := WorkItem{
		Kind: KindTicket, Due: findLimit(rows[0].NextDeadline),
		Title: formatText("超时工单 %d 张", "Overdue tickets: %d", len(rows)),
		Done:  Text{ZH: "已派发，尚未反馈", EN: "sent, and not answered"},
		Next:  Text{ZH: "催办", EN: "urge their receivers"},
		rank:  rankRoutine,
	}
	var units []Text
	for _, r := range rows {
		if unit := cmp.Or(quote(r.Unit.Name), s.nameSite(r.Site)); !slices.Contains(units, unit) {
			units = append(units, unit)
		}
		if limit := findLimit(r.NextDeadline); limit.Before(item.Due) {
			item.Due = limit
		}
	}
	item.Detail = joinNames(units)
	return item
}

// describeTickets names the sites that have yet to answer the tickets of an incident or a warning.
func (s *State) describeTickets(number string) Text {
	var silent []Text
	for i := range s.Cases {
		if r := &s.Cases[i]; r.Incident == number && r.Stage.EN != stageRetest && r.Stage.EN != stageClosing {
			silent = append(silent, s.nameSite(r.Site))
		}
	}
	if silent == nil {
		return Text{}
	}
	return formatText("%s尚未反馈", "no answer yet from %s", joinNames(silent))
}

// describeWarning returns a warning or a key period that this site has issued, or has yet to answer.
func (s *State) describeWarning(r *cases.Row) (item WorkItem, isWork bool) {
	item = WorkItem{Kind: KindWarning, ID: r.Number, Since: r.Opened, Title: quote(r.Title), rank: rankCase}
	clock := r.NextDeadline
	switch {
	case r.Site != s.Site:
		if clock == nil || clock.ID != cases.ConfirmClock {
			return item, false
		}
		item.Detail = formatText("%s发布", "issued by %s", s.nameSite(r.Site))
		item.Done = Text{ZH: "尚未签收", EN: "not confirmed yet"}
		item.Next = Text{ZH: "签收并落实", EN: "confirm it, and carry it out"}
		item.Action = "confirm"
		item.Waiting = s.nameSite(r.Site)
		item.rank = rankAwaited
	case r.Source == cases.SourceNotice:
		return s.describeNotice(r, item), true
	case r.Sent.IsZero():
		item.Done = cmp.Or(s.describeTickets(r.Number), Text{ZH: "尚未发布", EN: "not issued yet"})
		item.Next = Text{ZH: "办理并发布", EN: "finish and issue it"}
	case clock != nil:
		item.Done = joinParts(Text{ZH: "已发布", EN: "issued"}, s.describeTickets(r.Number))
		item.Next = Text(clock.What)
	case r.Kind == cases.KindWarning:
		item.Done = joinParts(Text{ZH: "已发布", EN: "issued"}, s.describeTickets(r.Number))
		item.Next = Text{ZH: "跟踪签收和反馈", EN: "follow confirmations and answers"}
		item.rank = rankLater
	default:
		return item, false
	}
	s.addDeadline(&item, clock)
	return item, true
}
