package flat

import (
	"bytes"
	"encoding/csv"
	"iter"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// ReadRows adds an indicator for each row of a CSV without a header, and reports whether the text is such a table. Only
// one column is read, because another may hold the victim or a link to the report. Data that is not imported is
// recorded in losses.
func ReadRows(text []byte, c *threat.Collection, losses *document.Losses) bool {
	return NewReader(c, losses).ReadWithoutHeader(text)
}

// ReadWithoutHeader is like ReadRows. It also counts the rows that were read and skipped, in the Reader's reading
// report (r.Account).
func (r *Reader) ReadWithoutHeader(text []byte) bool {
	column := r.valueColumn(text)
	if column < 0 {
		return false
	}
	// Comments and title lines may carry a sharing restriction, such as a TLP label.
	r.ReadTitles(string(text))
	for line := range rows(text) {
		if r.Err() != nil {
			break
		}
		r.beginRow(func() string { return "line " + strconv.Itoa(line.number) })
		values := r.valueAt(line.cells, column)
		if values == nil {
			r.skip("row", reasonInvalidValue, line.text)
			continue
		}
		indicator := threat.New("indicator", threat.AnyOf(values...))
		// Any other cell may be a sharing restriction, which becomes the indicator's TLP marking.
		for i, text := range line.cells {
			if i != column {
				indicator.Mark(threat.MarkOfTag(text), text, r.losses)
			}
		}
		r.add(indicator, values...)
		// Only the value and the cell before it, which names its kind, are understood. Report any further cells as
		// lost.
		if column > 1 || len(line.cells) > column+1 {
			r.losses.Add("cells beside a value", "no header says what they are", line.text)
		}
	}
	return true
}

// valueColumn returns the column that holds the first row's value. It returns -1 if the text is not a table of values.
// That includes text whose first row has no value: such a row may be an unknown header, so the rows below it are not
// used to guess.
func (r *Reader) valueColumn(text []byte) int {
	// Sample the first rows, to learn whether they all have the same number of cells.
	const sampleRows = 20
	var firstRow []string
	sampledRows := 0
	hasSingleCell := false
	uneven := false
	for line := range rows(text) {
		sampledRows++
		if sampledRows == 1 {
			firstRow = line.cells
		}
		uneven = uneven || len(line.cells) != len(firstRow)
		hasSingleCell = len(line.cells) < 2
		if hasSingleCell || sampledRows == sampleRows {
			break
		}
	}
	if len(firstRow) < 2 {
		return -1
	}
	// Prefer a value that follows a cell with its kind.
	for column := 1; column < len(firstRow); column++ {
		if r.valueAt(firstRow, column) != nil {
			return column
		}
	}
	// Otherwise the value must be in the first column. The cases below reject text whose commas do not separate
	// columns.
	values := r.valueAt(firstRow, 0)
	allValues := !slices.ContainsFunc(firstRow, func(cell string) bool {
		return cell != "" && parseValue("", strings.TrimSpace(cell)) == nil
	})
	lacksRegularColumns := uneven || sampledRows == 1
	switch {
	case values == nil:
		return -1
	// The commas may be part of a URL.
	case values[0].Kind == threat.URL && (hasSingleCell || sampledRows == 1):
		return -1
	// The commas join several values.
	case allValues && (lacksRegularColumns || len(firstRow) > 2):
		return -1
	// The commas join several ports of one host.
	case strings.HasSuffix(values[0].Kind, ":port") && isNumber(firstRow[1]) && lacksRegularColumns:
		return -1
	}
	return 0
}

// valueAt parses a cell. The kind is inferred for the first column, and otherwise taken from the preceding cell.
func (r *Reader) valueAt(cells []string, column int) []threat.Observable {
	if column >= len(cells) || strings.ContainsAny(strings.TrimSpace(cells[column]), " \t") {
		return nil
	}
	text := strings.TrimSpace(cells[column])
	if column == 0 {
		return parseValue("", text)
	}
	// The preceding cell is a label. Accept the value only if the label is neutral or describes the attacker.
	if l := r.labels.of(cells[column-1]); l.role == neutral || l.role == hostile {
		return parseValue(l.kind, text)
	}
	return nil
}

type row struct {
	number int
	text   string
	cells  []string // nil for a malformed line
}

// rows yields each line that is not a comment.
func rows(text []byte) iter.Seq[row] {
	return func(yield func(row) bool) {
		number := 0
		for line := range bytes.Lines(text) {
			number++
			line = bytes.TrimSpace(line)
			if len(bytes.Trim(line, ",")) == 0 || isComment(line[0]) {
				continue
			}
			if !yield(row{number: number, text: string(line), cells: cellsOf(line)}) {
				return
			}
		}
	}
}

func cellsOf(line []byte) []string {
	if len(line) > lineBytesMax {
		return nil
	}
	if bytes.IndexByte(line, '"') < 0 { // avoids allocating a CSV reader for most lines
		return strings.Split(string(line), ",")
	}
	r := csv.NewReader(bytes.NewReader(line))
	r.TrimLeadingSpace = true
	cells, err := r.Read()
	if err != nil {
		return nil
	}
	return cells
}
