package integration

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/feature/notices"
	"fengsui/node/feature/notices/noticesmod"
	"fengsui/node/feature/retrohunt/retrohuntmod"
	"fengsui/node/soc/cases"
)

// handleNotice saves a notice, and searches, blocks and watches the values that the reader has ticked.
func (n *testNode) handleNotice(text string, wantTicks int) notices.View {
	n.w.t.Helper()
	ctx := n.w.t.Context()
	saved := sure(noticesmod.Save.Call(ctx, n.Client, api.BodyOf(notices.Source{Text: text})))
	request := notices.ActRequest{BlockDuration: time.Hour, ShouldWatch: true}
	for _, v := range saved.Values {
		if v.IsTicked {
			request.Values = append(request.Values, v.Value)
		}
	}
	if len(request.Values) != wantTicks {
		n.w.t.Fatalf("got the ticks %q, want %d", request.Values, wantTicks)
	}
	view := sure(noticesmod.Act.Call(ctx, n.Client, noticesmod.ActInput{Number: saved.Number, Body: request}))
	if view.Act.BlockError+view.Act.WatchError != "" {
		n.w.t.Errorf("got the refusals %q and %q, want none", view.Act.BlockError, view.Act.WatchError)
	}
	return view
}

func (n *testNode) awaitNoticeSites(number string, want ...string) {
	n.w.t.Helper()
	n.w.until("the record of the notice", func() error {
		view, err := noticesmod.Show.Call(n.w.t.Context(), n.Client, noticesmod.NumberInput{Number: number})
		var got []string
		for _, site := range view.Sites {
			var hits []string
			for _, hit := range site.Hits {
				hits = append(hits, fmt.Sprintf("%s%s:%d", hit.Name, hit.Address, hit.Value))
			}
			slices.Sort(hits)
			got = append(got, fmt.Sprintf("%s %v, tickets: %d", site.State, hits, len(site.Tickets)))
		}
		return sameText(strings.Join(got, "; "), strings.Join(want, "; "), err)
	})
}

func TestANoticeReachesACountyThatReturnsAfterTheProvinceHasRestarted(t *testing.T) {
	if testing.Short() {
		t.Skip("starts three nodes, two of them with engines")
	}
	t.Parallel()
	w := newWorld(t)
	province := w.add("440000", "n1", "").start()
	online := w.startCountyWithPast(province, "440106")
	offline := w.startCountyWithPast(province, "440111")
	offline.stop()
	text := "恶意域名：bad[.]example\n恶意样本 SHA256：" + pastDigest +
		"\n恶意IP：203.0.113.5-9、2001:db8::/64\n恶意链接：http://n7.example/gate.php"
	number := province.handleNotice(text, 5).Number
	const (
		withoutStore = "not_searched [], tickets: 0"
		found        = "found [10.0.0.1:0 10.0.0.1:2 10.0.0.1:4 fd00::1:3 pc-dns:0 pc-file:1], tickets: 1"
	)
	province.awaitNoticeSites(number, withoutStore, found, "waiting [], tickets: 0")
	_, err := noticesmod.Show.Call(t.Context(), online.Client, noticesmod.NumberInput{Number: number})
	if api.CodeOf(err) != api.CodeNotFound {
		t.Errorf("got %v, want that a county does not know the record", err)
	}
	province.stop()
	offline.start()
	// The province now starts with an event store too, which is empty.
	province.start().awaitNoticeSites(number, "no_data [], tickets: 0", found, found)
}

func TestANoticeTakesTheRightsAndTheApprovalOfItsParts(t *testing.T) {
	bubble(t, func(s *sim) {
		operator := s.add("440100", "n1", "").operatorDesk()
		security, duty := operator.hire("liang", user.RoleSecurity), operator.hire("zhou", user.RoleDuty)
		operator.requireApproval(user.ApprovePolicies)
		source := notices.Source{Text: "木马回连 203.0.113.51"}
		var view notices.View
		duty.call("", "POST /received-notices", source, &view)
		path := "/received-notices/" + view.Number
		search := notices.ActRequest{Values: []string{"203.0.113.51"}}

		withoutSearch := duty.withToken(user.RightTriage, user.RightCases)
		withoutSearch.call(api.CodeNotAllowed, "POST /intel/hunt-notice", retrohuntmod.NoticeHuntRequest{Text: source.Text}, nil)
		withoutSearch.call(api.CodeNotAllowed, "POST /business/evidence", map[string]string{"account": "a", "why": "test"}, nil)
		withoutSearch.call(api.CodeNotAllowed, "POST /received-notices/preview", source, nil)
		withoutSearch.call(api.CodeNotAllowed, "POST /received-notices", source, nil)
		withoutSearch.call(api.CodeNotAllowed, "POST "+path+"/act", search, nil)
		withoutSearch.call(api.CodeNotAllowed, "GET "+path, nil, nil)
		withoutSearch.call(api.CodeNotAllowed, "GET "+path+"/reply", nil, nil)
		withoutSearch.call(api.CodeNotAllowed, "POST "+path+"/reply", notices.SignRequest{}, nil)
		operator.hire("huang", user.RoleDuty).withToken(user.RightTriage, user.RightAlerts).
			call(api.CodeNotAllowed, "POST "+path+"/act", search, nil)
		operator.hire("li", user.RoleLeader).call(api.CodeNotAllowed, "POST "+path+"/act", search, nil)

		duty.call("", "POST "+path+"/act", search, nil)
		block, watch := search, search
		block.BlockDuration, watch.ShouldWatch = time.Hour, true
		duty.call(api.CodeApprovalPending, "POST "+path+"/act", block, nil)
		duty.call(api.CodeApprovalPending, "POST "+path+"/act", watch, nil)
		s.pass(5 * time.Second)
		duty.call("", "GET "+path, nil, &view)
		if view.Values[0].IsWatched || !view.Act.BlockUntil.IsZero() {
			s.t.Errorf("got %+v before the approval, want only a search", view.Act)
		}
		security.approve("2", approval.Done)
		s.pass(5 * time.Second)
		duty.call("", "GET "+path, nil, &view)
		if !view.Values[0].IsWatched || view.Act.By.Name != "zhou" {
			s.t.Errorf("got %+v after the approval, want that zhou has entered the indicator", view.Act)
		}
	})
}

