package response

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/triage"
)

var colleague = cases.Caller{Person: cases.Person{Name: "li"}, Staff: true}

// restartWith changes the configuration.
func (s *site) restartWith(change func(*Config)) {
	s.stop()
	cfg := s.cfg
	change(&cfg)
	s.start(cfg)
}

// withRules puts rules in place of those of the plan. Alerts of the detector sigma come from logs.
func (s *site) withRules(rules ...plan.Act) {
	p := *library().InForce().Plan
	p.Linkage = rules
	s.restartWith(func(cfg *Config) {
		cfg.Plan = func() *plan.Plan { return &p }
		cfg.FromLogs = func(_ context.Context, g *triage.Group) bool { return g.Detector == "sigma" }
	})
}

func TestABlockOnTheWordOfAnUnverifiedSenderWaits(t *testing.T) {
	for _, c := range []struct {
		sender, trust string
		waits         bool
	}{
		{"10.9.9.9", "", true},
		{"10.9.9.9", alert.TrustRelay, false},
		{server, "", false},
		{"web1.corp", "", false},
		{"pc7.corp", "", true},
		{"collector.corp", alert.TrustRelay, false},
	} {
		withFirewall(t, func(t *testing.T, s *site) {
			s.withRules(plan.Act{ID: "r", Alert: &plan.AlertSelector{Level: 2}, Do: plan.Block, Whom: plan.Attacker, For: time.Hour, Most: 30})
			s.alert("sigma", 1, attacker, server)
			unlock := s.locked()
			g := &s.groups[0]
			g.Sender, g.SenderTrust, g.Attacker, g.Victim = c.sender, c.trust, attacker, server
			g.Host = "web1"
			unlock()
			if c.waits {
				s.after(2*time.Second, "")
				must(s.Approve(t.Context(), officer, s.reaches("", Waiting).ID))
			}
			s.after(2*time.Second, blocked)
		})
	}
}

func TestABlockForASessionWithoutAHandshakeWaits(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.withRules(plan.Act{ID: "r", Alert: &plan.AlertSelector{Level: 2}, Do: plan.Block, Whom: plan.Attacker, For: time.Hour, Most: 30})
		s.alert("midstream", 1, attacker, server)
		s.after(2*time.Second, "")
		if got := s.reaches("", Waiting).Approvals[0].Role; got != tcpConfirmer {
			t.Errorf("the order waits for %v, want %v", got, tcpConfirmer)
		}
		// A forged packet must not shield its address from a real alert.
		s.alert("signature", 1, attacker, server)
		s.after(2*time.Second, blocked)
	})
}

func TestAnAlertFromLogsWaitsForConfirmation(t *testing.T) {
	for _, c := range []struct {
		name, do, logs, detector, want string
		waits                          bool
	}{
		{"an own host", plan.Isolate, "", "sigma", isolated, true},
		{"an own host, by packets", plan.Isolate, "", "signature", isolated, false},
		{"an own host, logs trusted", plan.Isolate, plan.TrustLogs, "sigma", isolated, false},
		{"an outside address", plan.Block, "", "sigma", blocked, false},
		{"an outside address, logs confirmed", plan.Block, plan.ConfirmLogs, "sigma", blocked, true},
		{"an outside address, by packets", plan.Block, plan.ConfirmLogs, "signature", blocked, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			withFirewall(t, func(t *testing.T, s *site) {
				whom := map[string]string{plan.Block: plan.Attacker, plan.Isolate: plan.Target}[c.do]
				s.withRules(plan.Act{
					ID:    "r",
					Alert: &plan.AlertSelector{Level: 2},
					Do:    c.do,
					Whom:  whom,
					For:   time.Hour,
					Most:  30,
					Logs:  c.logs,
				})
				s.alert(c.detector, 1, attacker, server)
				if c.waits {
					s.after(2*time.Second, "")
					s.alert(c.detector, 1, attacker, server) // asks nobody again
					s.after(2*time.Second, "")
					s.wasTold(1, "notice to ")
					must(s.Approve(t.Context(), officer, s.reaches("", Waiting).ID))
				}
				if s.after(2*time.Second, c.want); (s.Service.HeldOrders.Load() == 1) != c.waits {
					t.Errorf("%d orders were held", s.Service.HeldOrders.Load())
				}
			})
		})
	}
}

