package personal

import (
	"strconv"

	"golang.org/x/net/html"
)

// spanColumns is the number of columns in which merged cells are tracked. Each costs a tab in every row.
const spanColumns = 32

// table keeps HTML cells aligned with their headings when some are merged, as the village or household often is in a
// roster.
type table struct {
	row, next, tabs int
	freeFrom        [spanColumns]int // for each column, the first row that no cell from above reaches
}

// cell appends the tabs before the cell whose attributes z is about to read.
func (t *table) cell(out []byte, z *html.Tokenizer, more bool) []byte {
	rows, columns := 1, 1
	for more {
		var key, value []byte
		key, value, more = z.TagAttr()
		switch string(key) {
		case "rowspan":
			rows, _ = strconv.Atoi(string(value)) // an invalid value merges nothing
		case "colspan":
			columns, _ = strconv.Atoi(string(value))
		}
	}
	out = t.skipMerged(out)
	out = t.pad(out)
	for end := t.next + max(1, min(columns, spanColumns-t.next)); t.next < end; t.next++ {
		if t.next < spanColumns {
			t.freeFrom[t.next] = t.row + rows
		}
	}
	return out
}

func (t *table) endRow(out []byte) []byte {
	if t.next > 0 {
		out = t.skipMerged(out)
		t.row = t.row + 1
		t.next = 0
		t.tabs = 0
	}
	return append(out, '\n')
}

func (t *table) skipMerged(out []byte) []byte {
	for ; t.next < spanColumns && t.freeFrom[t.next] > t.row; t.next++ {
		out = t.pad(out)
	}
	return out
}

func (t *table) pad(out []byte) []byte {
	for ; t.tabs < t.next; t.tabs++ {
		out = append(out, '\t')
	}
	return out
}
