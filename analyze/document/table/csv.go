package table

import (
	"fmt"
	"strings"
)

// The separators that are tried, the likeliest first.
var separators = []string{",", "\t", ";", "，", "|"}

const (
	cellsMax   = 100_000 // of a line
	retriesMax = 1000    // stray quotes after which no cell is read on across lines; each try may read to the end of the file
)

// QuoteFault is the Fault of a row with a quote that is not closed, or that closes too early.
const QuoteFault = "a quote is out of place, so cells or rows may have run together"

// csvReader differs from encoding/csv in that a stray quote costs one row and not those behind it.
type csvReader struct {
	rest      string
	separator string
	comments  bool // a line that begins with # is a comment, whatever quotes it has
	width     int  // of the headings, once they are known
	number    int
	retries   int
	err       error
}

func (c *csvReader) next() (record, bool) {
	if c.rest == "" || c.err != nil {
		return record{}, false
	}
	c.number++
	line, after, ended := strings.Cut(c.rest, "\n")
	if len(line) > cellsMax && strings.Count(line, c.separator) > cellsMax {
		c.err = fmt.Errorf("%w: row %d has more than %d fields", ErrTooLarge, c.number, cellsMax)
		return record{}, false
	}
	r := record{number: c.number, unterminated: !ended}
	switch {
	case c.comments && strings.HasPrefix(line, "#") && !IsErrorValue(strings.SplitN(line, c.separator, 2)[0]):
		r.comment = true
		r.cells, _, _ = c.split(strings.TrimLeft(line, "# "), true)
		r.aboveRows = c.number <= titlesMax && c.beginsWithRow(after)
	case !strings.Contains(line, `"`):
		r.cells = strings.Split(line, c.separator)
	default:
		r.cells, after, r.fault = c.readQuoted(line, after)
		r.unterminated = after == "" && !strings.HasSuffix(c.rest, "\n")
	}
	c.rest = after
	for i, cell := range r.cells {
		r.cells[i] = normalizeCell(cell)
	}
	return r, true
}

// beginsWithRow reports that the first line which is no comment has several cells.
func (c *csvReader) beginsWithRow(s string) bool {
	for line := range strings.Lines(s[:min(len(s), cellsMax)]) {
		if strings.TrimSpace(line) != "" && line[0] != '#' {
			return strings.Contains(line, c.separator)
		}
	}
	return false
}

// readQuoted reads a record that has quotes. line is its first line, and after what follows that.
func (c *csvReader) readQuoted(line, after string) (cells []string, rest, fault string) {
	cells, rest, ok := c.split(c.rest, false)
	if ok && (len(rest) == len(after) || !c.looksLikeTwoRows(line, after)) {
		return cells, rest, ""
	}
	if cells, _, ok = c.split(line, true); ok && len(cells) == c.width { // "a "b" c": only one reading fits the headings
		return cells, after, ""
	}
	if c.retries++; c.retries <= retriesMax && !c.looksLikeTwoRows(line, after) {
		if cells, rest, ok = c.split(c.rest[:min(len(c.rest), 8*CellBytesMax)], true); ok && len(cells) == c.width && len(c.rest) <= 8*CellBytesMax {
			return cells, rest, QuoteFault
		}
	}
	cells = strings.Split(line, c.separator)
	for i, cell := range cells {
		cells[i] = strings.Trim(cell, `" `)
	}
	return cells, after, QuoteFault
}

// looksLikeTwoRows reports that a line and the next each look like a whole row, so that a cell across them is the work of stray quotes.
func (c *csvReader) looksLikeTwoRows(line, after string) bool {
	second, _, _ := strings.Cut(after, "\n")
	return c.width >= 3 && strings.Count(line, c.separator) == c.width-1 && strings.Count(second, c.separator) == c.width-1 &&
		strings.Count(line, `"`) == 1
}

// split reads one record from the beginning of s. With lazy, a quote inside quotes that is not doubled is text.
func (c *csvReader) split(s string, lazy bool) (cells []string, rest string, ok bool) {
	for len(cells) <= cellsMax {
		var cell string
		if open, isQuoted := strings.CutPrefix(strings.TrimLeft(s, " "), `"`); isQuoted {
			if cell, s, ok = c.untilQuote(open, lazy); !ok {
				return cells, "", false
			}
		} else {
			end := strings.IndexAny(s, c.separator+"\n")
			if end < 0 {
				end = len(s)
			}
			cell, s = s[:end], s[end:]
		}
		cells = append(cells, cell)
		if s, ok = strings.CutPrefix(s, c.separator); !ok {
			return cells, strings.TrimPrefix(s, "\n"), true
		}
	}
	return cells, "", false
}

func (c *csvReader) untilQuote(s string, lazy bool) (cell, rest string, ok bool) {
	for at := 0; ; at++ {
		i := strings.IndexByte(s[at:], '"')
		if i < 0 {
			return "", "", false
		}
		at += i
		switch rest = strings.TrimLeft(s[at+1:], " "); {
		case strings.HasPrefix(s[at+1:], `"`):
			at++
		case rest == "" || rest[0] == '\n' || strings.HasPrefix(rest, c.separator):
			return strings.ReplaceAll(s[:at], `""`, `"`), rest, true
		case !lazy:
			return "", "", false
		}
	}
}

// normalizeCell removes outer spaces, and what exporters put around digits to keep a spreadsheet from making a number of them: ="020" or '020.
func normalizeCell(cell string) string {
	cell = strings.TrimSpace(cell)
	if cell != "" && cell[0] >= 0x80 {
		cell = strings.TrimLeft(cell, "\ufeff\u200b") // the mark of a second file that was joined to this one
	}
	inner, wrapped := strings.CutPrefix(cell, "'")
	if len(cell) > 3 && strings.HasPrefix(cell, `="`) {
		inner, wrapped = strings.CutSuffix(cell[2:], `"`)
	}
	if wrapped && inner != "" && inner[0] >= '0' && inner[0] <= '9' && strings.Trim(inner, "0123456789Xx-./: ") == "" {
		return inner
	}
	return cell
}

// IsErrorValue reports a cell that holds the error of a formula, such as #N/A.
func IsErrorValue(cell string) bool {
	switch cell {
	case "#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#GETTING_DATA", notCalculated:
		return true
	}
	return false
}
