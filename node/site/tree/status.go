package tree

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/federation/diskwatch"
	"fengsui/federation/link"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/site/reparent"
)

// ParentStatus describes the link to the parent site, whose state is in t.Up. It returns nil at the top site, which has
// no parent. Only the site's leader maintains that link, so the result names the leader as its UplinkNode.
func (t *Tree) ParentStatus() *api.ParentStatus {
	parent := t.uplinkParent()
	if parent.Site == "" {
		return nil
	}
	if t.SendsFiles() {
		return t.parentStatusByFiles(parent.Site)
	}
	linkState := t.Up.State()
	leader, _ := t.Cluster.Leader()
	out := &api.ParentStatus{
		Site:           parent.Site.String(),
		Connected:      linkState.Connected,
		UplinkNode:     leader,
		Addr:           linkState.Addr,
		Since:          linkState.Since,
		Addrs:          parent.Addrs,
		Names:          t.listNamesAbove(),
		AbilityLevel:   t.findLevelAbove(parent.Site),
		BlockedClasses: t.Up.blockedClasses(), // the classes of records that the parent is not accepting
	}
	if linkState.Err != nil {
		out.Error = linkState.Err.Error()
	}
	if errors.Is(linkState.Err, link.ErrRefused) { // the parent gives no reason, but clock skew is a common cause
		out.Error += " (this clock says " + time.Now().Format(time.DateTime+" MST") +
			": a clock that is wrong, here or there, is a common reason)"
	}
	// A link that is connected still counts as down while the parent does not accept the heartbeat stream.
	if heartbeat := t.Up.heartbeat(); linkState.Connected && !heartbeat.Connected {
		out.Connected = false
		out.Since = heartbeat.Since
		out.Error = "it answers at " + linkState.Addr + " and takes nothing from this site yet"
		if out.Since.IsZero() {
			out.Since = linkState.Since
		}
		if heartbeat.Err != nil {
			out.Error += ": " + heartbeat.Err.Error()
		}
	}
	if err := t.checkParentRelease(); err != nil {
		out.Connected = false
		out.Error = err.Error()
		out.Advice = &api.Wording{ZH: "告警暂存于本站点，上级升级后自动上报", EN: "alerts wait here until it is upgraded"}
	} else if !out.Connected {
		t.addAdvice(out, linkState.Err)
	}
	if leader != t.Config.Node {
		// Only the leader knows when the link went down. It shares that time with the other nodes in the Cut field of
		// its gossip metadata. Cut is "" while the link is up, which parses as the zero time.
		out.DisconnectedSince, _ = time.Parse(time.RFC3339, t.mesh.MetaOf(leader).Cut)
	} else if !out.Connected {
		out.DisconnectedSince = out.Since
	}
	return out
}

// keyRefusalThreshold is how long a reachable parent must refuse heartbeats before the cause is assumed to be this
// site's key. Refusals during a regular key change end sooner.
const keyRefusalThreshold = 15 * time.Second

// IsRefusedByParent reports whether the parent refuses this site's key, as it does after revoking it. Only the leader
// holds the link, so it is false on the other nodes.
func (t *Tree) IsRefusedByParent() bool {
	linkState, heartbeat := t.Up.State(), t.Up.heartbeat()
	if !t.Cluster.IsLeader() || linkState.Connected && heartbeat.Connected {
		return false
	}
	revocation := t.mesh.Link.Revoked()
	// ErrKindRefused means that the parent does not allow this site to open a heartbeat stream. If that lasts long
	// although the site's certificate is still valid, the parent must be refusing the site's key.
	heartbeatRefused := errors.Is(heartbeat.Err, link.ErrKindRefused) &&
		t.Up.unansweredFor() > keyRefusalThreshold && time.Now().Before(t.Cred.SiteCertificate().NotAfter())
	revokedByParent := revocation != nil && revocation.By == t.uplinkParent().Site
	return errors.Is(linkState.Err, link.ErrRevoked) || revokedByParent || heartbeatRefused
}

