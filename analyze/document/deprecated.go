package document

import "fengsui/analyze/document/usertext"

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

// Decode is the earlier name of [usertext.Decode].
//
// Deprecated: Use [usertext.Decode].
func Decode(raw []byte) (decoded []byte, encoding string, err error) {
	return usertext.Decode(raw)
}

// PlainText is the earlier name of [usertext.PlainText].
//
// Deprecated: Use [usertext.PlainText].
func PlainText(raw []byte) []byte {
	return usertext.PlainText(raw)
}

// Fold is the earlier name of [usertext.Fold].
//
// Deprecated: Use [usertext.Fold].
func Fold(s string) string {
	return usertext.Fold(s)
}

// FoldName is the earlier name of [usertext.FoldName].
//
// Deprecated: Use [usertext.FoldName].
func FoldName(s string) string {
	return usertext.FoldName(s)
}

// Heading is the earlier name of [usertext.Heading].
//
// Deprecated: Use [usertext.Heading].
func Heading(s string) string {
	return usertext.Heading(s)
}

// IsControl is the earlier name of [usertext.IsControl].
//
// Deprecated: Use [usertext.IsControl].
func IsControl(r rune) bool {
	return usertext.IsControl(r)
}

// EscapeControls is the earlier name of [usertext.EscapeControls].
//
// Deprecated: Use [usertext.EscapeControls].
func EscapeControls(s string) string {
	return usertext.EscapeControls(s)
}

// EscapeCell is the earlier name of [usertext.EscapeCell].
//
// Deprecated: Use [usertext.EscapeCell].
func EscapeCell(cell string) string {
	return usertext.EscapeCell(cell)
}

// EscapeFormula is the earlier name of [usertext.EscapeFormula].
//
// Deprecated: Use [usertext.EscapeFormula].
func EscapeFormula(cell string) string {
	return usertext.EscapeFormula(cell)
}

// UnescapeFormula is the earlier name of [usertext.UnescapeFormula].
//
// Deprecated: Use [usertext.UnescapeFormula].
func UnescapeFormula(cell string) string {
	return usertext.UnescapeFormula(cell)
}
