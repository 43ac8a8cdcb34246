package agent

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

func TestEventsBearTheNameOfWhoBroughtThem(t *testing.T) {
	var e event.Event
	var b event.Batch
	e.Reset("agent", time.Unix(1e9, 0))
	e.Str(event.HostName, "victim")
	e.Str(event.EventAction, Started)
	b.Add(&e)
	whole, _ := AppendEvents(nil, nil, &b)
	in, c := logstest.New(t), New()
	if c.Take(t.Context(), "liar", whole) == nil {
		t.Error("events are acknowledged that nobody takes")
	}
	c.setRunning(in)
	if err := c.Take(t.Context(), "liar", append(whole, whole[:9]...)); err != nil { // torn by a crash
		t.Fatal(err)
	}
	in.Committed(1)
	if line := in.Lines(1)[0]; strings.Contains(line, "victim") || !strings.Contains(line, `"liar"`) ||
		!strings.Contains(line, "process_creation") || len(in.Faults()) != 1 {
		t.Errorf("%s, %q", line, in.Faults())
	}
}

func TestAnAgentsRenameIsAFileEvent(t *testing.T) {
	const line = `{"event.action":"file-renamed","file.path":"/a.b","fengsui.file.previous_path":"/a","auid":"1000",` +
		`"fengsui.logsource.category":"invented"}`
	var e event.Event
	if err := parseEvent(new(event.Reader), &e, []byte(line), &logs.Sender{Name: "web01"}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"fengsui.file.previous_path": "/a", "fengsui.logsource.category": "file_event",
		"fengsui.logsource.product": "linux", "auid": "1000",
	} {
		if got := e.TextOf(name); got != want {
			t.Errorf("%s = %q, want %q", name, got, want)
		}
	}
}
