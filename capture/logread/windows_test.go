package logread

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/capture/windows/evtx"
	"fengsui/internal/evtxtest"
)

const windowsComputer = "PC01.county.example"

var windowsTime = time.Date(2026, 12, 28, 8, 0, 0, 0, time.UTC)

// windowsEvent is an event that can be written in every form.
type windowsEvent struct {
	id                uint16
	provider, channel string
	data              [][2]string // names and values; classic events have no names
	message           string
	want              map[string]string
}

func (w windowsEvent) asEVTX(t *testing.T) (xml string) {
	e := evtxtest.Event{
		Number: 7, Time: windowsTime, ID: w.id, Provider: w.provider, Channel: w.channel, Computer: windowsComputer,
	}
	for _, d := range w.data {
		e.Data = append(e.Data, evtxtest.Text(d[0], d[1]))
	}
	file := bytes.NewReader(evtxtest.File(evtxtest.Chunk(e)))
	if bad, err := evtx.ReadRecords(file, func(r evtx.Record) error {
		xml = string(r.XML)
		return nil
	}); bad > 0 || err != nil {
		t.Fatal(bad, err)
	}
	return xml
}

func (w windowsEvent) eventDataXML() string {
	var b strings.Builder
	for _, d := range w.data {
		name := ""
		if d[0] != "" {
			name = " Name='" + d[0] + "'"
		}
		fmt.Fprintf(&b, "<Data%s>%s</Data>", name, html.EscapeString(d[1]))
	}
	return "<EventData>" + b.String() + "</EventData>"
}

func (w windowsEvent) asXML(renderingInfo string) string {
	return fmt.Sprintf("<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System>"+
		"<Provider Name='%s'/><EventID>%d</EventID><TimeCreated SystemTime='2026-12-28T08:00:00.0000000Z'/>"+
		"<EventRecordID>7</EventRecordID><Correlation/><Channel>%s</Channel><Computer>%s</Computer></System>"+
		"%s%s</Event>",
		w.provider, w.id, w.channel, windowsComputer, w.eventDataXML(), renderingInfo)
}

// dataObject returns the values by name. Those without one are numbered, as by Winlogbeat.
func (w windowsEvent) dataObject() map[string]any {
	object := map[string]any{}
	for i, d := range w.data {
		if d[0] == "" {
			d[0] = fmt.Sprint("param", i+1)
		}
		object[d[0]] = d[1]
	}
	return object
}

func (w windowsEvent) asWinlogbeat() string {
	return marshal(map[string]any{
		"@timestamp": windowsTime, "message": w.message, "host": map[string]any{"name": "collector"},
		"event": map[string]any{"code": fmt.Sprint(w.id), "kind": "event", "provider": w.provider},
		"winlog": map[string]any{
			"event_id": fmt.Sprint(w.id), "provider_name": w.provider, "channel": w.channel, "record_id": 7,
			"computer_name": windowsComputer, "event_data": w.dataObject(),
		},
	})
}

// nxlogFields returns the fields that NXLog sends. It omits values without a name, and overwrites EventType.
func (w windowsEvent) nxlogFields() map[string]any {
	fields := map[string]any{"EventID": w.id, "Channel": w.channel, "RecordNumber": 7}
	for _, d := range w.data {
		if d[0] != "" {
			fields[d[0]] = d[1]
		}
	}
	fields["EventType"] = "INFO"
	return fields
}

func (w windowsEvent) nxlogHeader() string {
	return fmt.Sprintf("<14>1 2026-12-28T16:00:00+08:00 %s %s - - ", windowsComputer, w.provider)
}

func (w windowsEvent) asNXLogJSON() string {
	fields := w.nxlogFields()
	maps.Copy(fields, map[string]any{
		"EventTime": "2026-12-28 16:00:00", "Hostname": windowsComputer, "SourceName": w.provider, "Message": w.message,
	})
	return w.nxlogHeader() + `[NXLOG@14506 SourceModuleName="events"] ` + marshal(fields)
}

