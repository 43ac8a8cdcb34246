package notices

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/approval"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
)

const (
	firstHost  = "10.1.1.7"
	secondHost = "10.1.1.8"
)

// answer answers the newest ticket of county A. pairs are hosts and their outcomes.
func (s *testSite) answer(number, text string, pairs ...string) cases.View {
	s.t.Helper()
	in := cases.Entry{What: "retest asked for", Text: text, DecidedBy: "值班员", Hosts: map[string]string{}}
	for i := 0; i < len(pairs); i += 2 {
		in.Hosts[pairs[i]] = pairs[i+1]
	}
	return must(s.cfg.Cases.Enter(s.t.Context(), officer, s.readTicket(number).Number, in))
}

func (s *testSite) readTicket(number string) cases.View {
	tickets := s.view(number).Sites[1].Tickets
	return must(s.cfg.Cases.View(s.t.Context(), officer, tickets[len(tickets)-1].Number))
}

// checkOutcomes compares the states of county A's hosts, and the state and the stage of its newest ticket.
func (s *testSite) checkOutcomes(number, want string) {
	s.t.Helper()
	site := s.view(number).Sites[1]
	var got []string
	for _, h := range site.Outcomes {
		got = append(got, string(h.State))
	}
	state := site.Tickets[len(site.Tickets)-1].Describe().EN
	checkEqual(s.t, "outcomes", fmt.Sprintf("%s; %s; %s", strings.Join(got, " "), state, s.readTicket(number).Stage.EN), want)
}

func (s *testSite) signReply(number, addressee string) View {
	request := SignRequest{Addressee: addressee, Approval: &approval.OfflineApproval{By: "值班领导", Via: approval.OnPaper}}
	return must(s.SignReply(s.t.Context(), officer, number, request))
}

func (s *testSite) checkReply(number string, wants ...string) {
	s.t.Helper()
	for _, want := range wants {
		if reply := s.readReply(number); !strings.Contains(reply, want) {
			s.t.Errorf("got the reply %s, want %q in it", reply, want)
		}
	}
}

func TestOnlyAChosenOutcomeCountsAsDone(t *testing.T) {
	for _, c := range []struct{ outcome, want, words string }{
		{"cleaned", "cleaned; done; retest", "已清除"},
		{"已隔离", "isolated; done; retest", "已隔离"},
		{"harmless", "harmless; done; retest", "核实无害"},
		{"not_found", "not_found; answered; retest", "未找到"},
		{"open", "open; in progress; fix", "仍在排查"},
		{"", "unstated; answered; retest", "未说明处置结果"},
	} {
		t.Run(c.want, func(t *testing.T) {
			runAtSite(t, func(t *testing.T, s *testSite) {
				s.connect(countyA, day, firstHost, controller)
				number := s.handle(shortNotice, ActRequest{})
				s.checkOutcomes(number, "unanswered; no answer yet; fix")
				var pairs []string
				if c.outcome != "" {
					pairs = []string{firstHost, c.outcome}
				}
				s.answer(number, "全部处置完毕", pairs...)
				s.runFor(time.Minute)
				s.checkOutcomes(number, c.want)
				s.checkReply(number, "站点440103|"+firstHost+"|"+c.words)
				isOpenPoint := strings.Contains(s.readReply(number), "站点440103的命中主机中，1 台"+c.words)
				checkEqual(t, "open point", isOpenPoint, fmt.Sprint(!strings.Contains(c.want, "done")))
			})
		})
	}
}

