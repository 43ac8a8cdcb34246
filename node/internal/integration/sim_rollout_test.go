package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
	"fengsui/node/siem/detection/alerting/alertingmod"
	"fengsui/node/siem/search/searchmod"
)

const (
	quietRule = `alert tcp any any -> any any (msg:"quiet"; content:"never seen"; sid:1;)` + "\n"
	noisyRule = `alert tcp any any -> any any (msg:"noisy"; flags:S; sid:2;)` + "\n"
)

// rollOut issues the rule set "base". All simulated nodes share one process, so its processor time says nothing.
func (n *simNode) rollOut(rules string, plan *api.RolloutPlan) {
	if plan != nil {
		plan.Limits = map[string]float64{"cpu": 1e9}
	}
	sure(n.node.policy.Issue(n.s.t.Context(), api.PolicyRequest{
		Kind:    "ruleset",
		Name:    "base",
		Body:    []byte(rules),
		Rollout: plan,
		Shrink:  true,
	}))
}

// seesBase waits until the roll-out of "base" and its sites, in the order of their codes, stand so.
func (n *simNode) seesBase(want string) {
	n.s.t.Helper()
	n.s.until(want, func() error {
		st, err := n.node.policy.Rollouts().Status(n.s.t.Context(), "", "ruleset", "base")
		var words []string
		if r := st.Policy.Rollout; r != nil {
			words = append(words, r.State)
			for _, g := range r.Gate {
				if g.Value > g.Limit {
					words = append(words, fmt.Sprint(g.Measure, g.Sites))
				}
			}
		}
		for _, s := range st.Sites {
			words = append(words, fmt.Sprintf("%s:%d", s.State, s.VersionInForce))
		}
		return sameText(strings.Join(words, " "), want, err)
	})
}

func (n *simNode) actOnBase(verb string) error {
	_, err := n.node.policy.Rollouts().Act(n.s.t.Context(), verb, "ruleset",
		"base", api.PolicyAction{Why: "选举周\x1b[2J"})
	return err
}

func (n *simNode) replaySample() {
	path := filepath.Join(n.s.dir, "sample.pcap.gz")
	sure(0, os.WriteFile(path, sampledata.Capture(), 0o600))
	sure(n.node.sensor.Service.Wait(n.s.t.Context(),
		sure(n.node.sensor.Service.Start(n.s.t.Context(), api.ReplayRequest{Path: path})).ID))
}

func TestARolloutOutlivesItsLeaderAndRestarts(t *testing.T) {
	bubble(t, func(s *sim) {
		n1 := s.add("440000", "n1", "")
		nodes := []*simNode{n1, n1.peer("n2"), n1.peer("n3")}
		s.until("three voters", func() error { return n1.has(3) })
		city := n1.child("440100")
		county := city.child("440106")
		n1.rollOut(quietRule, nil)
		n1.seesBase("applied:1 applied:1 applied:1")

		large := quietRule + noisyRule + strings.Repeat("# so that it travels as a blob\n", 10_000)
		n1.rollOut(large, &api.RolloutPlan{
			Canaries:          []string{"440106"},
			Shares:            []int{50},
			ObservationPeriod: 3 * time.Second,
		})
		sure(0, n1.actOnBase("pause"))
		n1.seesBase("paused waiting:1 waiting:1 applied:2")
		if got := county.node.tree.Blobs.Received(); got != uint64(len(large)) {
			s.t.Errorf("the county fetched %d bytes for a body of %d", got, len(large))
		}
		for rules, n := range []*simNode{city, county} {
			n.off()
			if n.on(); n.node.detection.Status().Signatures != rules+1 {
				s.t.Errorf("%s starts with %+v", n.cfg.Site, n.node.detection.Status())
			}
		}
		city.child("440111") // has never had the version that it is to stay on
		s.pass(5 * time.Second)
		n1.seesBase("paused waiting:1 waiting:1 applied:2 waiting:1")

		sure(0, n1.actOnBase("resume"))
		n1.seesBase("running waiting:1 applied:2 applied:2 waiting:1")
		for i, n := range nodes {
			if n.node.Cluster.IsLeader() {
				n.off()
				nodes[(i+1)%3].seesBase("finished applied:2 applied:2 applied:2 applied:2")
				return
			}
		}
		s.t.Error("nobody leads")
	})
}

