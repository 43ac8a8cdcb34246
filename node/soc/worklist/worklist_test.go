package worklist

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
)

const province, city, county identity.Site = "440000", "440100", "440106"

var (
	now   = time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC)
	names = map[identity.Site]string{province: "广东省", city: "广州市", county: "天河区"}
)

func newState(site identity.Site) *State {
	return &State{
		Site: site, Now: now,
		FindName:  func(site identity.Site) string { return names[site] },
		FindBlock: func(string) blockstate.Outcome { return blockstate.Outcome{} },
		FindHosts: func(*cases.Row) []WorkHost { return []WorkHost{{ID: "pc", Label: quote("cw-pc07")}} },
	}
}

func newHost(id string, certainty compromise.Certainty) compromise.Host {
	return compromise.Host{ID: compromise.ID(id), Site: county, Address: "10.5.0.7", Certainty: certainty, State: compromise.Open}
}

// newClock returns a deadline that began a day ago.
func newClock(left time.Duration) *cases.Clock {
	return &cases.Clock{State: cases.Running, Start: now.Add(-24 * time.Hour), Due: now.Add(left)}
}

// newSiteTicket returns the province's ticket to the county, of which nobody was notified.
func newSiteTicket(stage string) cases.Row {
	return cases.Row{
		Number: "440000-2026-0002", Kind: cases.KindTicket, Site: county, Title: "排查主机", Incident: "440000-2026-0001",
		Unit: cases.Unit{ID: "site:440106", Name: "天河区"}, Stage: cases.Word{EN: stage}, Sent: now,
		Delivery: cases.Delivery{State: cases.DeliveryNobody}, NextDeadline: newClock(48 * time.Hour),
	}
}

func listIDs(list WorkList) (ids []string) {
	for _, item := range list.Items {
		ids = append(ids, item.ID)
	}
	return ids
}

func TestTheMostUrgentComesFirst(t *testing.T) {
	s := newState(county)
	contained := newHost("contained", compromise.Compromised)
	contained.State = compromise.Contained
	ransomware := newHost("ransomware", compromise.Suspect)
	ransomware.Threats = []compromise.HostThreat{{Kind: evidence.Ransomware}}
	s.Hosts = []compromise.Host{ransomware, newHost("open", compromise.Compromised), contained}
	s.Cases = []cases.Row{
		{Number: "calm", Kind: cases.KindIncident, Site: county, NextDeadline: newClock(48 * time.Hour)},
		newSiteTicket(stageFix),
		{Number: "late", Kind: cases.KindIncident, Site: county, NextDeadline: newClock(-time.Minute)},
	}
	s.Alerts = []triage.Untaken{{Site: county, Level: 2, Count: 4}, {Site: county, Level: 3, Count: 9}}
	s.Faults = []api.SiteAction{{ID: "no_source", Level: api.SiteBlind}, {ID: "old_backup", Level: api.SiteWarning}}

	list := Build(s)
	want := []string{"late", "440000-2026-0002", "ransomware", "open", "calm", "contained", "no_source", "2", "old_backup"}
	if got := listIDs(list); !slices.Equal(got, want) {
		t.Errorf("got the items %q, want %q", got, want)
	}
	if list.Total != len(want) || list.Pending != len(want)-1 {
		t.Errorf("got %d items, %d pending; want %d, and all but the backup pending", list.Total, list.Pending, len(want))
	}
}

func TestAFalseVerdictWithSomethingToUndoIsWork(t *testing.T) {
	s := newState(city)
	s.Undos = []Undo{{Host: newHost("pc", compromise.Compromised), Items: 3}}
	list := Build(s)
	if len(list.Items) != 1 || list.Pending != 1 {
		t.Fatalf("got %+v, want one pending item", list)
	}
	item := list.Items[0]
	got := fmt.Sprintln(item.Kind, item.ID, item.Action, item.Title.ZH, item.Detail.ZH, item.Done.ZH)
	if want := "undo pc undo 已判为误报：10.5.0.7 天河区 仍有 3 项处置有效\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnEarlierDeadlineDoesNotHideAPressingReport(t *testing.T) {
	for left, want := range map[time.Duration]string{-time.Minute: "call", time.Hour: "call", 48 * time.Hour: ""} {
		call := newClock(left)
		call.Via = cases.Word{ZH: "电话", EN: "phone"}
		s := newState(county)
		s.Cases = []cases.Row{{Kind: cases.KindIncident, Site: county, NextDeadline: newClock(-time.Hour), NextReport: call}}
		if got := Build(s).Items[0]; got.Action != want || !got.IsUrgent {
			t.Errorf("with %v left for the call: got %+v, want the urgent action %q", left, got, want)
		}
	}
}

