package notices

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
)

const (
	controller  = "203.0.113.51"
	ordinary    = "203.0.113.200"
	testDigest  = "5e3a91c75e3a91c75e3a91c75e3a91c75e3a91c75e3a91c75e3a91c75e3a91c7"
	shortNotice = "木马回连 " + controller
)

var blockAndWatch = ActRequest{BlockDuration: day, ShouldWatch: true}

func runAtSite(t *testing.T, test func(*testing.T, *testSite)) {
	synctest.Test(t, func(t *testing.T) { test(t, newTestSite(t)) })
}

func TestEveryKindOfValueFindsItsHost(t *testing.T) {
	for _, c := range []struct {
		text  string
		event []string
	}{
		{"恶意IP：203.0.113.7:8443", []string{"destination.ip", "203.0.113.7"}},
		{"恶意IP：203.0.113.200-205", []string{"destination.ip", "203.0.113.205"}},
		{"恶意IP：203.0.113.0/25", []string{"destination.ip", "203.0.113.127"}},
		{"恶意IP：2001:db8:5::/64", []string{"destination.ip", "2001:db8:5::9"}},
		{"恶意域名：bad[.]example", []string{"dns.question.name", "WWW.Bad.example"}},
		{"恶意链接：http://bad.example/a.exe", []string{"url.domain", "bad.example", "url.path", "/a.exe"}},
		{"恶意链接：https://bad.example/a.exe", []string{"tls.client.server_name", "bad.example"}},
		{"恶意样本 SHA256：" + testDigest, []string{"file.hash.sha256", testDigest, "host.name", "pc-1"}},
		{"攻击源IP：203.0.113.7", []string{"source.ip", "203.0.113.7", "destination.ip", "10.1.1.7"}},
		{"攻击源IP：203.0.113.0/25", []string{"source.ip", "203.0.113.7", "destination.ip", "10.1.1.7"}},
		{"恶意IP：203.0.113.7", []string{"source.ip", "", "destination.ip", "203.0.113.7"}}, // the event names no host
	} {
		t.Run(c.text, func(t *testing.T) {
			runAtSite(t, func(_ *testing.T, s *testSite) {
				s.addEvent(countyA, 20*day, slices.Concat([]string{"source.ip", "10.1.1.7"}, c.event)...)
				s.addEvent(countyB, day, "source.ip", "10.2.1.7", "destination.ip", "203.0.113.206", "dns.question.name", "bad.example.cn")
				number := s.handle(c.text, ActRequest{})
				s.runFor(time.Minute)
				s.checkCounties(number, "found 1 1, clear 0 0, no_data 0 0")
			})
		})
	}
}

func TestTheReplySaysNotFoundOnlyAfterAWholeSearch(t *testing.T) {
	isSearch := func(r api.QueryRequest) bool { return strings.Contains(r.Expr, "source.ip:in") }
	for name, c := range map[string]struct {
		status string
		edit   func(*api.QueryResult)
		want   State
	}{
		"offline":   {status: "offline", want: Waiting},
		"late":      {status: "late", want: Waiting},
		"refused":   {status: "refused", want: NotSearched},
		"in part":   {status: "partial", want: Partial},
		"left out":  {"answered", func(a *api.QueryResult) { a.Sites = nil }, Partial},
		"cut short": {"answered", func(a *api.QueryResult) { a.Sites[len(a.Sites)-1].Status = "late" }, Partial},
	} {
		t.Run(name, func(t *testing.T) {
			runAtSite(t, func(t *testing.T, s *testSite) {
				s.connect(countyC, day, "10.3.1.7", ordinary)
				s.statuses[countyC] = c.status
				s.editAnswer = func(r api.QueryRequest, answer *api.QueryResult) {
					if c.edit != nil && isSearch(r) {
						c.edit(answer)
					}
				}
				number := s.handle(shortNotice, ActRequest{})
				s.runFor(time.Minute)
				checkEqual(t, "state", s.view(number).Sites[3].State, string(c.want))
				if reply := s.readReply(number); strings.Contains(reply, "未发现") {
					t.Errorf("got %s, want a reply without 未发现", reply)
				}
				s.statuses[countyC], s.editAnswer = "answered", nil
				s.runFor(2 * time.Minute)
				s.checkCounties(number, "no_data 0 0, no_data 0 0, clear 0 0")
			})
		})
	}
}

