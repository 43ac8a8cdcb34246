package number

// Waits is the earlier name of [Multi.NeedsAllValues].
//
// Deprecated: Use [Multi.NeedsAllValues].
func (m *Multi) Waits() bool {
	return m.NeedsAllValues()
}

// Absent is the earlier name of [Multi.MatchesEmpty].
//
// Deprecated: Use [Multi.MatchesEmpty].
func (m *Multi) Absent() bool {
	return m.MatchesEmpty()
}

// Unlike is the earlier name of [Condition.IsNotEqual].
//
// Deprecated: Use [Condition.IsNotEqual].
func (c Condition) Unlike() bool {
	return c.IsNotEqual()
}

// Rising is the earlier name of [Condition.IsLowerBound].
//
// Deprecated: Use [Condition.IsLowerBound].
func (c Condition) Rising() bool {
	return c.IsLowerBound()
}
