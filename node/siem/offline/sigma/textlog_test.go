package sigma

import (
	"errors"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/windows/textlog"
)

func readTextLog(t *testing.T, text string) ([]*event.Event, Faults, error) {
	t.Helper()
	r, err := NewStreamReader()
	if err != nil {
		t.Fatal(err)
	}
	var events []*event.Event
	faults, err := r.ReadLog("export", strings.NewReader(text), func(e *event.Event) { events = append(events, e.Clone()) })
	return events, faults, err
}

const englishCSVHeader = "\ufeffKeywords,Date and Time,Source,Event ID,Task Category\r\n"

func TestTextExportsOfWindowsLogs(t *testing.T) {
	const splunkStart = "03/02/2026 06:00:00 PM\nLogName=Security\nComputerName=dc01\n" +
		"SourceName=Microsoft Windows security auditing.\n"
	for name, c := range map[string]struct {
		header, record string
		want           map[string]string
	}{
		"Splunk": {
			"", splunkStart + "EventCode=4662\nMessage=An operation was performed.\n\nSubject :\n\tAccount Name:\t\tli\n\n" +
				"Operation:\n\tAccess Mask:\t\t0x100\n\tProperties:\t\tControl Access\n\t\tSome Right\n\n\nEventCode=1\n",
			map[string]string{
				"winlog.event_id": "4662", "host.name": "dc01", "user.name": "li", "winlog.channel": "Security",
				"winlog.event_data.Properties": "%%7688\n\t\tSome Right",
			},
		},
		"Chinese CSV": {
			"级别,日期和时间,来源,事件 ID,任务类别\n",
			"信息,2026/3/2 18:00:00,Microsoft-Windows-Security-Auditing,4688,进程创建,\"已创建新进程。\n\n" +
				"\t新进程名称:\tC:\\a.exe\n\t进程命令行:\ta.exe \"\"b c\"\"\"\n",
			map[string]string{"winlog.channel": "Security", "process.command_line": `a.exe "b c"`, "process.name": "a.exe"},
		},
		"CSV with every value in quotes": {
			`"Level","Date and Time","Source","Event ID","Task Category"` + "\n",
			`"Information","3/2/2026 6:00:00 PM","Microsoft-Windows-Sysmon","1","Process Create","Image: C:\a.exe` + "\n" +
				`UtcTime: 2026-03-02 10:00:00.000"` + "\n",
			map[string]string{"process.executable": `C:\a.exe`},
		},
		"Sysmon's CSV": {
			englishCSVHeader,
			"Information,3/2/2026 2:00:00 AM,Microsoft-Windows-Sysmon,1,Process Create,\"Process Create:\r\n" +
				"UtcTime: 2026-03-02 10:00:00.000\r\nImage: C:\\a.exe\r\nCommandLine: a.exe /b\r\nUser: PC\\li\"\r\n",
			map[string]string{"host.name": "", "process.executable": `C:\a.exe`, "process.command_line": "a.exe /b"},
		},
		"Japanese CSV": {
			"レベル,日付と時刻,ソース,イベント ID,タスクのカテゴリ\n",
			"詳細,2026/03/02 18:00:00,Microsoft-Windows-PowerShell,4104,実行,\"Scriptblock (3 個中 2 個目):\n" +
				"Get-Date\n\nGet-Item\n\nScriptBlock ID: 7\nパス: C:\\a.ps1\"\n",
			map[string]string{
				"winlog.channel": "Microsoft-Windows-PowerShell/Operational", "winlog.event_data.MessageNumber": "2",
				"powershell.file.script_block_text": "Get-Date\n\nGet-Item",
			},
		},
	} {
		events, faults, err := readTextLog(t, c.header+c.record+c.record)
		if len(events) != 2 || faults != (Faults{}) || err != nil {
			t.Fatalf("%s: got %d events, %+v, %v, want 2 events and no fault", name, len(events), faults, err)
		}
		for _, e := range events {
			if want := time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC); !e.When().Equal(want) {
				t.Errorf("%s: the time is %v, want %v", name, e.When(), want)
			}
			for field, want := range c.want {
				if got := e.TextOf(field); got != want {
					t.Errorf("%s: %s = %q, want %q in %s", name, field, got, want, e.AppendJSON(nil))
				}
			}
		}
	}
}

func TestFaultsOfTextExports(t *testing.T) {
	const row = "x,2026/03/02 18:00:00,Microsoft-Windows-Security-Auditing,4624,x,"
	events, faults, err := readTextLog(t, englishCSVHeader+"too,short\n"+row+"Logon Type: 3\n"+row+`"cut`)
	if len(events) != 1 || faults.DamagedRecords != 2 || err != nil {
		t.Errorf("got %d events, %+v, %v, want 1 event and 2 damaged records", len(events), faults, err)
	}
	events, _, err = readTextLog(t, englishCSVHeader+row+"ログオン タイプ: 3\n")
	if len(events) != 1 || !errors.Is(err, textlog.ErrLanguage) {
		t.Errorf("got %d events and %v, want 1 event and ErrLanguage", len(events), err)
	}
}

func TestTheSeparatorsOfAusearchAreNoFaults(t *testing.T) {
	events, faults, err := readTextLog(t, "----\ntime->Tue Nov 14 22:13:20 2023\ntype=CWD msg=audit(1700000000.123:7): cwd=\"/\"\n")
	if len(events) != 1 || faults != (Faults{}) || err != nil {
		t.Errorf("got %d events, %+v, %v, want 1 event and no fault", len(events), faults, err)
	}
}
