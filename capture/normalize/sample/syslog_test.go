package sample

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
)

// Syslog messages of a hundred makers' devices: most must become more than a message with a header. What every line of
// a pack has does not count.
func TestManyMakers(t *testing.T) {
	r := reader(t)
	known := []string{
		"event.kind", "event.category", "host.name", "host.ip",
		"observer.vendor", "observer.hostname", "observer.ip", "process.name", "process.pid",
	}
	full, all := 0, 0
	for _, line := range lines(t, testenv.Data(t, "logs/syslog/vendor-syslog.jsonl")) {
		var sample struct{ Vendor, Message string }
		if err := json.Unmarshal([]byte(line), &sample); err != nil {
			t.Fatal(err)
		}
		var e event.Event
		said := 0
		if read(r, sample.Message, "", &e) {
			list := e.Fields()
			for i := range list {
				if name := e.NameOf(&list[i]); !slices.Contains(known, name) &&
					!strings.HasPrefix(name, "fengsui.logsource.") {
					said++
				}
			}
		}
		all++
		if said > 0 {
			full++
		} else {
			t.Logf("%s, %s: %.300s", sample.Vendor, e.Kind, sample.Message)
		}
	}
	t.Logf("%d of %d are more than a message", full, all)
	if 10*full < 9*all {
		t.Errorf("%d of %d are more than a message: it were nine in ten", full, all)
	}
}
