package logread

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// joinedEvents reads lines to their end, and returns the events that have a Sigma category.
func joinedEvents(t *testing.T, lines []string) []*event.Event {
	t.Helper()
	memory, from, now := &Memory{}, &logs.Sender{Zone: time.UTC}, time.Now()
	r := New(builtin(t), memory)
	var e event.Event
	var joined []*event.Event
	keep := func(*logs.Sender) {
		if e.Find(event.LogsourceCategory) != nil {
			joined = append(joined, e.Clone())
		}
	}
	for _, line := range lines {
		r.Line(from, []byte(line), now, &e)
		keep(from)
	}
	r.Flush(now, now, &e, keep)
	return joined
}

func checkJoinedEvent(t *testing.T, lines []string, want map[string]string) {
	t.Helper()
	joined := joinedEvents(t, lines)
	if len(joined) != 1 {
		t.Fatalf("got %d joined events, want 1, from\n%s", len(joined), strings.Join(lines, "\n"))
	}
	for name, value := range want {
		if got := joined[0].TextOf(name); got != value {
			t.Errorf("%s = %q, want %q in %s", name, got, value, joined[0].AppendJSON(nil))
		}
	}
}

// withAuditID turns records of the form "TYPE pairs" into lines of audit.log.
func withAuditID(records ...string) []string {
	var lines []string
	for _, record := range records {
		kind, pairs, _ := strings.Cut(record, " ")
		lines = append(lines, fmt.Sprintf("type=%s msg=audit(1700000000.123:7): %s", kind, pairs))
	}
	return lines
}

// inEveryOrder checks the lines of one event, of which PROCTITLE is the last, in the orders that logs have.
func inEveryOrder(t *testing.T, lines []string, want map[string]string) {
	last := len(lines) - 1
	reversed := slices.Clone(lines)
	slices.Reverse(reversed)
	t.Run("kernel", func(t *testing.T) { checkJoinedEvent(t, lines, want) })
	t.Run("ausearch", func(t *testing.T) { checkJoinedEvent(t, reversed, want) })
	t.Run("title first", func(t *testing.T) { checkJoinedEvent(t, slices.Concat(lines[last:], lines[:last]), want) })
	t.Run("no title", func(t *testing.T) {
		if want["fengsui.logsource.category"] == "file_event" {
			want["process.command_line"] = ""
		}
		checkJoinedEvent(t, lines[:last], want)
	})
}

const auditProcess = ` ppid=7 pid=8 auid=1000 uid=33 gid=33 euid=0 tty=pts0 ses=4 comm="mv" exe="/usr/bin/mv" key="k"`

func TestAuditProcessStartHasItsSession(t *testing.T) {
	for names, user := range map[string]string{
		"": "",
		"\x1dARCH=x86_64 SYSCALL=execve AUID=\"li\" UID=\"www-data\"":    "www-data",
		"\x1dARCH=x86_64 SYSCALL=execve AUID=\"li\" UID=\"unknown(33)\"": "",
		"\x1dAUID=\"li\"": "",
	} {
		inEveryOrder(t, withAuditID(
			"SYSCALL arch=c000003e syscall=59 success=yes items=2"+auditProcess+names,
			`EXECVE argc=3 a0="mv" a1_len=6 a1[0]=6120`, `EXECVE a1[1]=62 a2="cafe"`, `CWD cwd="/srv"`,
			`PATH item=0 name="/usr/bin/mv" nametype=NORMAL`, `PATH item=1 name="/lib/ld.so" nametype=NORMAL`,
			"PROCTITLE proctitle=6D760061",
		), map[string]string{
			"fengsui.logsource.category": "process_creation", "process.command_line": "mv a b cafe",
			"process.args": "mv,a b,cafe", "process.parent.pid": "7", "process.working_directory": "/srv",
			"file.name": "mv", "auid": "1000", "ses": "4", "euid": "0", "tty": "pts0", "user.id": "33", "user.name": user,
		})
	}
}

func TestAuditRenameIsAFileEvent(t *testing.T) {
	inEveryOrder(t, withAuditID(
		"SYSCALL arch=c000003e syscall=82 success=yes items=5"+auditProcess, `CWD cwd="/srv"`,
		`PATH item=0 name="/srv" nametype=PARENT`, `PATH item=1 name="/srv" nametype=PARENT`,
		`PATH item=2 name=612062 nametype=DELETE`, `PATH item=3 name="c.txt" nametype=DELETE`,
		`PATH item=4 name="c.txt" nametype=CREATE`, "PROCTITLE proctitle=6D760061",
	), map[string]string{
		"fengsui.logsource.category": "file_event", "fengsui.logsource.product": "linux", "event.category": "file",
		"event.action": "file-renamed", "file.path": "/srv/c.txt", "file.extension": "txt",
		"fengsui.file.previous_path": "/srv/a b", "process.command_line": "mv a", "process.executable": "/usr/bin/mv",
		"process.pid": "8", "auid": "1000", "ses": "4", "euid": "0", "tty": "pts0",
	})
}

