package fsm

// Aside is the earlier name of [FSM.SetAsideReason].
//
// Deprecated: Use [FSM.SetAsideReason].
func (f *FSM) Aside() error {
	return f.SetAsideReason()
}
