package tree

import (
	"context"
	"time"

	"fengsui/federation/topology"
	"fengsui/node/infra/telemetry"
)

// checkDelivery reports a stalled backlog and a flood of alerts. Only the leader does, because another node may be
// catching up on old records.
func (t *Tree) checkDelivery(context.Context) []telemetry.Problem {
	now := time.Now()
	if !t.Cluster.IsLeader() {
		return t.health.backlog.Check(now, nil)
	}
	// Records wait by design on a link of files, and on the direct route, which carries only urgent ones.
	shouldFlow := t.Up.State().Connected && !t.SendsFiles() && t.selector.Current().Role != topology.Direct
	progress, alerts, err := t.readDeliveryProgress()
	if err != nil {
		return nil // an unreadable ledger is reported elsewhere
	}
	if !shouldFlow {
		progress = nil
	}
	return append(t.health.backlog.Check(now, progress), t.health.flood.Check(now, alerts)...)
}