func TestALaterHitIsNewWork(t *testing.T) {
	const other = "203.0.113.52"
	for name, c := range map[string]struct {
		hit  func(s *testSite, number string)
		want string
	}{
		"another host":  {func(s *testSite, _ string) { s.connect(countyA, 0, secondHost, controller) }, "cleaned unanswered; in progress"},
		"the same host": {func(s *testSite, _ string) { s.connect(countyA, 0, firstHost, controller) }, "unanswered; no answer yet"},
		"another value": {func(s *testSite, number string) {
			s.connect(countyA, day, firstHost, other)
			must(s.act(number, ActRequest{Values: []string{controller, other}}))
		}, "unanswered; no answer yet"},
	} {
		t.Run(name, func(t *testing.T) {
			runAtSite(t, func(t *testing.T, s *testSite) {
				s.connect(countyA, time.Hour, firstHost, controller)
				number := s.handle(shortNotice+"\n受害IP："+other, ActRequest{})
				// A call before the answer is no news.
				s.connect(countyA, 0, firstHost, controller)
				s.answer(number, "已重装", firstHost, "cleaned")
				s.runFor(time.Minute)
				s.checkOutcomes(number, "cleaned; done; retest")
				s.signReply(number, "")

				c.hit(s, number)
				s.runFor(time.Minute)
				s.checkOutcomes(number, c.want+"; fix")
				s.checkReply(number, "站点440103的命中主机中，1 台尚未反馈")
				checkEqual(t, "outdated", s.view(number).Reply.IsOutdated, "true")

				hosts := s.readTicket(number).CampaignHosts
				s.answer(number, "已断网", hosts[len(hosts)-1].Key, "isolated")
				s.runFor(time.Minute)
				earlier, _, _ := strings.Cut(c.want, "unanswered")
				s.checkOutcomes(number, earlier+"isolated; done; retest")
			})
		})
	}
}

func TestAFailedRetestCancelsTheOutcomes(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, firstHost, controller)
		number := s.handle(shortNotice, ActRequest{})
		ticket := s.answer(number, "已重装", firstHost, "cleaned").Number
		failed := cases.Entry{What: "retested", Attrs: map[string]string{"result": "failed"}, DecidedBy: "值班员"}
		must(s.cfg.Cases.Enter(t.Context(), officer, ticket, failed))
		s.checkOutcomes(number, "unanswered; no answer yet; fix")
	})
}

func TestBadOutcomesAreRefused(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, firstHost, controller)
		ticket := s.readTicket(s.handle(shortNotice, ActRequest{}))
		for want, in := range map[string]cases.Entry{
			"is no outcome":    {What: "noted", Hosts: map[string]string{firstHost: "已处置"}},
			"exactly one host": {What: "noted", Hosts: map[string]string{secondHost: "cleaned"}},
			"two outcomes":     {What: "noted", Hosts: map[string]string{firstHost: "cleaned", ticket.CampaignHosts[0].Key: "open"}},
			"with the answer":  {What: "closed", Hosts: map[string]string{firstHost: "cleaned"}},
		} {
			_, err := s.cfg.Cases.Enter(t.Context(), officer, ticket.Number, in)
			if !errors.Is(err, cases.ErrInvalid) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want a refusal that says %q", err, want)
			}
		}
	})
}

func TestATicketIsDueBeforeTheReply(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		// The bubble begins at 08:00 in Beijing.
		s.connect(countyA, day, firstHost, controller)
		number := s.handle("省公安厅网安总队 粤公网通〔2000〕7号\n"+shortNotice+"。请于1月1日16:00前反馈。", ActRequest{})
		ticket := s.readTicket(number)
		checkEqual(t, "title", ticket.Title, "排查命中通报 粤公网通〔2000〕7号 的主机")
		checkEqual(t, "time left", time.Until(ticket.NextDeadline.Due).Round(time.Minute), "6h0m0s")
		if next := s.answer(number, "已重装", firstHost, "cleaned").NextDeadline; next != nil && next.ID == "answer" {
			t.Errorf("got the deadline %+v after the answer, want it met", next)
		}
	})
}

