package response

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/plan"
)

// isolateServer replaces the isolations that people have ordered by one of the server, for an hour.
func (s *site) isolateServer(from identity.Site, name string, hasAgent bool) {
	defer s.locked()()
	s.isolations = []blockstate.Order{{
		Site: county, Target: server, By: blockstate.Person{Site: from, Name: name},
		At: time.Now(), Until: time.Now().Add(time.Hour), HasAgent: hasAgent,
	}}
}

func (s *site) wantPlaces(want ...string) {
	s.t.Helper()
	wanted, _ := s.cfg.Isolations()
	var got []string
	for _, p := range must(s.ListPlaces(blockstate.Isolate, wanted)) {
		got = append(got, fmt.Sprint(p.Name, " ", p.State))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("got the places %q, want %q", got, want)
	}
}

func TestAnIsolationReachesADeviceUntilItIsUndone(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.isolateServer(county, officer.Name, true)
		s.after(2*time.Second, isolated)
		s.isolateServer(county, officer.Name, true)
		s.after(2*time.Second, isolated)

		unlock := s.locked()
		s.isolations = nil
		unlock()
		s.after(2*time.Second, "")
		s.wantPlaces()
	})
}

func TestAnIsolationLeavesOutDevicesThatDoNotCoverTheHost(t *testing.T) {
	for name, c := range map[string]struct {
		device   Device
		hasAgent bool
	}{
		"the host has no agent": {Device{Text: twoSteps}, false},
		"it is spared":          {Device{Text: twoSteps, Exempt: []string{server}}, true},
		"another network":       {Device{Text: twoSteps, Networks: []string{"10.1.0.0/16"}}, true},
		"dry runs":              {Device{Text: twoSteps, DryRun: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			withFirewall(t, func(t *testing.T, s *site) {
				must(0, s.RemoveDevice(t.Context(), "border"))
				s.add("core", c.device)
				s.isolateServer(county, officer.Name, c.hasAgent)
				s.after(2*time.Second, "")
				s.wantPlaces()
			})
		})
	}
}

func TestAFailedIsolationIsNamedAndNotRepeatedUntilItIsOrderedAgain(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.fails("add", errors.New("the table is full"))
		s.isolateServer(county, officer.Name, true)
		s.after(time.Minute, "")
		s.wantPlaces("border failed")
		s.wasTold(1, "alarm not-done")

		s.mend()
		s.after(time.Minute, "")
		s.isolateServer(county, officer.Name, true)
		s.after(2*time.Second, isolated)
	})
}

func TestAnIsolationKeepsThePlansApproverAndLimit(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.withRules(plan.Act{ID: "hand", ByHand: true, Do: plan.Isolate, For: time.Minute, Approve: []plan.Word{{EN: approving}}})
		s.isolateServer(county, leader.Name, true)
		s.after(2*time.Second, "")
		s.wantPlaces("border pending")
		id := s.reaches("", Waiting).ID
		refused(t, second(s.Approve(t.Context(), leader, id)), "neither requested nor approved")

		deputy := leader
		deputy.Name = "deputy"
		must(s.Approve(t.Context(), deputy, id))
		s.after(2*time.Second, isolated)
		s.after(2*time.Minute, "")
		s.wantPlaces("border unused")
	})
}

func TestAnIsolationFromAboveNeedsTheSitesOwnSecondPerson(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		s.restartWith(func(cfg *Config) { cfg.NeedsTwoPersons = func() bool { return true } })
		s.isolateServer("440000", operator, true)
		s.after(2*time.Second, "")
		must(s.Approve(t.Context(), officer, s.reaches("", Waiting).ID))
		s.after(2*time.Second, isolated)
	})
}

func TestOnlyAnIsolationOffAGatewayReachesNeighbours(t *testing.T) {
	s := newSite(t)
	for _, c := range []struct {
		profile, action string
		want            blockstate.Reach
	}{
		{"h3c-switch", plan.Block, blockstate.ReachRouted},
		{"nftables", plan.Isolate, blockstate.ReachRouted},
		{"alibaba", plan.Isolate, blockstate.ReachAll},
	} {
		order := &Order{Action: c.action, State: Active, Until: time.Now().Add(time.Hour)}
		if got := s.describePlace(&Device{Profile: c.profile}, order); got.Reach != c.want || got.State != blockstate.InForce {
			t.Errorf("%s by %s: got %+v, want in force with the reach %s", c.action, c.profile, got, c.want)
		}
	}
}
