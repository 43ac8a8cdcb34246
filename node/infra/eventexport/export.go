// Package eventexport writes events for other programs: as CSV for spreadsheets, as JSON Lines for scripts, and as
// Parquet for analysis.
//
// Events of one kind do not all have the same fields, but tables have fixed columns. The fields of the first page
// become the columns. Fields that appear only in later events are joined in the last column, "other".
//
// A Writer is not safe for concurrent use.
package eventexport

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress/zstd"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/event"
	"fengsui/capture/jsontext"
	"fengsui/node/infra/spreadsheet"
)

// Writer writes events page by page. Close finishes the file, but does not close the underlying writer.
type Writer interface {
	Write(page []map[string]string) error
	Close() error
}

// Formats returns the format names that New accepts.
func Formats() []string { return []string{"csv", "jsonl", "parquet"} }

// New returns a Writer for the named format.
func New(format string, w io.Writer) (Writer, error) {
	switch format {
	case "csv":
		return &tableWriter{out: &csvRows{csv.NewWriter(w)}}, nil
	case "jsonl":
		return &jsonLinesWriter{w: bufio.NewWriter(w)}, nil
	case "parquet":
		return &tableWriter{out: &parquetRows{w: w}}, nil
	}
	return nil, fmt.Errorf("there is no format %q: want %s", format, strings.Join(Formats(), ", "))
}

// NewForExcel returns a Writer of CSV for spreadsheets, with a byte order mark and with times in Beijing time. nameColumn
// returns the heading for a field.
func NewForExcel(w io.Writer, nameColumn func(field string) string) Writer {
	return &tableWriter{out: &excelRows{w: w, nameColumn: nameColumn}}
}

// jsonLinesWriter writes one JSON object per line, with sorted fields.
type jsonLinesWriter struct {
	w    *bufio.Writer
	line []byte
}

func (l *jsonLinesWriter) Write(page []map[string]string) error {
	for _, e := range page {
		l.line = append(l.line[:0], '{')
		for i, name := range slices.Sorted(maps.Keys(e)) {
			if i > 0 {
				l.line = append(l.line, ',')
			}
			// jsontext.Text appends a JSON string.
			l.line = jsontext.Text(l.line, name)
			l.line = append(l.line, ':')
			l.line = jsontext.Text(l.line, e[name])
		}
		if _, err := l.w.WriteString(usertext.EscapeControls(string(l.line)) + "}\n"); err != nil {
			return fmt.Errorf("write events: %w", err)
		}
	}
	return nil
}

func (l *jsonLinesWriter) Close() error { return l.w.Flush() }

// rowWriter writes a header and rows of strings in one tabular format.
type rowWriter interface {
	begin(columns []string) error
	row(cells []string) error
	end() error
}

// tableWriter converts events to rows.
type tableWriter struct {
	out         rowWriter
	columns     []string
	columnIndex map[string]int
}

const otherColumn = "other"

func (t *tableWriter) Write(page []map[string]string) error {
	if len(page) == 0 {
		return nil
	}
	if t.columns == nil {
		// The fields of the first page become the columns. columnIndex first only collects their names, and receives
		// the indexes once the names are sorted.
		t.columnIndex = map[string]int{}
		for _, e := range page {
			for name := range e {
				t.columnIndex[name] = 0
			}
		}
		// An event field that is itself named "other" gets no column of its own.
		delete(t.columnIndex, otherColumn)
		t.columns = append(slices.Sorted(maps.Keys(t.columnIndex)), otherColumn)
		for i, name := range t.columns {
			t.columnIndex[name] = i
		}
		if err := t.out.begin(t.columns); err != nil {
			return fmt.Errorf("begin the table: %w", err)
		}
	}
	for _, e := range page {
		cells := make([]string, len(t.columns))
		var rest []string
		for _, name := range slices.Sorted(maps.Keys(e)) {
			if i, ok := t.columnIndex[name]; ok && name != otherColumn {
				cells[i] = e[name]
			} else {
				rest = append(rest, name+"="+e[name])
			}
		}
		cells[len(cells)-1] = strings.Join(rest, " ")
		if err := t.out.row(cells); err != nil {
			return fmt.Errorf("write a row: %w", err)
		}
	}
	return nil
}

func (t *tableWriter) Close() error {
	if t.columns == nil {
		return nil // no events: leave the file empty
	}
	return t.out.end()
}