func TestTheRecordNamesTheDaysThatASiteHolds(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		for _, days := range []time.Duration{0, 1, 2, 10, 80, 100} {
			s.connect(countyA, days*day, "10.1.1.7", ordinary)
		}
		s.connect(countyB, 91*day, "10.2.1.7", controller)
		number := s.handle(shortNotice, ActRequest{Days: 90})
		s.checkCounties(number, "clear 0 0, no_data 0 0, no_data 0 0")
		const want = "站点440103|日志 1999-10-13、1999-12-22、1999-12-30 至 2000-01-01|所存 5 天记录中未发现"
		if reply := s.readReply(number); !strings.Contains(reply, want) {
			t.Errorf("got %s, want the row %s", reply, want)
		}
	})
}

func TestLaterHitsGetTickets(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, "10.1.1.7", controller)
		s.connect(countyB, day, "10.2.1.7", ordinary)
		s.connect(countyC, 29*day, "10.3.1.7", controller)
		s.statuses[countyC] = "offline"
		number := s.handle(shortNotice, blockAndWatch)
		s.checkCounties(number, "found 1 1, clear 0 0, waiting 0 0")
		checkEqual(t, "complete", s.view(number).IsComplete, "false")

		<-time.After(40 * day)
		s.statuses[countyC] = "answered"
		s.runFor(pollInterval)
		s.checkCounties(number, "found 1 1, clear 0 0, found 1 1")
		checkEqual(t, "complete", s.view(number).IsComplete, "true")

		s.handle(shortNotice, ActRequest{})
		s.runFor(3 * time.Minute)
		s.connect(countyA, 0, "10.1.1.8", controller)
		s.connect(countyB, 0, "10.2.1.7", controller)
		s.runFor(time.Minute)
		s.checkCounties(number, "found 2 1, found 1 1, found 1 1")
		for i, site := range s.view(number).Sites[1:] {
			ticket := must(s.cfg.Cases.View(t.Context(), officer, site.Tickets[0].Number))
			checkEqual(t, "hosts of the ticket", len(ticket.CampaignHosts), fmt.Sprint(site.Hosts))
			if text := fmt.Sprint(ticket); ticket.Sent.IsZero() || strings.Contains(text, fmt.Sprintf("10.%d.1.7", (i+1)%3+1)) {
				t.Errorf("got %s, want a ticket that is sent and names no sibling's host", text)
			}
		}
	})
}

func TestManySitesThatReturnAreAskedAtOnce(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		setStatus := func(status string) {
			for i := range 2 * maxLoneSearches {
				s.statuses[identity.Site(fmt.Sprint(440120+i))] = status
			}
		}
		setStatus("offline")
		s.connect("440121", day, "10.1.1.7", controller)
		number := s.handle(shortNotice, ActRequest{})
		checkEqual(t, "complete", s.view(number).IsComplete, "false")

		setStatus("answered")
		s.editAnswer = func(r api.QueryRequest, _ *api.QueryResult) {
			if r.Scope != "subtree" {
				t.Errorf("got a query for %s, want those for the subtree", r.Scope)
			}
		}
		s.runFor(2 * pollInterval)
		view := s.view(number)
		checkEqual(t, "complete", view.IsComplete, "true")
		i := slices.IndexFunc(view.Sites, func(site Site) bool { return site.Site == "440121" })
		checkEqual(t, "tickets", len(view.Sites[i].Tickets), "1")
	})
}

func TestAHostThatCallsAgainAfterItsTicketGetsAnother(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, time.Minute, "10.1.1.7", controller)
		number := s.handle(shortNotice, ActRequest{})
		ticket := s.view(number).Sites[1].Tickets[0].Number
		for _, in := range []cases.Entry{
			{What: "retest asked for", DecidedBy: "值班员"},
			{What: "retested", Attrs: map[string]string{"result": "passed"}, DecidedBy: "值班员"},
			{What: "closed", DecidedBy: "值班员"},
		} {
			must(s.cfg.Cases.Enter(t.Context(), officer, ticket, in))
		}
		s.runFor(time.Minute)
		s.checkCounties(number, "found 1 1, no_data 0 0, no_data 0 0")
		s.connect(countyA, 0, "10.1.1.7", controller)
		s.runFor(time.Minute)
		s.checkCounties(number, "found 1 2, no_data 0 0, no_data 0 0")
	})
}

