package enforce

import (
	"net/netip"
	"slices"
	"time"

	"fengsui/node/config"
	"fengsui/node/site/policy"
)

const (
	// maxUpdatedBlocks is the number of changed blocks from which the sets are written anew.
	maxUpdatedBlocks = 1000
	// maxRecentRanges limits the short sets, in which new ranges gather. The kernel goes through a whole set whenever
	// that has changed.
	maxRecentRanges = 32
	// readBackInterval is how soon the sets are read back after an update, which the kernel has only acknowledged.
	readBackInterval = 5 * time.Minute
)

// setUpdate is a change to the long sets, with the whole content of the short ones.
type setUpdate struct{ removed, added, recent []addrRange }

// updateLocked changes only the elements in which a list differs from the last one, so that a block costs the same in a
// long list. It reports whether the kernel now holds the list. If not, nothing has changed, and the caller writes all.
func (e *Enforcer) updateLocked(blocks []policy.Block) bool {
	w := e.lastWrite
	now := e.cfg.Now()
	if w == nil || e.outage != nil || !e.layout.timeouts || w.clockDrift(now).Abs() > maxClockDrift {
		return false
	}
	// Ranges that have timed out stay in the record until the next whole write.
	if len(blocks) > entriesMax || len(w.ranges) > 2*len(blocks)+maxUpdatedBlocks {
		return false
	}
	changed, ok := w.listChanged(blocks, now)
	if !ok || len(changed) > min(maxUpdatedBlocks, len(blocks)/2) || checkSafe(changed, e.cfg.Namespace == config.NamespaceHost) != nil {
		return false
	}
	began := time.Now()
	age := began.Sub(w.began)
	removed, added := w.planUpdate(blocks, changed, age)
	// The kernel may still have the end of a range that has timed out, and would refuse to delete its start.
	if slices.ContainsFunc(removed, func(r addrRange) bool { return r.timeout <= age+timeoutSlack }) {
		return false
	}
	if len(removed)+len(added) > 0 {
		u, recent := w.distribute(removed, added, age)
		if e.kernel.update(u, e.layout) != nil {
			return false
		}
		w.recent = recent
		w.lag = max(w.lag, time.Since(began))
		w.isUnread = true
		w.replaceRanges(removed, added)
	}
	w.blocks = blocks
	return true
}

// listChanged returns the prefixes whose blocks differ from those written, without the blocks that the kernel has ended
// by itself. ok is false unless both lists are sorted.
func (w *tableWrite) listChanged(blocks []policy.Block, now time.Time) (changed []netip.Prefix, ok bool) {
	old := w.blocks
	first, oldEnd, end := 0, len(old), len(blocks)
	for first < min(oldEnd, end) && old[first] == blocks[first] {
		first++
	}
	for first < min(oldEnd, end) && old[oldEnd-1] == blocks[end-1] {
		oldEnd--
		end--
	}
	if !w.isSorted || !isSorted(blocks[max(first-1, 0):min(end+1, len(blocks))]) {
		return nil, false
	}
	for old, blocks = old[first:oldEnd], blocks[first:end]; len(old)+len(blocks) > 0; {
		var block policy.Block
		switch {
		case len(old) > 0 && len(blocks) > 0 && old[0] == blocks[0]:
			old, blocks = old[1:], blocks[1:]
			continue
		case len(blocks) == 0 || len(old) > 0 && old[0].Prefix.Compare(blocks[0].Prefix) <= 0:
			block, old = old[0], old[1:]
		default:
			block, blocks = blocks[0], blocks[1:]
		}
		if block.Until.IsZero() || block.Until.After(now) {
			changed = append(changed, block.Prefix)
		}
	}
	return changed, true
}

// isSorted reports whether the prefixes rise, and are in the form that the kernel gets.
func isSorted(blocks []policy.Block) bool {
	for i, b := range blocks {
		if b.Prefix != b.Prefix.Masked() || b.Prefix.Addr().Is4In6() || i > 0 && blocks[i-1].Prefix.Compare(b.Prefix) >= 0 {
			return false
		}
	}
	return true
}

