package packet

import "sort"

// fragPart is what one fragment brought to a packet.
type fragPart struct {
	start, end int
	ttl        uint8 // 0 when hosts drop it
}

// mergeFragment writes a fragment's bytes where nobody has a better right to the place. See doc.go for the policy.
func (t *fragTracker) mergeFragment(p *Packet, start, end int, ttl uint8) {
	first := sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > start })
	for first > 0 && t.parts[first-1].start+t.longest > start {
		first--
	}
	last, pos, coveredEnd := first, start, start // held: up to where fragments that do not give way to this one have the place
	for ; last < len(t.parts) && t.parts[last].start < end; last++ {
		if q := &t.parts[last]; q.end > start {
			if !Dies(q.ttl, ttl) && q.start <= coveredEnd {
				coveredEnd = max(coveredEnd, q.end)
			}
			pos = max(pos, q.end)
		}
	}
	if pos > start {
		t.events.Add(eventForIPVersion(p, EventIPv4FragOverlap, EventIPv6FragOverlap))
	}
	if end <= t.contiguous && end <= coveredEnd {
		return // all of it is there, in order
	}
	from, begin, seen := start, start, false // from: up to where the place is given away; begin: where the part begins in the end
	for i := first; i < last; i++ {
		q := &t.parts[i]
		if q.end <= start {
			continue
		}
		keepOld := q.start <= start
		switch {
		case Dies(ttl, q.ttl):
			keepOld = true
		case Dies(q.ttl, ttl):
			keepOld = false
		case p.IPVersion == 6:
		case !seen:
			seen = true
			if keepOld {
				begin = q.end
			} else {
				keepOld = end <= q.end
			}
		default:
			keepOld = q.start > begin
		}
		if !keepOld {
			continue
		}
		if from < q.start {
			copy(t.data[from:q.start], p.IPPayload[from-start:])
		}
		from = max(from, q.end)
	}
	if from < end {
		copy(t.data[from:end], p.IPPayload[from-start:])
	}
	t.insertPart(fragPart{start: min(begin, end), end: end, ttl: ttl})
}

// insertPart inserts a part behind those that begin at the same place.
func (t *fragTracker) insertPart(q fragPart) {
	at := sort.Search(len(t.parts), func(i int) bool { return t.parts[i].start > q.start })
	t.longest = max(t.longest, q.end-q.start)
	t.parts = append(t.parts, fragPart{})
	copy(t.parts[at+1:], t.parts[at:])
	t.parts[at] = q
	if q.start <= t.contiguous && q.end > t.contiguous {
		t.contiguous = t.contiguousEnd(at, t.contiguous, 0)
	}
	if q.start <= t.deliverableContiguous && q.end > t.deliverableContiguous {
		t.deliverableContiguous = t.contiguousEnd(at, t.deliverableContiguous, t.ttl)
	}
	if !Dies(q.ttl, t.ttl) {
		t.deliverableEnd = max(t.deliverableEnd, q.end)
	}
}

// recomputeDeliverable judges the parts again by the highest TTL.
func (t *fragTracker) recomputeDeliverable() {
	t.deliverableContiguous, t.deliverableEnd = t.contiguousEnd(0, 0, t.ttl), 0
	for i := range t.parts {
		if q := &t.parts[i]; !Dies(q.ttl, t.ttl) {
			t.deliverableEnd = max(t.deliverableEnd, q.end)
		}
	}
}

// contiguousEnd tells how far the parts from the given one on go without a hole behind pos, without those that die where others have the usual TTL.
func (t *fragTracker) contiguousEnd(at, pos int, usual uint8) int {
	for ; at < len(t.parts) && t.parts[at].start <= pos; at++ {
		if q := &t.parts[at]; !Dies(q.ttl, usual) {
			pos = max(pos, q.end)
		}
	}
	return pos
}

// isDubious tells whether bytes of the packet, or its end, have come only in fragments that die on their way.
func (t *fragTracker) isDubious() bool {
	return t.deliverableContiguous < t.total || Dies(t.totalTTL, t.ttl)
}
