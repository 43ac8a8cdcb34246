package notices

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
)

// maxNamedNetworks limits the networks that an open point names.
const maxNamedNetworks = 20

// HostState is an outcome of package cases, or else the reason why a host has none.
type HostState string

const (
	hostNew        HostState = "new"
	hostUnanswered HostState = "unanswered"
	hostUnstated   HostState = "unstated"
	hostReleased   HostState = "released"
)

// HostResult says what has become of a host with a hit.
type HostResult struct {
	Address string `json:"address,omitempty"`
	Name    string `json:"name,omitempty"`
	//nolint:lll // a tag cannot be wrapped
	State  HostState   `json:"state" enum:"cleaned,isolated,harmless,not_found,open,unstated,unanswered,new,released" doc:"unstated: its ticket has ended without an outcome; released: its isolation has ended since the answer; new: no ticket has its latest hit yet"`
	Text   api.Wording `json:"text" doc:"the state in words"`
	Ticket string      `json:"ticket,omitempty" doc:"the newest that names it"`
}

// IsDealtWith reports whether the host is known to be no danger any more.
func (h HostResult) IsDealtWith() bool { return cases.HostOutcome(h.State).IsDealtWith() }

// Label returns the host's name in a Chinese text.
func (h HostResult) Label() string {
	named := host{Address: h.Address, Name: h.Name}
	return named.label()
}

// OpenPoint is something about a notice that is not done.
type OpenPoint struct {
	ID   string      `json:"id" doc:"reply: the reply is not signed, or is outdated"`
	Text api.Wording `json:"text"`
}

func (s HostState) describe() api.Wording {
	switch s {
	case hostNew:
		return api.Wording{ZH: "新的命中，待派单", EN: "a new hit without a ticket"}
	case hostUnanswered:
		return api.Wording{ZH: "尚未反馈", EN: "no answer yet"}
	case hostReleased:
		return api.Wording{ZH: "隔离已结束且未报告清除", EN: "no longer isolated, and not reported as cleaned"}
	case hostUnstated:
		return api.Wording{ZH: "未说明处置结果", EN: "no outcome stated"}
	}
	return api.Wording(cases.HostOutcome(s).Describe())
}

// findOutcome returns the outcome of a ticket's host, which may be empty. To dismiss a ticket as a false alarm is to
// choose one for all its hosts that have none.
func findOutcome(ticket *cases.Row, h cases.CampaignHost) cases.HostOutcome {
	if ticket.Outcome == "false alarm" && (h.Outcome == "" || h.Outcome == cases.HostOpen) {
		return cases.HostHarmless
	}
	return h.Outcome
}

func (h *host) describeResult(tickets []cases.Row, findIsolationEnd IsolationEndFunc) HostResult {
	result := HostResult{Address: h.Address, Name: h.Name}
	ticket, given := h.findTicket(tickets)
	if ticket != nil {
		result.Ticket = ticket.Number
	}
	switch {
	case h.needsTicket(tickets):
		result.State = hostNew
	case h.isReleased(tickets, findIsolationEnd):
		result.State = hostReleased
	case findOutcome(ticket, given) != "":
		result.State = HostState(findOutcome(ticket, given))
	case given.Answered.IsZero():
		result.State = hostUnanswered
	default:
		result.State = hostUnstated
	}
	result.Text = result.State.describe()
	return result
}

func areHostsDealtWith(ticket *cases.Row) bool {
	isOpen := func(h cases.CampaignHost) bool { return !findOutcome(ticket, h).IsDealtWith() }
	return len(ticket.CampaignHosts) > 0 && !slices.ContainsFunc(ticket.CampaignHosts, isOpen)
}

// addOutcomes gives a site the results of its hosts. A ticket is not done while one of them needs more work, and its
// site's words are left out once they concern none of them.
func (s *Site) addOutcomes(tickets []cases.Row, findIsolationEnd IsolationEndFunc) {
	for _, h := range groupByHost(s.Site, s.Hits) {
		s.Outcomes = append(s.Outcomes, h.describeResult(tickets, findIsolationEnd))
	}
	s.Tickets = slices.Clone(s.Tickets)
	for i := range s.Tickets {
		t := &s.Tickets[i]
		isCovered := func(h HostResult) bool { return h.Ticket == t.Number && h.State != hostNew }
		isReleased := func(h HostResult) bool { return h.Ticket == t.Number && h.State == hostReleased }
		if !slices.ContainsFunc(s.Outcomes, isCovered) {
			t.Text = ""
		}
		if i == len(s.Tickets)-1 && s.AwaitsTicket() || slices.ContainsFunc(s.Outcomes, isReleased) {
			t.IsDone = false
		}
	}
}

