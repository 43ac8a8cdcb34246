package activity

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"fengsui/internal/guest"
	"fengsui/internal/testenv"
)

// originScene is a script in testdata/origins, and a text that auditd must log for it.
type originScene struct{ name, want string }

// These tests record the situations in which the origin of a process is hard to tell. Package filecheck judges the
// recordings.
func TestOriginsInAGuest(t *testing.T) {
	recordOnEachRelease(t, []originScene{
		{"php-by-hand", `exe="/tmp/a"`},
		{"raw-account", " auid=0 uid=1001 "},
		{"container", " auid=4294967295 uid=82 "},
		{"jar-by-hand", `exe="/tmp/a"`},
		{"pipe-typed", " tty=tty1 "},
		{"pipe-in-script", `exe="/usr/bin/wget"`},
		{"administration", `exe="/usr/bin/uname"`},
		{"reused-id", " ppid=5000 "},
		{"before-reboot", " pid=7000 "},
	})
}

func TestSecondBootInAGuest(t *testing.T) {
	recordOnEachRelease(t, []originScene{{"after-reboot", " ppid=7000 "}})
}

// recordOnEachRelease plays the scenes on Debian 12 and 13. If AUDIT_RECORDINGS names a folder, it saves the logs there.
func recordOnEachRelease(t *testing.T, scenes []originScene) {
	if guest.IsInside() {
		playOriginScenes(t, scenes)
		return
	}
	if os.Getenv("AUDIT_GUEST") == "" || runtime.GOARCH != "amd64" {
		t.Skip("boots a virtual machine on x86-64 (make e2e NAME=audit)")
	}
	for _, release := range []string{"bookworm", "trixie"} {
		out := guest.Run(t, guest.Machine{
			Unpacked: testenv.Unpacked(t, "guest-"+release),
			Programs: []string{
				"auditctl", "auditd", "bash", "cat", "cgi-fcgi", "chmod", "cp", "dash", "id", "ln", "mkdir", "mkfifo",
				"nohup", "perl", "php-fpm", "setpriv", "true", "uname", "unshare", "whoami",
			},
			Files: listGuestScripts(t, "testdata/origins"),
		})
		if folder := os.Getenv("AUDIT_RECORDINGS"); folder != "" {
			saveRecordings(t, out, filepath.Join(folder, release))
		}
	}
}

func playOriginScenes(t *testing.T, scenes []originScene) {
	guest.Prepare(t)
	// Audit ignores the processes that are older than its start, and prepare.sh starts a server.
	loadRules(t, "")
	standIn{program: "/bin/sh", script: "prepare.sh"}.run(t)
	startAuditd(t)
	loadRules(t, "-a always,exit -F arch=b64 -S execve -F success=1 -k exec\n")
	recordScene(t, "")
	for _, scene := range scenes {
		log, _ := recordScene(t, scene.name, standIn{program: "/bin/sh", script: scene.name + ".sh"})
		if !bytes.Contains(log, []byte(scene.want)) {
			t.Errorf("%s: got\n%s\nwant a record with %q", scene.name, log, scene.want)
		}
	}
}
