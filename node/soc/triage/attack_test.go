package triage

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/correlate"
)

// twoAttacks plays 300 alerts each of two attackers who try the same portal at the same time, and of ordinary ones
// about the same machines.
func (o *office) twoAttacks(ordinary int) {
	began := time.Now().Add(-time.Hour)
	add := func(second int, g Group) {
		g.Origin, g.Level, g.Count, g.First = county, 3, 1, began.Add(time.Duration(second)*time.Second)
		g.Last = g.First
		o.alerts = append(o.alerts, g)
	}
	for n := range 2 {
		foe, home, server, next := fmt.Sprint("198.51.100.", n), fmt.Sprint("203.0.113.", n), fmt.Sprint("10.0.1.", n),
			fmt.Sprint("10.0.2.", n)
		for i := range 300 {
			g := []Group{
				{
					Stage:    correlate.Reconnaissance,
					GroupKey: GroupKey{Detector: "signature", Source: foe, Target: fmt.Sprint("10.0.1.", i)},
				},
				{
					Stage:      correlate.Access,
					GroupKey:   GroupKey{Detector: "signature", Source: foe, Target: "10.0.0.80"},
					Techniques: "T1190",
				},
				{
					Stage:      correlate.Foothold,
					GroupKey:   GroupKey{Detector: "scenario", Source: foe, Target: server},
					Techniques: "T1505.003",
				},
				{Stage: correlate.Control, GroupKey: GroupKey{Detector: "intel", Source: server, Target: home}},
				{Stage: correlate.Movement, GroupKey: GroupKey{Detector: "sigma", Source: server, Target: next}},
				{
					Stage:    correlate.Exfiltration,
					GroupKey: GroupKey{Detector: "scenario", Source: next, Target: fmt.Sprint("192.0.2.", n)},
				},
			}[i/50]
			g.Msg = foe
			add(i, g)
		}
	}
	for i := range ordinary {
		stranger, server := fmt.Sprintf("60.%d.%d.%d", i>>16, i>>8&255, i&255), fmt.Sprint("10.0.1.", i%2)
		add(i%300, []Group{
			{Stage: correlate.Reconnaissance, GroupKey: GroupKey{Source: stranger, Target: server}},
			{Stage: correlate.Access, GroupKey: GroupKey{Source: stranger, Target: server}},
			{GroupKey: GroupKey{Source: server, Target: stranger}},
		}[i%3])
	}
}

func TestTwoAttacksAtOnceStayApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.twoAttacks(300)
		all := must(o.Attacks(t.Context(), chen, Filter{}))
		if all.Total != 2 || all.Alerts != 900 || all.Uncorrelated != 300 {
			t.Fatalf("%d alerts: %d attacks, %d loose groups", all.Alerts, all.Total, all.Uncorrelated)
		}
		for _, a := range all.Attacks {
			const want = "300 1 true 3 [reconnaissance access foothold control movement exfiltration] [T1190 T1505.003]"
			if got := fmt.Sprint(a.Alerts, a.Level, a.Escalated, len(a.Victims), a.Stages, a.Techniques); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			if !slices.IsSortedFunc(a.Steps, func(a, b Group) int { return a.First.Compare(b.First) }) ||
				a.Steps[len(a.Steps)-1].Stage != correlate.Exfiltration {
				t.Errorf("steps: %+v", a.Steps)
			}
			listed := must(o.List(t.Context(), chen, Filter{Attack: a.ID, Limit: 1000})).Groups
			if len(listed) != 55 || slices.ContainsFunc(listed, func(g Group) bool { return g.Msg != a.Attackers[0] }) {
				t.Errorf("the attack of %s lists %+v", a.Attackers[0], listed)
			}
		}
		steps := all.Attacks[0].Steps
		must(o.Decide(t.Context(), chen, Decision{
			Verb:   MarkFalsePositive,
			Text:   "the backup",
			Groups: []ID{steps[len(steps)-1].ID},
		}))
		if loose := must(o.Attacks(t.Context(), chen, Filter{})).Uncorrelated; loose != 301 {
			t.Errorf("%d loose groups after one was marked false", loose)
		}
	})
}

func BenchmarkAttacks(b *testing.B) {
	for _, ordinary := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(ordinary), func(b *testing.B) {
			o := newOffice(b)
			for o.twoAttacks(ordinary); b.Loop(); {
				must(o.Attacks(b.Context(), chen, Filter{}))
			}
		})
	}
}
