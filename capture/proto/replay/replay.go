// Package replay is a test helper that runs a capture through the pipeline and compares the events of one protocol with
// a golden file, so that parsers are tested on entire captures as well as on single messages.
package replay

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/internal/testenv"
)

// Shared begins the path of a capture in the project's outside test data. [Events] finds that data wherever it is.
const Shared = "../../../../shared/data/"

// updateGoldenEnv is the environment variable that makes Golden rewrite its file.
const updateGoldenEnv = "FENGSUI_UPDATE_GOLDEN"

type collector struct {
	kind string
	list []*event.Event
}

// Event implements pipeline.Sink.
func (c *collector) Event(e *event.Event) {
	if e.Kind == c.kind {
		c.list = append(c.list, e.Clone())
	}
}

// Events returns the events of the given kind that a capture yields. Checksums are ignored, and sessions are picked up
// midstream. If the capture is missing, the test is skipped, unless the test data is required.
func Events(t *testing.T, capture string, kind string) []*event.Event {
	t.Helper()
	if name, ok := strings.CutPrefix(capture, Shared); ok {
		capture = testenv.Data(t, name)
	}
	if _, err := os.Stat(capture); err != nil {
		t.Skipf("capture is missing: %v", err)
	}
	c := collector{kind: kind}
	w := pipeline.New(pipeline.Config{IgnoreChecksums: true, Midstream: true}, nil /* inspectors */, &c)
	if err := w.Run(context.Background(), source.PcapFile(capture, source.FileOptions{})); err != nil {
		t.Fatal(err)
	}
	return c.list
}

// Golden compares the events, one JSON line each, with testdata/<name>, and returns them. The comparison omits flow ids
// and truncates times to microseconds.
func Golden(t *testing.T, capture string, kind string, name string) []*event.Event {
	t.Helper()
	list := Events(t, capture, kind)
	var out strings.Builder
	for _, e := range list {
		c := e.Clone()
		c.Remove(event.FlowID)
		c.Time -= c.Time % 1000
		out.Write(c.AppendJSON(nil))
		out.WriteByte('\n')
	}
	path := filepath.Join("testdata", name)
	if os.Getenv(updateGoldenEnv) != "" {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return list
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (%s=1 writes it)", err, updateGoldenEnv)
	}
	if got := out.String(); got != string(want) {
		gotLines := strings.Split(got, "\n")
		wantLines := strings.Split(string(want), "\n")
		for i := range max(len(gotLines), len(wantLines)) {
			gotLine, wantLine := "", ""
			if i < len(gotLines) {
				gotLine = gotLines[i]
			}
			if i < len(wantLines) {
				wantLine = wantLines[i]
			}
			if gotLine != wantLine {
				t.Fatalf("%s, line %d of %d (golden %d):\ngot  %s\nwant %s", name, i+1, len(gotLines)-1,
					len(wantLines)-1, gotLine, wantLine)
			}
		}
	}
	return list
}

// Count returns the number of events in which the named field equals text.
func Count(list []*event.Event, name event.Name, text string) int {
	n := 0
	for _, e := range list {
		if e.Text(name) == text {
			n++
		}
	}
	return n
}
