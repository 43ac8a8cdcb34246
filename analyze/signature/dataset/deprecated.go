package dataset

// Takes is the earlier name of [Set.IsValidValue].
//
// Deprecated: Use [Set.IsValidValue].
func (s *Set) Takes(value []byte) bool {
	return s.IsValidValue(value)
}
