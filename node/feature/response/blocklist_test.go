package response

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/feature/response/driver"
	"fengsui/node/siem/blocking"
	"fengsui/node/site/policy"
	"fengsui/node/soc/plan"
)

// setList makes the site block the addresses on the device "border".
func (s *site) setList(until time.Time, addresses ...string) blocking.DeviceList {
	defer s.locked()()
	s.list = blocking.DeviceList{Device: "border"}
	for _, address := range addresses {
		s.list.Blocks = append(s.list.Blocks, policy.Block{Prefix: netrange.ParseUnmapped(address), Until: until})
	}
	return s.list
}

func TestTheDeviceFollowsTheBlockLists(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		end := time.Now().Add(10 * time.Minute)
		list := s.setList(end, attacker)
		s.after(time.Second, blocked)
		if confirmed, err := s.CheckList(list); err != nil || len(confirmed) != 1 {
			t.Errorf("got %v, %v", confirmed, err)
		}
		refused(t, s.RemoveDevice(t.Context(), "border"), "choose another blocking method")

		s.setList(end)
		s.after(time.Second, "")
		s.setList(end, attacker)
		s.after(time.Second, blocked)

		// An extension leaves no gap, and ends by itself.
		s.setList(end.Add(10*time.Minute), attacker)
		s.after(15*time.Minute, blocked)
		s.wasTold(2, `do "add rule-`)
		s.after(6*time.Minute, "")
	})
}

func TestAnUnknownListLiftsNothing(t *testing.T) {
	withFirewall(t, func(_ *testing.T, s *site) {
		s.setList(time.Time{}, attacker)
		s.after(time.Second, blocked)
		for _, step := range []struct {
			unknown bool
			want    string
		}{{true, blocked}, {false, ""}} {
			s.mu.Lock()
			s.list = blocking.DeviceList{}
			s.listIsUnknown = step.unknown
			s.mu.Unlock()
			s.after(time.Minute, step.want)
		}
	})
}

func TestAFailedListedBlockIsReportedOnceAndRepeatedAfterARepair(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.fails("add", driver.ErrRefused)
		list := s.setList(time.Now().Add(time.Hour), attacker)
		s.after(5*time.Minute, "")
		s.wasTold(1, "alarm not-done")
		refused(t, second(s.CheckList(list)), "border does not block "+attacker)

		s.mend()
		s.add("border", *must(s.devices.Get("border")))
		s.after(time.Second, blocked)

		const exempt = "198.51.100.7"
		list = s.setList(list.Blocks[0].Until, attacker, exempt)
		s.after(time.Minute, blocked)
		refused(t, second(s.CheckList(list)), "border does not block "+exempt)
		if orders := must(s.Overview(Filter{Text: exempt})).Orders; len(orders) != 1 {
			t.Errorf("the exempt address has %d orders", len(orders))
		}
	})
}

func TestABlockerIsTestedWithoutAChange(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		address := netip.MustParseAddr(attacker)
		if err := s.TestBlocker(t.Context(), "border", address); err != nil {
			t.Error(err)
		}
		s.after(time.Second, "")
		s.add("trial", Device{Text: twoSteps, DryRun: true})
		refused(t, s.TestBlocker(t.Context(), "trial", address), "dry runs")
		refused(t, s.TestBlocker(t.Context(), "other", address), "no response device")
		s.fails("list", driver.ErrRefused)
		refused(t, s.TestBlocker(t.Context(), "border", address), "refused")
	})
}

func TestALongBlockIsOrderedAgainBeforeItsOrderEnds(t *testing.T) {
	for left, want := range map[time.Duration]bool{24 * time.Hour: false, time.Minute: true} {
		last := &Order{State: Active, Duration: plan.MaxActDuration, Until: time.Now().Add(left)}
		if got := needsNewOrder(last, &Device{}, time.Time{}); got != want {
			t.Errorf("with %v left, needsNewOrder = %v, want %v", left, got, want)
		}
		last.ListedUntil = last.Until
		if needsNewOrder(last, &Device{}, time.Time{}) {
			t.Errorf("with %v left of the entry too, needsNewOrder = true, want false", left)
		}
	}
}
