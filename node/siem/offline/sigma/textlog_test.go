package sigma

import (
	"errors"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/capture/event"
	"fengsui/capture/windows/textlog"
	"fengsui/internal/examined"
	"fengsui/node/siem/offline/logreader"
)

func readTextLog(t *testing.T, text string) ([]*event.Event, examined.Account, error) {
	t.Helper()
	r, err := logreader.NewStreamReader()
	if err != nil {
		t.Fatal(err)
	}
	var events []*event.Event
	keep := func(e *event.Event) { events = append(events, e.Clone()) }
	account, err := r.ReadLog("export", strings.NewReader(text), logreader.Clock{}, keep)
	return events, account, err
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
		"wevtutil's local time with a Z": {
			"", "Event[0]\n  Log Name: Security\n  Source: Microsoft-Windows-Security-Auditing\n  Date: 2026-03-02T18:00:00.0000000Z\n" +
				"  Event ID: 4688\n  Computer: pc1\n  Description: \nA new process has been created.\n\tNew Process Name:\tC:\\a.exe\n\n",
			map[string]string{"process.name": "a.exe"},
		},
		"Wazuh, which has got it later": {
			"", `{"timestamp":"2026-03-02T21:30:05.120+0800","agent":{"name":"pc1"},"data":{"win":{"system":{"eventID":"4688",` +
				`"providerName":"Microsoft-Windows-Security-Auditing","systemTime":"2026-03-02T10:00:00Z","channel":"Security"},` +
				`"eventdata":{"commandLine":"a.exe b"}}}}` + "\n",
			map[string]string{"process.command_line": "a.exe b"},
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
		events, account, err := readTextLog(t, c.header+c.record+c.record)
		if len(events) != 2 || account.CountGaps() > 0 || err != nil {
			t.Fatalf("%s: got %d events, %+v, %v, want 2 events and no fault", name, len(events), account, err)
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
	events, account, err := readTextLog(t, englishCSVHeader+"too,short\nTotal,,,4624,,\n"+row+"Logon Type: 3\n"+row+`"cut`)
	if len(events) != 1 || account.Damaged != 3 || err != nil {
		t.Errorf("got %d events, %+v, %v, want 1 event and 3 damaged records", len(events), account, err)
	}
	events, _, err = readTextLog(t, englishCSVHeader+row+"ログオン タイプ: 3\n")
	if len(events) != 1 || !errors.Is(err, textlog.ErrLanguage) {
		t.Errorf("got %d events and %v, want 1 event and ErrLanguage", len(events), err)
	}
}

func TestTheSeparatorsOfAusearchAreNoFaults(t *testing.T) {
	events, account, err := readTextLog(t, "----\ntime->Tue Nov 14 22:13:20 2023\ntype=CWD msg=audit(1700000000.123:7): cwd=\"/\"\n")
	if len(events) != 1 || account.CountGaps() > 0 || err != nil {
		t.Errorf("got %d events, %+v, %v, want 1 event and no fault", len(events), account, err)
	}
}

func TestOtherFormsOfCSV(t *testing.T) {
	const (
		source  = "Microsoft-Windows-Security-Auditing"
		english = "\"New Process Name:\tC:\\a.exe\n\tProcess Command Line:\ta.exe 中文\"\r\n"
		chinese = "\"新进程名称:\tC:\\a.exe\n\t进程命令行:\ta.exe 中文\"\r\n"
		header  = "级别,日期和时间,来源,事件 ID,任务类别\r\n"
	)
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(header + "信息,2026/3/22 星期日 下午 6:00:00," + source + ",4688,进程创建," + chinese)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"GBK":   gbk,
		"Excel": "安全日志,,,,,\r\n级别,日期和时间,来源,事件 ID,任务类别,\r\n,,,,,\r\n信息,2026/3/22 18:00," + source + ",4688,进程创建," + chinese,
		"tabs, day first": "Keywords\tDate and Time\tSource\tEvent ID\tTask Category\r\n" +
			"Audit Success\t22/03/2026 18:00:00\tMicrosoft Windows security auditing.\t4688\tProcess Creation\t" + english,
		"PowerShell": "#TYPE System.Diagnostics.Eventing.Reader.EventLogRecord\r\n" +
			`"Id","ProviderName","LogName","MachineName","TimeCreated","Message"` + "\r\n" +
			`"4688","` + source + `","Security","pc1","3/22/2026 6:00:00 PM",` + english,
	} {
		events, account, err := readTextLog(t, text)
		if len(events) != 1 || account.CountGaps() > 0 || err != nil {
			t.Fatalf("%s: got %d events, %+v, %v, want 1 event and no fault", name, len(events), account, err)
		}
		e := events[0]
		isRight := e.Text(event.ProcessCommandLine) == "a.exe 中文" && e.Text(event.WinlogChannel) == "Security"
		if !isRight || !e.When().Equal(time.Date(2026, 3, 22, 10, 0, 0, 0, time.UTC)) {
			t.Errorf("%s: got %s, want the command, the channel and the time", name, e.AppendJSON(nil))
		}
	}
	_, _, err = readTextLog(t, englishCSVHeader+"x,02/03/2026 18:00:00,"+source+",4688,x,"+english)
	if err == nil || !strings.Contains(err.Error(), "02/03/2026") {
		t.Errorf("got %v, want an error that quotes the ambiguous date", err)
	}
}

func TestDatabaseLogsGiveWholeStatements(t *testing.T) {
	const banner = "/usr/sbin/mysqld, Version: 8.0.36 (MySQL Community Server - GPL). started with:\n" +
		"Tcp port: 3306  Unix socket: /run/mysqld/mysqld.sock\nTime                 Id Command    Argument\n"
	for name, text := range map[string]string{
		"PostgreSQL": "2026-03-02 10:00:00.000 CST [7] li@oa LOG:  statement: SELECT a\n\t  FROM t;\n" +
			"2026-03-02 10:00:00.000 CST [7] li@oa HINT:  Try again.\n",
		"PostgreSQL in Chinese": "2026-03-02 10:00:00.000 CST [7] 日志:  语句: SELECT a\n\tFROM t;\n",
		"PostgreSQL's CSV": `2026-03-02 10:00:00.000 CST,"li","oa",7,"10.0.0.1:4711",1.1,1,"idle",2026-03-02 10:00:00 CST,3/1,0,` +
			"LOG,00000,\"statement: SELECT a\nFROM t;\",,,,,,,,,\"psql\"\n",
		"MySQL 8": banner + "2026-03-02T02:00:00.000000Z\t   12 Query\tSELECT a\nFROM t;\n" +
			"2026-03-02T02:00:00.000000Z\t   12 Quit\t\n",
		"MariaDB": "Time\t\t    Id Command\tArgument\n" +
			"260302 10:00:00\t    12 Query\tSELECT a\nFROM t;\n\t\t    12 Query\tCOMMIT\n\t\t    12 Quit\t\n",
		"MySQL's slow log": banner + "# Time: 2026-03-02T02:00:00.000000Z\n# User@Host: li[li] @  [10.0.0.1]  Id:    12\n" +
			"# Query_time: 2.0  Lock_time: 0.0\nSET timestamp=1772416800;\nSELECT a\nFROM t;\n",
	} {
		events, account, err := readTextLog(t, text)
		if len(events) == 0 || account.CountGaps() > 0 || err != nil {
			t.Errorf("%s: got %d events, %+v, %v, want events and no fault", name, len(events), account, err)
			continue
		}
		e := events[0]
		if e.TextOf("fengsui.db.statement") != "SELECT a FROM t;" || !e.When().Equal(time.Unix(1772416800, 0)) {
			t.Errorf("%s: got %s, want the whole statement and its time", name, e.AppendJSON(nil))
		}
	}
}