// timestampField is the name of the event time field. Spreadsheets treat a leading "@" as the start of a formula, but
// EscapeCells leaves this one text unescaped: it is harmless, and programs look for the column by this name.
const timestampField = "@timestamp"

type csvRows struct{ w *csv.Writer }

// begin escapes the column names like any row, because log senders control them too. It passes a copy, because escaping
// modifies the slice.
func (c *csvRows) begin(columns []string) error { return c.row(slices.Clone(columns)) }

func (c *csvRows) row(cells []string) error { return c.w.Write(EscapeCells(cells)) }

// EscapeCells puts an apostrophe before each cell that a spreadsheet would run as a formula, and escapes control
// characters. It modifies cells in place and returns it.
func EscapeCells(cells []string) []string {
	for i, s := range cells {
		if s != timestampField {
			cells[i] = usertext.EscapeCell(s)
		}
	}
	return cells
}

func (c *csvRows) end() error {
	c.w.Flush()
	return c.w.Error()
}

// excelRows writes the CSV of NewForExcel. It holds the first rows back, so that a short file has no empty column.
type excelRows struct {
	w          io.Writer
	nameColumn func(field string) string
	columns    []string
	held       [][]string
	out        *spreadsheet.CSVWriter // nil while rows are held back
}

const maxHeldRows = 5000

func (r *excelRows) begin(columns []string) error {
	r.columns = columns
	return nil
}

func (r *excelRows) row(cells []string) error {
	for i, cell := range cells {
		if t, err := time.Parse(time.RFC3339, cell); err == nil && r.columns[i] != event.EventOriginal.String() {
			cells[i] = spreadsheet.Timestamp(t)
		}
	}
	if r.out != nil {
		return r.out.Write(cells)
	}
	r.held = append(r.held, cells)
	if len(r.held) > maxHeldRows {
		return r.writeHeldRows()
	}
	return nil
}

func (r *excelRows) writeHeldRows() (err error) {
	r.out, err = spreadsheet.NewCSVWriter(r.w)
	if err != nil {
		return err
	}
	var headings []string
	for _, field := range r.columns {
		headings = append(headings, r.nameColumn(field))
	}
	for _, cells := range append([][]string{headings}, r.held...) {
		if err := r.out.Write(cells); err != nil {
			return err
		}
	}
	r.held = nil
	return nil
}

func (r *excelRows) dropEmptyColumns() {
	for column := len(r.columns) - 1; column >= 0; column-- {
		if slices.ContainsFunc(r.held, func(cells []string) bool { return cells[column] != "" }) {
			continue
		}
		r.columns = slices.Delete(r.columns, column, column+1)
		for i := range r.held {
			r.held[i] = slices.Delete(r.held[i], column, column+1)
		}
	}
}

func (r *excelRows) end() error {
	if r.out == nil {
		r.dropEmptyColumns()
		if err := r.writeHeldRows(); err != nil {
			return err
		}
	}
	return r.out.Flush()
}

// parquetRows writes every column as an optional string. A field that an event lacks is null.
type parquetRows struct {
	w             io.Writer
	out           *parquet.GenericWriter[any]
	schemaIndexes []int // index of each column in the schema, which has its own order
}

func (p *parquetRows) begin(columns []string) error {
	group := parquet.Group{}
	for _, name := range columns {
		group[name] = parquet.Compressed(parquet.Optional(parquet.Encoded(parquet.String(), &parquet.RLEDictionary)),
			&zstd.Codec{})
	}
	schema := parquet.NewSchema("events", group)
	for _, name := range columns {
		leaf, ok := schema.Lookup(name)
		if !ok {
			return errors.New("no column for " + name)
		}
		p.schemaIndexes = append(p.schemaIndexes, leaf.ColumnIndex)
	}
	p.out = parquet.NewGenericWriter[any](p.w, schema)
	return nil
}

func (p *parquetRows) row(cells []string) error {
	row := make(parquet.Row, len(cells))
	for i, s := range cells {
		at := p.schemaIndexes[i]
		// Level takes the repetition level, the definition level (0 for null, 1 for a value) and the column.
		if s == "" {
			row[at] = parquet.NullValue().Level(0, 0, at)
		} else {
			row[at] = parquet.ByteArrayValue([]byte(s)).Level(0, 1, at)
		}
	}
	_, err := p.out.WriteRows([]parquet.Row{row})
	return err
}

func (p *parquetRows) end() error { return p.out.Close() }
