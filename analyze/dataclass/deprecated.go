package dataclass

// Judge is the earlier name of [Scheme.Classify].
//
// Deprecated: Use [Scheme.Classify].
func (s *Scheme) Judge(column Column) Label {
	return s.Classify(column)
}
