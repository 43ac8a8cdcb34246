package luks

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"fengsui/internal/guest"
	"fengsui/internal/testenv"
)

// secret is written to the volume, and must not be found on the disk.
const secret = "天河区财政局的告警"

// The device mapper has no namespaces, so the test boots Debian's kernel in QEMU.
func TestSetupEncryptsAnEmptyDiskInAGuest(t *testing.T) {
	if guest.IsInside() {
		checkSetup(t)
		return
	}
	program := os.Getenv("E2E_BINARY")
	if os.Getenv("LUKS_GUEST") == "" || program == "" || runtime.GOARCH != "amd64" {
		t.Skip("boots a virtual machine on x86-64 (make e2e NAME=luks)")
	}
	disk, err := os.Create(filepath.Join(t.TempDir(), "disk"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = disk.Close() }()
	if err := disk.Truncate(2 << 30); err != nil {
		t.Fatal(err)
	}
	guest.Run(t, guest.Machine{
		Unpacked: testenv.Unpacked(t, "luks-guest"),
		Programs: []string{"cryptsetup", "mkfs.ext4", "blkid", "mount", "ip"},
		Files:    map[string]string{"usr/bin/fengsui": program},
		Modules:  []string{"virtio_pci", "virtio_blk", "dm-crypt", "xts", "ecb", "crc32c_generic", "ext4"},
		Disk:     disk.Name(),
	})
	for chunk := make([]byte, 64<<20); ; {
		n, err := io.ReadFull(disk, chunk)
		if bytes.Contains(chunk[:n], []byte(secret)) {
			t.Fatal("the disk holds clear text")
		}
		if err != nil {
			break
		}
	}
}

func runInGuest(t *testing.T, line string) (output string, succeeded bool) {
	t.Helper()
	words := strings.Fields(line)
	command := exec.CommandContext(t.Context(), words[0], words[1:]...)
	out, err := command.CombinedOutput()
	t.Logf("%s: %v\n%.1000s", line, err, out)
	return string(out), err == nil
}

func expect(t *testing.T, line string, wantSuccess bool, wantOutput string) string {
	t.Helper()
	output, succeeded := runInGuest(t, line)
	if succeeded != wantSuccess || !strings.Contains(output, wantOutput) {
		t.Fatalf("%s: success is %v, want %v and %q", line, succeeded, wantSuccess, wantOutput)
	}
	return output
}

func checkSetup(t *testing.T) {
	guest.Prepare(t)
	t.Setenv("DM_DISABLE_UDEV", "1")
	t.Setenv("LANG", "en_US")
	for path, text := range map[string]string{"/key": "a key of some length", "/etc/fstab": "# tables"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	expect(t, "ip link set lo up", true, "")
	const setup = "fengsui setup --site 440106 --listen 127.0.0.1:7400 --console 127.0.0.1:8443 --builtin=false " +
		"--encrypt-disk /dev/vda --encrypt-key /key --data "
	expect(t, setup+"/data", false, "--yes")
	expect(t, setup+"/data --yes", true, "/welcome#")
	expect(t, setup+"/data --yes", true, "")
	expect(t, setup+"/other --yes", false, "is open already")
	report, _ := runInGuest(t, "fengsui node doctor --json --data /data")
	if state := findState(t, report, "volume"); state != "met" {
		t.Errorf("the doctor's check of the volume is %q, want met", state)
	}
	if err := os.WriteFile("/data/probe", []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	crypttab, errCrypttab := os.ReadFile("/etc/crypttab")
	fstab, errFstab := os.ReadFile("/etc/fstab")
	uuid := strings.TrimSpace(expect(t, "cryptsetup luksUUID /dev/vda", true, ""))
	if string(crypttab) != "fengsui-data UUID="+uuid+" /key luks,nofail\n" ||
		string(fstab) != "# tables\n/dev/mapper/fengsui-data /data ext4 nofail,x-systemd.device-timeout=0 0 2\n" {
		t.Errorf("crypttab is %q (%v), and fstab %q (%v)", crypttab, errCrypttab, fstab, errFstab)
	}

	// These steps stand for a reboot.
	guest.StopOtherProcesses(t)
	if err := unix.Unmount("/data", 0); err != nil {
		t.Fatal(err)
	}
	expect(t, "cryptsetup close fengsui-data", true, "")
	expect(t, setup+"/other --yes", false, "is not empty")
	expect(t, "cryptsetup open --key-file /key /dev/vda fengsui-data", true, "")
	expect(t, "mount /data", true, "")
	if got, err := os.ReadFile("/data/probe"); string(got) != secret {
		t.Errorf("the file holds %q (%v) after the volume was opened again, want %q", got, err, secret)
	}
	unix.Sync()
}

// findState returns the state of the finding with an ID in the doctor's report.
func findState(t *testing.T, report, id string) string {
	start := strings.Index(report, `"id": "`+id+`"`)
	if start < 0 {
		start = strings.Index(report, `"id":"`+id+`"`)
	}
	var finding struct{ State string }
	if err := json.NewDecoder(strings.NewReader("{" + report[max(start, 0):])).Decode(&finding); err != nil {
		t.Errorf("the report has no finding %s: %v", id, err)
	}
	return finding.State
}
