package activity

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/capture/event"
	"fengsui/capture/logs/auditcall"
)

// joinFileCall joins the made-up records of a call. Each item is the name and the nametype of a PATH record.
func joinFileCall(call string, items ...[2]string) (Activity, bool) {
	const stamp = "audit(1:1): "
	pending := pendingCalls{}
	pending.add(unix.AUDIT_SYSCALL, stamp+"arch=c000003e "+call+` pid=8 auid=1000 ses=4 exe="/bin/sh"`)
	pending.add(unix.AUDIT_CWD, stamp+`cwd="/srv"`)
	for i, item := range items {
		pending.add(unix.AUDIT_PATH, fmt.Sprintf("%sitem=%d name=%q nametype=%s", stamp, i, item[0], item[1]))
	}
	return pending.add(unix.AUDIT_PROCTITLE, stamp+"proctitle=73680078")
}

func TestWhichRenamesAreReported(t *testing.T) {
	for names, want := range map[[2]string]bool{
		{"a.docx", "a.docx.locked"}:   true,
		{"a.docx", "a.docx_x"}:        true,
		{"a.docx", "a.locked"}:        true,
		{"job", "/etc/cron.d/job"}:    true,
		{"job", "/etc/cron.d.old/a"}:  false,
		{"x.dpkg-new", "x"}:           false,
		{"x.conf.dpkg-new", "x.conf"}: false,
		{"a.docx", "b.docx"}:          false,
		{"a", "a.old/a"}:              false,
	} {
		_, got := joinFileCall("syscall=82 success=yes", [2]string{names[0], "DELETE"}, [2]string{names[1], "CREATE"})
		if got != want {
			t.Errorf("the rename %q is reported: %v, want %v", names, got, want)
		}
	}
}

func TestWhichWritesAreReported(t *testing.T) {
	for _, c := range []struct {
		call, name string
		want       bool
	}{
		{`success=yes a1=1 key="hosts-own"`, "../etc/passwd", true},
		{`success=yes a1=1 key="fengsui-file"`, "link", true},
		{`success=yes a1=1 key="hosts-own"`, "/etc/hosts", false},
		{`success=yes a1=0 key="hosts-own"`, "/etc/passwd", false},
		{`success=no a1=1 key="fengsui-file"`, "/etc/passwd", false},
	} {
		if _, got := joinFileCall("syscall=2 "+c.call, [2]string{c.name, "NORMAL"}); got != c.want {
			t.Errorf("opening %s with %s is reported: %v, want %v", c.name, c.call, got, c.want)
		}
	}
}

func checkFields(t *testing.T, a Activity, want map[string]string) {
	t.Helper()
	var e event.Event
	a.Event(&e, time.Now())
	for name, value := range want {
		if got := e.TextOf(name); got != value {
			t.Errorf("%s = %q, want %q", name, got, value)
		}
	}
}

func TestEventOfARename(t *testing.T) {
	a, _ := joinFileCall("syscall=82 success=yes", [2]string{"a", "DELETE"}, [2]string{"a.locked", "CREATE"})
	checkFields(t, a, map[string]string{
		"event.category": "file", "event.action": "file-renamed", "file.path": "/srv/a.locked",
		"fengsui.file.previous_path": "/srv/a", "process.command_line": "sh x", "auid": "1000", "ses": "4",
	})
}

func TestEventOfAStartTakesItsSessionFromProc(t *testing.T) {
	// A kernel without audit has neither file, and then the fields are absent.
	loginUID, _ := os.ReadFile("/proc/self/loginuid")
	session, _ := os.ReadFile("/proc/self/sessionid")
	var accounts AccountNames
	a := Activity{PID: uint32(os.Getpid()), Args: []string{"sh", "a b"}, UserName: accounts.Lookup(0, time.Now())}
	checkFields(t, a, map[string]string{
		"process.args": "sh,a b", "user.name": "root", "auid": string(loginUID), "ses": string(session),
	})
}

func TestAccountNamesExpire(t *testing.T) {
	now := time.Now()
	accounts := AccountNames{names: map[uint32]string{0: "former"}, expires: now}
	if got := accounts.Lookup(0, now); got != "former" {
		t.Errorf("Lookup(0) = %q, want the cached name", got)
	}
	if got := accounts.Lookup(0, now.Add(time.Second)); got != "root" {
		t.Errorf("a later Lookup(0) = %q, want root", got)
	}
}

func TestAFloodOfRenamesHidesNoCronJob(t *testing.T) {
	var source auditSource
	limits, now := newFileLimits(), time.Now()
	rename := Activity{File: auditcall.FileChange{Action: auditcall.FileRenamed, Path: "/a.b", PreviousPath: "/a"}}
	for range maxFileChangesInBurst + 7 {
		source.admit(rename, limits, now)
	}
	if got := source.Lost(); got != 7 {
		t.Errorf("Lost() = %d, want 7", got)
	}
	job := Activity{File: auditcall.FileChange{Action: auditcall.FileWritten, Path: "/etc/cron.d/job"}}
	if !source.admit(job, limits, now) || !source.admit(rename, limits, now.Add(time.Second)) {
		t.Error("a write during the flood or a rename after it is dropped, want both reported")
	}
}

func TestARelativeNameIsFoundByItsInode(t *testing.T) {
	place := t.TempDir()
	want := filepath.Join(place, "job")
	var status unix.Stat_t
	if err := os.WriteFile(want, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := unix.Stat(want, &status); err != nil {
		t.Fatal(err)
	}
	if got := findInPlaces([]string{place}, "job", status.Ino); got != want {
		t.Errorf("findInPlaces = %q, want %q", got, want)
	}
	if got := findInPlaces([]string{place}, "job", status.Ino+1); got != "job" {
		t.Errorf("findInPlaces with another inode = %q, want the name unchanged", got)
	}
}

func TestRulesNameOnlyTheRenamesOfTheirProcessor(t *testing.T) {
	for arch, want := range map[string]int{"amd64": 6, "arm64": 2, "loong64": 1} {
		if got := strings.Count(Rules(arch), "-S rename"); got != want {
			t.Errorf("Rules(%s) has %d rules for renames, want %d", arch, got, want)
		}
	}
}
