package packet

import "sort"

// fragPart is the byte range that one fragment contributed to a packet.
type fragPart struct {
	start, end int
	ttl        uint8 // 0 if hosts drop the fragment
}

// mergeFragment copies a fragment's bytes wherever no stored fragment takes precedence. A fragment whose TTL is too low
// to reach the host (see ExpiresInTransit) always loses. Otherwise the fragment that starts first wins, as on BSD. IPv4
// follows Windows instead, where a stored fragment that starts later can win too; see the package comment.
func (t *fragTracker) mergeFragment(p *Packet, start, end int, ttl uint8) {
	// Find the first part that starts after the fragment's start, and then step back over the earlier parts that may be
	// long enough to reach it.
	first := sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > start })
	for first > 0 && t.parts[first-1].start+t.longestPart > start {
		first--
	}
	// Find t.parts[first:last], the parts that may overlap the fragment. overlapEnd is the highest end of those that
	// do. coveredEnd is how far they cover the fragment without a gap, not counting parts that lose to it because of
	// their TTL.
	limit := first
	overlapEnd := start
	coveredEnd := start
	for ; limit < len(t.parts) && t.parts[limit].start < end; limit++ {
		if old := &t.parts[limit]; old.end > start {
			if !ExpiresInTransit(old.ttl, ttl) && old.start <= coveredEnd {
				coveredEnd = max(coveredEnd, old.end)
			}
			overlapEnd = max(overlapEnd, old.end)
		}
	}
	if overlapEnd > start {
		t.events.Add(eventForIPVersion(p, EventIPv4FragOverlap, EventIPv6FragOverlap))
	}
	if end <= t.contiguous && end <= coveredEnd {
		return // all of its bytes have already arrived in order
	}
	// Copy the fragment's bytes into the gaps between the stored parts that win against it. copyFrom is the first
	// offset that has been neither copied nor skipped. newPartStart is the start that will be recorded for the
	// fragment.
	copyFrom := start
	newPartStart := start
	pastFirstOverlap := false
	for i := first; i < limit; i++ {
		old := &t.parts[i]
		if old.end <= start {
			continue
		}
		var keepOld bool
		oldStartsFirst := old.start <= start
		switch {
		case ExpiresInTransit(ttl, old.ttl):
			keepOld = true
		case ExpiresInTransit(old.ttl, ttl):
			keepOld = false
		case p.IPVersion == 6:
			keepOld = oldStartsFirst
		// For IPv4, the first overlapping part also wins if it starts later but does not end before the new fragment
		// does. If it starts no later than the fragment, the fragment is recorded as starting where that part ends.
		case !pastFirstOverlap:
			pastFirstOverlap = true
			keepOld = oldStartsFirst || end <= old.end
			if oldStartsFirst {
				newPartStart = old.end
			}
		default:
			// For IPv4, each further overlapping part wins if it starts after the fragment's recorded start.
			keepOld = old.start > newPartStart
		}
		if !keepOld {
			continue
		}
		if copyFrom < old.start {
			copy(t.data[copyFrom:old.start], p.IPPayload[copyFrom-start:])
		}
		copyFrom = max(copyFrom, old.end)
	}
	if copyFrom < end {
		copy(t.data[copyFrom:end], p.IPPayload[copyFrom-start:])
	}
	t.insertPart(fragPart{start: min(newPartStart, end), end: end, ttl: ttl})
}

// insertPart inserts a part in sorted order, after any parts with the same start. It updates how far the packet is
// contiguous, both for all fragments and for the deliverable ones, which will reach the host.
func (t *fragTracker) insertPart(part fragPart) {
	at := sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > part.start })
	t.longestPart = max(t.longestPart, part.end-part.start)
	t.parts = append(t.parts, fragPart{})
	copy(t.parts[at+1:], t.parts[at:])
	t.parts[at] = part
	if part.start <= t.contiguous && part.end > t.contiguous {
		// With a usual TTL of 0, no part is skipped.
		t.contiguous = t.contiguousEnd(at, t.contiguous, 0)
	}
	if part.start <= t.deliverableContiguous && part.end > t.deliverableContiguous {
		t.deliverableContiguous = t.contiguousEnd(at, t.deliverableContiguous, t.maxTTL)
	}
	if !ExpiresInTransit(part.ttl, t.maxTTL) {
		t.deliverableEnd = max(t.deliverableEnd, part.end)
	}
}

// recomputeDeliverable updates deliverableContiguous and deliverableEnd after the highest TTL has changed.
func (t *fragTracker) recomputeDeliverable() {
	t.deliverableContiguous = t.contiguousEnd(0, 0, t.maxTTL)
	t.deliverableEnd = 0
	for i := range t.parts {
		if q := &t.parts[i]; !ExpiresInTransit(q.ttl, t.maxTTL) {
			t.deliverableEnd = max(t.deliverableEnd, q.end)
		}
	}
}

// contiguousEnd returns the end of the gapless range that the parts from index at onward cover after pos. It skips
// parts that will expire in transit, given the usual TTL.
func (t *fragTracker) contiguousEnd(at, pos int, usualTTL uint8) int {
	for ; at < len(t.parts) && t.parts[at].start <= pos; at++ {
		if q := &t.parts[at]; !ExpiresInTransit(q.ttl, usualTTL) {
			pos = max(pos, q.end)
		}
	}
	return pos
}

// isDubious reports whether some of the packet's bytes, or its length, came only from fragments that will not reach the
// host.
func (t *fragTracker) isDubious() bool {
	return t.deliverableContiguous < t.totalLength || ExpiresInTransit(t.lastFragmentTTL, t.maxTTL)
}
