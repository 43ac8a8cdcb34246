package wal

// SkipTo moves the reader to at, and adopts the counts in it. at is the settled position of another reader of the same
// events. A reader's settled position is the point up to which its destination has acknowledged events.
func (r *Reader) SkipTo(at Position) error {
	r.j.mu.Lock()
	// InFlightLimit bounds the events that this reader may have delivered without an acknowledgement, so the reader
	// keeps its own value.
	at.InFlightLimit = r.settled.InFlightLimit
	r.settled = at
	r.j.notifyChanged() // segments may have become removable
	r.j.mu.Unlock()
	r.Rewind()
	return r.save(at)
}

// Overrun reports whether the journal has dropped events that the reader has not settled. This is the case if more of
// the reader's events precede the oldest segment than precede the settled position.
func (r *Reader) Overrun() bool {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	return len(r.j.segments) > 0 &&
		r.countSelected(r.settled.TotalsBefore) < r.countSelected(r.j.segments[0].totalsBefore)
}

// IsNearEviction reports whether the segments after the given sequence number fill more than half of the journal, so
// that the event with that number will soon be dropped.
func (j *Journal) IsNearEviction(sequence uint64) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	var later int64
	for _, s := range j.segments {
		if s.first > sequence {
			later += s.allocated
		}
	}
	return 2*later > j.cfg.BytesMax
}