func TestANoisyRuleIsForeseenAndRolledBack(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		canary, away := city.child("440106"), city.child("440111")
		city.rollOut(quietRule, nil)
		city.seesBase("applied:1 applied:1 applied:1")
		canary.replaySample()
		away.off()

		draft := api.PolicyRequest{Kind: "ruleset", Name: "base", Body: []byte(quietRule + noisyRule)}
		check := sure(city.node.policy.Rollouts().Check(ctx, api.PolicyCheckRequest{
			PolicyRequest: draft,
			DryRun:        true,
		}))
		run := check.Sites[1].DryRun
		if run == nil || run.Before != 0 || len(run.Hits) != 1 || run.Hits[0].RuleOrEntry != "sid 2 noisy" ||
			check.Sites[2].State != "unknown" {
			t.Fatalf("the dry run: %+v of %+v", run, check.Sites)
		}
		city.rollOut(quietRule+noisyRule, &api.RolloutPlan{
			Canaries:          []string{"440106"},
			ObservationPeriod: 20 * time.Second,
			OnFailure:         "rollback",
		})
		city.seesBase("running waiting:1 applied:2 unknown:1")
		canary.replaySample()
		// the sample need not be all of the traffic
		raised, _ := moduleOf[*alertingmod.Module](canary.node).Service.Counts()
		if raised < run.After || raised > run.After*11/10 {
			t.Errorf("%d alerts were foreseen, %d came", run.After, raised)
		}
		city.seesBase("rolled-back alerts[440106] applied:3 applied:3 unknown:1")
		if _, err := city.node.policy.Editor.Rollback(ctx, "ruleset",
			"base", api.RollbackRequest{}); api.CodeOf(err) != api.CodeConflict {
			t.Errorf("a rollback by hand on top of it must not bring the noise back: %v", err)
		}
		away.on()
		city.seesBase("rolled-back alerts[440106] applied:3 applied:3 applied:3")
	})
}

func TestHoldsTermsAndDrift(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		issueAt := func(n *simNode, kind, body string, terms api.PolicyTerms) {
			sure(n.node.policy.Issue(ctx, api.PolicyRequest{
				Kind: kind,
				Name: "base",

				AllSites: len(terms.Tiers) == 0,
				NoEnd:    terms.Until.IsZero(),
				Widen:    true,

				Body:   []byte(body),
				Terms:  terms,
				Shrink: true,
			}))
		}
		drifts := func(want string) {
			s.until(want, func() error {
				d, err := city.node.policy.Rollouts().Drift(ctx)
				return sameText(d.Findings, want, err)
			})
		}
		city.rollOut(quietRule, nil)
		city.seesBase("applied:1 applied:1")
		sure(0, county.actOnBase("hold"))
		for version := 2; version <= 10; version++ { // more than are kept
			city.rollOut(quietRule, nil)
			city.seesBase(fmt.Sprintf("applied:%d held:1", version))
		}

		lie := issue.Report{
			Key:     issue.Key{Issuer: "440100", Kind: "ruleset", Name: "base"},
			Version: 10,
			State:   wire.StateApplied,
			At:      time.Now().Add(time.Second),
		}
		sure(0, county.node.policy.Reporter.Report(ctx, lie))
		city.seesBase("applied:10 applied:10")
		drifts("[{440106 n1 440100/ruleset/base untrue reported version 10 as applied, and runs version 1}]")
		sure(0, city.node.policy.Rollouts().Repair(ctx, api.PolicyRepair{Sites: []string{"440106"}}))
		city.seesBase("applied:10 held:1")

		issueAt(city, "ruleset", quietRule, api.PolicyTerms{Binding: "mandatory"})
		city.seesBase("applied:11 applied:11")
		if err := county.actOnBase("hold"); api.CodeOf(err) != api.CodeRefused {
			t.Errorf("holding what is mandatory: %v", err)
		}

		issueAt(city, "indicators", "ip 203.0.113.9", api.PolicyTerms{From: time.Now().Add(4 * time.Second)})
		issueAt(city, "ruleset", quietRule, api.PolicyTerms{
			Tiers: []string{"county"},
			Needs: []string{"indicators/base"},
			Until: time.Now().Add(8 * time.Second),
		})
		for _, state := range []string{"waiting:11", "applied:12", "ended:0"} {
			city.seesBase(state)
		}

		issueAt(city, "ruleset", quietRule, api.PolicyTerms{Binding: "default"})
		city.seesBase("applied:13 applied:13")
		issueAt(county, "ruleset", quietRule+noisyRule, api.PolicyTerms{})
		city.seesBase("applied:13 ended:0")
		sure(0, county.actOnBase("withdraw"))
		city.seesBase("applied:13 applied:13")
		drifts("[]")
	})
}

func TestADeferredQuestionFillsInAfterARestart(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx := s.t.Context()
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		city.detect(2)
		county.detect(3)
		s.settled()
		s.until("the county is known", func() error {
			return sameText(province.node.policy.Rollouts().Online(ctx)["440106"], "true", nil)
		})
		county.off()
		ask := func(wait, step time.Duration) string {
			r := api.QueryRequest{Expr: "*", Scope: "subtree", Limit: 100, Deadline: time.Second, Step: step}
			return sure(province.node.search().Defer(ctx,
				searchmod.DeferRequest{QueryRequest: r, Wait: wait})).Result.ID
		}
		stands := func(id, want string) {
			s.until(want, func() error {
				q, err := province.node.search().GetDeferred(ctx, id)
				found := uint64(len(q.Result.Rows))
				for _, step := range q.Result.Steps {
					found += step.Count
				}
				return sameText([]any{q.State, q.Missing, q.Result.Matched, found}, want, err)
			})
		}
		rows, counts, brief := ask(time.Hour, 0), ask(time.Hour, time.Hour), ask(time.Second, 0)
		stands(rows, "[open [440106] 2 2]")
		province.off()
		s.pass(2 * time.Second)
		county.on()
		county.detect(4) // after the question
		province.on()
		stands(rows, "[answered [] 5 5]")
		stands(counts, "[answered [] 5 5]")
		stands(brief, "[expired [440106] 2 2]")
	})
}
