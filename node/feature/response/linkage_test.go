package response

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
)

func TestARuleOfThePlanBlocksAnAttackerForItsTime(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.alert("signature", 3, attacker, server)       // too light
		s.alert("sigma", 1, attacker, server)           // another detector
		s.alert("signature", 1, server, attacker)       // the victim's answer
		s.alert("signature", 1, "198.51.100.7", server) // spared
		s.alert("signature", 1, "1.2.3.4; reboot", server)
		s.after(3*time.Second, "")

		s.alert("signature", 2, attacker, server)
		s.after(time.Second, blocked)
		s.wasTold(1, `do "add rule-203.0.113.9" → "ok"`)
		s.alert("signature", 2, attacker, server)
		s.after(58*time.Second, blocked)
		s.after(3*time.Second, "")

		s.alert("signature", 2, attacker, server)
		s.after(time.Second, blocked)
		s.lift(s.reaches("", Active).ID)
		s.after(time.Second, "")
		s.alert("signature", 2, attacker, server) // does not overrule the person
		s.after(3*time.Second, "")
		s.wasTold(0, "alarm")
	})
}

func TestAFloodOfSourcesStopsAtTheRulesLimit(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		for i := range 200 {
			s.alert("signature", 1, fmt.Sprint("203.0.113.", i+1), server)
		}
		s.after(62*time.Second, "")
		s.wasTold(2, ": active")
		s.wasTold(1, "alarm held-back")
	})
}

func (s *site) incident(class string, drill bool) (number string, tick func(steps ...int) error) {
	ctx := s.t.Context()
	number = must(s.cases.Open(ctx, officer, cases.OpenRequest{
		Kind:   cases.KindIncident,
		Groups: []string{"g"},
		Class:  class,
		Drill:  drill,
	})).Number
	must(s.cases.Enter(ctx, officer, number, cases.Entry{What: "留存证据", By: "市公安局网监处"}))
	return number, func(steps ...int) (err error) {
		for _, n := range steps {
			<-time.After(time.Millisecond)
			if _, err = s.cases.Enter(ctx, officer, number, cases.Entry{
				What:  plan.StepDone,
				Attrs: map[string]string{"step": fmt.Sprint(n)},
			}); err != nil {
				break
			}
		}
		return err
	}
}

func TestTheStepsOfAnIntrusionIsolateAndBlock(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		number, tick := s.incident("后门植入事件", false)
		refused(t, tick(2), "J2-5.3 (1)") // the clause of the missing step
		must(0, tick(1))
		s.after(time.Second, "")
		must(0, tick(2))
		s.after(time.Second, isolated)
		must(0, tick(3, 4, 5))
		s.after(time.Second, isolated+" "+blocked)
		must(0, tick(6))
		s.after(time.Second, blocked)
		if timeline := fmt.Sprint(must(s.cases.View(t.Context(), officer, number)).Timeline); !strings.Contains(timeline, "联动已解除：在 border 上隔离 10.0.0.8") {
			t.Errorf("the incident does not tell of it: %s", timeline)
		}
		must(s.cases.Enter(t.Context(), officer, number, cases.Entry{
			What:  cases.Dismissed,
			Attrs: map[string]string{"outcome": "false alarm", "reason": "a test"},
		}))
		s.after(time.Second, "")
	})
}

func TestTheStepsOfADenialOfServiceSetARuleAndRemoveIt(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		_, drill := s.incident("拒绝服务事件", true)
		must(0, drill(1, 2, 3))
		_, tick := s.incident("拒绝服务事件", false)
		must(0, tick(1, 2))
		s.after(time.Second, "")
		must(0, tick(3, 4))
		s.after(time.Second, blocked)
		must(0, tick(5))
		s.after(time.Second, "")
	})
}

func TestAnOrderWaitsForWhomThePlanNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := newSite(t), t.Context()
		s.add("core", Device{Text: twoSteps})
		refused(t,
			second(s.Submit(ctx, officer, Request{Action: plan.Block, Target: attacker, Duration: 2 * time.Hour})),
			"allows 1h")
		own := must(s.Submit(ctx, leader, Request{Action: plan.Block, Target: attacker, Duration: time.Hour}))[0].ID
		refused(t, second(s.Approve(ctx, leader, own)), "neither requested nor approved")
		refused(t, second(s.Approve(ctx, officer, own)), "市信息办")
		declined, agreed := s.ask(plan.Block, attacker, time.Minute), s.ask(plan.Block, attacker, time.Minute)
		must(s.Decline(ctx, leader, declined, "no"))
		refused(t, second(s.Approve(ctx, leader, declined)), "over")
		s.after(2*time.Minute, "")
		s.wasTold(3, "notice to "+approving)
		must(s.Approve(ctx, leader, agreed))
		s.after(59*time.Second, blocked)
	})
}

