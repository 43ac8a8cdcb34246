package dnswatch

// Judge is the earlier name of [Model.ScoreName].
//
// Deprecated: Use [Model.ScoreName].
func (m *Model) Judge(n Name) float64 {
	return m.ScoreName(n)
}

// FailingAbove is the earlier name of [Model.FailedBatchThreshold].
//
// Deprecated: Use [Model.FailedBatchThreshold].
func (m *Model) FailingAbove() float64 {
	return m.FailedBatchThreshold()
}

// Spelt is the earlier name of [Name.IsScorable].
//
// Deprecated: Use [Name.IsScorable].
func (n Name) Spelt() bool {
	return n.IsScorable()
}
