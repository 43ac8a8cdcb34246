package activity

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/capture/logs/auditcall"
	"fengsui/internal/testenv"
)

// guestMarker is on the command line of the guest's kernel. Only there may the test change audit rules.
const guestMarker = "audit_test_guest=1"

// The audit subsystem has no namespaces, so the test boots Debian's kernel in QEMU and is the first process there.
// If AUDIT_RECORDINGS names a folder, the test writes there what auditd has logged in the scenes of checkFiles.
func TestAuditInAGuest(t *testing.T) {
	if os.Getpid() == 1 && slices.Contains(os.Environ(), guestMarker) {
		checkAudit(t)
		return
	}
	if address := os.Getenv("AUDIT_CONNECT"); address != "" && slices.Contains(os.Environ(), guestMarker) {
		// The guest has no network, but audit reports the attempt.
		if _, err := new(net.Dialer).DialContext(t.Context(), "tcp", address); err == nil {
			t.Errorf("%s has answered", address)
		}
		return
	}
	if os.Getenv("AUDIT_GUEST") == "" || runtime.GOARCH != "amd64" {
		t.Skip("boots a virtual machine on x86-64 (make e2e-audit)")
	}
	testenv.Programs(t, "qemu-system-x86_64", "ldd", "perl")
	unpacked := testenv.Unpacked(t, "audit-guest")
	kernels, err := filepath.Glob(filepath.Join(string(unpacked), "boot", "vmlinuz-*"))
	if err != nil || len(kernels) == 0 {
		t.Fatalf("no kernel in %s: %v", unpacked, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	// When the first process ends, the kernel panics, and QEMU exits instead of rebooting.
	out, err := exec.CommandContext(ctx, "qemu-system-x86_64", "-m", "512", "-nographic", "-no-reboot", "-nic", "none",
		"-kernel", kernels[0], "-initrd", writeInitramfs(t, unpacked),
		"-append", "console=ttyS0 quiet panic=-1 "+guestMarker+" -- -test.v -test.run ^"+t.Name()+"$").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name()+" ")) {
		t.Fatalf("%v\n%s", err, out)
	}
	if folder := os.Getenv("AUDIT_RECORDINGS"); folder != "" {
		saveRecordings(t, out, folder)
	}
	t.Logf("passed on %s", filepath.Base(kernels[0]))
}

// writeInitramfs packs this program, the guest's other programs, their libraries and testdata. It returns the archive's path.
func writeInitramfs(t *testing.T, unpacked testenv.Server) string {
	files := map[string]string{}
	for _, name := range []string{"auditctl", "auditd"} {
		files["usr/bin/"+name] = filepath.Join(string(unpacked), "sbin", name)
	}
	for _, name := range guestPrograms {
		files["usr/bin/"+name] = "/bin/" + name
	}
	libraries, err := unpacked.Command("ldd", slices.Collect(maps.Values(files))...).Output()
	if err != nil {
		t.Fatal(err)
	}
	files["init"] = os.Args[0]
	scripts, err := filepath.Glob("testdata/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range scripts {
		files[name] = name
	}
	for _, match := range regexp.MustCompile(`(/\S+) \(0x`).FindAllStringSubmatch(string(libraries), -1) {
		files["lib/"+path.Base(match[1])] = match[1]
	}
	var archive bytes.Buffer
	for _, dir := range []string{"usr", "usr/bin", "lib", "proc", "dev", "testdata"} {
		writeCpioEntry(&archive, dir, unix.S_IFDIR, nil)
	}
	for link, target := range map[string]string{"lib64": "lib", "bin": "usr/bin", "usr/bin/sh": "dash"} {
		writeCpioEntry(&archive, link, unix.S_IFLNK, []byte(target))
	}
	for name, source := range files {
		content, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		writeCpioEntry(&archive, name, unix.S_IFREG, content)
	}
	writeCpioEntry(&archive, "TRAILER!!!", 0, nil)
	name := filepath.Join(t.TempDir(), "initramfs")
	if err := os.WriteFile(name, archive.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// writeCpioEntry appends an entry in the format "newc".
func writeCpioEntry(archive *bytes.Buffer, name string, kind int, content []byte) {
	archive.WriteString("070701")
	// Inode, mode, owner, group, links, time, size, four device numbers, length of the name, checksum.
	for _, field := range []int{0, kind | 0o755, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(name) + 1, 0} {
		fmt.Fprintf(archive, "%08x", field)
	}
	for _, part := range [][]byte{[]byte(name + "\x00"), content} {
		archive.Write(part)
		archive.Write(make([]byte, -archive.Len()&3))
	}
}

// checkAudit runs in the guest.
func checkAudit(t *testing.T) {
	for dir, kind := range map[string]string{"/proc": "proc", "/dev": "devtmpfs"} {
		if err := unix.Mount(kind, dir, kind, 0, ""); err != nil {
			t.Fatal(err)
		}
	}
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
		child.Env = []string{guestMarker, "AUDIT_CONNECT=" + address}
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		got := awaitActivity(t, heard, func(a Activity) bool { return a.To.IsValid() })
		if got.To != netip.MustParseAddrPort(address) || got.PID != uint32(child.Process.Pid) {
			t.Errorf("the connection to %s is reported as %+v", address, got)
		}
	}
}