func TestInterpretedAuditRecordsAreJoined(t *testing.T) {
	const id = " msg=audit(11/14/2023 22:13:20.123:7) : "
	const process = " ppid=7 pid=8 auid=unset uid=www-data euid=root tty=(none) ses=unset comm=sh exe=/usr/bin/dash key=k "
	want := map[string]string{
		"process.command_line": "sh -c echo a=b cafe", "user.name": "www-data", "user.id": "", "euid": "0",
		"auid": "4294967295", "ses": "4294967295", "process.executable": "/usr/bin/dash",
	}
	start := []string{
		"----",
		"type=PROCTITLE" + id + "proctitle=sh -c echo a=b cafe ",
		"type=EXECVE" + id + "argc=3 a0=sh a1=-c a2=echo a=b cafe ",
		"type=SYSCALL" + id + "arch=x86_64 syscall=execve success=yes exit=0 items=0" + process,
	}
	checkJoinedEvent(t, start, want)
	if got := joinedEvents(t, start)[0].When(); !got.Equal(time.UnixMilli(1700000000123)) {
		t.Errorf("the time is %v, want 2023-11-14 22:13:20.123", got)
	}
	want["event.action"], want["file.path"] = "file-written", "/srv/my files/a b"
	checkJoinedEvent(t, []string{
		start[1],
		"type=PATH" + id + "item=0 name=a b inode=5 dev=08:01 mode=file,644 nametype=NORMAL ",
		"type=CWD" + id + "cwd=/srv/my files ",
		"type=SYSCALL" + id + "arch=x86_64 syscall=openat success=yes a0=AT_FDCWD a2=O_WRONLY|O_APPEND items=1" + process,
	}, want)
}

func TestOtherAuditCallsAreNotJoined(t *testing.T) {
	for _, call := range []string{"syscall=257 success=no a2=241", "syscall=257 success=yes a2=0", "syscall=59 success=no"} {
		lines := withAuditID("SYSCALL arch=c000003e "+call+" items=1"+auditProcess,
			`PATH item=0 name="/etc/shadow" nametype=NORMAL`, "PROCTITLE proctitle=6D760061")
		for _, lines := range [][]string{lines, lines[:2], lines[2:]} {
			if joined := joinedEvents(t, lines); len(joined) > 0 {
				t.Errorf("%s gives %s, want no joined event", call, joined[0].AppendJSON(nil))
			}
		}
	}
}

func TestAuomsRecordIsAProcessStart(t *testing.T) {
	const record = `type=AUOMS_EXECVE audit(1700000000.123:7): SchemaVersion="1" node=web01 arch=x86_64 syscall=execve ` +
		`success=yes ppid=7 pid=8 audit_user=unset auid=4294967295 user=tomcat uid=1001 euid=1001 tty=(none) ses="-1" ` +
		`comm="sh" exe="/bin/sh" argc=3 cmdline="sh -c "echo a"" redactors= containerid=`
	want := map[string]string{
		"fengsui.logsource.category": "process_creation", "process.command_line": `sh -c "echo a"`,
		"process.executable": "/bin/sh", "process.pid": "8", "process.parent.pid": "7", "user.name": "tomcat",
		"user.id": "1001", "auid": "4294967295", "ses": "4294967295",
	}
	checkJoinedEvent(t, []string{record}, want)
	want["host.name"] = "web01"
	checkJoinedEvent(t, []string{fmt.Sprintf(`{"Computer":"web01","HostName":"web01","SyslogMessage":%q}`, record)}, want)
	if joined := joinedEvents(t, []string{strings.Replace(record, "success=yes", "success=no", 1)}); len(joined) > 0 {
		t.Errorf("a failed call gives %s, want no process start", joined[0].AppendJSON(nil))
	}
}

func TestAuditProcessStartWithoutArguments(t *testing.T) {
	const call = "SYSCALL arch=c000003e syscall=59 success=yes items=0" + auditProcess
	for _, execve := range []string{`EXECVE argc=1 a0=""`, "EXECVE argc=0"} {
		inEveryOrder(t, withAuditID(call, execve, `PROCTITLE proctitle="su"`), map[string]string{"process.command_line": "/usr/bin/mv"})
	}
	checkJoinedEvent(t, withAuditID(call, "PROCTITLE proctitle=6D760061"), map[string]string{
		"process.command_line": "mv a", "process.pid": "8",
	})
}
