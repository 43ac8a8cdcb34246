package activity

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/auditcall"
	"fengsui/internal/guest"
	"fengsui/internal/testenv"
)

// The audit subsystem has no namespaces, so the test boots Debian's kernel in QEMU and is the first process there.
// If AUDIT_RECORDINGS names a folder, the test writes there what auditd has logged in the scenes of checkFiles.
func TestAuditInAGuest(t *testing.T) {
	if guest.IsInside() {
		checkAudit(t)
		return
	}
	if address := os.Getenv("AUDIT_CONNECT"); address != "" && slices.Contains(os.Environ(), guest.Marker) {
		// The guest has no network, but audit reports the attempt.
		if _, err := new(net.Dialer).DialContext(t.Context(), "tcp", address); err == nil {
			t.Errorf("%s has answered", address)
		}
		return
	}
	if os.Getenv("AUDIT_GUEST") == "" || runtime.GOARCH != "amd64" {
		t.Skip("boots a virtual machine on x86-64 (make e2e NAME=audit)")
	}
	testenv.Programs(t, "perl")
	machine := guest.Machine{
		Unpacked: testenv.Unpacked(t, "audit-guest"),
		Programs: append([]string{"auditctl", "auditd"}, guestPrograms...),
		Files:    listGuestScripts(t, "testdata"),
	}
	out := guest.Run(t, machine)
	if folder := os.Getenv("AUDIT_RECORDINGS"); folder != "" {
		saveRecordings(t, out, folder)
	}
}

// listGuestScripts returns the scripts in a folder, by their paths in the guest.
func listGuestScripts(t *testing.T, folder string) map[string]string {
	scripts, err := filepath.Glob(filepath.Join(folder, "*.*"))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, name := range scripts {
		files["testdata/"+filepath.Base(name)] = name
	}
	return files
}

// checkAudit runs in the guest.
func checkAudit(t *testing.T) {
	guest.Prepare(t)
	source, err := Open(Audit)
	if err != nil {
		t.Fatal(err)
	}
	probe := NewProbe()
	heard := make(chan Activity, 1000)
	ended := make(chan error, 1)
	ctx, stop := context.WithCancel(t.Context())
	go func() {
		ended <- source.Run(ctx, func(a Activity) {
			probe.Observe(a)
			heard <- a
		})
	}()
	defer func() {
		stop()
		if err := <-ended; err != nil || source.Lost() > 0 {
			t.Errorf("the source has ended with %v, after %d overflows", err, source.Lost())
		}
	}()

	if err := probe.Check(ctx); !errors.Is(err, ErrNotHeard) {
		t.Errorf("the probe without rules: %v", err)
	}
	for _, hostRules := range []string{
		"",
		"-a always,exclude -F msgtype=EOE\n",
		"-a always,exclude -F msgtype=PROCTITLE\n",
		"-a always,exit -F arch=b64 -S connect -k network\n",
	} {
		t.Logf("with the host's own rules %q", hostRules)
		loadRules(t, hostRules+Rules(runtime.GOARCH))
		checkProcess(t, heard)
		checkConnections(t, heard)
	}
	checkFiles(t, heard)
	probe.timeout = time.Minute // the emulator is slow
	if err := probe.Check(ctx); err != nil {
		t.Errorf("the probe with rules: %v", err)
	}
	loadRules(t, "-a never,task\n"+Rules(runtime.GOARCH))
	probe.passed, probe.timeout = time.Time{}, probeTimeout
	if err := probe.Check(ctx); !errors.Is(err, ErrNotHeard) {
		t.Errorf("the probe with the rule never,task: %v", err)
	}
}

func loadRules(t *testing.T, rules string) {
	if err := os.WriteFile("/rules", []byte("-D\n-b 8192\n-e 1\n"+rules), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "/bin/auditctl", "-R", "/rules").CombinedOutput(); err != nil {
		t.Fatalf("auditctl: %v\n%s", err, out)
	}
}

func awaitActivity(t *testing.T, heard <-chan Activity, matches func(Activity) bool) Activity {
	t.Helper()
	for timeout := time.After(time.Minute); ; {
		select {
		case a := <-heard:
			if matches(a) {
				return a
			}
		case <-timeout:
			t.Fatal("audit has not reported it")
		}
	}
}

func checkProcess(t *testing.T, heard <-chan Activity) {
	child := exec.CommandContext(t.Context(), "/bin/true", "cafe", "two words", `"财政局"`, strings.Repeat("x ", 9000))
	if err := child.Run(); err != nil {
		t.Fatal(err)
	}
	want := Activity{
		PID:        uint32(child.Process.Pid),
		Parent:     1,
		Name:       "true",
		Executable: "/usr/bin/true",
		Command:    strings.Join(child.Args, " ")[:maxCommandBytes],
		Args:       strings.Split(strings.Join(child.Args, "\x00")[:maxCommandBytes], "\x00"),

		LoginUID: auditcall.Unset, Session: auditcall.Unset, EffectiveUID: "0", Terminal: "(none)",
	}
	got := awaitActivity(t, heard, func(a Activity) bool { return a.PID == want.PID })
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+.200v\nwant %+.200v", got, want)
	}
}

// checkConnections connects from a new process, because audit ignores those that are older than its start.
func checkConnections(t *testing.T, heard <-chan Activity) {
	for _, address := range []string{"127.0.0.9:9", "[::1]:4444"} {
		child := exec.CommandContext(t.Context(), "/init", "-test.run", "^TestAuditInAGuest$")
		child.Env = []string{guest.Marker, "AUDIT_CONNECT=" + address}
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		got := awaitActivity(t, heard, func(a Activity) bool { return a.To.IsValid() })
		if got.To != netip.MustParseAddrPort(address) || got.PID != uint32(child.Process.Pid) {
			t.Errorf("the connection to %s is reported as %+v", address, got)
		}
	}
}
