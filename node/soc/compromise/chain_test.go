package compromise

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/node/soc/triage"
)

var threeStages = []correlate.Stage{correlate.Execution, correlate.Foothold, correlate.Credentials}

// newStep returns a suspicious command of pc1 in a chain.
func newStep(stage correlate.Stage, chain string) triage.Group {
	g := newLogAlert("step "+string(stage), "intrusion victim:suspicious", stage, "pc1")
	g.Context = &triage.LogContext{Execution: "started", Chains: []string{chain}}
	return g
}

// raiseChain raises three steps of one chain, each changed by edit, and returns their groups.
func (s *testSite) raiseChain(edit func(i int, g *triage.Group)) (groups []triage.ID) {
	for i, stage := range threeStages {
		g := newStep(stage, "a")
		if edit != nil {
			edit(i, &g)
		}
		groups = append(groups, s.raise(g))
	}
	return groups
}

func TestOnlyALinkedChainOfStartedStepsIsConclusive(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(i int, g *triage.Group)
		want Certainty
	}{
		"linked":        {nil, Compromised},
		"only one host": {func(i int, g *triage.Group) { g.Context.Chains = []string{fmt.Sprint(i)} }, HighlySuspect},
		"none is high":  {func(_ int, g *triage.Group) { g.Level = int(alert.Medium) }, HighlySuspect},
		"two stages":    {func(i int, g *triage.Group) { g.Stage = threeStages[i%2] }, HighlySuspect},
		"scripts alone": {func(_ int, g *triage.Group) { g.Context.Execution = "scripted" }, HighlySuspect},
		"one is loaded": {func(i int, g *triage.Group) { g.Context.Execution = []string{"started", "started", "loaded"}[i] }, HighlySuspect},
		"years apart": {func(i int, g *triage.Group) {
			g.Context.FirstLogged = time.Now().AddDate(i-5, 0, 0).UTC()
			g.Context.LastLogged = g.Context.FirstLogged
		}, HighlySuspect},
	} {
		runAtSite(t, func(t *testing.T, s *testSite) {
			s.raiseChain(c.edit)
			if got := s.story("pc1").Host.Certainty; got != c.want {
				t.Errorf("%s: the host is %s", name, got)
			}
		})
	}
}

func TestAnOrdinaryActCountsOnlyAfterTwoSevereStages(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		ordinary := newStep(correlate.Foothold, "a")
		ordinary.Level = int(alert.Medium)
		ordinary.Proof = evidence.Proof{}
		s.raise(ordinary)
		s.expectHosts()
		s.raise(newStep(correlate.Execution, "a"))
		s.raise(newStep(correlate.Credentials, "b"))
		s.expectHosts("pc1 highly_suspect open")
		s.raise(newStep(correlate.Credentials, "a"))
		s.expectHosts("pc1 compromised open")
	})
}

func TestACorrelationIsNoSecondKindOfData(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		burst := newStep(correlate.Discovery, "a")
		burst.Rule = "windows-discovery-burst"
		burst.Category = ""
		s.raise(burst, newStep(correlate.Discovery, "a"))
		s.expectHosts("pc1 suspect open")
	})
}

func TestOneEventIsNoChain(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raise(newStep(threeStages[0], "a"), newStep(threeStages[1], "a"), newStep(threeStages[2], "a"))
		s.expectHosts("pc1 highly_suspect open")
	})
}

func TestChainOutlastsTimeAndFloods(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raiseChain(nil)
		for i := range 2 * maxFindings {
			other := newStep(correlate.Discovery, "b")
			other.Rule = fmt.Sprint("other ", i)
			s.raise(other, newStep(threeStages[0], fmt.Sprint(i)))
		}
		advance(2 * suspicionTTL)
		s.expectHosts("pc1 compromised open")
	})
}

func TestChainFallsWithAFalseStep(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		groups := s.raiseChain(nil)
		must(s.triage.Decide(t.Context(), s.officer(), triage.Decision{Verb: triage.MarkFalsePositive, Groups: groups[:1], Text: "ours"}))
		s.expectHosts("pc1 highly_suspect open")
	})
}

