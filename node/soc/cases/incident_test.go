package cases

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/internal/testenv"
	"fengsui/node/site/policy"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/plan"
)

func TestAnIncidentFromAlertToClosing(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		v := home.view(n)
		is(t, "440106-2000-0001 应用服务器（10.0.0.8）出现异常行为：网页后门 档案馆 III C-1.4 (3)① 应用服务器 report",
			n, v.Title, v.Unit.Name, v.Level.Key,
			v.Advice.Clause, v.Path[0].Asset, v.Stage.EN)

		home.enter(officer, n, v.clock("report.call-gov").Offer.Entry)
		pass(30 * time.Minute)
		home.enter(officer, n, entry(reported, "via", "电话", "answered", "周敏"))
		paper := v.clock("report.paper-gov").Offer.Entry
		home.refuses(officer, n, paper, "field missing: 危害程度, 社会稳定情况")
		home.finish(n, reportForm)
		home.enter(officer, n, entry(plan.StepDone, "step", "1"), paper)
		v = above.view(n)
		is(t, "on time true late 10m2s false", v.clock("report.call-gov").State, v.clock("report.call-gov").Unproven,
			v.clock("report.call-party").State, v.clock("report.call-party").LateBy,
			v.clock("report.call-party").Unproven)
		above.enter(analyst, n, v.Reports[0].Offer.Entry)
		sent := home.view(n).Reports[0]
		is(t, "440100 黄伟 huang", sent.Receipts[0].Site, sent.Receipts[1].Who.FullName,
			string(sent.Approvals[1].Signature.Proof))

		paper.Fields = map[string]string{"危害程度": "数据库被查询"}
		home.refuses(officer, n, paper, "not approved")
		must(home.Edit(t.Context(), officer, n, reportForm, Edit{Fields: paper.Fields}))
		home.finish(n, reportForm)
		home.enter(officer, n, paper)
		sent = above.view(n).Reports[1]
		is(t, "2 [危害程度]", sent.Version, sent.Changed)

		above.approve(n)
		home.enter(officer, n, entry(TaskAdded, "needs", "留存证据").saying("清除后门"))
		clean := find(home.view(n).Tasks, func(t Task) bool { return t.Description.ZH == "清除后门" }).Offer
		is(t, "前序步骤未完成：留存证据", clean.Refusal.Chinese())
		home.refuses(officer, n, entry("恢复系统"), "evidence not taken")
		home.enter(officer, n, entry("留存证据"), clean.Entry, entry("恢复系统"), entry(disposed))
		home.refuses(officer, n, entry(closed), responseEnded)
		above.approve(n)
		home.refuses(officer, n, entry(closed), "not retested")
		home.enter(officer, n, entry(retested, "result", "通过"))
		is(t, "open", home.view(n).owed("review").State)
		home.finish(n, "investigation report")
		home.enter(officer, n, entry(reviewFinished), entry(closed))
		home.refuses(officer, n, entry(Noted).saying("later"), "read-only")

		above.enter(officer, n, entry(ReportFaultFound, "finding", "withheld", "reason", "早已知情"))
		var conduct []string
		for _, c := range must(above.ReportingStats(t.Context(), officer, Filter{})) {
			conduct = append(conduct, fmt.Sprint(c.Who.ZH, c.OnTime, c.Late, c.Missing, c.Withheld))
		}
		is(t, "[档案馆0 0 4 1 县委办公室0 1 1 0 县应急指挥部0 0 1 0 县应急指挥部办公室0 0 1 0 县委网信办0 0 1 0 县政府2 0 0 0]",
			conduct)
		is(t, n+" 0", home.view(home.incident()).SimilarCases[0].Number, above.IgnoredEvents()+home.IgnoredEvents())
	})
}

