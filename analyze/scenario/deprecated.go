package scenario

// Crowded is the earlier name of [Memory.Evicted].
//
// Deprecated: Use [Memory.Evicted].
func (m *Memory) Crowded() uint64 {
	return m.Evicted()
}

// On is the earlier name of [Enabled].
//
// Deprecated: Use [Enabled].
func On(scenarios []*Scenario) []*Scenario {
	return Enabled(scenarios)
}
