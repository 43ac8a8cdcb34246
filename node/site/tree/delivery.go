package tree

import (
	"context"
	"time"

	"fengsui/federation/topology"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// checkDelivery reports a flood of alerts, and a stalled backlog.
func (t *Tree) checkDelivery(ctx context.Context) []telemetry.Problem {
	now := time.Now()
	alerts, _ := t.Hooks.CountOwnAlerts(ctx, now, sitehealth.FloodWindow) // an unreadable ledger is reported elsewhere
	return append(t.checkBacklog(now), sitehealth.CheckFlood(alerts)...)
}

// checkBacklog reports only on the leader, because another node may be catching up on old records.
func (t *Tree) checkBacklog(now time.Time) []telemetry.Problem {
	if !t.Cluster.IsLeader() {
		return t.health.backlog.Check(now, nil)
	}
	// Records wait by design on a link of files, and on the direct route, which carries only urgent ones.
	shouldFlow := t.Up.State().Connected && !t.SendsFiles() && t.selector.Current().Role != topology.Direct
	progress, err := t.readDeliveryProgress()
	if err != nil {
		return nil // an unreadable ledger is reported elsewhere
	}
	if !shouldFlow {
		progress = nil
	}
	return t.health.backlog.Check(now, progress)
}
