package process

import (
	"fmt"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// newEvent returns an event of a Windows host. data holds pairs of the form name=value, with "¦" between them.
func newEvent(host, channel string, id uint64, second int, data string) *event.Event {
	e := &event.Event{Head: event.Head{Class: event.ClassLog, Time: int64(time.Duration(1e9+second) * time.Second)}}
	e.Str(event.WinlogComputerName, host)
	e.Str(event.WinlogChannel, channel)
	e.Uint(event.WinlogEventID, id)
	for pair := range strings.SplitSeq(data, "¦") {
		name, value, _ := strings.Cut(pair, "=")
		windows.Data(e, name, value)
	}
	return e
}

// start observes the start of a program on pc1, in an event that does not name the parent's program.
func (t *Tracker) start(second, pid, parent int, name string) *event.Event {
	data := fmt.Sprintf(`Image=C:\Windows\%s.exe¦ProcessId=%d¦ParentProcessId=%d`, name, pid, parent)
	e := newEvent("pc1", "Microsoft-Windows-Sysmon/Operational", 1, second, data)
	t.Observe(e)
	return e
}

func sharesChain(a, b *event.Event) bool {
	return slices.ContainsFunc(strings.Split(a.Text(event.Chain), ","), func(id string) bool {
		return id != "" && slices.Contains(strings.Split(b.Text(event.Chain), ","), id)
	})
}

func TestDescendantsGetTheirOriginAndChain(t *testing.T) {
	var tracker Tracker
	tracker.start(0, 50, 5, "services")
	server := tracker.start(1, 100, 50, "w3wp")
	other := tracker.start(1, 110, 50, "spoolsv")
	tracker.start(2, 200, 100, "cmd")
	e := tracker.start(3, 300, 200, "whoami")
	if e.Text(event.ProcessOrigin) != "web_server" || e.Text(event.ProcessAncestors) != "cmd,w3wp,services" ||
		e.Text(event.HostRole) != "web_server" || e.Text(event.ProcessParentExecutable) != `C:\Windows\cmd.exe` {
		t.Errorf("the event is %s", e.AppendJSON(nil))
	}
	if !sharesChain(e, server) || sharesChain(e, other) {
		t.Errorf("the chains are %s, %s and %s", e.Text(event.Chain), server.Text(event.Chain), other.Text(event.Chain))
	}
}

func TestAParentIsNeverGuessed(t *testing.T) {
	var tracker Tracker
	if e := tracker.start(0, 300, 200, "whoami"); e.Text(event.ProcessOrigin)+e.Text(event.ProcessAncestors) != "" {
		t.Errorf("an unknown parent gives %s", e.AppendJSON(nil))
	}
	tracker.start(100, 100, 50, "w3wp")
	if e := tracker.start(10, 310, 100, "whoami"); e.Text(event.ProcessOrigin) != "" {
		t.Errorf("a late event takes a later process for its parent: %s", e.AppendJSON(nil))
	}
	tracker.start(200, 100, 50, "notepad")
	if e := tracker.start(201, 320, 100, "whoami"); e.Text(event.ProcessOrigin) != "" {
		t.Errorf("a reused ID keeps its origin: %s", e.AppendJSON(nil))
	}
	tracker.start(300, 400, 50, "w3wp")
	e := newEvent("pc2", "Microsoft-Windows-Sysmon/Operational", 1, 301, `Image=C:\a.exe¦ProcessId=7¦ParentProcessId=400`)
	if tracker.Observe(e); e.Text(event.ProcessOrigin) != "" {
		t.Errorf("the parent is taken from another host: %s", e.AppendJSON(nil))
	}
}

func TestASessionLinksItsEventsAndNamesItsSource(t *testing.T) {
	var tracker Tracker
	logon := newEvent("pc1", "Security", 4624, 0, "TargetLogonId=0x5A1¦LogonType=10")
	logon.Str(event.UserName, "li")
	logon.Addr(event.SourceIP, netip.MustParseAddr("10.0.0.7"))
	task := newEvent("pc1", "Security", 4698, 5, "SubjectLogonId=0x5a1")
	system := newEvent("pc1", "Security", 4698, 6, "SubjectLogonId=0x3e7")
	for _, e := range []*event.Event{logon, task, system} {
		tracker.Observe(e)
	}
	if task.Text(event.SessionKind) != "remote_desktop" || task.Text(event.SessionSource) != "10.0.0.7" || !sharesChain(task, logon) {
		t.Errorf("the event is %s", task.AppendJSON(nil))
	}
	if system.Find(event.Chain) != nil {
		t.Errorf("the session that all services share is a chain: %s", system.AppendJSON(nil))
	}
}

func TestASenderCannotSupplyTheContext(t *testing.T) {
	var tracker Tracker
	e := newEvent("pc1", "Security", 4698, 0, "TaskName=a")
	e.Str(event.ProcessOrigin, "installer")
	e.Strs(event.Chain, []string{"forged"})
	if tracker.Observe(e); e.Find(event.ProcessOrigin) != nil || e.Find(event.Chain) != nil {
		t.Errorf("the event keeps its own context: %s", e.AppendJSON(nil))
	}
}

// BenchmarkTablesOfManyHosts fills every table for 10 000 hosts, with paths of the greatest length that is kept.
func BenchmarkTablesOfManyHosts(b *testing.B) {
	const hosts, eventsPerHost, sysmon = 10_000, 60, "Microsoft-Windows-Sysmon/Operational"
	folder := `C:\Users\li\` + strings.Repeat("a", maxPathBytes)
	script := "function A {'" + strings.Repeat("a", 5000)
	for b.Loop() {
		tracker := &Tracker{}
		for n := range hosts * eventsPerHost {
			host, i := fmt.Sprint("pc", n%hosts), n/hosts+1000
			process := fmt.Sprintf(`Image=%s%d.exe¦ProcessId=%d¦ProcessGuid={%d}`, folder, i, i, n+1)
			tracker.Observe(newEvent(host, sysmon, 1, i, fmt.Sprintf("%s¦ParentProcessId=%d¦LogonId=0x%x", process, i-1, i)))
			tracker.Observe(newEvent(host, sysmon, 11, i, fmt.Sprintf(`%s¦TargetFilename=C:\Users\li\%d.exe`, process, i)))
			if n < hosts {
				data := "MessageNumber=1¦MessageTotal=2¦ScriptBlockId=a¦ScriptBlockText=" + script
				tracker.Observe(newEvent(host, "Microsoft-Windows-PowerShell/Operational", 4104, i, data))
			}
		}
		runtime.GC()
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		b.ReportMetric(float64(memory.HeapAlloc)/1e6, "MB")
		runtime.KeepAlive(tracker)
	}
}

func TestOnlyRecentProcessesCountAsLost(t *testing.T) {
	for secondsApart, wantLoss := range map[int]bool{1: true, 3600: false} {
		tracker := Tracker{MaxProcesses: 10 * shardCount}
		for i := range 100 {
			tracker.start(i*secondsApart, 1000+i, 50, "cmd")
		}
		held, lost := tracker.Usage()
		if held != 10 || (lost > 0) != wantLoss {
			t.Errorf("%d s apart: got %d processes and %d lost, want 10 and a loss: %t", secondsApart, held, lost, wantLoss)
		}
	}
}

func TestAWindowsProcessEndsWithItsExitOrABoot(t *testing.T) {
	const sysmon = "Microsoft-Windows-Sysmon/Operational"
	const wininit = `Image=C:\Windows\System32\wininit.exe¦ProcessId=9¦ParentProcessId=8¦ParentImage=`
	for _, c := range []struct {
		channel    string
		id         uint64
		data, want string
	}{
		{"Security", 4608, "a=b", ""},
		{"Security", 4689, "ProcessId=0x64", ""},
		{sysmon, 5, "ProcessId=100", ""},
		{sysmon, 1, wininit + `C:\Windows\System32\smss.exe`, ""},
		{sysmon, 1, wininit + `C:\Users\Public\smss.exe`, "web_server"},
		{"Application", 4608, "a=b", "web_server"},
		{sysmon, 5, "ProcessId=104", "web_server"},
	} {
		var tracker Tracker
		tracker.start(0, 100, 50, "w3wp")
		tracker.Observe(newEvent("pc1", c.channel, c.id, 10, c.data))
		if got := tracker.start(60, 200, 100, "cmd").Text(event.ProcessOrigin); got != c.want {
			t.Errorf("after %s %d %s: got the origin %q, want %q", c.channel, c.id, c.data, got, c.want)
		}
	}
}

func TestAnUnnamedWindowsParentIsJudgedByTheSession(t *testing.T) {
	for data, want := range map[string]string{
		`ParentProcessId=100¦User=GOV\li¦LogonId=0x5a1¦TerminalSessionId=2`:  "",
		`ParentProcessId=100¦User=GOV\web¦LogonId=0x5a1¦TerminalSessionId=0`: "web_server",
		`ParentProcessId=104¦User=IIS APPPOOL\portal`:                        "web_server",
	} {
		var tracker Tracker
		tracker.start(0, 100, 50, "w3wp")
		e := newEvent("pc1", "Microsoft-Windows-Sysmon/Operational", 1, 60, `Image=C:\Windows\cmd.exe¦ProcessId=200¦`+data)
		tracker.Observe(e)
		if got := e.Text(event.ProcessOrigin); got != want {
			t.Errorf("%s: got the origin %q, want %q", data, got, want)
		}
	}
}
