package register

import (
	"container/heap"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// summaryOverhead is the encoded size of a summary without its sites, in bytes.
const summaryOverhead = 64

// branch is one child and all the sites that it reported below it, nearest first.
type branch struct {
	sites           []*wire.SiteState
	bytes           int
	descendantLevel int // strip level of the sites below the child: 1 drops counts, 2 also nodes
	childLevel      int // strip level of the child itself
}

func (b *branch) updateSize() {
	b.bytes = 0
	for _, s := range b.sites {
		b.bytes += proto.Size(s) + 4 // tag and length
	}
}

// strip removes a site's counts and health details. From level 2 on, it also removes the site's nodes and all of its
// health.
func strip(s *wire.SiteState, level int) {
	s.Counts, s.Health = nil, briefHealth(s.Health)
	if level > 1 {
		s.Nodes = nil
		s.Health = nil
	}
}

// trim removes the least important data that remains. The order is: details of the sites below the child, the sites
// listed last, details of the child, and the child itself. Levels 1 and 2 are passed to strip; a higher level drops
// sites.
func (b *branch) trim() {
	defer b.updateSize()
	if len(b.sites) == 1 {
		b.childLevel++
		if b.childLevel > 2 {
			b.sites = nil
			return
		}
		strip(b.sites[0], b.childLevel)
		return
	}
	b.descendantLevel++
	if b.descendantLevel > 2 {
		// Drop the last eighth of the sites, and at least one.
		b.sites = b.sites[:len(b.sites)-max(1, len(b.sites)/8)]
	}
	for _, s := range b.sites[1:] {
		strip(s, b.descendantLevel)
	}
}

// largestFirst is a heap of branches.
type largestFirst struct {
	list []*branch
	size func(*branch) int
}

func (f *largestFirst) Len() int           { return len(f.list) }
func (f *largestFirst) Less(i, j int) bool { return f.size(f.list[i]) > f.size(f.list[j]) }
func (f *largestFirst) Swap(i, j int)      { f.list[i], f.list[j] = f.list[j], f.list[i] }
func (f *largestFirst) Push(b any)         { f.list = append(f.list, b.(*branch)) }

func (f *largestFirst) Pop() any {
	last := f.list[len(f.list)-1]
	f.list = f.list[:len(f.list)-1]
	return last
}

// shrink repeatedly reduces the largest branch until the total size is within limit. A child that invents sites
// therefore cannot crowd out its siblings.
func shrink(branches []*branch, limit int, size func(*branch) int, reduce func(*branch)) {
	h, total := &largestFirst{size: size}, 0
	for _, p := range branches {
		heap.Push(h, p)
		total += size(p)
	}
	for total > max(limit, 0) {
		largest := h.list[0]
		total -= size(largest)
		reduce(largest)
		total += size(largest)
		heap.Fix(h, 0)
	}
}

// fitSummary returns sum, or a copy trimmed to the size that a parent accepts. A site must come after its parent in
// sum.
func fitSummary(summary *wire.Summary) *wire.Summary {
	if len(summary.GetSites()) < 2 ||
		len(summary.Sites) <= wire.SummarySitesMax && proto.Size(summary) <= wire.SummaryBytesMax {
		return summary
	}
	summary = proto.CloneOf(summary)
	var branches []*branch
	branchOf := map[string]*branch{}
	for _, s := range summary.Sites[1:] {
		b := branchOf[s.Parent]
		if b == nil {
			b = &branch{}
			branches = append(branches, b)
		}
		b.sites = append(b.sites, s)
		branchOf[s.Site] = b
	}
	for _, p := range branches {
		p.updateSize()
	}
	// First limit the number of sites, and then the size in bytes. Raising the strip level to 2 makes trim drop sites
	// at once.
	shrink(branches, wire.SummarySitesMax-1, func(b *branch) int { return len(b.sites) }, func(b *branch) {
		b.descendantLevel = max(b.descendantLevel, 2)
		if len(b.sites) == 1 {
			b.childLevel = 2
		}
		b.trim()
	})
	shrink(branches, wire.SummaryBytesMax-proto.Size(summary.Sites[0])-summaryOverhead,
		func(b *branch) int { return b.bytes }, (*branch).trim)
	summary.Sites = summary.Sites[:1]
	for _, p := range branches {
		summary.Sites = append(summary.Sites, p.sites...)
	}
	return summary
}

// shapeCommitInterval is the minimum interval between commits of a child's summary when sites, nodes or links have
// changed. It allows one commit per heartbeat, and no more for a child that sends heartbeats too fast.
const shapeCommitInterval = wire.HeartbeatEvery * 3 / 4
