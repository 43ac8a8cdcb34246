package sqltable

import (
	"fmt"
	"hash/fnv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/jsontext"
)

// watermark is the highest value of the increasing column, as the first format of the position holds it.
type watermark struct {
	Number int64     `json:"number,omitzero"`
	Time   time.Time `json:"time,omitzero"`
	Text   string    `json:"text,omitempty"`
	Any    bool      `json:"any,omitempty"` // a value has been seen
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
