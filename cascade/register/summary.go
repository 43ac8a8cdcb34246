package register

import (
	"container/heap"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// summaryOverhead is the encoded size of a summary without its sites, in bytes. A summary is a site's report to its
// parent on the state of itself and of all sites below it.
const summaryOverhead = 64

// Strip levels say how much data has been removed from a site's entry in a summary. Level 0 removes nothing. Each level
// includes the ones before it.
const (
	stripCounts = 1 // the site's counts and the details of its health are removed
	stripNodes  = 2 // its nodes and all of its health are removed too; beyond this level, whole sites are dropped
)

// branch is one child and all the sites that it reported below it, nearest first.
type branch struct {
	sites           []*wire.SiteState
	bytes           int
	descendantLevel int // strip level of the sites below the child
	childLevel      int // strip level of the child itself
}

func (b *branch) updateSize() {
	b.bytes = 0
	for _, s := range b.sites {
		b.bytes += proto.Size(s) + 4 // tag and length
	}
}

// strip removes the data that the given strip level leaves out of a site's entry. level must be at least stripCounts.
func strip(site *wire.SiteState, level int) {
	site.Counts = nil
	site.Health = briefHealth(site.Health)
	if level > stripCounts {
		site.Nodes = nil
		site.Health = nil
	}
}

// trim removes the least important data that remains in the branch. Successive calls first strip the sites below the
// child, level by level, and then drop those sites from the end of the list. Once only the child is left, they strip it
// in the same way and finally drop it too.
func (b *branch) trim() {
	defer b.updateSize()
	if len(b.sites) == 1 {
		b.childLevel++
		if b.childLevel > stripNodes {
			b.sites = nil
			return
		}
		strip(b.sites[0], b.childLevel)
		return
	}
	b.descendantLevel++
	if b.descendantLevel > stripNodes {
		// Drop the last eighth of the sites, and at least one.
		b.sites = b.sites[:len(b.sites)-max(1, len(b.sites)/8)]
	}
	for _, s := range b.sites[1:] {
		strip(s, b.descendantLevel)
	}
}

// largestFirst is a heap of branches.
type largestFirst struct {
	branches []*branch
	size     func(*branch) int
}

func (f *largestFirst) Len() int           { return len(f.branches) }
func (f *largestFirst) Less(i, j int) bool { return f.size(f.branches[i]) > f.size(f.branches[j]) }
func (f *largestFirst) Swap(i, j int)      { f.branches[i], f.branches[j] = f.branches[j], f.branches[i] }
func (f *largestFirst) Push(b any)         { f.branches = append(f.branches, b.(*branch)) }

func (f *largestFirst) Pop() any {
	last := f.branches[len(f.branches)-1]
	f.branches = f.branches[:len(f.branches)-1]
	return last
}

// shrink repeatedly reduces the largest branch until the total size is within limit. A child that invents sites
// therefore cannot crowd out its siblings.
func shrink(branches []*branch, limit int, size func(*branch) int, reduce func(*branch)) {
	h := &largestFirst{size: size}
	total := 0
	for _, b := range branches {
		heap.Push(h, b)
		total += size(b)
	}
	for total > max(limit, 0) {
		largest := h.branches[0]
		total -= size(largest)
		reduce(largest)
		total += size(largest)
		heap.Fix(h, 0)
	}
}

// fitSummary returns summary, or a copy trimmed to the size that a parent accepts. Each site must be listed after its
// parent.
func fitSummary(summary *wire.Summary) *wire.Summary {
	if len(summary.GetSites()) < 2 {
		return summary // there are no sites below this one to trim
	}
	if len(summary.Sites) <= wire.SummarySitesMax && proto.Size(summary) <= wire.SummaryBytesMax {
		return summary
	}
	summary = proto.CloneOf(summary)
	var branches []*branch
	branchOf := map[string]*branch{}
	for _, s := range summary.Sites[1:] {
		// Each site joins the branch of its parent. Sites[0] is this site and has no branch, so each of its direct
		// children starts a new branch.
		b := branchOf[s.Parent]
		if b == nil {
			b = &branch{}
			branches = append(branches, b)
		}
		b.sites = append(b.sites, s)
		branchOf[s.Site] = b
	}
	for _, child := range branches {
		child.updateSize()
	}
	// First limit the number of sites. This site's own entry takes one place.
	siteCount := func(b *branch) int { return len(b.sites) }
	dropSites := func(b *branch) {
		// Stripping does not reduce the number of sites. Skip to the last strip level, so that trim drops sites
		// immediately.
		b.descendantLevel = max(b.descendantLevel, stripNodes)
		if len(b.sites) == 1 {
			b.childLevel = stripNodes
		}
		b.trim()
	}
	shrink(branches, wire.SummarySitesMax-1, siteCount, dropSites)

	// Then limit the size in bytes.
	byteSize := func(b *branch) int { return b.bytes }
	bytesForBranches := wire.SummaryBytesMax - proto.Size(summary.Sites[0]) - summaryOverhead
	shrink(branches, bytesForBranches, byteSize, (*branch).trim)
	summary.Sites = summary.Sites[:1]
	for _, child := range branches {
		summary.Sites = append(summary.Sites, child.sites...)
	}
	return summary
}

// shapeCommitInterval is the minimum time between two writes of a child's summary to the ledger. It applies when the
// shape of the tree has changed, that is, its sites, nodes or links. It is a little shorter than the heartbeat
// interval, so that every regular heartbeat can be written. A child cannot cause many more writes by sending heartbeats
// faster.
const shapeCommitInterval = wire.HeartbeatEvery * 3 / 4