func TestADeviceThatDoesNotFollowIsLeftAsItWas(t *testing.T) {
	for name, err := range map[string]error{
		"says ok and does nothing": nil,
		"refuses half-way":         driver.ErrRefused,
		"hangs up half-way":        io.EOF,
	} {
		t.Run(name, func(t *testing.T) {
			withFirewall(t, func(_ *testing.T, s *site) {
				s.fails("add rule", err)
				s.reaches(s.ask(plan.Block, attacker, time.Hour), Failed)
				s.after(0, "")
				s.wasTold(1, "alarm not-done")
				s.wasTold(1, `undo "delete object-203.0.113.9" → "ok"`)
			})
		})
	}
}

func TestUndoingIsTriedUntilTheDeviceShowsIt(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		id := s.ask(plan.Block, attacker, time.Minute)
		refused(t, second(s.Lift(t.Context(), id, Lifting{Abandon: true})), "lift the order first")
		s.fails("delete", nil)
		s.after(5*time.Minute, blocked)
		s.wasTold(1, "alarm not-undone")
		refused(t, s.RemoveDevice(t.Context(), "border"), "1 open orders")
		s.mend()
		s.after(maxRetryDelay+pollInterval, "")
		s.reaches(id, Ended)
	})
}

func TestALeaseRunsOutWhenTheLineIsLost(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.ask(plan.Isolate, server, time.Hour)
		for range 30 {
			s.after(7*time.Second, isolated)
		}
		s.fails("", io.EOF)
		s.after(time.Minute, "")
		s.wasTold(1, "alarm")
		s.mend()
		s.after(maxRetryDelay+pollInterval, isolated)
	})
}

func TestARestartForgetsNothing(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		cfg := s.cfg
		stuck := cfg
		stuck.Agents = func(ctx context.Context, words []string) (string, error) {
			if words[len(words)-1] == "rule-"+attacker {
				<-ctx.Done()
				return "", ctx.Err()
			}
			return s.firewall(ctx, words)
		}
		s.stop()
		s.start(stuck)
		s.ask(plan.Block, attacker, time.Minute)
		s.after(time.Second, "object-"+attacker)
		s.stop()
		s.start(cfg)
		s.after(time.Second, blocked)
		s.stop()
		s.after(time.Hour, blocked)
		s.start(cfg)
		s.after(time.Second, "")
		s.wasTold(0, "alarm")
	})
}

func TestWhatOthersWantStays(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		for _, d := range []time.Duration{10, 20, 20} {
			s.ask(plan.Block, attacker, d*time.Second)
		}
		s.after(19*time.Second, blocked)
		s.after(2*time.Second, "")

		must(s.firewall(t.Context(), []string{"add", "rule-" + attacker})) // its administrator's
		s.reaches(s.ask(plan.Block, attacker, time.Second), Ended)
		s.after(0, "rule-"+attacker)
		s.wasTold(0, "alarm")
	})
}

func TestWhatIsRefusedBeforeADeviceHearsOfIt(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		ctx := t.Context()
		gate := s.add("gate", Device{
			Profile: "ios",
			Access:  driver.Access{Address: "10.0.0.1:22", User: "u", Secret: "hush"},
		})
		if shown := fmt.Sprint(gate, must(s.Overview(Filter{}))); strings.Contains(shown, "hush") {
			t.Error("the secret is shown")
		}
		for target, why := range map[string]string{
			"0.0.0.0/0":         "one host",
			"2001:db8::1%$(id)": "one host",
			"127.0.0.1":         "one host",
			"::ffff:" + parent:  "parent",
			"10.0.0.1":          "within reach",
			"198.51.100.7":      "allowlists",
		} {
			refused(t,
				second(s.Submit(ctx, officer, Request{Action: plan.Isolate, Target: target, Duration: time.Hour})),
				why)
		}
		gate.Address = "203.0.113.66:22"
		refused(t, second(s.SetDevice(ctx, gate, false)), "requires the secret again")
		gate.Profile, gate.Address, gate.Secret = "script", "/bin/sh", "x"
		refused(t, second(s.SetDevice(ctx, gate, false)), "command line")
	})
}
