package budget

// Settle is the earlier name of [Share.EnforceLimit].
//
// Deprecated: Use [Share.EnforceLimit].
func (s *Share) Settle() {
	s.EnforceLimit()
}
