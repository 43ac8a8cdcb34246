package usertext

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// IsControl reports whether r can drive a terminal or reorder the text around it: a C0 or C1 control, DEL, or a
// direction control.
func IsControl(r rune) bool {
	return unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.Is(unicode.Bidi_Control, r)
}

// EscapeControls writes control characters in the visible form \u001b. Tabs and line ends (LF and CR LF) stay, as do
// bytes that are not UTF-8. The form is that of JSON, so compact JSON keeps its meaning.
func EscapeControls(s string) string {
	var escaped strings.Builder
	copied := 0
	for i, r := range s {
		if !IsControl(r) || r == '\t' || r == '\n' || strings.HasPrefix(s[i:], "\r\n") {
			continue
		}
		fmt.Fprintf(&escaped, `%s\u%04x`, s[copied:i], r)
		copied = i + utf8.RuneLen(r)
	}
	if copied == 0 {
		return s
	}
	return escaped.String() + s[copied:]
}

// EscapeCell makes a CSV cell safe both to open in a spreadsheet and to print on a terminal.
func EscapeCell(cell string) string { return EscapeFormula(EscapeControls(cell)) }
