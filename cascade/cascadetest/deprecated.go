package cascadetest

// Bound is the earlier name of [Link.LimitBytes].
//
// Deprecated: Use [Link.LimitBytes].
func (l *Link) Bound(up, down int64) {
	l.LimitBytes(up, down)
}