func TestATicketIsTheWorkOfWhoeverHasItsNextStep(t *testing.T) {
	for _, tc := range []struct {
		site         identity.Site
		stage        string
		action, next string // both are empty if it is no work there
		waiting      string
	}{
		{county, stageFix, "answer", "处置后向广东省反馈", "广东省"},
		{city, stageFix, "", "", ""},
		{province, stageFix, "", "", ""},
		{county, stageRetest, "", "", ""},
		{city, stageRetest, "", "", ""},
		{province, stageRetest, "retest", "复测并办结", "天河区"},
	} {
		s := newState(tc.site)
		s.Cases = []cases.Row{newSiteTicket(tc.stage)}
		var got WorkItem
		if items := Build(s).Items; len(items) > 0 {
			got = items[0]
		}
		if got.Action != tc.action || got.Next.ZH != tc.next || got.Waiting.ZH != tc.waiting {
			t.Errorf("at %s, stage %s: got %+v, want %+v", tc.site, tc.stage, got, tc)
		}
		if tc.action != "" && len(got.Hosts) != 1 {
			t.Errorf("at %s: got the hosts %v, want the ticket's host", tc.site, got.Hosts)
		}
	}
}

func TestTheSenderSeesOverdueTicketsAsOneItem(t *testing.T) {
	s := newState(province)
	for i := range 30 {
		ticket := newSiteTicket(stageFix)
		ticket.NextDeadline = newClock(-time.Duration(i+1) * time.Hour)
		s.Cases = append(s.Cases, ticket)
	}
	items := Build(s).Items
	if len(items) != 1 || items[0].Title.ZH != "超时工单 30 张" || !items[0].Due.Equal(now.Add(-30*time.Hour)) {
		t.Errorf("got %+v, want one item for 30 tickets, with the earliest deadline", items)
	}
}

func TestAnItemSaysWhetherItsOrdersHold(t *testing.T) {
	partial := blockstate.Outcome{State: blockstate.OutcomePartial, InForce: 1, Wanted: 6}
	s := newState(province)
	s.Intrusions = []compromise.Campaign{{ID: "root", Controllers: []string{"203.0.113.151"}}}
	s.Hosts = []compromise.Host{newHost("root", compromise.Compromised)}
	if items := Build(s).Items; items[0].Next.ZH != "全网封禁控制端" || items[1].Action != "isolate" {
		t.Errorf("before any order: got %+v, want the steps to block and to isolate", items)
	}

	s.FindBlock = func(string) blockstate.Outcome { return partial }
	s.Hosts[0].Isolation = partial
	incident := cases.Row{Number: "440000-2026-0001", Kind: cases.KindIncident, Site: province}
	incident.CampaignHosts = []cases.CampaignHost{{ID: "root"}}
	s.Cases = []cases.Row{incident, newSiteTicket(stageFix)}
	items := Build(s).Items
	for _, item := range items[:2] {
		if len(item.Orders) != 1 || item.Orders[0].Outcome != partial || item.Action == "isolate" {
			t.Errorf("got %+v, want an order that holds in part, and no offer to isolate again", item)
		}
	}
	if got, want := items[0].Done.ZH, "已建立事件 · 天河区尚未反馈"; got != want {
		t.Errorf("the intrusion says %q, want %q", got, want)
	}
}

func TestTextsHaveNoCodesAndNoInternalNames(t *testing.T) {
	s := newState(city)
	s.Parent = &api.ParentStatus{Site: "440000", DisconnectedSince: now}
	s.Hosts = []compromise.Host{newHost("pc", compromise.Compromised)}
	s.Alerts = []triage.Untaken{{Site: county, Level: 1, Count: 1}}
	s.Cases = []cases.Row{
		{Kind: cases.KindWarning, Site: province, Sent: now, NextDeadline: &cases.Clock{ID: cases.ConfirmClock}},
	}
	for id, text := range map[string]string{
		sitehealth.BlockLists: "440000/blocklist/triage-440000-orders 未生效",
		"offline":             "上级 440100 失联",
	} {
		affected := api.AffectedSite{Site: "440106", Text: quote(text)}
		s.Faults = append(s.Faults, api.SiteAction{ID: id, Sites: []api.AffectedSite{affected}})
	}
	items := Build(s).Items
	if len(items) != 6 {
		t.Fatalf("got %d items, want 6", len(items))
	}
	for _, item := range items {
		texts, _ := json.Marshal([]Text{item.Title, item.Detail, item.Done, item.Next, item.Waiting})
		if found := regexp.MustCompile(`44\d{4}|triage-|%!`).Find(texts); found != nil {
			t.Errorf("the item %s has %q in %s", item.Kind, found, texts)
		}
	}
}

