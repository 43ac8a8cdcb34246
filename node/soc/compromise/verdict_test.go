package compromise

import (
	"errors"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/correlate"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// runAtSite runs a test against a new county, on a simulated clock.
func runAtSite(t *testing.T, test func(t *testing.T, s *testSite)) {
	synctest.Test(t, func(t *testing.T) { test(t, newTestSite(t, county)) })
}

func TestCertainty(t *testing.T) {
	beacon := newAlert("Beacon", "beacon victim:suspicious", correlate.Control, outsider, workstation)
	indicator := newAlert("Listed address", "indicator victim:suspicious", correlate.Control, outsider, workstation)
	indicator.Detector = "intel"
	behindRelay := checkIn(server)
	behindRelay.BehindRelay = server
	for name, tc := range map[string]struct {
		alerts []triage.Group
		want   []string
	}{
		"one conclusive finding": {[]triage.Group{checkIn(workstation)}, []string{"10.0.0.5 compromised open"}},
		"one suspicious finding": {[]triage.Group{tunnel(workstation)}, []string{"10.0.0.5 suspect open"}},
		"an attempt":             {[]triage.Group{newAlert("SQL injection", "none", correlate.Access, outsider, server)}, nil},
		"a scan from outside":    {[]triage.Group{scan(outsider, server)}, nil},
		"an outside victim":      {[]triage.Group{checkIn("198.51.100.7")}, nil},
		"one noisy rule": {
			[]triage.Group{scan(workstation, "10.0.1.1"), scan(workstation, "10.0.1.2"), scan(workstation, "10.0.1.3")},
			[]string{"10.0.0.5 suspect open"},
		},
		"two rules of one stage and source": {
			[]triage.Group{tunnel(workstation), beacon}, []string{"10.0.0.5 suspect open"},
		},
		"two stages": {
			[]triage.Group{tunnel(workstation), scan(workstation, server)}, []string{"10.0.0.5 highly_suspect open"},
		},
		"two sources":                          {[]triage.Group{beacon, indicator}, []string{"10.0.0.5 highly_suspect open"}},
		"remote execution from a healthy host": {[]triage.Group{remoteExecution(workstation, server)}, nil},
		"remote execution from a compromised host": {
			[]triage.Group{checkIn(workstation), remoteExecution(workstation, server)},
			[]string{"10.0.0.5 compromised open", "10.0.0.80 highly_suspect open"},
		},
		"remote execution whose source is found out later": {
			[]triage.Group{remoteExecution(workstation, server), checkIn(workstation)},
			[]string{"10.0.0.5 compromised open", "10.0.0.80 highly_suspect open"},
		},
		"an unknown client of a relay": {
			[]triage.Group{behindRelay}, []string{"a host behind 10.0.0.80 compromised open"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			runAtSite(t, func(_ *testing.T, s *testSite) {
				for _, g := range tc.alerts {
					s.raise(g)
				}
				s.expectHosts(tc.want...)
			})
		})
	}
}

func TestHostsWithoutNamesAreListedByAddress(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		first := newLogAlert("Reverse shell", "reverse_shell victim:conclusive", correlate.Execution, "localhost")
		second := first
		first.Host = server
		second.Host = workstation
		s.raise(first, second)
		for _, address := range []string{server, workstation} {
			if story := s.story(address); story.Host.Certainty != Compromised || len(story.Steps) != 1 {
				t.Errorf("%s is %s with %d steps", address, story.Host.Certainty, len(story.Steps))
			}
		}
	})
}

func TestScopeOutsideTheSubtreeIsRefused(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		if _, err := s.List(t.Context(), HostFilter{Scope: otherCounty}, nil); !errors.Is(err, ErrInvalid) {
			t.Errorf("got %v, want ErrInvalid", err)
		}
	})
}

func TestOnlySuspicionsExpire(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(checkIn(workstation), tunnel(server), tunnel("10.0.0.81"))
		s.decide(Contain, "10.0.0.81")
		advance(suspicionTTL - time.Hour)
		s.expectHosts("10.0.0.5 compromised open", "10.0.0.80 suspect open", "10.0.0.81 suspect contained")
		advance(2 * time.Hour)
		s.expectHosts("10.0.0.5 compromised open", "10.0.0.81 suspect contained")
		advance(retention)
		s.raise()
		s.expectHosts("10.0.0.5 compromised open", "10.0.0.81 suspect contained")
		if got := s.RecordCount(); got != 2 {
			t.Errorf("%d records are stored, want 2", got)
		}
	})
}

func TestCleanedHostReopensOnNewActivity(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		group := s.raise(checkIn(workstation))
		s.decide(Contain, workstation)
		s.expectHosts("10.0.0.5 compromised contained")
		if result := s.decide(Clean, workstation); result.Settled != 1 {
			t.Errorf("cleaning has settled %d alert groups, want 1", result.Settled)
		}
		s.expectHosts("10.0.0.5 compromised cleaned")
		if g, _, err := s.triage.Group(t.Context(), group); err != nil || g.State != triage.StateDone {
			t.Errorf("its alert group is %q (%v), want done", g.State, err)
		}

		// A new leader reads the same alerts again.
		s.follower = s.newFollower()
		s.raise()
		s.expectHosts("10.0.0.5 compromised cleaned")

		s.raise(checkIn(workstation))
		s.expectHosts("10.0.0.5 compromised open")
		if h := s.story(workstation).Host; !h.Reopened || !h.First.Equal(time.Now()) {
			t.Errorf("reopened is %v and first is %v, want true and now", h.Reopened, h.First)
		}
	})
}

