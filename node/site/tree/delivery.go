package tree

import (
	"context"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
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
	progress := map[string]sitehealth.StreamProgress{}
	var alerts uint64
	streams, err := t.listStreams()
	if err != nil {
		return nil // an unreadable ledger is reported elsewhere
	}
	for _, s := range streams {
		if shouldFlow && s.Pending() > 0 {
			progress[s.Lane.String()] = sitehealth.StreamProgress{Produced: s.Produced(), Pending: s.Pending()}
		}
		if s.Origin == t.Site && (s.Class == wire.ClassAlert || s.Class == wire.ClassAlarm) {
			alerts += s.Produced()
		}
	}
	return append(t.health.backlog.Check(now, progress), t.health.flood.Check(now, alerts)...)
}
