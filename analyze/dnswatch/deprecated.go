package dnswatch

// Judge is the earlier name of [Model.ScoreName].
//
// Deprecated: Use [Model.ScoreName].
func (m *Model) Judge(n Name) float64 {
	return m.ScoreName(n)
}