func TestFalsePositiveCoversRepeatsButNoOtherThreat(t *testing.T) {
	runAtSite(t, func(_ *testing.T, s *testSite) {
		s.raise(tunnel(workstation))
		s.decide(MarkFalse, workstation)
		advance(48 * time.Hour)
		s.raise(tunnel(workstation))
		s.expectHosts("10.0.0.5 suspect false")
		s.raise(checkIn(workstation))
		s.expectHosts("10.0.0.5 compromised open")
	})
}

func TestMarkingTheDecidingAlertsFalseTakesTheVerdictBack(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(tunnel(workstation))
		groups := []triage.ID{s.raise(checkIn(workstation))}
		must(s.triage.Decide(t.Context(), s.officer(),
			triage.Decision{Verb: triage.MarkFalsePositive, Groups: groups, Text: "a drill"}))
		s.expectHosts("10.0.0.5 suspect open")
		must(s.triage.Decide(t.Context(), s.officer(), triage.Decision{Verb: triage.Reopen, Groups: groups}))
		s.expectHosts("10.0.0.5 compromised open")
	})
}

func TestConfirmAndReopen(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(tunnel(workstation))
		s.decide(Confirm, workstation)
		advance(2 * suspicionTTL)
		s.expectHosts("10.0.0.5 compromised open")
		s.raise(tunnel(workstation))
		s.decide(Clean, workstation)
		_, err := s.Decide(t.Context(), s.officer(), workstation, HostDecisionRequest{Verb: Contain})
		if !errors.Is(err, ErrInvalid) {
			t.Errorf("containing a closed host gives %v, want ErrInvalid", err)
		}
		s.decide(Reopen, workstation)
		s.expectHosts("10.0.0.5 suspect open")
		if history := s.story(workstation).History; len(history) != 3 {
			t.Errorf("the history is %v, want three decisions", history)
		}
	})
}

func TestUndoTakesBackOnlyOnesOwnLastDecision(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(tunnel(workstation))
		s.decide(Confirm, workstation)
		contained := s.decide(Contain, workstation).Host.Contained
		s.decide(Clean, workstation)
		undo := HostDecisionRequest{Verb: Undo}
		colleague := triage.Person{Site: county, Name: "colleague"}
		if _, err := s.Decide(t.Context(), colleague, workstation, undo); !errors.Is(err, ErrInvalid) {
			t.Errorf("a colleague's undo gives %v, want ErrInvalid", err)
		}
		if result := s.decide(Undo, workstation); result.Settled != 1 || !result.Host.Contained.Equal(contained) {
			t.Errorf("after the undo: %+v", result)
		}
		s.expectHosts("10.0.0.5 compromised contained")
		if _, err := s.Decide(t.Context(), s.officer(), workstation, undo); !errors.Is(err, ErrInvalid) {
			t.Errorf("a second undo gives %v, want ErrInvalid", err)
		}
	})
}

// unitsByAddress is a directory without assets.
type unitsByAddress map[string]string

func (unitsByAddress) FindAsset(netip.Addr) (Asset, bool)   { return Asset{}, false }
func (u unitsByAddress) FindUnit(address netip.Addr) string { return u[address.String()] }

func TestSummaryRanksUnits(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.cfg.Directories = func() (directories, error) { return directories{county: unitsByAddress{"10.1.0.5": "教育局"}}, nil }
		s.raise(checkIn("10.1.0.5"), checkIn(workstation))
		advance(time.Hour - time.Second)
		s.decide(Contain, "10.1.0.5")
		advance(time.Hour)
		units := must(s.Summarize("")).Units
		if len(units) != 1 || units[0].Unit != "教育局" || units[0].ContainmentSeconds != 3600 {
			t.Errorf("the units are %+v, want 教育局 with one hour", units)
		}
	})
}

func TestCleaningLeavesTheEvidenceOfAnotherOpenHost(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(newAlert("SMB worm", "worm victim:suspicious attacker:conclusive", correlate.Movement, workstation, server))
		if result := s.decide(Clean, server); result.Settled != 0 || result.Unsettled != 1 {
			t.Errorf("settled %d and left %d, want 0 and 1", result.Settled, result.Unsettled)
		}
		s.expectHosts("10.0.0.5 compromised open", "10.0.0.80 suspect cleaned")
	})
}

