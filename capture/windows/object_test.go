package windows_test

import (
	"strings"
	"testing"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// TestObject reads the same event in each shape.
func TestObject(t *testing.T) {
	want := `"winlog.event_id":1,"winlog.channel":"Microsoft-Windows-Sysmon/Operational","process.executable":"C:\\a.exe","winlog.event_data.ProcessName":"x"`
	for _, text := range []string{
		`{"Event":{"#attributes":{"xmlns":"x"},"System":{"EventID":1,"Channel":"Microsoft-Windows-Sysmon/Operational"},"EventData":{"Image":"C:\\a.exe","Process Name":"x"}}}`,
		`{"Event":{"System":{"EventID":{"#text":"1","@Qualifiers":""},` +
			`"Channel":"Microsoft-Windows-Sysmon/Operational"},"EventData":{"Data":[{"@Name":"Image",` +
			`"#text":"C:\\a.exe"},{"Name":"ProcessName","Value":"x"}]}}}`,
		`{"System":{"EventID":1,"Channel":"Microsoft-Windows-Sysmon/Operational"},"UserData":{"X":{"Image":"C:\\a.exe","ProcessName":"x"}}}`,
		`{"EventID":"1","Channel":"Microsoft-Windows-Sysmon/Operational","Image":"C:\\a.exe","ProcessName":"x"}`,
		`{"winlog":{"event_id":1,"channel":"Microsoft-Windows-Sysmon/Operational","event_data":{"Image":"C:\\a.exe","ProcessName":"x"}},"process":{"executable":"C:\\a.exe"}}`,
	} {
		var e event.Event
		if !windows.Object(&e, fastjson.MustParse(text)) {
			t.Errorf("no Windows event: %s", text)
		}
		if got := string(e.AppendJSON(nil)); !strings.Contains(got, want) {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestHead(t *testing.T) {
	var e event.Event
	windows.Object(&e, fastjson.MustParse(`{"Event":{"System":{"Provider":{"#attributes":{"Name":"P","Guid":"G"}},"EventID":104,"Channel":"System",
		"TimeCreated":{"#attributes":{"SystemTime":"2025-10-26T00:11:12.880834Z"}},"Execution":{"@ProcessID":7}},"UserData":{"LogFileCleared":{"Channel":"Application"}}}}`))
	if got := e.When().Format("15:04:05.000000"); got != "00:11:12.880834" {
		t.Errorf("time %s", got)
	}
	for name, want := range map[string]string{
		"winlog.provider_name":      "P",
		"winlog.provider_guid":      "G",
		"winlog.channel":            "System",
		"winlog.process.pid":        "7",
		"winlog.event_data.Channel": "Application",
	} {
		if got := e.TextOf(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestOthers(t *testing.T) {
	for _, text := range []string{`{}`, `[]`, `1`, `{"Event":1}`, `{"EventID":1}`, `{"System":{}}`} {
		var e event.Event
		if windows.Object(&e, fastjson.MustParse(text)) || len(e.Fields()) > 0 {
			t.Errorf("%s is no Windows event", text)
		}
	}
}

func FuzzObject(f *testing.F) {
	f.Add([]byte(`{"Event":{"System":{"Provider":{"@Name":"P"},"EventID":{"#text":"1"},"Channel":"c"},"EventData":{"Data":[{"@Name":"a","#text":["b","c"]},"d"]},"UserData":{"x":[{"y":1}]}}}`))
	f.Add([]byte(`{"EventID":1,"Channel":"c","TimeCreated":"2025-01-01 00:00:00","a":[1,{"b":2}],"c":{"d":null}}`))
	f.Add([]byte(`{"winlog":{"event_id":1,"event_data":{"a":"b"}},"@timestamp":"x"}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		v, err := fastjson.ParseBytes(text)
		if err != nil {
			return
		}
		var e event.Event
		if !windows.Object(&e, v) && len(e.Fields()) > 0 {
			t.Errorf("%s is no Windows event, and left fields", text)
		}
		if _, err := fastjson.ParseBytes(e.AppendJSON(nil)); err != nil {
			t.Error(err)
		}
	})
}

// TestShipped reads what a module of winlogbeat has moved to names of ECS.
func TestShipped(t *testing.T) {
	var e event.Event
	windows.Object(&e, fastjson.MustParse(`{"winlog":{"event_id":"1","channel":"c"},"process":{"executable":"a","args":["b","c"],"parent":{"pid":7}},"ecs":{"version":"8"}}`))
	for name, want := range map[string]string{
		"process.executable": "a",
		"process.args":       "b,c",
		"process.parent.pid": "7",
		"ecs.version":        "",
	} {
		if got := e.TextOf(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
