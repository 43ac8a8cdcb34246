package logread

import (
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

func TestNamesAreFilledFromPaths(t *testing.T) {
	sysmon := func(id uint16, data ...[2]string) windowsEvent {
		const provider = "Microsoft-Windows-Sysmon"
		return windowsEvent{id: id, provider: provider, channel: provider + "/Operational", data: data}
	}
	start := sysmon(1, [2]string{"Image", `C:\Windows\whoami.exe`}, [2]string{"ParentImage", `C:\程序\a b.exe`})
	exit := windowsEvent{id: 4689, provider: auditing, channel: "Security"}
	exit.data = [][2]string{{"ProcessName", `C:\x\y.exe`}}
	r := newBuiltinReader(t)
	for line, want := range map[string]map[string]string{
		start.asNXLogJSON():  {"process.name": "whoami.exe", "process.parent.name": "a b.exe"},
		start.asWinlogbeat(): {"process.name": "whoami.exe", "process.parent.name": "a b.exe"},
		exit.asNXLogJSON():   {"process.name": "y.exe"},
		sysmon(1, [2]string{"ParentImage", "-"}).asXML(""): {"process.parent.name": ""},
		sysmon(15, [2]string{"TargetFilename", `C:\a.lnk:Zone.Identifier`}).asXML(""): {
			"file.name": "a.lnk:Zone.Identifier", "file.extension": "lnk", "file.directory": `C:\`,
		},
		`{"MESSAGE":"up","__CURSOR":"c","__REALTIME_TIMESTAMP":"1","_EXE":"/opt/a\\b"}`: {"process.name": `a\b`},
		`{"process":{"executable":"/bin/dash","name":"sh"},"file":{"path":"/root/.profile"}}`: {
			"process.name": "sh", "file.name": ".profile", "file.extension": "", "file.directory": "/root",
		},
	} {
		got := readFields(t, r, line)
		for field, value := range want {
			if got[field] != value {
				t.Errorf("%s of %s: got %q, want %q", field, line, got[field], value)
			}
		}
	}
}

func TestALongWinlogbeatDocumentKeepsTheValuesOfItsXML(t *testing.T) {
	w := windowsEvent{id: 5136, provider: auditing, channel: "Security", data: [][2]string{{"OperationType", "%%14674"}}}
	doc := []byte(marshal(map[string]any{
		"message": strings.Repeat("x", event.TextMax), "host": map[string]any{"name": "collector"},
		"event":  map[string]any{"original": w.asXML("")},
		"winlog": map[string]any{"event_id": "5136", "event_data": map[string]any{"OperationType": "Ajout"}},
	}))
	var e event.Event
	if err := new(event.Reader).Object(&e, doc); err != nil {
		t.Fatal(err)
	}
	e.Kind, e.Class = kindHTTP, event.ClassLog
	logs.AddTimeAndOriginal(&e, doc)
	newBuiltinReader(t).Fields(&logs.Sender{Kind: kindHTTP}, windowsTime, &e)
	wanted := map[string]string{"winlog.event_data.OperationType": "%%14674", "host.name": windowsComputer}
	for field, want := range wanted {
		if got := e.TextOf(field); got != want {
			t.Errorf("%s: got %q, want %q", field, got, want)
		}
	}
}
