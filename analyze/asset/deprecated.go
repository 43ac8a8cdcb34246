package asset

// Held is the earlier name of [Listener.QueueStats].
//
// Deprecated: Use [Listener.QueueStats].
func (l *Listener) Held() (waiting int64, shed uint64) {
	return l.QueueStats()
}

// Turn is the earlier name of [Change].
//
// Deprecated: Use [Change].
type Turn = Change

// Sound is the earlier name of [Machine.Valid].
//
// Deprecated: Use [Machine.Valid].
func (m *Machine) Sound() bool {
	return m.Valid()
}

// PrintChanged is the earlier name of [FingerprintChanged].
//
// Deprecated: Use [FingerprintChanged].
const PrintChanged = FingerprintChanged
