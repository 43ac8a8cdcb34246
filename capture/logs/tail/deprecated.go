package tail

// Around is the earlier name of [WidenGlob].
//
// Deprecated: Use [WidenGlob].
func Around(pattern string) string {
	return WidenGlob(pattern)
}
