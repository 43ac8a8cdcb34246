package table

import (
	"fmt"
	"strings"

	"fengsui/analyze/document/content"
)

// The separators that are tried, the likeliest first.
var separators = []string{",", "\t", ";", "，", "|"}

const (
	cellsMax = 100_000 // per line
	// retriesMax limits how many rows with stray quotes are retried as records that span several lines. Each such
	// retry may read to the end of the file.
	retriesMax = 1000
)

// QuoteFault is the value of Row.Fault for a row with a quote that is not closed, or that closes too early. Such a row
// may have been read incorrectly.
const QuoteFault = "a quote is out of place, so cells or rows may have run together"

// csvReader differs from encoding/csv in that a stray quote spoils only one row, not the following ones.
type csvReader struct {
	rest          string
	separator     string
	allowComments bool // a line that begins with # is a comment, whatever quotes it has
	columnCount   int  // number of headings, once they are known
	rowNumber     int
	retries       int
	err           error
}

func (c *csvReader) next() (record, bool) {
	if c.rest == "" || c.err != nil {
		return record{}, false
	}
	c.rowNumber++
	line, after, hasNewline := strings.Cut(c.rest, "\n")
	if len(line) > cellsMax && strings.Count(line, c.separator) > cellsMax {
		c.err = fmt.Errorf("%w: row %d has more than %d fields", ErrTooLarge, c.rowNumber, cellsMax)
		return record{}, false
	}
	r := record{number: c.rowNumber, unterminated: !hasNewline}
	switch {
	// A line that begins with a formula error such as #N/A is a row, not a comment.
	case c.allowComments && strings.HasPrefix(line, "#") && !IsErrorValue(strings.SplitN(line, c.separator, 2)[0]):
		r.comment = true
		r.cells, _, _ = c.splitRecord(strings.TrimLeft(line, "# "), true /* lazy */)
		// A comment near the top that is followed by rows may hold their headings.
		r.precedesRows = c.rowNumber <= maxTitleRows && c.beginsWithRow(after)
	case !strings.Contains(line, `"`):
		r.cells = strings.Split(line, c.separator)
	default:
		r.cells, after, r.parseError = c.readQuoted(line, after)
		r.unterminated = after == "" && !strings.HasSuffix(c.rest, "\n")
	}
	c.rest = after
	for i, cell := range r.cells {
		r.cells[i] = normalizeCell(cell)
	}
	return r, true
}

// beginsWithRow reports whether the first line that is not a comment has several cells.
func (c *csvReader) beginsWithRow(s string) bool {
	// cellsMax serves here only as a generous limit on the bytes that are searched.
	for line := range strings.Lines(s[:min(len(s), cellsMax)]) {
		if strings.TrimSpace(line) != "" && line[0] != '#' {
			return strings.Contains(line, c.separator)
		}
	}
	return false
}

// readQuoted reads a record that contains quotes. line is its first line, and after is the text that follows that line.
//
// It tries four readings in order: strict quoting, lazy quoting within the line, lazy quoting across lines, and
// splitting at every separator. The last two report QuoteFault. Lazy quoting treats a stray quote inside a quoted cell
// as text. The second argument of splitRecord selects it.
func (c *csvReader) readQuoted(line, after string) (cells []string, rest, fault string) {
	cells, rest, ok := c.splitRecord(c.rest, false)
	// Accept the strict reading if it stays within the line, or if the lines that it spans do not look like separate
	// rows.
	if ok && (len(rest) == len(after) || !c.looksLikeTwoRows(line, after)) {
		return cells, rest, ""
	}
	cells, _, ok = c.splitRecord(line, true)
	if ok && len(cells) == c.columnCount { // as in "a "b" c"; the number of cells confirms this reading
		return cells, after, ""
	}
	c.retries++
	if c.retries <= retriesMax && !c.looksLikeTwoRows(line, after) {
		// Limit the work by passing only a prefix of the input. The result is used only if that prefix is the whole
		// remaining input, because rest would otherwise lack the text after the prefix.
		cells, rest, ok = c.splitRecord(c.rest[:min(len(c.rest), 8*CellBytesMax)], true)
		if ok && len(cells) == c.columnCount && len(c.rest) <= 8*CellBytesMax {
			return cells, rest, QuoteFault
		}
	}
	cells = strings.Split(line, c.separator)
	for i, cell := range cells {
		cells[i] = strings.Trim(cell, `" `)
	}
	return cells, after, QuoteFault
}