// countOutcomes returns how many hosts are in each state, or the zero Wording if there are none.
func countOutcomes(hosts []HostResult) api.Wording {
	var states []HostState
	counts := map[HostState]int{}
	for _, h := range hosts {
		if counts[h.State] == 0 {
			states = append(states, h.State)
		}
		counts[h.State]++
	}
	var zh, en []string
	for _, state := range states {
		zh = append(zh, fmt.Sprintf("%d 台%s", counts[state], state.describe().ZH))
		en = append(en, fmt.Sprintf("%s: %d", state.describe().EN, counts[state]))
	}
	return api.Wording{ZH: strings.Join(zh, "，"), EN: strings.Join(en, "; ")}
}

func (v *View) listOpenHosts() (points []OpenPoint) {
	for i := range v.Sites {
		s := &v.Sites[i]
		if open := slices.DeleteFunc(slices.Clone(s.Outcomes), HostResult.IsDealtWith); len(open) > 0 {
			counts := countOutcomes(open)
			text := api.Wording{ZH: s.Name + "的命中主机中，" + counts.ZH + "。", EN: "Hosts of " + s.Name + ": " + counts.EN + "."}
			points = append(points, OpenPoint{"hosts." + s.Site.String(), text})
		}
	}
	return points
}

// listSkippedNetworks returns the networks of an order that a site leaves out, because a device takes only addresses.
func listSkippedNetworks(order *orders.Status, effect *blockstate.Effect) []string {
	isDevice := func(p blockstate.Place) bool { return p.Kind == "device" }
	if effect.Outcome.State == blockstate.OutcomeInForce || !slices.ContainsFunc(effect.Places, isDevice) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(order.Targets()), func(target string) bool { return !strings.Contains(target, "/") })
}

// listOpenBlocks names the sites at which the block is not in force, those with the same reason together.
func (v *View) listOpenBlocks() (points []OpenPoint) {
	if v.Act != nil && v.Act.BlockError != "" {
		text := api.Wording{ZH: "有地址未能下达封禁。", EN: "The block of some addresses was refused."}
		points = append(points, OpenPoint{"block", text})
	}
	var reasons []api.Wording
	names := map[api.Wording][]string{}
	for i := range v.Sites {
		s := &v.Sites[i]
		if s.Block == nil || s.Block.State == blockstate.OutcomeInForce {
			continue
		}
		reason := api.Wording(blockstate.Outcome{State: s.Block.State}.Describe())
		if networks := s.SkippedNetworks; len(networks) > 0 {
			list := strings.Join(networks[:min(len(networks), maxNamedNetworks)], " ")
			reason.ZH += fmt.Sprintf("：设备不接受网段，未封禁 %s（共 %d 个）", list, len(networks))
			reason.EN += fmt.Sprintf("; a device takes no networks, and leaves out %d: %s", len(networks), list)
		}
		if names[reason] == nil {
			reasons = append(reasons, reason)
		}
		names[reason] = append(names[reason], s.Name)
	}
	for i, reason := range reasons {
		points = append(points, OpenPoint{fmt.Sprint("block.", i+1), api.Wording{
			ZH: strings.Join(names[reason], "、") + "的封禁" + reason.ZH + "。",
			EN: "The block at " + strings.Join(names[reason], ", ") + ": " + reason.EN + ".",
		}})
	}
	return points
}

// listClosingPoints returns all that is open when the notice is closed now.
func (v *View) listClosingPoints() []OpenPoint {
	points := (&replyWriter{View: v}).listOpenPoints()
	switch {
	case v.Reply == nil:
		points = append(points, OpenPoint{"reply", api.Wording{ZH: "反馈尚未签发。", EN: "No reply is signed."}})
	case v.Reply.IsOutdated:
		text := api.Wording{ZH: "已签发的反馈与当前结果不符。", EN: "The signed reply is outdated."}
		points = append(points, OpenPoint{"reply", text})
	}
	return points
}
