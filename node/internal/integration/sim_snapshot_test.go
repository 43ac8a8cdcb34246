package integration

// siteSnapshot holds a copy of the data directory of each node of a site.
type siteSnapshot struct {
	nodes []*simNode
	dirs  []string
}

// snapshotSite stops the nodes of n's site, copies their data directories, and starts those again that were running.
func (n *simNode) snapshotSite() *siteSnapshot {
	n.s.t.Helper()
	snapshot := &siteSnapshot{}
	for _, other := range n.s.nodes {
		if other.cfg.Site == n.cfg.Site {
			snapshot.nodes = append(snapshot.nodes, other)
			snapshot.dirs = append(snapshot.dirs, n.s.t.TempDir())
		}
	}
	snapshot.whileStopped(func(node *simNode, dir string) { copyDisk(n.s.t, node.cfg.Data, dir) })
	return snapshot
}

// putBack returns the site to the snapshot, as often as it is called. The nodes that were running are started again,
// but may have no leader yet. The site must not have replaced a node or its key since the snapshot.
func (snapshot *siteSnapshot) putBack() {
	snapshot.whileStopped(func(n *simNode, dir string) { copyDisk(n.s.t, dir, n.cfg.Data) })
}

func (snapshot *siteSnapshot) whileStopped(handleDisk func(n *simNode, dir string)) {
	var running []*simNode
	for i, n := range snapshot.nodes {
		if n.node != nil {
			running = append(running, n)
		}
		n.off()
		handleDisk(n, snapshot.dirs[i])
	}
	for _, n := range running {
		n.on()
	}
}

// makeClone returns a stopped machine with a new address and the snapshot of the site's first node.
func (snapshot *siteSnapshot) makeClone() *simNode {
	original := snapshot.nodes[0]
	clone := original.s.machine(original.cfg.Site, original.cfg.Node)
	copyDisk(clone.s.t, snapshot.dirs[0], clone.cfg.Data)
	return clone
}
