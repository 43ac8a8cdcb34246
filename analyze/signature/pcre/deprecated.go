package pcre

// Floats is the earlier name of [Regex.IsPrefixIndependent].
//
// Deprecated: Use [Regex.IsPrefixIndependent].
func (r *Regex) Floats() bool {
	return r.IsPrefixIndependent()
}