// looksLikeTwoRows reports whether line and the next line each look like a complete row, which means that a cell
// spanning them is caused by stray quotes.
func (c *csvReader) looksLikeTwoRows(line, after string) bool {
	second, _, _ := strings.Cut(after, "\n")
	return c.columnCount >= 3 && strings.Count(line, c.separator) == c.columnCount-1 &&
		strings.Count(second, c.separator) == c.columnCount-1 &&
		strings.Count(line, `"`) == 1
}

// splitRecord reads one record from the beginning of s. If lazy is set, a stray quote inside a quoted cell is treated
// as text.
func (c *csvReader) splitRecord(s string, lazy bool) (cells []string, rest string, ok bool) {
	for len(cells) <= cellsMax {
		var cell string
		if afterQuote, isQuoted := strings.CutPrefix(strings.TrimLeft(s, " "), `"`); isQuoted {
			cell, s, ok = c.readQuotedCell(afterQuote, lazy)
			if !ok {
				return cells, "", false
			}
		} else {
			end := strings.IndexAny(s, c.separator+"\n")
			if end < 0 {
				end = len(s)
			}
			cell = s[:end]
			s = s[end:]
		}
		cells = append(cells, cell)
		s, ok = strings.CutPrefix(s, c.separator)
		if !ok {
			return cells, strings.TrimPrefix(s, "\n"), true
		}
	}
	return cells, "", false
}

// readQuotedCell reads a quoted cell from s, which starts after the opening quote. The closing quote must be followed
// by a separator or the end of the record. A doubled quote stands for one quote. Any other quote is an error, unless
// lazy is set, in which case it is kept as text.
func (c *csvReader) readQuotedCell(s string, lazy bool) (cell, rest string, ok bool) {
	for at := 0; ; at++ {
		i := strings.IndexByte(s[at:], '"')
		if i < 0 {
			return "", "", false
		}
		at += i
		rest = strings.TrimLeft(s[at+1:], " ")
		switch {
		case strings.HasPrefix(s[at+1:], `"`):
			at++
		case rest == "" || rest[0] == '\n' || strings.HasPrefix(rest, c.separator):
			return strings.ReplaceAll(s[:at], `""`, `"`), rest, true
		case !lazy:
			return "", "", false
		}
	}
}

// normalizeCell removes outer spaces, and the wrappers with which exporters keep a spreadsheet from converting digits
// to a number: ="020" or '020.
func normalizeCell(cell string) string {
	cell = strings.TrimSpace(cell)
	if cell != "" && cell[0] >= 0x80 {
		cell = strings.TrimLeft(cell, "\ufeff\u200b") // byte order mark of a second file that was appended to this one
	}
	inner, wrapped := strings.CutPrefix(cell, "'")
	if len(cell) > 3 && strings.HasPrefix(cell, `="`) {
		inner, wrapped = strings.CutSuffix(cell[2:], `"`)
	}
	// Unwrap only text that looks like a number, a date or an ID number, which may end in X.
	if wrapped && inner != "" && inner[0] >= '0' && inner[0] <= '9' && strings.Trim(inner, "0123456789Xx-./: ") == "" {
		return inner
	}
	return cell
}

// IsErrorValue reports whether a cell holds a formula error, such as #N/A.
func IsErrorValue(cell string) bool {
	switch cell {
	case "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!",
		"#GETTING_DATA", content.NotCalculated:
		return true
	}
	return false
}
