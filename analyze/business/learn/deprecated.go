package learn

// Again is the earlier name of [Learner.StartSecondPass].
//
// Deprecated: Use [Learner.StartSecondPass].
func (l *Learner) Again() bool {
	return l.StartSecondPass()
}