func TestANewLeaderCompletesTheActOnce(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, "10.1.1.7", controller)
		number := must(s.Save(t.Context(), officer, Source{Text: shortNotice})).Number
		s.orderErr = errors.New("the leader is gone")
		if _, err := s.act(number, ActRequest{Values: []string{controller}, BlockDuration: day, ShouldWatch: true}); err == nil {
			t.Fatal("got no error from an act whose order has failed")
		}
		s.orderErr = nil
		for range 2 {
			s.start(s.cfg)
			s.runFor(time.Minute)
			s.checkCounties(number, "found 1 1, no_data 0 0, no_data 0 0")
			checkEqual(t, "orders", s.blocked, "[203.0.113.51]")
			checkEqual(t, "indicators", s.watched, "map[203.0.113.51:true]")
		}
	})
}

func TestARefusedBlockStopsNothingElse(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, "10.1.1.7", controller)
		s.orderErr = api.Problemf(api.CodeBadRequest, "", "no way to block")
		checkEqual(t, "preview", must(s.Preview(t.Context(), Source{Text: shortNotice})).BlockRefusal, "no way to block")
		number := s.handle(shortNotice, blockAndWatch)
		s.checkCounties(number, "found 1 1, no_data 0 0, no_data 0 0")
		checkEqual(t, "error", s.view(number).Act.BlockError, "no way to block")
		checkEqual(t, "indicators", s.watched, "map[203.0.113.51:true]")
	})
}

func TestOnlyTickedValuesAreUsedAndProtectedOnesSpared(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, "10.1.1.7", "203.0.113.8")
		const text = "受害IP：203.0.113.8\n恶意IP：203.0.113.200-203、203.0.113.9:443、10.9.9.9、" + gateway + "\n恶意域名：bad.example"
		request := blockAndWatch
		request.Values = []string{"10.9.9.9"}
		number := s.handle(text, request)
		checkEqual(t, "orders", s.blocked, "[203.0.113.200/30 203.0.113.9]")
		checkEqual(t, "indicators", slices.Sorted(maps.Keys(s.watched)), "[203.0.113.200/30 203.0.113.9:443 bad.example]")
		s.checkCounties(number, "clear 0 0, no_data 0 0, no_data 0 0")

		// The earlier answers say nothing about a value that is ticked later.
		must(s.act(number, ActRequest{Values: []string{"203.0.113.8"}}))
		s.checkCounties(number, "waiting 0 0, waiting 0 0, waiting 0 0")
		s.runFor(pollInterval)
		s.checkCounties(number, "found 1 1, no_data 0 0, no_data 0 0")
	})
}

func TestManyValuesAndHitsFitIntoTheRecord(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		var text strings.Builder
		for i := range maxTickedValues {
			fmt.Fprintf(&text, "恶意域名：%s%d.example，%s\n", strings.Repeat("a", 50), i, strings.Repeat("回连<", 60))
		}
		for i := range maxHitsPerSite + 1 {
			name := fmt.Sprint(strings.Repeat("a", 50), i, ".example")
			s.addEvent(countyA, day, "source.ip", fmt.Sprint("10.1.1.", i+1), "dns.question.name", name)
		}
		number := s.handle(text.String(), ActRequest{})
		v := s.view(number)
		checkEqual(t, "values", len(v.Values), "500")
		checkEqual(t, "result", v.Sites[1].DescribeState().ZH, "至少 200 台主机命中")
		s.checkCounties(number, "found 200 1, no_data 0 0, no_data 0 0")
	})
}

func TestBadInputIsRefusedWithItsCause(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		for want, source := range map[string]Source{
			"empty":                             {Text: " \n"},
			"names no address":                  {Text: "请各单位加强防范。"},
			"TLP:RED":                           {Text: "TLP:RED\n" + shortNotice},
			"a part of the notice was not read": {File: &api.PolicyFile{Name: "a.txt", Content: []byte("\ufeffsee the picture \xff")}},
			"not both":                          {Text: shortNotice, File: &api.PolicyFile{Name: "a.txt"}},
			"4 MiB":                             {Text: strings.Repeat("a", 4<<20+1)},
		} {
			_, err := s.Save(t.Context(), officer, source)
			if api.CodeOf(err) != api.CodeBadRequest || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want a refusal that says %q", err, want)
			}
		}
		number := must(s.Save(t.Context(), officer, Source{Text: shortNotice})).Number
		for _, in := range []ActRequest{{}, {Values: []string{ordinary}}, {Values: []string{controller}, BlockDuration: 9000 * day}} {
			if _, err := s.act(number, in); api.CodeOf(err) != api.CodeBadRequest {
				t.Errorf("%v: got %v, want a refusal", in, err)
			}
		}
		if _, _, err := s.PrintReply(t.Context(), officer, number, true); api.CodeOf(err) != api.CodeRefused {
			t.Errorf("got %v, want no reply before an act", err)
		}
		if _, err := s.View(t.Context(), cases.Caller{Units: []string{"school"}}, number); err == nil {
			t.Error("a unit's user has read a notice")
		}
		_, err := s.cfg.Cases.Enter(t.Context(), officer, number, cases.Entry{What: "warning issued"})
		if !errors.Is(err, cases.ErrInvalid) {
			t.Errorf("got %v, want that a notice cannot be issued", err)
		}
	})
}

