package track

// Limit sets the maximum number of match counters that are kept for rule thresholds. Call it before the first use.
func (t *Thresholds) Limit(entries int) { t.counts.limit = entries }

// Len returns the number of match counters.
func (t *Thresholds) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.counts.len()
}

// Limit sets the maximum number of match counters that are kept for rate_filter. Call it before the first use.
func (r *Rate) Limit(entries int) { r.counts.limit = entries }

// Len returns the number of match counters.
func (r *Rate) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts.len()
}

// Limit sets the maximum number of xbits and hostbits that are stored. Call it before the first use.
func (b *Bits) Limit(entries int) { b.expiries.limit = entries }

// Len returns the number of stored bits.
func (b *Bits) Len() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.expiries.len()
}
