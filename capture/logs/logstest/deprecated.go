package logstest

// At is the earlier name of [Intake.WaitForAddr].
//
// Deprecated: Use [Intake.WaitForAddr].
func (in *Intake) At() (addr string) {
	return in.WaitForAddr()
}
