package compromise

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/node/soc/triage"
)

const (
	// minBacklog is the number of unread alerts from which a pass begins with the newest.
	minBacklog = 5000
	// maxNewestGroups is how many of the newest alerts go first at a time, both of the urgent ones and of the others.
	maxNewestGroups = 250
)

// addNewestEvidence lets the newest evidence overtake a backlog, such as the alerts that a new leader reads again. It
// all comes once more in its turn, which changes nothing.
func (f *follower) addNewestEvidence(ctx context.Context) error {
	var urgent, others []*triage.Group
	err := f.feed.ReadNewest(ctx, f.since, func(g *triage.Group) {
		switch {
		case f.noteOwnRecords(g):
		case isUrgent(g):
			urgent = keepNewest(append(urgent, g), 2*maxNewestGroups)
		default:
			others = keepNewest(append(others, g), 2*maxNewestGroups)
		}
	})
	if err != nil {
		return err
	}
	collected := newEvidenceList()
	for _, g := range slices.Concat(keepNewest(urgent, maxNewestGroups), keepNewest(others, maxNewestGroups)) {
		collected.add(g)
	}
	if len(collected.groups) > 0 {
		_ = f.cfg.FlushHosts() // the claims are applied even if they cannot be stored
		err = f.addEvidence(ctx, collected.groups)
	}
	f.readNewestAt = time.Now()
	return err
}

// keepNewest cuts a list to its last maxNewestGroups if it has more than limit.
func keepNewest(groups []*triage.Group, limit int) []*triage.Group {
	if len(groups) <= limit {
		return groups
	}
	return slices.Delete(groups, 0, len(groups)-maxNewestGroups)
}

// isUrgent reports whether a group proves a compromise by itself, or may do so with the other steps of its chain.
func isUrgent(g *triage.Group) bool {
	return g.ProvesCompromise() || g.Proof.Victim == evidence.Conclusive || g.Context != nil && len(g.Context.Chains) > 0
}
