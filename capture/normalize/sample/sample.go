// Package sample reads sample log lines with their expected fields, and checks the output of package normalize against
// them.
//
// A file has one JSON object per line: {"raw": "…", "expect": {field: value}, "severity": "低危"}, with "raw_b64" instead
// of "raw" if the bytes are not UTF-8. The event may have more fields than expected, lists are compared as sets, and
// @timestamp is compared as an instant. An empty expectation requires only that the line is kept.
package sample

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/internal/charset"
	"fengsui/internal/chinatime"
)

// Line is a sample log line with its expected fields and severity.
type Line struct {
	File     string         `json:"-"`
	Number   int            `json:"-"`
	Raw      string         `json:"raw"`
	Bytes    []byte         `json:"raw_b64"`
	Expect   map[string]any `json:"expect"`
	Severity string         `json:"severity"`
}

// lineMax is the maximum line length in a sample file, in bytes.
const lineMax = 4 << 20

// Read reads a file of samples.
func Read(path string) ([]Line, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read samples: %w", err)
	}
	defer f.Close()
	in := bufio.NewScanner(f)
	in.Buffer(nil, lineMax)
	var list []Line
	for n := 1; in.Scan(); n++ {
		l := Line{File: path, Number: n}
		if err := json.Unmarshal(in.Bytes(), &l); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, n, err)
		}
		if l.Bytes == nil {
			l.Bytes = []byte(l.Raw)
		}
		list = append(list, l)
	}
	if err := in.Err(); err != nil {
		return nil, fmt.Errorf("read samples of %s: %w", path, err)
	}
	return list, nil
}

// Difference is an expectation that does not hold.
type Difference struct{ Field, Want, Got string }

// Result is the outcome of checking one line. Wrong lists the fields that differ from the expectation. A pack is the
// set of rules that parses one log format.
type Result struct {
	Line     Line
	Pack     string // name of the pack that matched; "" if none did
	Fields   int    // number of expected fields
	Wrong    []Difference
	Severity string // the parsed severity
}

// FieldsCorrect reports whether every expected field has the expected value.
func (r *Result) FieldsCorrect() bool { return len(r.Wrong) == 0 }

// SeverityCorrect reports whether the severity is as expected, or none was expected.
func (r *Result) SeverityCorrect() bool {
	return r.Line.Severity == "" || r.Severity == r.Line.Severity
}

// Text returns a line as UTF-8.
func Text(raw []byte) []byte {
	text, _, _ := charset.Decode(raw, "")
	return text
}

// Check parses l and compares the event with its expectations. received is the line's arrival time.
func Check(r *normalize.Reader, l Line, received time.Time) Result {
	text := Text(l.Bytes)
	// Parse the part of the line before its message, such as a syslog header. Times without a zone are in China's.
	var h logs.Header
	h.Read(text, received, chinatime.Zone())
	var e event.Event
	e.Reset("", received)
	res := Result{Line: l, Fields: len(l.Expect)}
	// Unread means that no pack matched the line. Otherwise the event's kind is the name of the pack.
	if r.Line(text, &h, normalize.Hints{Received: received}, &e) != normalize.Unread {
		res.Pack = e.Kind
	}
	res.Severity = Grades[e.Severity]
	names := make([]string, 0, len(l.Expect))
	for name := range l.Expect {
		names = append(names, name)
	}
	slices.Sort(names)
	got := fieldValues(&e)
	// Skip each field that has the expected value, and record the others as differences.
	for _, name := range names {
		want := sortedStrings(l.Expect[name])
		have := got[name]
		if name == "@timestamp" {
			if at, err := time.Parse(time.RFC3339Nano, want[0]); err == nil && at.UnixNano() == e.Time {
				continue
			}
			have = []string{e.When().In(chinatime.Zone()).Format(time.RFC3339Nano)}
		} else if slices.Equal(want, have) {
			continue
		}
		res.Wrong = append(res.Wrong, Difference{name, strings.Join(want, ", "), strings.Join(have, ", ")})
	}
	return res
}

// Grades holds the name of each severity, indexed by event.Severity. Read-only.
var Grades = [...]string{
	event.SeverityNone:     "none",
	event.SeverityLow:      "低危",
	event.SeverityMedium:   "中危",
	event.SeverityHigh:     "高危",
	event.SeverityCritical: "危急",
}

// fieldValues returns each field of an event as a sorted set of strings.
func fieldValues(e *event.Event) map[string][]string {
	all := map[string]any{}
	dec := json.NewDecoder(bytes.NewReader(e.AppendJSON(nil)))
	dec.UseNumber()
	if err := dec.Decode(&all); err != nil {
		return nil
	}
	out := map[string][]string{}
	for name, v := range all {
		out[name] = sortedStrings(v)
	}
	return out
}

// sortedStrings returns a scalar or list as a sorted set of strings.
func sortedStrings(v any) []string {
	list, ok := v.([]any)
	if !ok {
		list = []any{v}
	}
	var out []string
	for _, item := range list {
		// JSON numbers are decoded as float64. Print a whole number as an integer, so that it gets no exponent.
		if f, ok := item.(float64); ok && f == float64(int64(f)) {
			item = int64(f)
		}
		out = append(out, fmt.Sprint(item))
	}
	slices.Sort(out)
	return slices.Compact(out)
}
