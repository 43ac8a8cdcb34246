package dataclass

// Judge is the earlier name of [Scheme.Classify].
//
// Deprecated: Use [Scheme.Classify].
func (s *Scheme) Judge(column Column) Label {
	return s.Classify(column)
}

// Scrambled is the earlier name of [LooksHashedOrEncrypted].
//
// Deprecated: Use [LooksHashedOrEncrypted].
func Scrambled(value string) bool {
	return LooksHashedOrEncrypted(value)
}

// In is the earlier name of [Words.OccurIn].
//
// Deprecated: Use [Words.OccurIn].
func (w Words) In(name Name) bool {
	return w.OccurIn(name)
}

// End is the earlier name of [Words.MatchEnd].
//
// Deprecated: Use [Words.MatchEnd].
func (w Words) End(name Name) bool {
	return w.MatchEnd(name)
}
