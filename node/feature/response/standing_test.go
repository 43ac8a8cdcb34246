package response

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/feature/response/driver"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
)

func (s *site) wantStandingOrder(isActive bool) *orders.Order {
	s.t.Helper()
	all := must(s.cfg.Standing.List())
	if len(all) != 1 || all[0].IsActive(time.Now()) != isActive {
		s.t.Fatalf("got the standing orders %+v, want one with active = %v", all, isActive)
	}
	return all[0]
}

func TestALostManualOrderComesBackAndEndsOnTime(t *testing.T) {
	for name, isDeviceEmptied := range map[string]bool{"the device has the entry": false, "the device has lost it": true} {
		t.Run(name, func(t *testing.T) {
			withFirewall(t, func(t *testing.T, s *site) {
				id := s.ask(plan.Block, attacker, time.Minute)
				s.after(20*time.Second, blocked)
				s.wantStandingOrder(true)
				s.stop()
				must(0, s.cfg.Docs.Commit(t.Context(), "test", "restore", s.orders.Remove(must(s.Order(id)))))
				if isDeviceEmptied {
					clear(s.entries)
				}
				s.start(s.cfg)
				s.after(30*time.Second, blocked)
				s.after(15*time.Second, "")
			})
		})
	}
}

func TestLiftingAManualOrderLiftsItsStandingOrder(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		id := s.ask(plan.Block, attacker, time.Hour)
		s.after(2*time.Second, blocked)
		must(s.Lift(t.Context(), id, Lifting{Reason: "the bank"}))
		s.after(2*time.Second, "")
		s.wantStandingOrder(false)
	})
}

func TestLiftingAStandingOrderLiftsItsManualOrder(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.ask(plan.Block, attacker, time.Hour)
		s.after(2*time.Second, blocked)
		must(s.cfg.Standing.Commit(t.Context(), orders.Change{Verb: orders.Lift}, s.wantStandingOrder(true)))
		s.after(2*time.Second, "")
	})
}

func TestARuleOfThePlanGivesAnOrderThatCanBeLifted(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.alert("signature", 2, attacker, server)
		s.after(2*time.Second, blocked)
		standing, entry := s.wantStandingOrder(true), s.reaches("", Active)
		if !standing.IsByPlan() || standing.ID != entry.ID || !standing.Until.Equal(entry.Until) {
			t.Errorf("got the order %+v, want the plan's, with the ID and the end of %+v", standing, entry)
		}
		must(s.cfg.Standing.Commit(t.Context(), orders.Change{Verb: orders.Lift}, standing))
		s.after(2*time.Second, "")
		s.alert("signature", 2, attacker, server)
		s.after(2*time.Second, "")
	})
}

func TestARequestGivesItsOrderOnlyWhenItIsApproved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.add("core", Device{Text: twoSteps})
		id := s.ask(plan.Block, attacker, time.Minute)
		s.after(time.Hour, "")
		if got := must(s.cfg.Standing.List()); len(got) > 0 {
			t.Errorf("got the orders %+v before the approval, want none", got)
		}
		waiting := *must(s.Order(id))
		must(s.Approve(t.Context(), leader, id))
		s.wantStandingOrder(true)
		s.after(10*time.Second, blocked)

		s.stop()
		waiting.Head = must(s.Order(id)).Head
		must(0, s.cfg.Docs.Commit(t.Context(), "test", "restore", s.orders.Put(&waiting)))
		s.start(s.cfg)
		s.reaches(id, Active)
		s.after(52*time.Second, "")
	})
}

func TestARefusedOrderLeavesNoEntry(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.restartWith(func(cfg *Config) {
			cfg.Give = func(context.Context, []orders.Order) error { return errors.New("the site is full") }
		})
		refused(t, second(s.Submit(t.Context(), officer, Request{Action: plan.Block, Target: attacker, Duration: time.Hour})), "is full")
		s.after(time.Minute, "")
	})
}

func TestAnEntryOfAnEarlierReleaseGetsItsOrderOnce(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		entry := &Order{Action: plan.Block, Target: attacker, Device: "border", Duration: time.Minute, Group: "g"}
		entry.ID = "earlier"
		entry.updateApprovalState()
		must(0, s.cfg.Docs.Commit(t.Context(), "test", "upgrade", s.orders.Put(entry)))
		s.after(30*time.Second, blocked)
		if got := s.wantStandingOrder(true); !got.Until.Equal(entry.Until) || len(got.History) != 1 {
			t.Errorf("got %+v, want an order until %v", got, entry.Until)
		}
		s.after(31*time.Second, "")
	})
}

func TestAFailedOrderStandsAndIsTriedAgainWhenTheDeviceIsSaved(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.fails("add", driver.ErrRefused)
		s.reaches(s.ask(plan.Block, attacker, 10*time.Minute), Failed)
		s.mend()
		s.after(time.Minute, "")
		s.wantStandingOrder(true)
		s.add("border", *must(s.devices.Get("border")))
		s.after(2*time.Second, blocked)
		s.after(9*time.Minute, "")
	})
}

func TestAFailedOrderThatIsLiftedHasNoPlace(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.fails("add", driver.ErrRefused)
		id := s.reaches(s.ask(plan.Isolate, server, time.Hour), Failed).ID
		s.wantPlaces("border failed")
		if got := must(s.Lift(t.Context(), id, Lifting{Reason: "enough"})); got.Lifted == nil {
			t.Errorf("got %+v, want it lifted", got)
		}
		s.wantStandingOrder(false)
		s.wantPlaces()
	})
}

func TestTheEndOfAnIncidentLiftsItsFailedOrder(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.fails("add", driver.ErrRefused)
		number, tick := s.incident("后门植入事件", false)
		must(0, tick(1, 2))
		s.reaches("", Failed)
		s.wantStandingOrder(true)
		dismissal := cases.Entry{What: cases.Dismissed, Attrs: map[string]string{"outcome": "false alarm", "reason": "a test"}}
		must(s.cases.Enter(t.Context(), officer, number, dismissal))
		s.after(2*time.Second, "")
		s.wantStandingOrder(false)
	})
}
