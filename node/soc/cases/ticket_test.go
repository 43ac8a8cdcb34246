package cases

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases/archive"
)

func ticket() OpenRequest {
	return OpenRequest{
		Kind:     KindTicket,
		Title:    "Log4j 漏洞",
		Text:     "版本 2.14.1",
		Verified: true,
		Address:  "10.0.0.8",
		Source:   "weakness",
		Class:    "网络漏洞事件",
		Tasks:    []string{"升级"},
		Fields:   map[string]string{"影响程度": "可被控制"},
	}
}

func TestATicketClosesAfterAPassedRetest(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(ticket())
		home.open(OpenRequest{Kind: KindTicket, Title: "not sent yet", Unit: "档案馆"})
		is(t, "["+n+"] [] [archives]", home.list(archives, Filter{}), home.list(school, Filter{}),
			home.told(n)[0].Units)
		due := home.view(n).clock("ticket").Due
		for _, in := range []Entry{
			entry(retested, "result", "passed"),
			entry(closed),
			entry(Dismissed, "outcome", "withdrawn", "reason", "-"),
		} {
			home.refuses(archives, n, in, "staff")
		}
		home.enter(archives, n, entry(TaskDone, "task", "1"), entry(retestAsked))
		pass(7 * day)
		is(t, "paused retest 0", home.view(n).clock("ticket").State, home.view(n).Stage.EN, len(home.told("due/")))
		home.enter(officer, n, entry(retested, "result", "failed"))
		is(t, "168h0m0s fix", home.view(n).clock("ticket").Due.Sub(due), home.view(n).Stage.EN)
		home.refuses(officer, n, entry(closed), "not retested")
		home.enter(officer, n, entry(retested, "result", "passed"), entry(closed))
		is(t, "on time ["+n+"]", home.view(n).clock("ticket").State, home.list(archives, Filter{State: "closed"}))
	})
}

func TestAClosedCaseLeavesTheLedgerWhenTheCityHasIt(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		first, n, last := home.open(ticket()), home.open(ticket()), home.open(ticket())
		home.line.Cut()
		proof := Upload{Name: "重启.png", Content: fmt.Appendf(nil, "\x89PNG%200000d", 1)}
		for _, wrong := range []Upload{
			{Name: "a.png", Content: []byte("MZ")},
			{Name: "../a", Content: []byte("a")},
			{Name: "a", Content: []byte("a"), SM3: sm3Of(nil)},
		} {
			_, err := home.Attach(t.Context(), archives, n, wrong)
			is(t, "true", errors.Is(err, ErrInvalid))
		}
		sm3 := must(home.Attach(t.Context(), archives, n, proof)).Files[0].SM3
		home.enter(officer, n, entry(retested, "result", "passed"), entry(closed))
		timeline := fmt.Sprint(home.view(n).Timeline)
		inLedger := func(s *site) (held bool) {
			must(s.Log.Changes(0, func(c acts.Case, _ identity.Site) { held = held || strings.HasPrefix(c.Key, n) }))
			return held
		}
		pass(archiveAfter + time.Hour)
		is(t, "true", inLedger(home))
		home.mend()
		pass(2 * archiveRetryDelay)
		is(t, "false false closed false", inLedger(home), inLedger(above), above.view(n).Stage.EN,
			above.view(n).Files[0].StoredHere)

		cfg := home.Config // a node that joins later
		cfg.Vault = archive.New(filepath.Join(t.TempDir(), "cases.db"), home, home.Log.Sealer)
		defer func() { _ = cfg.Vault.Close() }()
		for _, s := range []*site{home, {Engine: New(cfg), t: t}} {
			is(t, timeline, s.view(n).Timeline)
			is(t, "true", bytes.Equal(must(s.File(t.Context(), archives, n, sm3)).Content, proof.Content))
			page := must(s.List(t.Context(), archives, Filter{
				Kind:  KindTicket,
				Scope: county,
				Text:  "log4j",
				Limit: 2,
			}))
			is(t, fmt.Sprintf("%s %s [%s] []", last, n, first), page.Rows[0].Number, page.Rows[1].Number,
				s.list(archives, Filter{After: page.Next}), s.list(school, Filter{}))
			s.refuses(officer, n, entry(Noted).saying("later"), "read-only")
		}
	})
}