func TestAReplyIsOutdatedByAnyFactButNotByTime(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		inForce := blockstate.Outcome{State: blockstate.OutcomeInForce}
		status := &orders.Status{Outcome: inForce, Effects: []blockstate.Effect{{Site: countyA, Outcome: inForce}}}
		s.cfg.FindOrder = func(string) (*orders.Status, error) { return status, nil }
		s.connect(countyA, day, firstHost, ordinary)
		number := s.handle(shortNotice, blockAndWatch)
		done := entry{Outcome: &outcome{Orders: []string{"1"}}}
		if err := s.addEntries(t.Context(), program, number, cases.NoticeChange{}, done); err != nil {
			t.Fatal(err)
		}
		s.signReply(number, "省委网信办")
		<-time.After(3 * day)
		s.connect(countyA, 0, firstHost, ordinary)
		s.runFor(pollInterval)
		v := s.view(number)
		checkEqual(t, "days held, and outdated", fmt.Sprint(v.Sites[1].Days, v.Reply.IsOutdated), "2 false")

		for name, change := range []func(){
			func() { status.Effects[0].Outcome.State = blockstate.OutcomeFailed },
			func() { status.Outcome.State = blockstate.OutcomeEnded },
			func() { clear(s.watched) },
		} {
			change()
			checkEqual(t, fmt.Sprint("outdated after change ", name), must(s.IsReplyOutdated(t.Context(), officer, number)), "true")
			reply := s.signReply(number, "").Reply
			checkEqual(t, "signed again", fmt.Sprintf("%s %t", reply.Addressee, reply.IsOutdated), "省委网信办 false")
		}
	})
}

func TestClosingNamesASiteThatStillGetsItsSearchAndTicket(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.statuses[countyA] = "offline"
		s.connect(countyA, day, firstHost, controller)
		s.connect(countyB, day, "10.2.1.7", ordinary)
		number := s.handle(shortNotice, ActRequest{})
		s.signReply(number, "")
		must(s.cfg.Cases.Enter(t.Context(), officer, number, cases.Entry{What: "closed"}))
		if open := fmt.Sprint(must(s.ListObligations(t.Context(), officer, number))); !strings.Contains(open, "站点440103未应答") {
			t.Errorf("got the open points %s, want the county that has not answered", open)
		}

		<-time.After(10 * day)
		s.start(s.cfg)
		s.statuses[countyA] = "answered"
		s.connect(countyB, 0, "10.2.1.7", controller) // a closed notice follows no new hits
		s.runFor(time.Minute)
		s.checkCounties(number, "found 1 1, clear 0 0, no_data 0 0")
		if open := fmt.Sprint(s.view(number).OpenPoints); !strings.Contains(open, "The signed reply is outdated") {
			t.Errorf("got the open points %s, want the outdated reply", open)
		}
		checkEqual(t, "outdated when signed again", s.signReply(number, "").Reply.IsOutdated, "false")

		<-time.After(20 * day)
		request := SignRequest{Approval: &approval.OfflineApproval{By: "值班领导", Via: approval.OnPaper}}
		if _, err := s.SignReply(t.Context(), officer, number, request); err == nil || !s.view(number).IsFinal {
			t.Errorf("got %v, want that the record is final after 30 days", err)
		}
	})
}

func TestTheDocumentNumberCanBeTypedIn(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		saved := must(s.Save(t.Context(), officer, Source{Text: shortNotice, DocumentNumber: "粤网通 7 号"}))
		checkEqual(t, "number", saved.DocumentNumber, "粤网通 7 号")
	})
}

