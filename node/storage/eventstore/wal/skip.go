package wal

// SkipTo settles the reader at the position of another reader of the same events, with that reader's counts, and goes on from there.
func (r *Reader) SkipTo(at Position) error {
	r.j.mu.Lock()
	at.InFlightLimit = r.settled.InFlightLimit
	r.settled = at
	r.j.wake() // there may be room now
	r.j.mu.Unlock()
	r.Rewind()
	return r.save(at)
}

// Overrun reports whether the journal has dropped events that the reader has not settled.
func (r *Reader) Overrun() bool {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	return len(r.j.segments) > 0 && r.countSelected(r.settled.Before) < r.countSelected(r.j.segments[0].start)
}

// IsNearEviction reports whether events after this sequence number fill more than half of the journal, so that it will soon be dropped.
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