func TestChainFromAnUnverifiedSenderSaysSoAndCanBeRetracted(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raiseChain(func(_ int, g *triage.Group) { g.Sender = "10.0.0.66" })
		if h := s.story("pc1").Host; h.Certainty != HighlySuspect || !h.Unverified {
			t.Errorf("the host is %+v", h)
		}
		advance(time.Second)
		must(s.Retract(t.Context(), s.officer(), Retraction{Sender: "10.0.0.66", Text: "forged"}))
		s.expectHosts("pc1 highly_suspect false")
	})
}

func TestChainIsConclusiveWithoutTheFieldsThatEarlierReleasesIgnore(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		s.raiseChain(nil)
		snap := must(s.findHost("pc1", nil))
		var earlierForm struct {
			Findings []struct{ Strength evidence.Strength }
		}
		if err := json.Unmarshal(must(json.Marshal(snap.records[snap.ID])), &earlierForm); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(fmt.Sprint(earlierForm), string(evidence.Conclusive)) {
			t.Errorf("an earlier release reads %v", earlierForm)
		}
	})
}

func TestSessionFromACompromisedHostRaisesTheSuspicion(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		g := newStep(correlate.Foothold, "a")
		g.Proof.Attacker = evidence.Suspicious
		g.Context.SessionKind, g.Context.SessionSource, g.Context.SessionSourceInside = "network", workstation, true
		s.raise(g)
		s.expectHosts("pc1 suspect open")
		s.raise(checkIn(workstation))
		s.expectHosts(workstation+" compromised open", "pc1 highly_suspect open")
		if spread := s.story(workstation).Answers[3]; spread.Text.EN != "pc1" {
			t.Errorf("the spread is %+v", spread)
		}
	})
}

func TestVerdictOfACorrectedRuleIsMarkedAndWithdrawnInOneStep(t *testing.T) {
	runAtSite(t, func(t *testing.T, s *testSite) {
		old := newLogAlert("windows-mimikatz", "credential_theft victim:conclusive", correlate.Credentials, "pc1")
		s.raise(old, newStep(correlate.Discovery, "a"))
		if story := s.story("pc1"); !story.Host.Outdated || !story.Reasons[0].Outdated || story.Next[0].Action != "verify" {
			t.Errorf("the story is %+v", story)
		}
		s.decide(Withdraw, "pc1")
		s.expectHosts("pc1 suspect open")

		started := old
		started.Context = &triage.LogContext{Execution: "started"}
		s.raise(started)
		s.expectHosts("pc1 compromised open")
		if _, err := s.Decide(t.Context(), s.officer(), "pc1", HostDecisionRequest{Verb: Withdraw}); err == nil {
			t.Error("a sound verdict was withdrawn")
		}
	})
}

func TestAdviceFitsTheThreatAndTheRole(t *testing.T) {
	listSteps := func(story HostStory) (texts []string) {
		for _, next := range story.Next {
			texts = append(texts, next.Text.EN+" "+next.Note.EN)
		}
		return texts
	}
	runAtSite(t, func(t *testing.T, s *testSite) {
		zerologon := newAlert("Zerologon", "exploit victim:conclusive", correlate.Access, outsider, server)
		zerologon.CVEs = cveZerologon
		zerologon.Account = `dc1\system`
		s.raise(zerologon)
		s.raise(checkIn(workstation))
		s.expectHosts(server+" compromised open", workstation+" compromised open")
		steps := listSteps(s.story(server))
		for i, want := range []string{"machine password", "krbtgt", "logons, shares and name resolution stop"} {
			if !strings.Contains(steps[i], want) {
				t.Errorf("step %d is %q", i, steps[i])
			}
		}
		if slices.ContainsFunc(steps, func(text string) bool { return strings.Contains(text, `\system`) }) {
			t.Errorf("an account without a password is named in %q", steps)
		}

		s.raise(newLogAlert("Shadow copies deleted", "ransomware victim:suspicious", correlate.Impact, "pc2"))
		if steps := listSteps(s.story("pc2")); !strings.Contains(steps[0], "Cut the host off") {
			t.Errorf("against ransomware: %q", steps)
		}
	})
}