func TestACountyIsCutOffForThreeDays(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		home.line.Cut()
		home.finish(n, reportForm)
		home.enter(officer, n, entry(reported, "via", byPhone, "answered", "周敏").by(government),
			entry(reported, "via", inWriting).by(government))
		for _, what := range []string{"proposed", reviewed, approved, responseStarted} {
			home.enter(officer, n, entry(what, "subject", "启动响应").stated("梁海燕"))
		}
		above.enter(officer, n, entry(Noted).saying("联系不上"))
		pass(3 * day)
		is(t, "overdue 1 true", above.view(n).clock("report.call-gov").State, len(above.told("below/report.call-gov")),
			home.view(n).clock("report.paper-gov").Unproven)
		is(t, "1 1 0", len(home.told("remind/closure.3")), len(home.told("due/closure.3")),
			len(home.told("report.call-gov")))

		home.mend()
		v := above.view(n)
		is(t, "on time delayed overdue", v.clock("report.call-gov").State, v.clock("report.paper-gov").State,
			v.clock("signature").State)
		sign := v.Chains[0].Steps[2].Offer.Entry
		home.refuses(officer, n, sign.stated("梁海燕"), "not yours")
		above.enter(analyst, n, sign)
		step := home.view(n).Chains[0].Steps[2]
		is(t, "梁海燕 黄伟 false 联系不上", step.DecidedBy, step.Who.FullName, step.Unsigned, home.view(n).line(Noted).Text)
		is(t, string(must(json.Marshal(home.view(n).Row))), string(must(json.Marshal(above.view(n).Row))))

		home.enter(officer, n, entry(regraded, "level", "II"))
		is(t, step.Signature.Digest,
			sm3Of(fmt.Append(nil, must(home.Document(t.Context(), officer, n, sign.Attrs["event"])).Fields)))

		c := must(above.load(t.Context(), officer, n))
		want := string(must(json.Marshal(c.show(officer, nil))))
		random := testenv.Random(t)
		for range 3 {
			random.Shuffle(len(c.allEvents), reflect.Swapper(c.allEvents))
			is(t, want,
				string(must(json.Marshal(must(above.replayCase(t.Context(), n, c.allEvents)).show(officer, nil)))))
		}
	})
}

func TestNobodyActsInARoleThatIsNotTheirs(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		other := newSite(t, sibling, defaultPlans(), above)
		home.set(func() { home.holders = []string{government} })
		n := home.incident()
		call, holder := entry(reported, "via", byPhone).by(government), analyst
		holder.Roles = []string{government}
		home.refuses(officer, n, call, "not yours")
		above.refuses(holder, n, call, "not yours")
		home.refuses(archives, n, call, "staff")
		home.refuses(school, n, call, "no case")
		other.refuses(holder, n, call, "no case")
		home.refuses(officer, n, entry("proposed", "subject", "start response"), "not yours")
		home.refuses(officer, n, entry(ReportFaultFound, "finding", "false", "reason", "-"), "above")
		home.refuses(officer, n, entry(graded, "level", "IV"), regraded)
		early := entry(responseStarted)
		early.At = time.Now().Add(-day)
		above.refuses(officer, n, early, "not approved")

		forge := func(s *site, e event) {
			e.At = time.Now()
			must(s.Log.Append(t.Context(), "", acts.Draft{
				Case:     acts.Case{Topic: topicShared, Home: s.Log.Site, Key: n},
				Body:     must(json.Marshal(e)),
				Unjudged: true,
			}))
		}
		before := len(above.view(n).Timeline)
		forge(home, event{What: approved, By: "vice mayor in charge"})
		forge(home, event{What: responseStarted})
		forge(home, event{What: responseStarted, By: government})
		forge(home, event{What: drafted})
		forge(home, event{})
		forge(other, event{What: reported, By: government, To: []string{cityGovernment}})
		forge(other, event{What: opened, Header: &caseHeader{Kind: KindIncident, Site: sibling, Opened: time.Now()}})
		pass(time.Second)
		is(t, "0 7", len(above.view(n).Timeline)-before, above.IgnoredEvents())
		home.enter(holder, n, call)
		above.enter(officer, n, entry("proposed", "subject", "start response"))
	})
}

