package logread

// Waiting is the earlier name of [Memory.HasPending].
//
// Deprecated: Use [Memory.HasPending].
func (m *Memory) Waiting() bool {
	return m.HasPending()
}

// Limit is the earlier name of [Memory.SetMaxPending].
//
// Deprecated: Use [Memory.SetMaxPending].
func (m *Memory) Limit(records int) {
	m.SetMaxPending(records)
}

// Held is the earlier name of [Memory.JoinStats].
//
// Deprecated: Use [Memory.JoinStats].
func (m *Memory) Held() (waiting int64, unjoined uint64) {
	return m.JoinStats()
}

// Unread is the earlier name of [Unparsed].
//
// Deprecated: Use [Unparsed].
const Unread = Unparsed