func TestTheSignedReplyIsKeptAsItWas(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.statuses[countyA] = "offline"
		s.connect(countyA, day, "10.1.1.7", controller)
		must(s.Save(t.Context(), officer, Source{Text: shortNotice + " CVE-2021-44228", Title: "</w:t>%s\x00{编号}"}))
		number := s.handle(shortNotice+" CVE-2021-44228\r\n", ActRequest{})
		if _, err := s.SignReply(t.Context(), officer, number, SignRequest{}); api.CodeOf(err) != api.CodeRefused {
			t.Errorf("got %v, want that only a person with a key signs", err)
		}
		request := SignRequest{Findings: s.view(number).Findings, Approval: &approval.OfflineApproval{By: "值班领导", Via: approval.OnPaper}}
		checkEqual(t, "outdated before signing", must(s.IsReplyOutdated(t.Context(), officer, number)), "false")
		must(s.SignReply(t.Context(), officer, number, request))
		checkEqual(t, "outdated when signed", must(s.IsReplyOutdated(t.Context(), officer, number)), "false")

		s.statuses[countyA] = "answered"
		s.runFor(pollInterval)
		checkEqual(t, "outdated for the list of work", must(s.IsReplyOutdated(t.Context(), officer, number)), "true")
		checkEqual(t, "outdated", s.view(number).Reply.IsOutdated, "true")
		if _, err := s.SignReply(t.Context(), officer, number, request); api.CodeOf(err) != api.CodeConflict {
			t.Errorf("got %v, want a conflict for findings that the signer has not seen", err)
		}
		must(s.cfg.Cases.Enter(t.Context(), officer, number, cases.Entry{What: "closed"}))
		_, file, err := s.PrintReply(t.Context(), officer, number, false)
		if err != nil {
			t.Fatal(err)
		}
		unpacked := must(zip.NewReader(bytes.NewReader(file), int64(len(file))))
		xml := string(must(io.ReadAll(must(unpacked.Open("word/document.xml")))))
		for _, want := range []string{"站点440103未应答", "值班领导（纸质审批）", "&lt;/w:t&gt;%s {编号}", "CVE-2021-44228"} {
			if !strings.Contains(xml, want) {
				t.Errorf("the reply lacks %s", want)
			}
		}
		if _, err := s.act(number, ActRequest{Values: []string{controller}}); err == nil {
			t.Error("a closed notice has taken an act")
		}
	})
}

func TestLimitsAreKnownBeforeANoticeIsSaved(t *testing.T) {
	var values []string
	for i := range maxTickedValues + 1 {
		values = append(values, fmt.Sprintf("host%d.example", i))
	}
	for want, in := range map[string]ActRequest{
		"1 to 180 days":  {Days: maxDays + 1},
		"501 values":     {Values: values},
		"an order lasts": {BlockDuration: 9000 * day},
	} {
		if err := in.CheckLimits(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal that says %q", err, want)
		}
	}
	if err := (ActRequest{Values: values[1:], Days: maxDays}).CheckLimits(); err != nil {
		t.Error(err)
	}
}

func TestAFailedBlockIsAnOpenPointOfTheReply(t *testing.T) {
	site := Site{Name: "甲县", State: Clear, Block: &blockstate.Outcome{State: blockstate.OutcomeFailed}}
	w := replyWriter{View: &View{Sites: []Site{site}}}
	w.writeOpenPoints()
	if text := fmt.Sprint(w.blocks); !strings.Contains(text, "甲县的封禁执行失败") {
		t.Errorf("got %s, want the failed block", text)
	}
}

func TestAnActWithoutTicksNeedsAVulnerability(t *testing.T) {
	if err := (ActRequest{}).Check(Heading{}); err == nil || !strings.Contains(err.Error(), "tick at least one") {
		t.Errorf("got %v, want a refusal that asks for a tick", err)
	}
	if err := (ActRequest{}).Check(Heading{VulnerabilityNumbers: []string{"CVE-2027-1234"}}); err != nil {
		t.Error(err)
	}
}