func TestNameAndAddressBecomeOneHost(t *testing.T) {
	runAtSite(t, func(_ *testing.T, s *testSite) {
		s.raise(tunnel(workstation))
		s.raise(newLogAlert("Log cleared", "intrusion victim:suspicious", correlate.Foothold, "pc5"))
		s.expectHosts("pc5 suspect open", "10.0.0.5 suspect open")
		s.hosts.join("pc5", workstation)
		s.raise()
		s.expectHosts("pc5 (10.0.0.5) highly_suspect open")

		delete(s.hosts.addresses, "pc5")
		s.hosts.version++
		s.raise()
		s.expectHosts("pc5 suspect open", "10.0.0.5 suspect open")
	})
}

// Somebody may forge a join between an infected host and one that has been closed.
func TestJoinWithClosedHostKeepsTheVerdict(t *testing.T) {
	for _, verb := range []Verb{Contain, Clean, MarkFalse} {
		runAtSite(t, func(_ *testing.T, s *testSite) {
			s.raise(checkIn(workstation))
			s.raise(newLogAlert("Log cleared", "intrusion victim:suspicious", correlate.Foothold, "pc9"))
			s.decide(verb, "pc9")
			s.hosts.join("pc9", workstation)
			s.raise()
			s.expectHosts("pc9 (10.0.0.5) compromised open")
		})
	}
}

func TestNextHolderOfAnAddressIsAnotherHost(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(checkIn(workstation))
		s.hosts.takenOver[workstation] = time.Now().Add(time.Hour).UTC()
		advance(2 * time.Hour)
		s.raise(tunnel(workstation))
		s.expectHosts("10.0.0.5 compromised open", "10.0.0.5 suspect open")
		if _, err := s.HostStory(t.Context(), workstation, nil); !errors.Is(err, ErrInvalid) {
			t.Errorf("an address of two open hosts gives %v, want ErrInvalid", err)
		}
		for _, h := range must(s.List(t.Context(), HostFilter{}, nil)).Hosts {
			if steps := s.story(string(h.ID)).Steps; len(steps) != 1 {
				t.Errorf("the %s host has %d steps, want only its own", h.Certainty, len(steps))
			}
		}
	})
}

func TestUnitSeesOnlyItsOwnHosts(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.hosts.join("web1", server)
		s.raise(checkIn(workstation), checkIn(server), remoteExecution(workstation, server))
		now := time.Now()
		takenOver := func(_ netip.Addr, at time.Time) bool { return at.After(now) }
		if list := must(s.List(t.Context(), HostFilter{}, takenOver)); len(list.Hosts) != 0 {
			t.Errorf("a unit that has just taken the addresses over sees %d hosts, want none", len(list.Hosts))
		}
		owns := func(address netip.Addr, _ time.Time) bool { return address.String() == workstation }
		if list := must(s.List(t.Context(), HostFilter{}, owns)); len(list.Hosts) != 1 || list.Counts.Compromised != 1 {
			t.Errorf("the unit sees %+v, want one host", list)
		}
		if _, err := s.HostStory(t.Context(), string(s.story(server).Host.ID), owns); !errors.Is(err, ErrUnknown) {
			t.Errorf("another unit's host gives %v, want ErrUnknown", err)
		}
		for _, step := range must(s.HostStory(t.Context(), workstation, owns)).Steps {
			if victim := step.Victims[0]; !victim.Self && (victim.Name != "" || victim.Certainty != "") {
				t.Errorf("the story reveals %+v", victim)
			}
		}
	})
}

func TestParentListsEachHostOnceAndFindsCampaigns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := newTestSite(t, city)
		child := newTestSite(t, county)
		lwwstoretest.Join(t, child.store, parent.store)
		child.raise(checkIn(workstation))
		fromEarlierRelease := checkIn(server)
		fromEarlierRelease.Origin = otherCounty
		fromEarlierRelease.ProofInferred = true
		advance(time.Minute)
		parent.raise(child.alerts[0], fromEarlierRelease)

		parent.expectHosts("10.0.0.80 compromised open", "10.0.0.5 compromised open")
		if parent.story(workstation).Host.Derived || !parent.story(server).Host.Derived {
			t.Error("only the host of the earlier release must be derived")
		}
		if got, want := parent.story(workstation).Host.ID, child.story(workstation).Host.ID; got != want {
			t.Errorf("the ID is %s at the parent and %s at the child", got, want)
		}
		summary := must(parent.Summarize(""))
		if len(summary.Regions) != 2 || len(summary.Campaigns) != 1 || summary.Campaigns[0].Hosts != 2 {
			t.Errorf("the summary is %+v, want two regions and one campaign of two hosts", summary)
		}
		members := must(parent.List(t.Context(), HostFilter{Text: summary.Campaigns[0].Query}, nil)).Hosts
		if len(members) != 2 {
			t.Errorf("the campaign's query lists %d hosts, want 2", len(members))
		}
		for _, h := range members {
			if got, want := must(parent.FindCampaign(h.ID)).ID, summary.Campaigns[0].ID; got != want {
				t.Errorf("FindCampaign(%s) = %s, want %s", h.ID, got, want)
			}
		}
		if own := must(parent.List(t.Context(), HostFilter{SiteOnly: true}, nil)); own.Total != 0 || own.Below != 2 {
			t.Errorf("the parent has %d hosts of its own and %d below, want 0 and 2", own.Total, own.Below)
		}
	})
}
