package blob

// Use is the earlier name of [Store.Usage].
//
// Deprecated: Use [Store.Usage].
func (s *Store) Use() (size int64, evicted uint64) {
	return s.Usage()
}
