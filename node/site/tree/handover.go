package tree

import (
	"context"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/federation/uplink"
	"fengsui/node/site/membership"
)

// cutOffTimeout is how long the uplink is down before the leader asks whether another node would do better.
const cutOffTimeout = 20 * time.Second

// handOverWhileCutOff passes the lead to a node that reaches the parent, if this one does not. Only the leader holds the
// uplink, so a fault on the path of this one machine would otherwise cut off the whole site.
func (t *Tree) handOverWhileCutOff(ctx context.Context, connection *uplink.Uplink) error {
	isCutOff := func() bool {
		status := connection.Status()
		return !status.Connected && time.Since(status.Since) >= cutOffTimeout
	}
	for task.Tick(ctx, cutOffTimeout/2) {
		for _, node := range t.mesh.ListFitPeers() {
			if !isCutOff() || !t.reachesParent(ctx, node) {
				continue
			}
			// The parent may just have come back for all nodes, and the uplink takes a moment to notice that.
			if task.Sleep(ctx, 2*healthTimeout) && isCutOff() {
				t.mesh.HandOver(ctx, node, "it does not reach the parent, and the other node does")
			}
		}
	}
	return nil
}

// reachesParent asks another node of the site whether it can connect to the parent.
func (t *Tree) reachesParent(ctx context.Context, node string) bool {
	ctx, cancel := context.WithTimeout(ctx, cutOffTimeout/2)
	defer cancel()
	conn, err := t.mesh.OpenNode(ctx, node, link.KindMember)
	return err == nil && membership.AskDialParent(ctx, conn) == nil
}

// dialParent tests whether this node can connect to the parent.
func (t *Tree) dialParent(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cutOffTimeout/2)
	defer cancel()
	stream, err := uplink.Call(ctx, t.mesh.Link, t.uplinkParent(), link.KindHealth)
	if err != nil {
		return err
	}
	return stream.Close()
}
