package usertext

import "strings"

// EscapeFormula puts an apostrophe before a CSV cell that a spreadsheet might run as a formula.
func EscapeFormula(cell string) string {
	if isFormula(cell) {
		return "'" + cell
	}
	return cell
}

// UnescapeFormula undoes EscapeFormula.
func UnescapeFormula(cell string) string {
	if isFormula(cell) {
		return strings.TrimPrefix(cell, "'")
	}
	return cell
}

// isFormula reports whether a spreadsheet might run cell as a formula. It ignores leading apostrophes, so a cell that
// already begins with one is escaped again, and UnescapeFormula removes exactly the apostrophe that EscapeFormula
// added.
func isFormula(cell string) bool {
	cell = strings.TrimLeft(cell, "'")
	if strings.IndexAny(cell, "\t\r") == 0 {
		return true
	}
	// Otherwise the first significant character must be a formula operator, in ASCII or full-width form.
	content := strings.TrimLeft(cell, "' \t\r\n")
	return strings.IndexAny(content, "=+-@＝＋－＠") == 0
}
