package text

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

// isFormula ignores leading apostrophes, so that UnescapeFormula removes exactly the one that EscapeFormula added.
func isFormula(cell string) bool {
	cell = strings.TrimLeft(cell, "'")
	return strings.IndexAny(cell, "\t\r") == 0 || strings.IndexAny(strings.TrimLeft(cell, "' \t\r\n"), "=+-@＝＋－＠") == 0
}