func TestRegradingAndCorrectionsMoveClocks(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		home.enter(officer, n, entry(reported, "via", byPhone).by(government))
		skip := Entry{What: reported, By: government, To: []string{"省政府总值班室"}, Attrs: map[string]string{"via": byPhone}}
		home.refuses(officer, n, skip, "not open at this level")
		fix := entry(Corrected, "event", home.view(n).line(verified).ID, "at", "2000-01-01 07:00", "reason", "记错了")
		above.refuses(officer, n, fix, "names nothing")
		home.enter(officer, n, fix)
		is(t, "late true", above.view(n).clock("report.call-gov").State, above.view(n).line(verified).Corrected)
		late := home.view(n).Late
		home.refuses(officer, n, entry(regraded, "level", "IV"), "no reason")
		home.enter(officer, n, entry(regraded, "level", "II"), skip,
			entry(extended, "until", "2000-02-01", "reason", "等厂商"))
		v := home.view(n)
		is(t, "running 2000-02-01 true", v.clock("report.call-gov").State,
			v.clock("closure").Due.Format(time.DateOnly), v.Late == late)
	})
}

func TestAnAttackThatGoesOnShowsOnTheTimeline(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		for _, count := range []uint64{6, 7} {
			home.alerts.Store(count)
			pass(idlePoll)
		}
		v := above.view(n)
		is(t, "网页后门 ×6 1 6", v.Timeline[len(v.Timeline)-1].Text, len(v.Path), v.Path[0].Count)
	})
}

func TestTwoPeopleWriteOneForm(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		n := home.incident()
		write := func(who Caller, text string, seen int) FormItem {
			v := must(home.Edit(t.Context(), who, n, reportForm, Edit{
				map[string]string{"地点": text}, map[string]int{"地点": seen},
			}))
			return v.form(reportForm).Fields[1]
		}
		write(officer, "东楼", 0)
		both := write(analyst, "西楼", 0)
		is(t, "东楼\n西楼 true", both.Value, both.Merged)
		is(t, "两座楼", write(officer, "两座楼", both.Version).Value)
		pass(time.Second)
		is(t, "false", above.view(n).form(reportForm).Begun)
	})
}

func TestWhatLeavesTheSiteIsMasked(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		const phone = "13812345678"
		n := home.open(OpenRequest{
			Kind:      KindIncident,
			Title:     phone,
			Source:    "public",
			Informant: "张先生",
			Text:      phone,
			Fields:    map[string]string{"地点": phone},
		})
		home.enter(officer, n, entry(verified, "level", "IV"), entry(MemberJoined, "name", "何俊杰", "phone", phone))
		home.finish(n, reportForm)
		home.enter(officer, n, entry(reported, "via", inWriting))
		v := home.view(n)
		is(t, "张先生 "+phone+" "+phone+" 138****5678", v.Informant, v.Text, v.Members[0].Phone,
			above.view(n).Reports[0].Fields[1].Value)
		must(above.Log.Follow(0, isEventTopic, func(a acts.Act) {
			if body := string(a.Body); strings.Contains(body, phone) || strings.Contains(body, "张先生") {
				t.Errorf("the city has %s", body)
			}
		}))
	})
}

func TestADrillBesideALiveIncident(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		drill := above.open(OpenRequest{Kind: KindIncident, Title: "演练", Site: county, Drill: true})
		home.enter(officer, drill, entry(verified, "level", "III"))
		pass(2 * time.Hour)
		live := must(home.Open(t.Context(), archives, OpenRequest{Kind: KindIncident, Title: "登录页异常"})).Number
		pass(time.Second)
		is(t, "["+live+"] ["+drill+"] above", above.list(officer, Filter{}), above.list(officer, Filter{Drill: true}),
			home.view(drill).Source)
		is(t, "[{440106 {档案馆 档案馆} 1 0 0 0 0 0 0 []}] []", must(above.ReportingStats(t.Context(), officer, Filter{})),
			must(above.Due(t.Context(), officer, Filter{})))
		is(t, "true", home.told(drill + "/due")[0].Case.Drill)
	})
}

func TestACaseKeepsItsPlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		above := newSite(t, city, defaultPlans())
		home := newSite(t, county, must(activeplan.Open("")), above)
		old := home.incident()
		issue := func(within string) map[policy.Key]string {
			install, refused := home.Plans.Plans().Build([]policy.Document{
				{
					Key: policy.Key{Issuer: county},
					Body: []byte("id: own\nplan: 区预案 | own\nbased_on: default\ntake: all\nclocks:\n  - {id: report.call-gov, what: 报告 | report, " +
						"after: [核实, 重新定级], from: 县政府, to: 市政府办公室(市政府总值班室), via: 电话, within: " + within +
						", clause: '4.1'}"),
				},
				{Key: policy.Key{Issuer: city}, Body: defaultPlans().InForce().Document},
			})
			must(install(t.Context()))
			return refused
		}
		is(t, "1 map[]", len(issue("40分钟")), issue("15分钟"))
		n := home.incident()
		for _, s := range []*site{home, above} {
			is(t, "20 minutes 15 minutes", s.view(old).clock("report.call-gov").Within.EN,
				s.view(n).clock("report.call-gov").Within.EN)
		}
	})
}

// Under every plan, what a view offers without a refusal is taken.
func TestOffersHold(t *testing.T) {
	for _, id := range plan.Shipped() {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, county, must(activeplan.Open(id)))
			n := s.open(OpenRequest{Kind: KindIncident, Title: id, Class: "拒绝服务事件"})
			s.enter(officer, n, entry(s.view(n).Offers[0].Entry.What, "level", "III"))
			taken := map[string]bool{}
			for {
				v := s.view(n)
				var offers []Offer
				for _, k := range v.Clocks {
					offers = appendOffer(offers, k.Offer)
				}
				for _, task := range v.Tasks {
					offers = appendOffer(offers, task.Offer)
				}
				for _, ch := range v.Chains {
					for _, step := range ch.Steps {
						offers = appendOffer(offers, step.Offer)
					}
				}
				o := find(append(offers, v.Offers...), func(o Offer) bool {
					return o.Refusal == nil && oneOf(cmp.Or(o.Prompts...), "", "answered") &&
						!taken[fmt.Sprint(o.Entry)]
				})
				if taken[fmt.Sprint(o.Entry)] = true; o.Entry.What == "" {
					break
				}
				if o.OnBehalf {
					o.Entry.DecidedBy = "来电"
				}
				s.enter(officer, n, o.Entry)
			}
			if len(taken) < 6 || s.IgnoredEvents() > 0 {
				t.Errorf("%s: %d events were doubted of %v", id, s.IgnoredEvents(), taken)
			}
		})
	}
}

// Whatever another site sends, the case can be shown and its chores can be listed.
func FuzzEvent(f *testing.F) {
	for i, what := range append(slices.Sorted(maps.Keys(requiredAttrs)), opened, closed, confirmed, delivered,
		fileAdded, warningCleared, PublicCleared) {
		f.Add(byte(i), fmt.Appendf(nil,
			`{"what":%q,"at":"2020-01-01T00:00:00Z","by":"x","stated":"x","said":{"form":"warning","event":"1"}}`,
			what))
	}
	s := newSite(f, city, defaultPlans())
	f.Fuzz(func(_ *testing.T, kind byte, body []byte) {
		ev, err := s.decode(acts.Act{
			ID:     "1",
			Case:   acts.Case{Home: county},
			Origin: county,
			At:     time.Now(),
			Body:   body,
		})
		if err != nil {
			return
		}
		h := &caseHeader{Kind: []Kind{KindIncident, KindTicket, KindWarning, KindPeriod}[kind%4], Site: county}
		c := s.newCaseState("440106-1", cmp.Or(findOpening("440106-1", []*event{ev}), &event{Header: h}).Header,
			s.Plans.InForce(), []*event{ev})
		c.show(officer, nil)
		c.show(archives, nil)
		c.dueJobs(c.allDeadlines())
	})
}
