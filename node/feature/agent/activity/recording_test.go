package activity

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/capture/logs/auditcall"
)

const guestAuditLog = "/var/log/audit/audit.log"

// guestPrograms are copied from this machine to the guest, for the scripts in testdata.
var guestPrograms = []string{
	"bash", "cat", "chmod", "chown", "cp", "dash", "env", "grep", "gzip", "id", "ln", "mkdir", "mv", "perl", "sed", "seq",
	"tar", "tee", "true",
}

// standIn is a harmless program with the name of a real one. It reads its script in testdata from standard input.
type standIn struct {
	program, script string
	uid             uint32
}

func (s standIn) run(t *testing.T) {
	script, err := os.Open("/testdata/" + s.script)
	if err != nil {
		t.Fatal(err)
	}
	defer script.Close()
	child := exec.CommandContext(t.Context(), s.program)
	child.Stdin = script
	child.Env = []string{"PATH=/usr/bin:/usr/sbin"}
	child.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: s.uid, Gid: s.uid}}
	if out, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", s.script, err, out)
	}
}

// checkFiles runs in the guest. It plays three scenes beside the real auditd, and prints the log of each.
func checkFiles(t *testing.T, heard <-chan Activity) {
	standIn{program: "/bin/sh", script: "prepare.sh"}.run(t)
	startAuditd(t)
	// The guest lacks /etc/rc.d and other folders, so the rules for renames load only if errors are skipped.
	loadRules(t, Rules(runtime.GOARCH))
	play(t, heard, "")

	files := play(t, heard, "ordinary-day", standIn{program: "/usr/sbin/cron", script: "cron.pl"},
		standIn{program: "/usr/sbin/sshd", script: "sshd.pl"}, standIn{"/usr/sbin/apache2", "web-ordinary.pl", 33})
	if edit := findChange(t, files, auditcall.FileRenamed, "/etc/cron.d/backup"); edit.LoginUID != "1000" {
		t.Errorf("the administrator's edit is reported as %+v, want the login of user 1000", edit)
	}
	if slices.ContainsFunc(files, func(a Activity) bool { return a.File.Path == "/usr/bin/report" }) {
		t.Error("a package manager's rename is reported, want it left out")
	}

	files = play(t, heard, "web-intrusion", standIn{"/usr/sbin/apache2", "web-intrusion.pl", 33})
	job := findChange(t, files, auditcall.FileWritten, "/etc/cron.d/update")
	if job.UID != 33 || job.EffectiveUID != "0" || job.LoginUID != auditcall.Unset {
		t.Errorf("the new cron job is reported as %+v, want user 33 as root without a login", job)
	}

	files = play(t, heard, "mass-renaming", standIn{"/usr/local/bin/renamer", "renamer.pl", 1000})
	for number := 1; number <= 60; number++ {
		name := fmt.Sprintf("/srv/share/report-%d.docx", number)
		if got := findChange(t, files, auditcall.FileRenamed, name+".locked"); got.File.PreviousPath != name {
			t.Errorf("the previous path is %q, want %q", got.File.PreviousPath, name)
		}
	}

	files = play(t, heard, "", standIn{program: "/bin/sh", script: "move.sh"})
	findChange(t, files, auditcall.FileRenamed, "/etc/cron.d/moved")
}

func findChange(t *testing.T, files []Activity, action, name string) Activity {
	t.Helper()
	at := slices.IndexFunc(files, func(a Activity) bool { return a.File.Action == action && a.File.Path == name })
	if at < 0 {
		t.Fatalf("got %+v, want %s for %s", files, action, name)
	}
	return files[at]
}

func startAuditd(t *testing.T) {
	auditd := exec.CommandContext(t.Context(), "/bin/auditd", "-n")
	auditd.Stderr = os.Stderr
	if err := auditd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = auditd.Wait() }) // the end of the test has killed it
	// The first record from the kernel shows that auditd has registered.
	awaitAuditLog(t, 0, regexp.MustCompile(`type=(SYSCALL|CONFIG_CHANGE)`))
}

// play records a scene, and returns the changes of files that the source reports.
func play(t *testing.T, heard <-chan Activity, name string, standIns ...standIn) []Activity {
	_, markerPID := recordScene(t, name, standIns...)
	var files []Activity
	awaitActivity(t, heard, func(a Activity) bool {
		if a.File.Action != "" {
			files = append(files, a)
		}
		return int(a.PID) == markerPID
	})
	return files
}

// recordScene runs the stand-ins, and returns auditd's records. If the scene has a name, it also prints them for
// saveRecordings.
func recordScene(t *testing.T, name string, standIns ...standIn) (records []byte, markerPID int) {
	before, err := os.ReadFile(guestAuditLog)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range standIns {
		s.run(t)
	}
	// The start of one more process marks the end of the scene, for the source and in the log.
	marker := exec.CommandContext(t.Context(), "/bin/true")
	if err := marker.Run(); err != nil {
		t.Fatal(err)
	}
	markerRecords := fmt.Sprintf(`type=SYSCALL .* pid=%d (?s:.*)type=PROCTITLE .*\n`, marker.Process.Pid)
	records = awaitAuditLog(t, len(before), regexp.MustCompile(markerRecords))
	if name != "" {
		printRecording(t, name, records)
	}
	return records, marker.Process.Pid
}

// awaitAuditLog waits until auditd has written something that matches end, and returns the log from offset up to there.
func awaitAuditLog(t *testing.T, offset int, end *regexp.Regexp) []byte {
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	changes := os.NewFile(uintptr(fd), "inotify")
	defer changes.Close()
	if _, err := unix.InotifyAddWatch(fd, filepath.Dir(guestAuditLog), unix.IN_MODIFY); err != nil {
		t.Fatal(err)
	}
	if err := changes.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	for {
		log, _ := os.ReadFile(guestAuditLog) // auditd may not have created it yet
		log = log[min(offset, len(log)):]
		if match := end.FindIndex(log); match != nil {
			return log[:match[0]]
		}
		if _, err := changes.Read(make([]byte, 4096)); err != nil {
			t.Fatalf("auditd has not written %s: %v\n%s", end, err, log)
		}
	}
}

// printRecording packs a log into one line, because the console is the guest's only way out.
func printRecording(t *testing.T, name string, log []byte) {
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	if _, err := packer.Write(log); err != nil {
		t.Fatal(err)
	}
	if err := packer.Close(); err != nil {
		t.Fatal(err)
	}
	t.Logf("recording %s %s", name, base64.StdEncoding.EncodeToString(packed.Bytes()))
}

// saveRecordings writes the logs that the guest has printed to a folder.
func saveRecordings(t *testing.T, console []byte, folder string) {
	if err := os.MkdirAll(folder, 0o750); err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`recording ([a-z-]+) (\S+)`).FindAllSubmatch(console, -1) {
		unpacker, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(match[2])))
		if err != nil {
			t.Fatal(err)
		}
		log, err := io.ReadAll(unpacker)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(folder, string(match[1])+".log"), log, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