func TestWhatWasDoneUnawaresStandsWithAnObjection(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.open(ticket())
		home.enter(officer, n, entry(retested, "result", "passed"))
		home.line.Cut()
		above.enter(officer, n, entry(retested, "result", "failed"))
		home.enter(officer, n, entry(closed))
		home.mend()
		is(t, "closed not retested: retested (D-7.3.2-b)", home.view(n).Stage.EN, home.view(n).line(closed).Objection)
	})
}

func TestTwoNodesTakeDifferentNumbersAndOneLastStep(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		var both sync.WaitGroup
		var closings atomic.Int32
		n := home.open(ticket())
		home.enter(officer, n, entry(retested, "result", "passed"))
		for node, who := range map[*Engine]Caller{home.Engine: officer, New(home.Config): analyst} {
			both.Go(func() {
				if _, err := node.Enter(t.Context(), who, n, entry(closed)); err == nil {
					closings.Add(1)
				}
				must(node.Open(t.Context(), who, ticket()))
			})
		}
		both.Wait()
		is(t, "1 3", closings.Load(), len(home.list(officer, Filter{})))
	})
}

func TestRegisters(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		r := must(home.Record(t.Context(), officer, "week", Entry{Fields: map[string]string{"项目状态": "正"}}))
		must(home.Record(t.Context(), officer, "week", Entry{
			Attrs:  map[string]string{"replaces": r.Records[0].ID},
			Fields: map[string]string{"项目状态": "正常"},
		}))
		pass(8 * day)
		r = must(above.Register(t.Context(), officer, county, "week"))
		is(t, "1 map[项目状态:正常] overdue 1", r.Count, r.Records[0].Fields, r.Clocks[0].State, len(home.told("due/week")))
		r = must(home.Record(t.Context(), officer, "week", Entry{Text: "无事"}))
		is(t, "true running", r.Records[0].Late, r.Clocks[0].State)
		r = must(home.Record(t.Context(), officer, "drill-report", Entry{By: "档案馆", Text: "已演练"}))
		is(t, "1 教育局 48", len(r.Clocks), r.Clocks[0].From.ZH, len(must(home.Registers(t.Context(), officer, ""))))
	})
}

func TestARecordRunsOutUnlessItIsRenewedOrSettled(t *testing.T) {
	for _, c := range []struct{ register, name, expires, mend string }{
		{"staff", "姓名", "证书有效期", "证书有效期"},
		{"equipment", "名称", "有效期", "有效期"},
		{"compliance", "系统", "下次测评", "下次测评"},
		{"issue", "问题描述", "计划解决时间", "实际解决时间"},
		{"follow-up", "事项", "完成期限", "完成情况"},
		{"drill-check", "单位", "预案修订期限", "修订情况"},
		{"aftermath", "事件编号", "完成期限", "完成情况"},
	} {
		inTree(t, func(t *testing.T, above, home *site) {
			names := map[string]string{"甲": "甲", "乙": "乙", "丙": "丙"}
			for name := range names {
				if c.register == "aftermath" {
					names[name] = home.incident()
				}
			}
			record := func(name, until string) (RecordList, error) {
				in := withFields(c.name, names[name], c.expires, until)
				if c.register == "compliance" {
					maps.Copy(in.Fields, withFields("测评种类", "等保", "日期", "2000-01-01", "结论", "符合").Fields)
				}
				return home.Record(t.Context(), officer, c.register, in)
			}
			_, err := record("甲", "明年")
			is(t, c.expires+" takes a day such as 2027-03-31, or nothing", err)
			mended := must(record("甲", "2000-01-01")).Clocks[0].Offer.Entry
			mended.Fields[c.mend] = "2003-01-01"
			if c.mend != c.expires {
				mended.Fields[c.mend] = "2000-01-01" // work cannot have been finished in the future
			}
			must(record("乙", "2000-01-01"))
			must(record("丙", ""))
			pass(time.Hour)
			is(t, "2 0", len(home.told("remind/record")), len(home.told("due/record")))
			must(home.Record(t.Context(), officer, c.register, mended))
			pass(16 * time.Hour)
			r := must(above.Register(t.Context(), officer, county, c.register))
			is(t, "3 "+names["乙"]+" overdue 1", r.Count, r.Clocks[0].Period, r.Clocks[0].State, len(home.told("due/record")))
		})
	}
}

