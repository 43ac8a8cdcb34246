package personal

import (
	"strconv"

	"golang.org/x/net/html"
)

// spanColumns is the number of columns in which merged cells are tracked. Each costs a tab in every row.
const spanColumns = 32

// table holds the state for converting an HTML table to text, with a line for each row and tabs between cells. It keeps
// cells aligned with their headings when some are merged. In a list of residents, for example, one cell with the
// village or household often spans many rows.
type table struct {
	row, nextColumn, tabsWritten int
	freeFrom                     [spanColumns]int // for each column, the first row that no cell from above reaches
}

// cell appends the tabs before the cell whose attributes z is about to read.
func (t *table) cell(out []byte, z *html.Tokenizer, hasAttr bool) []byte {
	rows, columns := 1, 1
	for hasAttr {
		var key, value []byte
		key, value, hasAttr = z.TagAttr()
		switch string(key) {
		case "rowspan":
			rows, _ = strconv.Atoi(string(value)) // an invalid value merges nothing
		case "colspan":
			columns, _ = strconv.Atoi(string(value))
		}
	}
	out = t.skipMerged(out)
	out = t.pad(out)
	// The cell takes at least one column, and is merged only across the columns that are tracked.
	span := max(1, min(columns, spanColumns-t.nextColumn))
	for end := t.nextColumn + span; t.nextColumn < end; t.nextColumn++ {
		if t.nextColumn < spanColumns {
			t.freeFrom[t.nextColumn] = t.row + rows
		}
	}
	return out
}

func (t *table) endRow(out []byte) []byte {
	if t.nextColumn > 0 {
		out = t.skipMerged(out)
		t.row++
		t.nextColumn = 0
		t.tabsWritten = 0
	}
	return append(out, '\n')
}

// skipMerged advances past the columns that are covered by a cell from a row above.
func (t *table) skipMerged(out []byte) []byte {
	for ; t.nextColumn < spanColumns && t.freeFrom[t.nextColumn] > t.row; t.nextColumn++ {
		out = t.pad(out)
	}
	return out
}

// pad appends tabs until the output has reached nextColumn.
func (t *table) pad(out []byte) []byte {
	for ; t.tabsWritten < t.nextColumn; t.tabsWritten++ {
		out = append(out, '\t')
	}
	return out
}
