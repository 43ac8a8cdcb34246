package compromise

import (
	"slices"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"fengsui/analyze/activity"
	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/node/soc/triage"
)

// Acts such as adding an administrator prove nothing, because administrators do them too. They become evidence in a
// chain that already has severe findings in two stages. Until then, the leader holds them in memory.
const (
	maxChainsWithHeldSteps = 2000
	maxHeldStepsPerChain   = 8
	minSevereStages        = 2
)

type heldSteps = simplelru.LRU[string, []*triage.Group]

func newHeldSteps() *heldSteps {
	held, _ := simplelru.NewLRU[string, []*triage.Group](maxChainsWithHeldSteps, nil) // it fails only for a size below 1
	return held
}

// mayBeStep reports whether a group proves nothing, but could be a step of a chain.
func mayBeStep(g *triage.Group) bool {
	isInChain := g.Context != nil && len(g.Context.Chains) > 0 && g.Context.Execution != string(activity.Loaded)
	return isInChain && g.Proof.Kind == "" && g.Level <= int(alert.Medium) && g.Stage != "" && !g.LowConfidence
}

func (b *batch) holdStep(g *triage.Group) {
	for _, id := range g.Context.Chains {
		held, _ := b.heldSteps.Get(id)
		isRepeat := slices.ContainsFunc(held, func(other *triage.Group) bool { return other.Rule == g.Rule })
		if !isRepeat && len(held) < maxHeldStepsPerChain {
			b.heldSteps.Add(id, append(held, g))
		}
	}
}

// addHeldSteps turns the held steps of intruders' chains into findings, for the hosts whose records have changed.
func (b *batch) addHeldSteps(changed []ID) {
	for _, id := range changed {
		e := b.ix.entries[id]
		if e == nil || e.host.verdict.state.IsClosed() {
			continue
		}
		severe := slices.DeleteFunc(slices.Clone(e.host.verdict.grounds), func(g ground) bool { return g.Level > int(alert.High) })
		for chain, linked := range groupByChain(severe) {
			if countStages(listSteps(linked)) >= minSevereStages && !isOneText(linked) {
				b.releaseSteps(chain)
			}
		}
	}
}

func (b *batch) releaseSteps(chain string) {
	held, _ := b.heldSteps.Peek(chain)
	b.heldSteps.Remove(chain)
	for _, g := range held {
		step := *g
		step.Proof = evidence.Proof{Kind: evidence.Intrusion, Victim: evidence.Suspicious}
		if victim, ok := b.victimOf(&step); ok {
			b.addFinding(&step, victim, newFinding(&step, false /* asAttacker */, "" /* peerID */))
		}
	}
}
