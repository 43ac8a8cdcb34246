package syntax

// IsText is the earlier name of [IsProse].
//
// Deprecated: Use [IsProse].
func IsText(text string) bool {
	return IsProse(text)
}

// IsObject is the earlier name of [IsSerializedObject].
//
// Deprecated: Use [IsSerializedObject].
func IsObject(b string) bool {
	return IsSerializedObject(b)
}

// Binary is the earlier name of [Checker.CheckBinary].
//
// Deprecated: Use [Checker.CheckBinary].
func (c *Checker) Binary(b string) (h Hit, found bool) {
	return c.CheckBinary(b)
}

// TypeHint is the earlier name of [Checker.CheckTypeHint].
//
// Deprecated: Use [Checker.CheckTypeHint].
func (c *Checker) TypeHint(class string, hinted bool) (h Hit, found bool) {
	return c.CheckTypeHint(class, hinted)
}