// addAdvice explains in status why there is no link and how to fix that. It adds nothing for an ordinary network
// failure. linkErr is the link's last error.
func (t *Tree) addAdvice(status *api.ParentStatus, linkErr error) {
	connectedButNotAccepted := linkErr == nil && status.Addr != ""
	switch {
	case t.mesh.Disk.IsDown():
		status.Error = diskwatch.ErrDown.Error()
	case status.UplinkNode == "":
		status.Error = "this site has no leader, and only the leader holds the link"
		if t.lacksQuorum() {
			status.Advice = &api.Wording{ZH: api.QuorumAdviceZH, EN: api.QuorumAdvice}
		}
	// Another node is the leader. Only that node knows the cause, so no advice is added here.
	case status.UplinkNode != t.Config.Node:
	case errors.Is(linkErr, link.ErrCopy):
		status.Error = link.ErrCopy.Error()
		status.Advice = &api.Wording{ZH: "上级的告警列出了两份副本的地址", EN: "an alert at the parent names both addresses"}
	case t.IsRefusedByParent():
		status.Error = "it refuses this site's key, which was revoked or has been replaced, as after restoring an older backup"
		status.Advice = &api.Wording{
			ZH: fmt.Sprintf("在 %[1]s 执行 fengsui site revoke %[2]s 和 fengsui site invite %[2]s；然后停止本节点，执行 fengsui node init --invite FILE，数据会保留",
				status.Site, t.Site),
			EN: fmt.Sprintf("at %[1]s: fengsui site revoke %[2]s, then fengsui site invite %[2]s; stop this node and run fengsui node init --invite FILE, which keeps the data",
				status.Site, t.Site),
		}
	// One side does not accept the other's certificate.
	case errors.Is(linkErr, link.ErrRefused) || errors.Is(linkErr, link.ErrUntrusted):
		status.Advice = &api.Wording{
			ZH: "上级有应答，但证书未通过验证：核对两端的时钟，以及 fengsui node status 显示的信任根；" +
				"如果上级已更换地址，执行 fengsui uplink address HOST:PORT",
			EN: "the parent answers, but a certificate is not accepted: compare both clocks, and the roots in fengsui node status; " +
				"if the parent has moved, run fengsui uplink address HOST:PORT",
		}
	case connectedButNotAccepted || errors.Is(linkErr, link.ErrNotReady) || errors.Is(linkErr, link.ErrBusy):
		status.Advice = &api.Wording{
			ZH: "上级有应答，但暂不接收：在上级执行 fengsui node doctor",
			EN: "the parent answers, but takes nothing now: run fengsui node doctor there",
		}
	}
}

// checkParent is the health check of the link to the parent, which its messages call the line.
func (t *Tree) checkParent(context.Context) (telemetry.State, string) {
	p := t.ParentStatus()
	switch {
	case p == nil:
		return telemetry.OK, "this is the topmost site"
	case t.mesh.Disk.IsDown():
		return telemetry.OK, "" // this node cannot tell, and the check of its disk says why
	case p.Advice != nil:
		return telemetry.Degraded, "no line to " + p.Site + ": " + p.Error + "; " + p.Advice.EN
	case p.Files != nil:
		return telemetry.OK, "by files to " + p.Site
	case !t.Cluster.IsLeader():
		return telemetry.OK, "held by " + p.UplinkNode
	case !p.Connected:
		return telemetry.Degraded, "no line to " + p.Site
	}
	return telemetry.OK, "connected to " + p.Site
}

// checkClockOffset is the health check that compares this site's clock with the parent's.
func (t *Tree) checkClockOffset(context.Context) (telemetry.State, string) {
	offset, known := t.Up.Offset()
	if known && offset.Abs() > reparent.OffsetMax {
		return telemetry.Degraded, fmt.Sprintf(
			"this clock and the parent's are %v apart: is NTP running here and there?", offset.Abs().Round(time.Second))
	}
	return telemetry.OK, ""
}

func (t *Tree) registerMetrics() {
	t.Counter("fengsui_upload_received_total", "Records taken in from children.", func() uint64 {
		return t.upload.Stats().Records
	})
	t.Counter("fengsui_upload_duplicates_total",
		"Batches of children that changed nothing: repeats, rivals, news out of order.", func() uint64 {
			// Passed counts the batches that changed nothing, because they were duplicate, competing or out of order.
			return t.upload.Stats().Passed
		})
	t.Counter("fengsui_upload_refused_total", "Batches and sessions of children refused.", func() uint64 {
		return t.upload.Stats().Refused
	})
	t.Counter("fengsui_upload_malformed_total", "Upload sessions ended by a malformed frame.", func() uint64 {
		return t.upload.Stats().Malformed
	})
	t.Gauge("fengsui_upload_sent", "Records acknowledged by the parent since this node holds the uplink.",
		func() uint64 { return t.Up.Uploads().Delivered })
	// Blobs are large files, such as rule sets and upgrade bundles, that are passed down the tree of sites.
	t.Counter("fengsui_blob_received_bytes_total", "Bytes of large bodies fetched.", t.Blobs.Received)
	t.Counter("fengsui_blobs_damaged_total", "Large bodies thrown away for a wrong digest.", t.Blobs.Damaged)
	t.Counter("fengsui_documents_sent_total", "Documents sent to children.", func() uint64 {
		return t.issue.Stats().Documents
	})
	// The hub sends queries down the tree of sites and merges the answers. Asked counts the queries that it received.
	t.Counter("fengsui_queries_total", "Questions put to this node.", func() uint64 { return t.Hub.Stats().Asked })
	t.Gauge("fengsui_children_sessions", "Heartbeat sessions of children held here.", func() uint64 {
		return uint64(t.Register.Stats().Open)
	})
	t.Gauge("fengsui_parent_connected", "Whether this node has a line to the parent.", func() uint64 {
		return module.BoolMetric(t.Up.State().Connected)
	})
	// This counts how often a child was told to wait with a batch or a stream of records (a lane), because this site
	// had no space for more of that child's data.
	t.Counter("fengsui_upload_waits_total",
		"Batches and lanes of children that were told to wait, since there is no room for more of theirs.",
		func() uint64 { return t.upload.Stats().Waits })
}
