package compromise

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/node/soc/triage"
)

const forger = "10.0.0.66"

func sentBy(sender, trust string, g triage.Group) triage.Group {
	g.Sender = sender
	g.Input = "devices"
	g.SenderTrust = trust
	return g
}

func shellOn(host, sender string) triage.Group {
	return sentBy(sender, "", newLogAlert("Reverse shell", "trojan victim:conclusive", correlate.Control, host))
}

func shellsOn(count int, prefix, sender string) (alerts []triage.Group) {
	for i := range count {
		alerts = append(alerts, shellOn(fmt.Sprint(prefix, i), sender))
	}
	return alerts
}

func (s *testSite) retract(sender string, undo bool) RetractionResult {
	s.t.Helper()
	advance(time.Second)
	result, err := s.Retract(s.t.Context(), s.officer(), Retraction{Sender: sender, Text: "forged", Undo: undo})
	if err != nil {
		s.t.Fatal(err)
	}
	return result
}

func TestVerdictSaysOnWhomItRests(t *testing.T) {
	shell := shellOn(server, forger)
	for name, test := range map[string]struct {
		alerts     []triage.Group
		senders    string
		unverified bool
	}{
		"a stranger":            {[]triage.Group{shell}, forger + " unverified", true},
		"the host":              {[]triage.Group{shellOn(server, server)}, server + " host", false},
		"the host by its name":  {[]triage.Group{shellOn("web1", server)}, server + " host", false},
		"the host's agent":      {[]triage.Group{shellOn(server, "WEB1.corp")}, "WEB1.corp host", false},
		"another host's agent":  {[]triage.Group{shellOn(server, "pc9")}, "pc9 unverified", true},
		"a relay":               {[]triage.Group{sentBy(forger, alert.TrustRelay, shell)}, forger + " relay", false},
		"a file":                {[]triage.Group{sentBy("/a.log", alert.TrustFetched, shell)}, "/a.log fetched", false},
		"an unknown trust":      {[]triage.Group{sentBy(forger, trustHost, shell)}, forger + " unverified", true},
		"traffic":               {[]triage.Group{checkIn(server)}, "", false},
		"a stranger and a sign": {[]triage.Group{shell, tunnel(server)}, forger + " unverified", true},
		"a stranger and proof":  {[]triage.Group{shell, checkIn(server)}, forger + " unverified", false},
		"a stranger and the host": {
			[]triage.Group{shellOn(server, server), shell}, forger + " unverified," + server + " host", false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			runAtSite(t, func(t *testing.T, s *testSite) {
				s.hosts.join("web1", server)
				s.raise(test.alerts...)
				story := s.story(server)
				var senders []string
				for _, sender := range story.Host.Senders {
					senders = append(senders, sender.Name+" "+sender.Trust)
					isNamed := slices.ContainsFunc(story.Reasons, func(r Reason) bool { return slices.Contains(r.Senders, sender) })
					if !isNamed || sender.Input != "devices" {
						t.Errorf("got the reasons %+v, want one with %s and its input", story.Reasons, sender.Name)
					}
				}
				if got := strings.Join(senders, ","); got != test.senders {
					t.Errorf("got the senders %q, want %q", got, test.senders)
				}
				warns := strings.Contains(story.Summary.EN, "may be forged") && strings.Contains(s.messages[0].Body.ZH, "伪造")
				if story.Host.Unverified != test.unverified || warns != test.unverified {
					t.Errorf("got unverified %v and %q, want %v", story.Host.Unverified, story.Summary.EN, test.unverified)
				}
			})
		})
	}
}

func TestNewHostsOfOneSenderAreCappedWithOneAlert(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		expect := func(step string, records int64, alerts int) {
			t.Helper()
			if s.RecordCount() != records || len(s.raised) != alerts {
				t.Fatalf("%s: got %d records and %d alerts, want %d and %d", step, s.RecordCount(), len(s.raised), records, alerts)
			}
		}
		s.raise(shellsOn(maxNewHostsPerSender+5, "a", forger)...)
		s.raise(shellsOn(5, "b", forger)...)
		expect("a flood", maxNewHostsPerSender, 1)
		s.raise(shellOn("c", server), shellOn(forger, forger), checkIn(workstation))
		expect("other evidence", maxNewHostsPerSender+3, 1)

		flood := s.raised[0]
		key := triage.GroupKey{Detector: flood.Detector, Rule: flood.Rule, Indicator: flood.Indicator, Entity: flood.Entity}
		s.raise(triage.Group{GroupKey: key, Level: int(flood.Grade)})
		advance(24 * time.Hour)
		s.follower = s.newFollower()
		s.raise()
		expect("a new leader", maxNewHostsPerSender+3, 1)
		s.raise(shellOn("d", forger))
		expect("the next day", maxNewHostsPerSender+4, 1)

		for _, g := range shellsOn(maxNewHostsPerSender+1, "e", "10.0.0.9") {
			g.SenderTrust = alert.TrustRelay
			s.raise(g)
		}
		expect("a relay", 2*maxNewHostsPerSender+5, 1)
	})
}

