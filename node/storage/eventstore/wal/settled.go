package wal

// SettledAt returns the position up to which all events are settled. It is safe to call from any goroutine.
func (r *Reader) SettledAt() Position {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	return r.settled
}
