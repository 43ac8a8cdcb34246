package document

// Unread is the earlier name of [Losses.AddUnread].
//
// Deprecated: Use [Losses.AddUnread].
func (l *Losses) Unread(n *Node) {
	l.AddUnread(n)
}

// Named is the earlier name of [NameMatches].
//
// Deprecated: Use [NameMatches].
func Named(name, names string) bool {
	return NameMatches(name, names)
}

// Foreign is the earlier name of [UntrustedLimits].
//
// Deprecated: Use [UntrustedLimits].
func Foreign() Limits {
	return UntrustedLimits()
}
