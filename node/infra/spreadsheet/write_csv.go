package spreadsheet

import (
	"encoding/csv"
	"fmt"
	"io"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
)

// byteOrderMark keeps a Chinese Excel from reading UTF-8 as GBK.
const byteOrderMark = "\uFEFF"

// CSVWriter writes CSV for spreadsheet programs. It starts with a byte order mark, and escapes cells that could run as
// formulas or control a terminal.
type CSVWriter struct {
	out   *csv.Writer
	cells []string
}

// NewCSVWriter begins a file.
func NewCSVWriter(w io.Writer) (*CSVWriter, error) {
	if _, err := io.WriteString(w, byteOrderMark); err != nil {
		return nil, fmt.Errorf("write a table: %w", err)
	}
	return &CSVWriter{out: csv.NewWriter(w)}, nil
}

// Write adds a row.
func (w *CSVWriter) Write(row []string) error {
	w.cells = w.cells[:0]
	for _, cell := range row {
		w.cells = append(w.cells, usertext.EscapeCell(cell))
	}
	return w.out.Write(w.cells)
}

// Flush writes any buffered rows.
func (w *CSVWriter) Flush() error {
	w.out.Flush()
	return w.out.Error()
}

// Timestamp formats a time for a table that both people and programs read: RFC 3339 in Beijing time, regardless of the
// machine's time zone.
func Timestamp(t time.Time) string { return t.In(chinatime.Zone()).Format(time.RFC3339Nano) }

func writeCSV(w io.Writer, t *Table) error {
	out, err := NewCSVWriter(w)
	if err != nil {
		return err
	}
	for _, row := range t.headerAndRows() {
		if err := out.Write(row); err != nil {
			return err
		}
	}
	return out.Flush()
}
