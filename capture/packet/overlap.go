package packet

import "sort"

// fragPart is the byte range that one IP fragment contributed to a reassembled packet.
//
// An attacker may send fragments that the sensor sees but the host does not, by giving them a low TTL.
// ExpiresInTransit(ttl, usual) reports whether a fragment with the first TTL will expire before the host, given that
// the second TTL is usual for its sender. In this file, the usual TTL is either that of a competing fragment or
// t.maxTTL, the highest TTL among the packet's fragments.
type fragPart struct {
	start, end int
	ttl        uint8 // the fragment's TTL, or 0 if hosts drop the fragment because of its header
}

// mergeFragment copies the payload of fragment p to t.data[start:end], except where a stored part wins against it.
//
// A fragment that will expire in transit always loses. Otherwise, for IPv6, the fragment that starts first wins, as on
// BSD. IPv4 follows Windows, where a stored part that starts later can win too.
func (t *fragTracker) mergeFragment(p *Packet, start, end int, ttl uint8) {
	// Find the first part that starts after the fragment's start, and then step back over the earlier parts that may be
	// long enough to reach it.
	first := sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > start })
	for first > 0 && t.parts[first-1].start+t.longestPart > start {
		first--
	}
	// Find t.parts[first:limit], the parts that may overlap the fragment. overlapEnd is the highest end of those that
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
		// All of its bytes have already arrived. t.contiguous is the number of bytes received without a gap from the
		// start of the packet.
		return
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
		// For IPv4, the first overlapping part wins if it starts no later than the fragment. The fragment is then
		// recorded as starting where that part ends. The part also wins if it starts later but reaches at least to the
		// fragment's end.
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
// contiguous, both for all fragments and for the deliverable ones, which will reach the host. t.deliverableEnd is the
// highest end of a deliverable part, even if there are gaps before it.
func (t *fragTracker) insertPart(part fragPart) {
	at := sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > part.start })
	t.longestPart = max(t.longestPart, part.end-part.start)
	t.parts = append(t.parts, fragPart{})
	copy(t.parts[at+1:], t.parts[at:])
	t.parts[at] = part
	if part.start <= t.contiguous && part.end > t.contiguous {
		// Passing 0 as the usual TTL makes every part count, whatever its TTL.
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
// host. t.totalLength is the packet's payload length, and t.lastFragmentTTL is the TTL of the fragment that gave that
// length.
func (t *fragTracker) isDubious() bool {
	return t.deliverableContiguous < t.totalLength || ExpiresInTransit(t.lastFragmentTTL, t.maxTTL)
}
