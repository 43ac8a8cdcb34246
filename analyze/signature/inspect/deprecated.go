package inspect

// Placed is the earlier name of [Program.UsesAbsoluteOffsets].
//
// Deprecated: Use [Program.UsesAbsoluteOffsets].
func (p *Program) Placed() bool {
	return p.UsesAbsoluteOffsets()
}
