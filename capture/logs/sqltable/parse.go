package sqltable

import (
	"fmt"
	"hash/fnv"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
)

// watermark records how far a table has been read. It is the highest value seen in the increasing column, which is the
// column, such as an ID or a timestamp, whose value grows with each new row. The value is a number, a time or a string.
type watermark struct {
	Number int64     `json:"number,omitzero"`
	Time   time.Time `json:"time,omitzero"`
	Text   string    `json:"text,omitempty"`
	Any    bool      `json:"any,omitempty"` // a value has been seen
}

func (w *watermark) isSet() bool { return w.Any }

// advance raises the watermark to next, if next is higher.
func (w *watermark) advance(next any) {
	if next == nil {
		return
	}
	w.Any = true
	switch n := next.(type) {
	case int64:
		w.Number = max(w.Number, n)
	case float64:
		w.Number = max(w.Number, int64(n))
	case time.Time:
		if n.After(w.Time) {
			w.Time = n
		}
	default:
		text := formatValue(next)
		if i, err := strconv.ParseInt(text, 10, 64); err == nil { // drivers return decimals as text
			w.Number = max(w.Number, i)
		} else {
			w.Text = max(w.Text, text)
		}
	}
}

// lowerBound returns the value at which the next query starts. For times and numbers, it lies somewhat below the
// watermark, so that consecutive queries overlap. A row can become visible later than rows with higher values, and
// would otherwise be missed.
func (w *watermark) lowerBound() any {
	switch {
	case !w.Time.IsZero():
		return w.Time.Add(-timeOverlap)
	case w.Text != "":
		return w.Text
	}
	return w.Number - numberOverlap
}

// formatValue returns a column value as text.
func formatValue(v any) string {
	switch v := v.(type) {
	case []byte:
		return string(v)
	case string:
		return v
	case time.Time:
		return v.Format(time.RFC3339Nano)
	case nil:
		return ""
	}
	return fmt.Sprint(v)
}

// rowToJSON encodes a row as a JSON object, omitting null columns.
func rowToJSON(names []string, values []any) []byte {
	b := []byte{'{'}
	for i, v := range values {
		if v == nil {
			continue
		}
		if len(b) > 1 {
			b = append(b, ',')
		}
		b = append(jsontext.Text(b, names[i]), ':')
		switch v.(type) {
		case int64, bool:
			b = fmt.Append(b, v)
		default:
			b = jsontext.Text(b, formatValue(v))
		}
	}
	return append(b, '}')
}

func digestRow(names []string, values []any) uint64 {
	h := fnv.New64a()
	_, _ = h.Write(rowToJSON(names, values)) // never fails
	return h.Sum64()
}

// fillRow fills e from a row, which is kept as JSON in event.original.
func fillRow(e *event.Event, names []string, values []any) {
	e.Bytes(event.EventOriginal, rowToJSON(names, values))
	for i, v := range values {
		name := e.Name("sql." + strings.ToLower(names[i]))
		switch v := v.(type) {
		case int64:
			e.Int(name, v)
		case float64:
			e.Float(name, v)
		case bool:
			e.Bool(name, v)
		case time.Time:
			e.At(name, v)
		default:
			e.Str(name, formatValue(v))
		}
	}
}
