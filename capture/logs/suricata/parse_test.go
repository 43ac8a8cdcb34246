package suricata

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs/logstest"
)

const alertLine = `{"timestamp":"2026-12-07T15:59:46.457984+0200","flow_id":7,"event_type":"alert",` +
	`"src_ip":"78.36.196.213","src_port":51698,"dest_ip":"192.168.1.129","dest_port":445,` +
	`"proto":"TCP","alert":{"action":"allowed","gid":1,"signature_id":2403388,"rev":66418,` +
	`"signature":"ET CINS Poor Reputation","category":"Misc Attack","severity":2,` +
	`"metadata":{"signature_severity":["Major"]}}}`

func TestRecords(t *testing.T) {
	f := func(line, kind string, class event.Class, severity event.Severity, want map[event.Name]string) {
		t.Helper()
		var e event.Event
		e.Reset("suricata", time.Time{})
		if err := (&reader{}).read([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		if e.Kind != kind || e.Class != class || e.Severity != severity {
			t.Errorf("%s, class %d, severity %d; want %s, %d, %d", e.Kind, e.Class, e.Severity, kind, class, severity)
		}
		for name, v := range want {
			if got := e.Text(name); got != v {
				t.Errorf("%s is %q, want %q", name, got, v)
			}
		}
	}
	f(alertLine, "suricata", event.ClassAlert, event.SeverityHigh, map[event.Name]string{
		event.SourceIP:         "78.36.196.213",
		event.DestinationPort:  "445",
		event.NetworkTransport: "tcp",
		event.RuleID:           "2403388",
		event.EventOriginal:    alertLine,
	})
	f(`{"event_type":"flow","src_ip":"::1","flow":{"bytes_toserver":4056,"start":"2026-06-06T16:38:55.855844+0200"},"new":{"thing":[1,"x"]}}`,
		"flow", event.ClassTraffic, 0, map[event.Name]string{
			event.SourceBytes: "4056", event.EventStart: "2026-06-06T14:38:55.855844000Z",
		})
	f(`{"event_type":"invented"}`, "suricata", event.ClassTraffic, 0, nil)
}

func TestFileIsFollowed(t *testing.T) {
	c := New()
	c.Paths = []string{filepath.Join(t.TempDir(), "eve.json")}
	if err := os.WriteFile(c.Paths[0], []byte(alertLine+"\nbroken\n"+alertLine+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	in := logstest.New(t)
	in.Start(c)
	if got := in.Lines(2); !strings.Contains(got[0], `"rule.name":"ET CINS Poor Reputation"`) {
		t.Errorf("got %q", got)
	}
	if f := in.Faults(); len(f) != 1 {
		t.Errorf("faults %q", f)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(alertLine))
	f.Add([]byte(`{"event_type":"x","a":{"a":{"a":{"a":{"a":{"a":{"a":{"a":1}}}}}}}}`))
	var r reader
	f.Fuzz(func(t *testing.T, line []byte) {
		var e event.Event
		e.Reset("suricata", time.Time{})
		if r.read(line, &e) == nil && len(e.Fields()) > 512 {
			t.Errorf("%d fields", len(e.Fields()))
		}
	})
}