func TestSuspicionsLeaveRoomInSendersLimit(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		var alerts []triage.Group
		for i := range maxNewHostsPerSender {
			alerts = append(alerts, sentBy(forger, "", tunnel(fmt.Sprint("10.0.1.", i))))
		}
		s.raise(append(alerts, shellOn(server, forger))...)
		if got := s.story(server).Host.Certainty; got != HighlySuspect {
			t.Errorf("got %s, want highly suspect, which is the most for an unverified sender", got)
		}
	})
}

func TestRetractionTakesBackOnlyItsSender(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(shellOn("alone", forger))
		s.raise(shellOn("shared", "10.0.0.9"), shellOn("shared", forger))
		s.raise(shellOn(server, forger), tunnel(server))
		s.raise(shellOn("confirmed", forger))
		s.decide(Confirm, "confirmed")
		earlier := s.raise(shellOn("earlier", forger))
		mark := triage.Decision{Verb: triage.MarkFalsePositive, Groups: []triage.ID{earlier}, Text: "a test"}
		must(s.triage.Decide(t.Context(), s.officer(), mark))

		got := s.retract("::ffff:"+forger, false)
		if want := (RetractionResult{Sender: forger, Hosts: 1, Open: 3, Settled: 2, Unsettled: 2}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		s.expectHosts("confirmed compromised open", "shared highly_suspect open", server+" suspect open",
			"earlier highly_suspect false", "alone highly_suspect false")
		if senders := s.story("alone").Host.Senders; !senders[0].Retracted {
			t.Errorf("got %+v, want a retracted sender", senders)
		}

		s.retract(forger, true)
		s.expectHosts("confirmed compromised open", server+" highly_suspect open", "shared highly_suspect open",
			"alone highly_suspect open", "earlier highly_suspect false")
	})
}

func TestEvidenceAfterRetractionCounts(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(shellOn(server, forger))
		s.raise(shellOn("pc1", forger))
		s.retract(forger, false)
		s.raise(shellOn(server, server)) // it joins the group that was marked as false
		s.decide(Reopen, "pc1")
		s.raise(shellOn("pc2", forger))
		s.expectHosts(server+" compromised open", "pc2 highly_suspect open", "pc1 highly_suspect open")
	})
}

func TestRetractionClosesHostThatForgeryReopened(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(shellOn(server, server))
		s.decide(Clean, server)
		s.raise(shellOn(server, forger))
		if h := s.story(server).Host; h.State != Open || !h.Unverified {
			t.Errorf("got %s with unverified %v, want open and unverified", h.State, h.Unverified)
		}
		s.retract(forger, false)
		s.expectHosts(server + " compromised cleaned")
	})
}

func TestForgedSendersCannotCrowdOutTrueOne(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		for i := range 3 * maxSenders {
			s.raise(shellOn(server, fmt.Sprint("10.0.9.", i)))
		}
		if h := s.story(server).Host; !h.Unverified || len(h.Senders) != maxSenders+1 {
			t.Errorf("got unverified %v and %d senders, want true and %d", h.Unverified, len(h.Senders), maxSenders+1)
		}
		s.raise(shellOn(server, server))
		for _, sender := range s.story(server).Host.Senders {
			s.retract(sender.Name, false)
		}
		s.expectHosts(server + " compromised open")
	})
}

func TestBadRetractionIsRefused(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(shellOn(server, forger))
		for r, want := range map[Retraction]error{
			{Sender: "10.0.0.67", Text: "forged"}:               ErrUnknownSender,
			{Sender: forger, Text: " "}:                         ErrInvalid,
			{Sender: " ", Text: "forged"}:                       ErrInvalid,
			{Sender: forger, Undo: true}:                        ErrInvalid,
			{Sender: forger, Text: "forged", Site: otherCounty}: ErrInvalid,
		} {
			if _, err := s.Retract(t.Context(), s.officer(), r); !errors.Is(err, want) {
				t.Errorf("%+v: got %v, want %v", r, err, want)
			}
		}
		s.expectHosts(server + " highly_suspect open")
	})
}

func TestRetractedFloodHidesNoTrueAlert(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(append(shellsOn(maxNewHostsPerSender, "a", forger), shellOn(server, forger))...)
		s.retract(forger, false)
		advance(2 * activityResolution)
		s.raise(shellOn("a1", forger), shellOn(server, server))
		if got := s.story(server).Host.State; got != Open {
			t.Errorf("the host's own alert in a retracted group: got %s, want open", got)
		}
		if got := s.story("a1").Host.State; got != FalsePositive {
			t.Errorf("a late repeat of a retracted alert: got %s, want false", got)
		}
	})
}

func TestAnUpgradeKeepsTheVerdictOfAnUnverifiedSender(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		var hasOldEvaluators atomic.Bool
		hasOldEvaluators.Store(true)
		s.cfg.HasOldEvaluators = hasOldEvaluators.Load
		s.raise(shellOn("earlier", forger))
		hasOldEvaluators.Store(false)
		advance(time.Hour)
		s.raise(shellOn("earlier", forger), shellOn("later", forger))
		s.expectHosts("earlier compromised open", "later highly_suspect open")
	})
}
