package victorialogs

import (
	"fmt"
	"hash/crc32"
	"hash/maphash"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// maxCustomColumns is the number of custom names beyond which an encoder forgets them all before its next row.
const maxCustomColumns = 2048

// customColumn is a field name that is not in the event dictionary. Its rank is that of the next known name.
type customColumn struct {
	rankedName
	name    string
	lastRow uint32 // the rowNumber of the last row that had the field
}

// customField is a field of the current row that has a custom name.
type customField struct {
	column    *customColumn
	spanIndex int
}

// beginCustomFieldOnce writes a custom name and returns true, unless the row already has that field.
func (r *rowEncoder) beginCustomFieldOnce(name string) bool {
	if isReservedName(name) {
		// The prefix keeps the field from colliding with a column of the event's header or of the engine.
		name = reservedNamePrefix + name
	}
	column := r.findCustomColumn(strutil.Truncate(name, nameBytesMax))
	if len(name) > nameBytesMax && column.lastRow == r.rowNumber {
		// Keep long names with a common prefix distinct. The suffix takes 9 bytes: a tilde and 8 hex digits.
		checksum := crc32.ChecksumIEEE([]byte(name))
		column = r.findCustomColumn(fmt.Sprintf("%s~%08x", strutil.Truncate(name, nameBytesMax-9), checksum))
	}
	if column.lastRow == r.rowNumber {
		return false
	}
	column.lastRow = r.rowNumber
	r.customNameCount++
	r.customFields = append(r.customFields, customField{column, len(r.spans)})
	r.beginField(&column.rankedName)
	r.spans[len(r.spans)-1].isCustom = true
	return true
}

// findCustomColumn returns the column of a name, and adds it if it is new.
func (r *rowEncoder) findCustomColumn(name string) *customColumn {
	column := r.customColumns[name]
	if column == nil {
		column = &customColumn{rankedName: r.known.rankName(name), name: strings.Clone(name)}
		r.customColumns[column.name] = column
	}
	return column
}

// isReservedName reports whether a name belongs to the event's header or to the engine, whose own names begin with an
// underscore.
func isReservedName(name string) bool {
	switch name {
	case "", "@timestamp", columnDataset, columnSequence, columnSeverity, columnIngested:
		return true
	}
	return name[0] == '_'
}

// sortCustomFields sorts the current row's custom fields by name, which also sorts them by rank.
func (r *rowEncoder) sortCustomFields() {
	slices.SortFunc(r.customFields, func(a, b customField) int { return strings.Compare(a.column.name, b.column.name) })
}

// rowShape identifies the rows that fit the same stream. Its members are hashes.
type rowShape struct{ dataset, sender, names uint64 }

// choosePart returns the value of the tag "part" for the current row, whose encoded fields are given. A stream that has
// taken a set of names can always take it again, so each shape is looked up only once in a request.
func (r *rowEncoder) choosePart(e *event.Event, fields []byte) string {
	shape := rowShape{
		dataset: maphash.String(r.known.seed, e.Kind),
		sender:  maphash.Bytes(r.known.seed, e.FindRaw(event.Sender)),
		names:   r.nameHashSum,
	}
	part, found := r.partByShape[shape]
	if !found {
		part = r.streams.part(e.Kind, e.Text(event.Sender), fields)
		r.partByShape[shape] = part
	}
	return part
}