func TestAHostIsNotDoneOnceItsIsolationHasEnded(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.connect(countyA, day, firstHost, controller)
		number := s.handle(shortNotice, ActRequest{})
		// An isolation that had ended before the answer is not the one that the site means.
		s.isolationEnd = time.Now().Add(-time.Minute)
		s.answer(number, "已断网", firstHost, "isolated")
		s.checkOutcomes(number, "isolated; done; retest")
		s.signReply(number, "")

		s.isolationEnd = time.Now().Add(time.Millisecond)
		s.checkOutcomes(number, "released; answered; retest")
		s.checkReply(number, "站点440103的命中主机中，1 台隔离已结束")
		checkEqual(t, "outdated", s.view(number).Reply.IsOutdated, "true")

		// The site gets the host back, and its next answer counts.
		s.runFor(minRecentInterval)
		s.checkOutcomes(number, "unanswered; no answer yet; fix")
		s.answer(number, "已重装", firstHost, "cleaned")
		s.runFor(2 * minRecentInterval)
		s.checkOutcomes(number, "cleaned; done; retest")
	})
}

func TestTheReplyDropsWordsThatLaterEventsHaveRefuted(t *testing.T) {
	enter := func(s *testSite, number, what, result string) {
		in := cases.Entry{What: what, DecidedBy: "值班员"}
		if result != "" {
			in.Attrs = map[string]string{"result": result}
		}
		must(s.cfg.Cases.Enter(s.t.Context(), officer, number, in))
	}
	for name, refute := range map[string]func(s *testSite, ticket string){
		"a failed retest": func(s *testSite, ticket string) { enter(s, ticket, "retested", "failed") },
		"another call":    func(s *testSite, _ string) { s.connect(province, 0, firstHost, controller) },
		"a call after the closing": func(s *testSite, ticket string) {
			enter(s, ticket, "retested", "passed")
			enter(s, ticket, "closed", "")
			s.runFor(pollInterval)
			s.connect(province, 0, firstHost, controller)
		},
	} {
		t.Run(name, func(t *testing.T) {
			runAtSite(t, func(t *testing.T, s *testSite) {
				// Only the words of a ticket's own site count, and the test runs at the province.
				s.statuses[province] = "answered"
				s.connect(province, day, firstHost, controller)
				number := s.handle(shortNotice, ActRequest{})
				ticket := s.view(number).Sites[0].Tickets[0].Number
				answer := cases.Entry{What: "noted", Text: "已重装", Hosts: map[string]string{firstHost: "cleaned"}}
				must(s.cfg.Cases.Enter(t.Context(), officer, ticket, answer))
				s.runFor(time.Minute)
				s.checkReply(number, "1 台已清除|已重装")
				refute(s, ticket)
				s.runFor(time.Minute)
				s.checkReply(number, "1 台尚未反馈|—")
			})
		})
	}
}

func TestATicketNamesTheLatestCallAndTheAddressOfIt(t *testing.T) {
	first := time.Date(2027, 1, 6, 1, 0, 0, 0, time.UTC)
	r := &record{values: []notice.Candidate{{Value: controller}}}
	hosts := groupByHost(countyA, []Sighting{
		{Name: "pc1", Address: firstHost, First: first, Last: first},
		{Name: "pc1", Address: secondHost, First: first.Add(day), Last: first.Add(day)},
	})
	checkEqual(t, "text", r.describeHosts(hosts), "pc1（10.1.1.8）：2027-01-06 09:00 起，命中 "+controller+"，最近一次在 2027-01-07 09:00。")
}

func TestTheReplyNamesASiteForWhichTheBlockWasLifted(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		inForce := blockstate.Outcome{State: blockstate.OutcomeInForce}
		status := &orders.Status{Outcome: inForce}
		for _, site := range []identity.Site{province, countyB, countyC} {
			status.Effects = append(status.Effects, blockstate.Effect{Site: site, Outcome: inForce})
		}
		s.cfg.FindOrder = func(string) (*orders.Status, error) { return status, nil }
		number := s.handle(shortNotice, blockAndWatch)
		done := entry{Outcome: &outcome{Orders: []string{"1"}}}
		if err := s.addEntries(t.Context(), program, number, cases.NoticeChange{}, done); err != nil {
			t.Fatal(err)
		}
		s.checkReply(number, "站点440103|已结束", "\n站点440103的封禁已结束。")
	})
}
