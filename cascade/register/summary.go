package register

import (
	"container/heap"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
)

// summaryOverhead is what a summary weighs beside its sites.
const summaryOverhead = 64

// branch is one child with all it told of below it, the nearest first.
type branch struct {
	sites           []*wire.SiteState
	bytes           int
	descendantLevel int // what has been left out below the child: 1 counts, 2 nodes too
	childLevel      int // the same, of the child itself
}

func (b *branch) updateSize() {
	b.bytes = 0
	for _, s := range b.sites {
		b.bytes += proto.Size(s) + 4 // tag and length
	}
}

// strip leaves out a site's counts and the details of its health, and from level 2 on its nodes and all of its health.
func strip(s *wire.SiteState, level int) {
	if s.Counts, s.Health = nil, briefHealth(s.Health); level > 1 {
		s.Nodes, s.Health = nil, nil
	}
}

// trim leaves out what is least missed: details of the sites below the child, then the sites named last, then details of the child, then the child.
func (b *branch) trim() {
	defer b.updateSize()
	if len(b.sites) == 1 {
		if b.childLevel++; b.childLevel > 2 {
			b.sites = nil
			return
		}
		strip(b.sites[0], b.childLevel)
		return
	}
	if b.descendantLevel++; b.descendantLevel > 2 {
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

// shrink reduces the largest branch until all together are within a limit: a child that invents sites hides none of its sisters.
func shrink(parts []*branch, limit int, size func(*branch) int, reduce func(*branch)) {
	h, total := &largestFirst{size: size}, 0
	for _, p := range parts {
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

// fitSummary returns sum, or a copy with as much of it as a parent takes. A site must come after its parent in sum.
func fitSummary(sum *wire.Summary) *wire.Summary {
	if len(sum.GetSites()) < 2 || len(sum.Sites) <= wire.SummarySitesMax && proto.Size(sum) <= wire.SummaryBytesMax {
		return sum
	}
	sum = proto.CloneOf(sum)
	var parts []*branch
	branchOf := map[string]*branch{}
	for _, s := range sum.Sites[1:] {
		b := branchOf[s.Parent]
		if b == nil {
			b = &branch{}
			parts = append(parts, b)
		}
		b.sites, branchOf[s.Site] = append(b.sites, s), b
	}
	for _, p := range parts {
		p.updateSize()
	}
	shrink(parts, wire.SummarySitesMax-1, func(b *branch) int { return len(b.sites) }, func(b *branch) {
		if b.descendantLevel = max(b.descendantLevel, 2); len(b.sites) == 1 {
			b.childLevel = 2
		}
		b.trim()
	})
	shrink(parts, wire.SummaryBytesMax-proto.Size(sum.Sites[0])-summaryOverhead, func(b *branch) int { return b.bytes }, (*branch).trim)
	sum.Sites = sum.Sites[:1]
	for _, p := range parts {
		sum.Sites = append(sum.Sites, p.sites...)
	}
	return sum
}

// shapeCommitInterval is how often a child's summary may be committed when sites, nodes or links have changed: with each heartbeat, and no more often for a child
// that beats faster than it should.
const shapeCommitInterval = wire.HeartbeatEvery * 3 / 4