func TestOrderForRelayWaitsForConfirmation(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.withRules(plan.Act{
			ID:    "r",
			Alert: &plan.AlertSelector{Level: 2},
			Do:    plan.Block,
			Whom:  plan.Attacker,
			For:   time.Hour,
			Most:  30,
		})
		unlock := s.locked()
		s.groups = append(s.groups, triage.Group{
			ID:       "g",
			GroupKey: triage.GroupKey{Detector: "web", Source: attacker, Target: server},
			Roles:    triage.Roles{BehindRelay: attacker},
			Level:    1,
			Count:    1,
			Last:     time.Now(),
		})
		unlock()
		s.after(2*time.Second, "")
		must(s.Approve(t.Context(), officer, s.reaches("", Waiting).ID))
		s.after(2*time.Second, blocked)
	})
}

func TestAnUnconfirmedOrderProtectsNoAttacker(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.withRules(plan.Act{
			ID:    "r",
			Alert: &plan.AlertSelector{Level: 2},
			Do:    plan.Block,
			Whom:  plan.Attacker,
			For:   time.Hour,
			Most:  30,
			Logs:  plan.ConfirmLogs,
		})
		s.alert("sigma", 1, attacker, server)
		s.after(2*time.Second, "")
		s.alert("signature", 1, attacker, server)
		s.after(2*time.Second, blocked)
	})
}

func TestAStepIsBoundLikeAManualOrder(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.withRules(plan.Act{
			ID:      "manual",
			ByHand:  true,
			Do:      plan.Isolate,
			For:     2 * time.Minute,
			Approve: []plan.Word{{ZH: "市信息办", EN: approving}},
		})
		_, tick := s.incident("后门植入事件", false)
		must(0, tick(1, 2))
		s.after(2*time.Second, "")
		id := s.reaches("", Waiting).ID
		refused(t, second(s.Approve(t.Context(), colleague, id)), "市信息办")
		must(s.Approve(t.Context(), leader, id))
		s.after(time.Second, isolated)
		s.after(2*time.Minute, "") // not the seven days of the step
	})
}

func TestAnAgentDeviceNeedsTwoPersonsWhereTheSiteDoes(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		ctx := t.Context()
		s.restartWith(func(cfg *Config) { cfg.NeedsTwoPersons = func() bool { return true } })
		for name, c := range map[string]struct {
			request Request
			want    bool
		}{
			"all devices":    {Request{Action: plan.Isolate}, true},
			"this device":    {Request{Action: plan.Isolate, Devices: []string{"border"}}, true},
			"another device": {Request{Action: plan.Isolate, Devices: []string{"core"}}, false},
			"a dry run":      {Request{Action: plan.Isolate, DryRun: true}, false},
		} {
			if got := must(s.NeedsSecondPerson(c.request)); got != c.want {
				t.Errorf("NeedsSecondPerson(%s) = %v, want %v", name, got, c.want)
			}
		}

		// A step has no call that could be held. Its order waits as those of earlier releases do.
		_, tick := s.incident("后门植入事件", false)
		must(0, tick(1, 2))
		s.after(2*time.Second, "")
		waiting := s.reaches("", Waiting)
		ticker := cases.Caller{Person: waiting.By, Staff: true}
		refused(t, second(s.Approve(ctx, ticker, waiting.ID)), "neither requested nor approved")
		must(s.Approve(ctx, colleague, waiting.ID))
		s.after(time.Second, isolated)

		// A dry run needs no approval, and would send whatever a description calls a check.
		own := Device{Text: twoSteps}
		own.ID = "own"
		refused(t, second(s.SetDevice(ctx, own, false)), "command line")
		own.Profile = "agent"
		must(s.SetDevice(ctx, own, false))
	})
}

func TestADeviceEnteredByNameIsNotBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := newSite(t), t.Context()
		var answer []netip.Addr
		resolves := func(addrs ...netip.Addr) { defer s.locked()(); answer = addrs }
		s.restartWith(func(cfg *Config) {
			cfg.Resolve = func(_ context.Context, host string) ([]netip.Addr, error) {
				defer s.locked()()
				if host != "gate.example" || answer == nil {
					return nil, errors.New("no such host")
				}
				return answer, nil
			}
		})
		// in memory: nothing is dialled
		s.add("core", Device{Text: twoSteps, Access: driver.Access{Address: "gate.example:22"}})
		id := s.ask(plan.Block, attacker, time.Hour)
		resolves(netip.MustParseAddr("::ffff:" + attacker))
		must(s.Approve(ctx, leader, id))
		refused(t, errors.New(s.reaches(id, Failed).LastError), "within reach")

		for range 2 { // also while the name does not resolve
			refused(t,
				second(s.Submit(ctx, officer, Request{Action: plan.Block, Target: attacker, Duration: time.Hour})),
				"within reach")
			resolves()
			s.after(2*resolveEvery, "")
		}
	})
}
