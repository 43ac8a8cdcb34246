package document

import "fengsui/analyze/document/internal/text"

// EscapeFormula puts an apostrophe before a CSV cell that a spreadsheet might run as a formula.
func EscapeFormula(cell string) string { return text.EscapeFormula(cell) }

// UnescapeFormula undoes EscapeFormula.
func UnescapeFormula(cell string) string { return text.UnescapeFormula(cell) }