// planUpdate returns the written ranges that overlap a changed prefix, and the ranges that take their place.
func (w *tableWrite) planUpdate(blocks []policy.Block, changed []netip.Prefix, age time.Duration) (removed, added []addrRange) {
	var rest addrRange // of the last removed range, after the last prefix
	var done netip.Addr
	for _, p := range changed {
		if !done.Less(p.Addr()) {
			continue // it lies within the last prefix
		}
		done = lastAddr(p)
		i, _ := slices.BinarySearchFunc(w.ranges, p.Addr(), func(r addrRange, a netip.Addr) int { return r.to.Compare(a) })
		for ; i < len(w.ranges) && !done.Less(w.ranges[i].from); i++ {
			if r := w.ranges[i]; len(removed) == 0 || removed[len(removed)-1] != r {
				removed = append(removed, r)
				added = appendRange(added, rest)
				rest = r
			}
			added = appendRange(added, addrRange{rest.from, p.Addr().Prev(), rest.timeout})
			rest.from = done.Next()
		}
		if rest.to.Less(p.Addr()) {
			added = appendRange(added, rest)
			rest = addrRange{}
		}
		for _, r := range rangesAt(listBlocksIn(blocks, p), w.clock, true /* useTimeouts */) {
			if r.timeout > age {
				added = appendRange(added, r)
			}
		}
	}
	return removed, appendRange(added, rest)
}

// listBlocksIn returns the sorted blocks that overlap a prefix, cut down to it.
func listBlocksIn(blocks []policy.Block, p netip.Prefix) (list []policy.Block) {
	find := func(p netip.Prefix) (int, bool) {
		return slices.BinarySearchFunc(blocks, p, func(b policy.Block, p netip.Prefix) int { return b.Prefix.Compare(p) })
	}
	for bits := range p.Bits() {
		if i, isFound := find(netip.PrefixFrom(p.Addr(), bits).Masked()); isFound {
			list = append(list, policy.Block{Prefix: p, Until: blocks[i].Until})
		}
	}
	for i, _ := find(p); i < len(blocks) && p.Contains(blocks[i].Prefix.Addr()); i++ {
		list = append(list, blocks[i])
	}
	return list
}

// distribute divides a change between the long sets and the short ones, and returns the ranges that the short ones keep.
func (w *tableWrite) distribute(removed, added []addrRange, age time.Duration) (u setUpdate, recent []addrRange) {
	u.removed = slices.DeleteFunc(slices.Clone(removed), func(r addrRange) bool { return slices.Contains(w.recent, r) })
	recent = slices.DeleteFunc(slices.Clone(w.recent), func(r addrRange) bool { return r.timeout <= age || slices.Contains(removed, r) })
	recent = append(recent, added...)
	slices.SortFunc(recent, compareStarts)
	if len(recent) > maxRecentRanges {
		u.added = reduceTimeouts(recent, age)
		return u, nil
	}
	u.recent = reduceTimeouts(recent, age)
	return u, recent
}

func compareStarts(a, b addrRange) int { return a.from.Compare(b.from) }

// reduceTimeouts returns the ranges with the time that is left of them at an age.
func reduceTimeouts(ranges []addrRange, age time.Duration) []addrRange {
	ranges = slices.Clone(ranges)
	for i, r := range ranges {
		if r.timeout != forever {
			ranges[i].timeout = max(r.timeout-age, minTimeout)
		}
	}
	return ranges
}

func (w *tableWrite) replaceRanges(removed, added []addrRange) {
	find := func(r addrRange) int {
		i, _ := slices.BinarySearchFunc(w.ranges, r, compareStarts)
		return i
	}
	for _, r := range removed {
		i := find(r)
		w.ranges = slices.Delete(w.ranges, i, i+1)
	}
	for _, r := range added {
		w.ranges = slices.Insert(w.ranges, find(r), r)
	}
}
