package node

import (
	"context"
	"net"
	"path/filepath"
	"slices"
	"time"

	"fengsui/capture/recent"
	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/federation/link"
	"fengsui/node/enforce"
	"fengsui/node/monitor"
	"fengsui/node/policy"
	"fengsui/node/policy/keeper"
	"fengsui/node/policy/rollout"
	"fengsui/node/rules/trial"
	"fengsui/node/sensor/governor"
)

func (t *tree) openBlobs() (err error) {
	n := t.n
	t.blobs, err = blob.NewStore(blob.Config{
		Site: n.site, Dir: filepath.Join(n.cfg.Data, "blobs"), Sealer: n.cred.Sealer, Leads: n.mesh.cluster.IsLeader, Sources: t.blobSources,
		Kept: n.keptBlob, Logger: n.log.With("part", "blobs"),
	})
	if err == nil {
		t.serve(link.KindBlob, t.blobs.Serve)
	}
	return err
}

// blobSources lets the leader alone ask the parent, and only for what no node of the site has.
func (t *tree) blobSources() (list []blob.Source) {
	leader, _ := t.n.mesh.cluster.Leader()
	for _, node := range t.living() {
		list = append(list, blob.Source{Relay: node == leader, Open: func(ctx context.Context) (net.Conn, error) { return t.n.mesh.openNode(ctx, node, link.KindBlob) }})
	}
	if leader == t.n.cfg.Node && t.n.parent() != nil {
		list = append(list, blob.Source{Relay: true, Open: func(ctx context.Context) (net.Conn, error) { return t.up.open(ctx, link.KindBlob) }})
	}
	return list
}

// living lists the other nodes of this site that are alive.
func (t *tree) living() []string {
	return slices.DeleteFunc(t.fellows(), func(node string) bool { return !t.n.mesh.alive(node) })
}

func (n *Node) shelf() issue.Shelf {
	return issue.Shelf{Ledger: n.table(tableIssue), Sealer: n.cred.Sealer}
}

func (n *Node) rollouts() *rollout.Desk {
	return &rollout.Desk{
		Site: n.site, Tree: &n.lineage, Shelf: n.shelf(), Publisher: n.tree.publisher, Keeper: n.detect.keeper, Hub: n.tree.hub, Blobs: n.tree.blobs,
		Topology: nodePort{n}.Topology, Departed: n.tree.departed, Editable: editable, Committed: n.committed,
		Leads: n.mesh.cluster.IsLeader, LeadChanged: n.mesh.cluster.LeaderWatch, Logger: n.log.With("part", "roll-outs"),
	}
}

// committed ends a call that has proposed something.
func (n *Node) committed(ctx context.Context, err error) error {
	if err != nil {
		return problem(err)
	}
	n.settle(ctx)
	return nil
}

func (d *detection) openKeeper() *keeper.Keeper {
	n := d.n
	return keeper.New(context.Background(), keeper.Config{
		Site: n.site, Node: n.cfg.Node, Tree: &n.lineage, Shelf: n.shelf(), Applier: d.applier, Reporter: d.reporter, Logger: n.log.With("part", "documents"),
		Counters: d.counters, Fault: d.fault, Bench: d.benchFor,
		Failing: func(ctx context.Context) bool { return n.health.Report(ctx).State == monitor.Failing },
		Traffic: func() recent.Traffic { return n.sensor.Recent() },
		Blob:    func(ctx context.Context, ref blob.Ref) ([]byte, error) { return n.tree.blobs.Bytes(ctx, ref) },
	})
}

func (d *detection) counters() keeper.Counters {
	c := keeper.Counters{At: time.Now()}
	c.Alerts, _ = d.n.sensor.Counts()
	for _, s := range d.n.sensor.Sources() {
		c.Packets, c.Dropped = c.Packets+s.Packets, c.Dropped+s.Dropped
	}
	if r, err := governor.Self()(); err == nil && r.Processors > 0 {
		c.Busy = time.Duration(float64(r.CPU) / r.Processors)
	}
	return c
}

// fault asks the kernel: the firewall is the one place where what was applied can be undone behind the node's back.
func (d *detection) fault(kind string) string {
	if kind == policy.KindBlocklist {
		if st := d.enforcer.Status(); st.State != enforce.StateRefused || len(st.Entries) == 0 { // else only the last list was refused
			return st.Reason
		}
	}
	return ""
}

// benchFor gives the kinds that judge packets an engine or a firewall of their own.
func (d *detection) benchFor(kind string) keeper.Bench {
	book, wall := newRuleBook(d.n.cfg), &trial.Firewall{}
	book.home.Store(d.rules.home.Load())
	switch kind {
	case policy.KindRuleset:
		_, book.signatureSet.overrides = d.rules.signatureSet.layers()
		return keeper.Bench{Builder: book.signatures(), Worker: book.worker, Cost: func(ctx context.Context) (uint64, error) { return trial.Cost(ctx, book.rules) }}
	case policy.KindIndicators:
		return keeper.Bench{Builder: book.indicators(), Worker: book.worker}
	case policy.KindBlocklist:
		return keeper.Bench{Builder: &policy.Blocklists{Site: d.n.cfg.Site, Enforcer: wall, Protected: d.protected}, Worker: wall.Worker}
	}
	return keeper.Bench{Builder: d.applier.Builder(kind)}
}