func TestAFloodOfOneKindHidesNoOther(t *testing.T) {
	s := newState(county)
	for i := range 3 * MaxItemsPerKind {
		s.Cases = append(s.Cases, cases.Row{Number: fmt.Sprint("case ", i), Kind: cases.KindIncident, Site: county})
	}
	s.Faults = []api.SiteAction{{ID: "disk"}}
	s.MoreHosts = 5
	list := Build(s)
	if ids := listIDs(list); len(ids) != MaxItemsPerKind+1 || ids[MaxItemsPerKind] != "disk" || list.Total != 66 {
		t.Errorf("got %d in all, and the items %s; want 66, and the fault after 20 cases", list.Total, strings.Join(ids, ", "))
	}
}

func TestAnIntrusionIsNamedByItsKindAndTrueSize(t *testing.T) {
	threat := compromise.Text{ZH: "挖矿", EN: "mining"}
	s := newState(province)
	s.Intrusions = []compromise.Campaign{
		{Threat: threat, Sites: []identity.Site{county}, Hosts: 12, IsOutbreak: true, AtLeast: true},
		{Threat: threat, Sites: []identity.Site{city, county}, Hosts: 2},
	}
	var got []string
	for _, item := range Build(s).Items {
		got = append(got, item.Title.ZH+" "+item.Detail.ZH)
	}
	want := []string{"集中爆发：挖矿 1 个站点、至少 12 台主机 · 天河区", "跨站点入侵：挖矿 2 个站点、2 台主机 · 广州市、天河区"}
	if !slices.Equal(got, want) {
		t.Errorf("got the items %q, want %q", got, want)
	}
}

func TestAnOutdatedReplyIsWorkAgain(t *testing.T) {
	s := newState(province)
	notice := cases.Row{Number: "440000-2026-0001", Kind: cases.KindWarning, Site: province, Source: cases.SourceNotice}
	notice.Stage.EN = stageClosing
	notice.Until = now.Add(-time.Hour)
	s.Cases = []cases.Row{notice}
	if list := Build(s); !HasSignedReply(&notice) || list.Pending != 0 || list.Items[0].Done.ZH != "已签发反馈" {
		t.Errorf("got %+v, want a signed reply that can wait", list)
	}

	s.OutdatedReplies = []string{notice.Number}
	list := Build(s)
	item := list.Items[0]
	if list.Pending != 1 || item.Done.ZH != "反馈签发后，结果已有变化" || item.Action != "answer" || !item.Due.IsZero() {
		t.Errorf("got %+v, want work on an outdated reply, without the deadline that was met", list)
	}

	s.Cases, s.ClosedNotices = nil, s.Cases
	if items := Build(s).Items; len(items) != 1 || items[0].Done != item.Done {
		t.Errorf("got %+v, want the outdated reply of the closed notice", items)
	}
	s.OutdatedReplies = nil
	if items := Build(s).Items; len(items) != 0 {
		t.Errorf("got %+v, want nothing about a closed notice whose reply is true", items)
	}
}

func TestAReturnedTicketCountsTheHostsThatAreLeft(t *testing.T) {
	s := newState(county)
	s.Cases = []cases.Row{{
		Number: "440100-2027-0002", Kind: cases.KindTicket, Site: county, Unit: cases.Unit{ID: "site:" + string(county)},
		Answered: now, CampaignHosts: []cases.CampaignHost{{Name: "pc1", Answered: now}, {Name: "pc2"}},
	}}
	if items := Build(s).Items; len(items) != 1 || items[0].Done.ZH != "还有 1 台主机须核实" {
		t.Errorf("got %+v, want the ticket with its one open host", items)
	}
}

func TestASignatureThatAClosedIncidentOwesIsWork(t *testing.T) {
	s := newState(county)
	signature := newClock(time.Hour)
	signature.What = cases.Word{ZH: "补签", EN: "signature"}
	s.ClosedIncidents = []cases.Row{{Number: "closed", Kind: cases.KindIncident, Site: county, Closed: now, NextDeadline: signature}}
	items := Build(s).Items
	if len(items) != 1 || items[0].Next.ZH != "补签" || items[0].Done.ZH != "已结案" || !items[0].Due.Equal(signature.Due) {
		t.Errorf("got %+v, want the signature of the closed incident", items)
	}
}
