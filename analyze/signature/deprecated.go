package signature

// Lost is the earlier name of [Shared.Evicted].
//
// Deprecated: Use [Shared.Evicted].
func (s *Shared) Lost() uint64 {
	return s.Evicted()
}

// Limit is the earlier name of [Shared.SetLimit].
//
// Deprecated: Use [Shared.SetLimit].
func (s *Shared) Limit(entries int) {
	s.SetLimit(entries)
}