func TestANoticeWithoutTicksIsRefusedBeforeItIsSaved(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440100", "n1", "")
		const text = "木马回连 203.0.113.51"
		result := n.runCommand("warning handle", "- --untick 203.0.113.51 --yes", text)
		output := result.String()
		if result.err == nil || !strings.Contains(output, "tick at least one") || strings.Contains(output, "saved") {
			t.Errorf("got %s, want a refusal before anything is saved", output)
		}
		if result := n.runCommand("warning handle", "- --untick 203.0.113.51 --dry-run", text); result.err != nil {
			t.Errorf("got %s, want the dry run to show the values", result)
		}
	})
}

func TestASavedReplySaysWhetherItIsIssued(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440100", "n1", "")
		handled := n.runCommand("warning handle", "- --yes", "木马回连 203.0.113.51")
		number := regexp.MustCompile(`440100-\d{4}-\d{4}`).FindString(handled.String())
		args := number + " " + filepath.Join(t.TempDir(), "reply.docx") + " --yes"
		n.wantOutput("warning reply", args, "a draft")
		n.wantOutput("warning reply", args+" --stated 林晓彤 --via phone", "the reply that 林晓彤")
		n.wantOutput("warning reply", args+" --draft", "a draft")
	})
}

func TestClosingANoticeNamesWhatIsOpen(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440100", "n1", "")
		handled := n.runCommand("warning handle", "- --yes --days 7 --document-number 7号", "木马回连 203.0.113.51")
		number := regexp.MustCompile(`440100-\d{4}-\d{4}`).FindString(handled.String())
		if !strings.Contains(handled.String(), "searched only since") {
			t.Errorf("got %s, want the beginning of the search", handled)
		}
		if again := n.runCommand("warning handle", number+" --yes", "").String(); strings.Contains(again, "only since") {
			t.Errorf("got %s, want that a repetition without --days searches all", again)
		}
		n.wantOutput("warning enter", number+" closed", ": 440100.", "block of some addresses was refused", "No reply is signed")
		file := filepath.Join(t.TempDir(), "reply.docx")
		n.wantOutput("warning reply", number+" "+file+" --yes --stated 林晓彤", "the reply that 林晓彤")
		n.wantNoOutput("warning show", number, "No reply is signed")

		n.wantRefusal("warning enter", number+" closed", "read-only")
		s.until("the audit of the refusal", func() error {
			return auditHas(n.auditOf("440100", time.Time{}), number+" closed|call: enter-case-event|refused")
		})
	})
}

func TestATicketTakesTheOutcomesOfItsHostsFromTheCommandLine(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440100", "n1", "")
		incident := n.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "跨站点入侵"})
		number := n.openCase(cases.OpenRequest{
			Kind: cases.KindTicket, Title: "排查主机", Text: "两台主机命中", Incident: incident, Verified: true, Tasks: []string{"核实"},
			Fields:        map[string]string{"事件类型": "命中", "攻击源IP": "203.0.113.51", "目标IP": "10.0.0.7", "影响程度": "不明"},
			CampaignHosts: []cases.CampaignHost{{Site: "440100", Address: "10.0.0.7"}, {Site: "440100", Name: "pc-8"}},
		})
		n.wantOutput("ticket show", number, "pc-8", "no outcome yet", "--host HOST=OUTCOME")
		n.wantRefusal("ticket enter", number+" 申请复测 --host pc-8=done", "is no outcome of a host")
		n.wantOutput("ticket enter", number+" 申请复测 --host PC-8=open --host all=cleaned", "stage: fix", "still open", "cleaned")
		n.wantOutput("ticket enter", number+" 申请复测 --host all=isolated", "stage: retest", "isolated", "cleaned")
		n.wantOutput("ticket enter", number+" noted --host all=open", "stage: fix", "still open")
	})
}

func TestANoticeNamesTheNetworkThatADeviceLeavesOut(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		county.addScriptDevice()
		county.wantOutput("enforce method", "device border")
		file := city.writeList("恶意IP：203.0.113.51、198.51.100.0/24")
		city.awaitOutput("warning handle", file+" --dry-run", "leaves out 1, such as 198.51.100.0/24")
		handled := city.runCommand("warning handle", file+" --yes", "")
		number := regexp.MustCompile(`440100-\d{4}-\d{4}`).FindString(handled.String())
		city.awaitOutput("warning progress", number, "a device takes no networks, and leaves out 1: 198.51.100.0/24")
	})
}