func TestEachRiskIsRatedAgainWithinAWeek(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		for _, fields := range []map[string]string{{"风险描述": "甲"}, {"风险描述": "乙", "关闭日期": "2000-01-01"}} {
			must(home.Record(t.Context(), officer, "risk", Entry{Fields: fields}))
		}
		pass(5 * day)
		must(home.Record(t.Context(), officer, "risk", Entry{Fields: map[string]string{"风险描述": "丙"}}))
		pass(3 * day)
		k := must(home.Register(t.Context(), officer, "", "risk")).Clocks[0]
		is(t, "甲 overdue 1", k.Period, k.State, len(home.told("due/")))
		is(t, "running", must(home.Record(t.Context(), officer, "risk", k.Offer.Entry)).Clocks[0].State)
	})
}

func TestATicketThatNobodyTouchesIsToldATierUp(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		left, mended := home.open(ticket()), home.open(ticket())
		home.enter(archives, mended, entry(retestAsked))
		pass(time.Until(home.view(left).clock("ticket").Due) - time.Minute)
		is(t, "0", len(above.told("below/")))
		pass(time.Hour)
		told := above.told("below/")
		is(t, "1 "+left+" true false", len(told), told[0].Case.Number, told[0].ToDutyOfficer, told[0].Urgent)
	})
}

func TestAFullLogRefusesNewCasesAndLetsOthersClose(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(ticket())
		synctest.Wait()
		home.Log.QuotaBytes = 1
		if _, err := home.Open(t.Context(), officer, ticket()); !errors.Is(err, acts.ErrQuotaExceeded) {
			t.Errorf("Open = %v, want ErrQuotaExceeded", err)
		}
		home.enter(officer, n, entry(retested, "result", "passed"), entry(closed))
		is(t, "["+n+"]", home.list(archives, Filter{State: "closed"}))
	})
}

func TestATicketToAWholeSite(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		first := []CampaignHost{{Site: home.Log.Site, Address: "10.0.0.8"}}
		incident := OpenRequest{Kind: KindIncident, Title: "跨站点入侵", CampaignHosts: first}
		request := ticket()
		request.Site = home.Log.Site
		request.Incident = above.open(incident)
		request.CampaignHosts = first
		request.Fields["a field of another plan"] = "ignored"
		number := above.open(request)
		for _, again := range []OpenRequest{incident, request} {
			if _, err := above.Open(t.Context(), officer, again); !errors.Is(err, ErrDuplicate) {
				t.Errorf("opening the %s again: got %v, want ErrDuplicate", again.Kind, err)
			}
		}
		later := []CampaignHost{{Site: home.Log.Site, Name: "pc2"}}
		for _, want := range []error{nil, ErrDuplicate} {
			if err := above.AddCampaignHosts(t.Context(), systemCaller, number, Entry{Text: "pc2"}, later); !errors.Is(err, want) {
				t.Errorf("adding a host: got %v, want %v", err, want)
			}
		}
		pass(time.Minute)

		if got := home.view(number).Row; got.Sent.IsZero() || len(got.CampaignHosts) != 2 {
			t.Errorf("got the ticket %+v, want it sent, with two hosts", got)
		}
		notices := home.told(number)
		if len(notices) == 0 || slices.ContainsFunc(notices, func(n Notice) bool { return !n.ToDutyOfficer || n.Units != nil }) {
			t.Errorf("got the notices %+v, want some, and only to the duty officer", notices)
		}
		if _, err := home.View(t.Context(), officer, request.Incident); !errors.Is(err, ErrUnknown) {
			t.Errorf("reading the incident at the county: got %v, want ErrUnknown", err)
		}
		home.enter(officer, number, entry(retestAsked), entry(retested, "result", "passed"), entry(closed))
	})
}