func (w windowsEvent) asNXLogStructuredData() string {
	escaper := strings.NewReplacer(`\`, `\\`, `"`, `\"`, `]`, `\]`)
	var b strings.Builder
	for name, value := range w.nxlogFields() {
		fmt.Fprintf(&b, ` %s="%s"`, name, escaper.Replace(fmt.Sprint(value)))
	}
	return w.nxlogHeader() + "[NXLOG@14506" + b.String() + "] " + w.message
}

func (w windowsEvent) asAzure(eventData string) string {
	return marshal(map[string]any{
		"TimeGenerated": windowsTime, "Provider": w.provider, "Channel": w.channel, "Computer": windowsComputer,
		"EventID": w.id, "EventRecordID": 7, "EventData": eventData,
	})
}

func marshal(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

const auditing = "Microsoft-Windows-Security-Auditing"

var windowsEvents = map[string]windowsEvent{
	"failed logon": {
		4625, auditing, "Security",
		[][2]string{
			{"TargetUserName", "李波"},
			{"Status", "0xC000006D"},
			{"SubStatus", "0xc000006a"},
			{"WorkstationName", "PC09"},
			{"IpAddress", "192.0.2.9"},
		},
		"An account failed to log on.",
		map[string]string{
			"user.name": "李波", "source.ip": "192.0.2.9", "source.domain": "", "event.outcome": "failure",
			"event.reason": "wrong password", "winlog.event_data.Status": "0xc000006d",
		},
	},
	"NTLM validation": {
		4776, auditing, "Security",
		[][2]string{{"TargetUserName", "li"}, {"Workstation", "PC09"}, {"Status", "0xc0000234"}},
		"The computer attempted to validate the credentials for an account.",
		map[string]string{"source.domain": "PC09", "event.outcome": "failure", "event.reason": "account locked"},
	},
	"ticket with a padded status": {
		4769, auditing, "Security",
		[][2]string{{"Status", "0x00000000"}, {"TicketEncryptionType", "0x00000017"}},
		"A Kerberos service ticket was requested.",
		map[string]string{
			"event.outcome": "success", "event.reason": "", "winlog.event_data.TicketEncryptionType": "0x17",
		},
	},
	"explicit credentials": {
		4648, auditing, "Security",
		[][2]string{{"TargetUserName", "li"}},
		"A logon was attempted using explicit credentials.",
		map[string]string{"event.outcome": "unknown"},
	},
	"process that quotes an event": {
		4688, auditing, "Security",
		[][2]string{
			{"NewProcessName", `C:\Windows\cmd.exe`}, {"NewProcessId", "0x10"}, {"CommandLine", `x "\\a\b\" [&] <y>`},
		},
		"A new process has been created. <Event><System><EventID>1</EventID></System></Event>",
		map[string]string{
			"process.executable": `C:\Windows\cmd.exe`, "process.name": "cmd.exe", "process.pid": "16",
			"process.command_line": `x "\\a\b\" [&] <y>`,
		},
	},
	"registry write": {
		13, "Microsoft-Windows-Sysmon", "Microsoft-Windows-Sysmon/Operational",
		[][2]string{{"EventType", "SetValue"}, {"TargetObject", `HKLM\A`}, {"Details", "0x00000001"}},
		`Registry value set:  EventType: SetValue  TargetObject: HKLM\A`,
		map[string]string{"winlog.event_data.EventType": "SetValue", "registry.data.strings": "0x00000001"},
	},
	"OpenSSH": {
		4, "OpenSSH", "OpenSSH/Operational",
		[][2]string{{"process", "sshd"}, {"payload", "Failed password for li from 192.0.2.9 port 50000 ssh2"}},
		"sshd: Failed password for li from 192.0.2.9 port 50000 ssh2",
		map[string]string{
			"event.category": "authentication", "event.outcome": "failure", "user.name": "li", "source.ip": "192.0.2.9",
			"fengsui.logsource.product": "windows",
		},
	},
	"SQL Server": {
		18456, "MSSQL$OA", "Application",
		[][2]string{{"", "sa"}, {"", " Reason: Password did not match."}, {"", " [CLIENT: 192.0.2.9]"}},
		"Login failed for user 'sa'. Reason: Password did not match. [CLIENT: 192.0.2.9]",
		map[string]string{
			"event.category": "authentication", "event.outcome": "failure", "user.name": "sa", "source.ip": "192.0.2.9",
		},
	},
}

func newBuiltinReader(t testing.TB) *Reader {
	set, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		t.Fatal(err)
	}
	return New(normalize.NewPacks(set), &Memory{})
}

// readFields parses a line and returns its fields, without those that hold the sender's own text.
func readFields(t *testing.T, r *Reader, line string) map[string]string {
	var e event.Event
	r.Line(&logs.Sender{}, []byte(line), windowsTime, &e)
	fields := map[string]string{"@timestamp": e.When().String(), "event.dataset": e.Kind}
	for i := 0; i < len(e.Fields()); i = e.End(i) {
		name := e.NameOf(&e.Fields()[i])
		if _, ok := fields[name]; ok {
			t.Errorf("%s occurs twice in %s", name, e.AppendJSON(nil))
		}
		fields[name] = e.TextOf(name)
	}
	delete(fields, "event.original")
	delete(fields, "message")
	return fields
}

func TestAWindowsEventHasTheSameFieldsInEveryForm(t *testing.T) {
	// A sender may add these.
	ownFields := []string{
		"process.name", "winlog.event_data.EventTime", "winlog.event_data.EventType", "winlog.event_data.Provider",
		"winlog.event_data.TimeGenerated", "winlog.event_data.param1", "winlog.event_data.param2",
		"winlog.event_data.param3",
	}
	r := newBuiltinReader(t)
	for name, w := range windowsEvents {
		want := readFields(t, r, w.asEVTX(t))
		for field, value := range w.want {
			if want[field] != value {
				t.Errorf("%s: %s is %q, want %q", name, field, want[field], value)
			}
		}
		forms := map[string]string{
			"XML": w.asXML(""),
			"forwarded": w.asXML("<RenderingInfo Culture='zh-CN'><Message>" + html.EscapeString(w.message) +
				"</Message><Level>信息</Level></RenderingInfo>"),
			"Winlogbeat":            w.asWinlogbeat(),
			"NXLog JSON":            w.asNXLogJSON(),
			"NXLog structured data": w.asNXLogStructuredData(),
			"Azure with XML":        w.asAzure(w.eventDataXML()),
		}
		if w.data[0][0] != "" {
			forms["Azure with JSON"] = w.asAzure(marshal(w.dataObject()))
		}
		for form, line := range forms {
			got := readFields(t, r, line)
			maps.DeleteFunc(got, func(field, _ string) bool {
				return want[field] == "" && slices.Contains(ownFields, field)
			})
			expected := maps.Clone(want)
			if strings.HasPrefix(form, "NXLog") {
				delete(expected, "winlog.event_data.Data")
			}
			if !maps.Equal(got, expected) {
				t.Errorf("%s as %s:\n got %v\nwant %v", name, form, got, expected)
			}
		}
	}
}

func TestStructuredDataIsUnescaped(t *testing.T) {
	line := `<14>1 2026-12-28T08:00:00Z pc app - - [x@1 path="C:\\a\b\\" note="say \" user=\"x\" \]" user="li"] text`
	got := readFields(t, newBuiltinReader(t), line)
	for field, want := range map[string]string{"path": `C:\a\b\`, "note": `say " user="x" ]`, "user.name": "li"} {
		if got[field] != want {
			t.Errorf("%s is %q, want %q", field, got[field], want)
		}
	}
}

// BenchmarkEVTX measures the way from the bytes of an event log to events with all their fields.
func BenchmarkEVTX(b *testing.B) {
	logon := evtxtest.Event{
		Time: windowsTime, ID: 4625, Provider: auditing, Channel: "Security", Computer: windowsComputer,
		Data: []evtxtest.Value{
			evtxtest.Hex("SubjectLogonId", 0x3e7), evtxtest.Hex("Status", 0xc000006d),
			evtxtest.Hex("SubStatus", 0xc000006a),
			evtxtest.Hex("ProcessId", 0x2f0), evtxtest.Number("LogonType", 3), evtxtest.Number("KeyLength", 0),
			evtxtest.Text("IpAddress", "192.0.2.9"), evtxtest.Text("IpPort", "50000"),
		},
	}
	for name := range strings.FieldsSeq(`SubjectUserSid SubjectUserName SubjectDomainName TargetUserSid TargetUserName
		TargetDomainName FailureReason LogonProcessName AuthenticationPackageName WorkstationName TransmittedServices
		LmPackageName ProcessName`) {
		logon.Data = append(logon.Data, evtxtest.Text(name, "Administrator"))
	}
	const chunks, recordsPerChunk = 100, 70
	chunk := evtxtest.Chunk(slices.Repeat([]evtxtest.Event{logon}, recordsPerChunk)...)
	file := evtxtest.File(slices.Repeat([][]byte{chunk}, chunks)...)
	r, sender := newBuiltinReader(b), &logs.Sender{Pack: "windows"}
	var e event.Event
	b.ReportAllocs()
	for b.Loop() {
		bad, err := evtx.ReadRecords(bytes.NewReader(file), func(record evtx.Record) error {
			r.Line(sender, record.XML, windowsTime, &e)
			return nil
		})
		if bad > 0 || err != nil || e.Find(event.SourceIP) == nil {
			b.Fatal(bad, err)
		}
	}
	b.ReportMetric(float64(b.N*chunks*recordsPerChunk)/b.Elapsed().Seconds(), "events/s")
}

func FuzzWindowsLine(f *testing.F) {
	for _, w := range windowsEvents {
		f.Add(w.asXML("<![CDATA[x]]>"))
		f.Add(w.asNXLogStructuredData())
		f.Add(w.asAzure(w.eventDataXML()))
	}
	r := newBuiltinReader(f)
	f.Fuzz(func(t *testing.T, line string) {
		var e event.Event
		r.Line(&logs.Sender{}, []byte(line), windowsTime, &e)
		if text := e.AppendJSON(nil); !json.Valid(text) {
			t.Errorf("invalid JSON: %s", text)
		}
	})
}
