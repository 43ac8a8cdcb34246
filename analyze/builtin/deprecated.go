package builtin

// Says is the earlier name of [Switches.Lookup].
//
// Deprecated: Use [Switches.Lookup].
func (sw Switches) Says(d *Detection) (on, found bool) {
	return sw.Lookup(d)
}
