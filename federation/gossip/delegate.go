package gossip

import (
	"bytes"
	"context"
	"log/slog"

	"github.com/hashicorp/memberlist"
)

// delegate implements memberlist's callbacks for a Gossip. They only decode and record changes.
type delegate struct{ g *Gossip }

var (
	_ memberlist.Delegate         = (*delegate)(nil)
	_ memberlist.EventDelegate    = (*delegate)(nil)
	_ memberlist.ConflictDelegate = (*delegate)(nil)
)

// NodeMeta returns this node's metadata.
func (d *delegate) NodeMeta(limit int) []byte {
	b := *d.g.meta.Load()
	if len(b) > limit {
		return nil
	}
	return b
}

// NotifyMsg drops user messages: none are sent.
func (d *delegate) NotifyMsg([]byte) {}

// GetBroadcasts returns nil, because there are no user broadcasts.
func (d *delegate) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState has nothing to add to memberlist's own exchange.
func (d *delegate) LocalState(bool) []byte { return nil }

// MergeRemoteState does nothing, because no node adds state to memberlist's own exchange.
func (d *delegate) MergeRemoteState([]byte, bool) {}

// NotifyJoin records a node that has joined or come back.
func (d *delegate) NotifyJoin(n *memberlist.Node) { d.g.recordChange(Joined, n, true /* alive */) }

// NotifyLeave records a node that has left or is dead.
func (d *delegate) NotifyLeave(n *memberlist.Node) { d.g.recordChange(Gone, n, false /* alive */) }

// NotifyUpdate records new metadata.
func (d *delegate) NotifyUpdate(n *memberlist.Node) { d.g.recordChange(Updated, n, true /* alive */) }

// NotifyConflict warns of two processes with the same node name. The cause is a copied data directory, or a node that
// changed its address before its old instance was declared dead.
func (d *delegate) NotifyConflict(existing, other *memberlist.Node) {
	d.g.conflicts.Add(1)
	d.g.log.Warn("two nodes use one name", "node", existing.Name, "addr", hostPort(existing), "other", hostPort(other))
}

// memberlistLog forwards memberlist's log, one line per Write, at debug level.
type memberlistLog struct{ log *slog.Logger }

// levels are the severity tags that begin the message in each of memberlist's log lines.
var levels = [][]byte{[]byte("[ERR]"), []byte("[WARN]"), []byte("[INFO]"), []byte("[DEBUG]")}

func (l memberlistLog) Write(p []byte) (int, error) {
	if !l.log.Enabled(context.Background(), slog.LevelDebug) {
		return len(p), nil
	}
	line := bytes.TrimSpace(p)
	for _, level := range levels {
		if i := bytes.Index(line, level); i >= 0 { // drop memberlist's own timestamp
			line = line[i:]
			break
		}
	}
	l.log.Debug("memberlist", "line", string(line))
	return len(p), nil
}
