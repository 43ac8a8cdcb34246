package sample

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/internal/chinatime"
	"fengsui/internal/testenv"
)

func reader(t testing.TB) *normalize.Reader {
	t.Helper()
	set, err := normalize.Compile(normalize.Builtin())
	if err != nil {
		t.Fatal(err)
	}
	return normalize.NewReader(normalize.NewPacks(set))
}

// received is when the samples are said to have come in.
var received = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// check reads files of samples and returns how many lines there are, have all their fields, and have their severity.
func check(t *testing.T, pattern string) (lines, whole, graded int) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no samples in %s: %v", pattern, err)
	}
	r := reader(t)
	for _, file := range files {
		list, err := Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range list {
			res := Check(r, l, received)
			lines++
			if res.FieldsCorrect() {
				whole++
			} else {
				t.Logf("%s:%d, read by %q: %+v", filepath.Base(file), l.Number, res.Pack, res.Wrong)
			}
			if res.SeverityCorrect() {
				graded++
			} else {
				t.Logf("%s:%d: severity %s, expected %s", filepath.Base(file), l.Number, res.Severity, l.Severity)
			}
		}
	}
	return lines, whole, graded
}

// Kinds of messages of the same devices that the vendors' samples leave out, written for this test.
func TestCases(t *testing.T) {
	if lines, whole, graded := check(t, "testdata/cases.jsonl"); whole < lines || graded < lines {
		t.Errorf("of %d lines %d have all fields and %d their severity", lines, whole, graded)
	}
}

// Devices common in Chinese government networks.
func TestVendors(t *testing.T) {
	lines, whole, graded := check(t, filepath.Join(testenv.Data(t, "logs/cn-vendors"), "*.jsonl"))
	if whole < 277 || graded < 277 {
		t.Errorf("of %d lines %d have all fields and %d their severity: it were 277 and 277 of 277", lines, whole,
			graded)
	}
}

// The same lines behind the header of a relay, which keeps their own or not.
func TestRelays(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(testenv.Data(t, "logs/cn-vendors"), "*.jsonl"))
	r := reader(t)
	whole, graded := 0, 0
	for _, file := range files {
		list, err := Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range list {
			l.Bytes = append([]byte("<13>Dec  7 23:59:58 192.0.2.250 "), l.Bytes...)
			res := Check(r, l, received)
			if res.FieldsCorrect() {
				whole++
			} else {
				t.Logf("%s:%d, read by %q: %+v", filepath.Base(file), l.Number, res.Pack, res.Wrong)
			}
			if res.SeverityCorrect() {
				graded++
			}
		}
	}
	if whole < 276 || graded < 277 {
		t.Errorf("%d lines have all fields and %d their severity: it were 276 and 277 of 277", whole, graded)
	}
}

// Times, hosts, CEF, LEEF, Windows text and access logs, and further messages of devices. An empty list expects that a
// field is absent.
func TestFormats(t *testing.T) {
	for _, file := range []string{"testdata/formats.jsonl", "testdata/devices.jsonl", "testdata/services.jsonl"} {
		if lines, whole, graded := check(t, file); whole < lines || graded < lines {
			t.Errorf("%s: of %d lines %d have all fields and %d their severity", file, lines, whole, graded)
		}
	}
}

// A line may be cut anywhere, also within an escape or a character. It still gives an event that can be written.
func TestCutLines(t *testing.T) {
	list, err := Read("testdata/formats.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	services, err := Read("testdata/services.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	r := reader(t)
	var h logs.Header
	var e event.Event
	for _, l := range append(list, services...) {
		for n := range l.Bytes {
			line := l.Bytes[:n:n]
			h.Read(line, received, chinatime.Zone())
			e.Reset("", received)
			r.Line(line, &h, normalize.Hints{Received: received}, &e)
			if !json.Valid(e.AppendJSON(nil)) {
				t.Fatalf("%q gives no valid JSON", line)
			}
		}
	}
}
