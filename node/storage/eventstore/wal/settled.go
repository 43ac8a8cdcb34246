package wal

// SettledAt returns the position up to which the consumer has acknowledged (settled) all events. Reading resumes there
// after a restart. It is safe to call from any goroutine.
func (r *Reader) SettledAt() Position {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	return r.settled
}
