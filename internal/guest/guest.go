// Package guest runs a test in QEMU, as the first process of Debian's kernel. It is for what has no namespaces, such as
// the audit subsystem and the device mapper. [BootARM64] boots a machine with another processor, which a test drives from outside.
package guest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/internal/testenv"
)

// Marker is on the command line of the guest's kernel, and so in the environment of the test there.
const Marker = "test_guest=1"

// Machine says what a guest contains. It has no network.
type Machine struct {
	Unpacked testenv.Server    // holds the kernel, and the programs that this machine lacks
	Programs []string          // go to /usr/bin, with their libraries
	Files    map[string]string // the source of each further file, by its path in the guest
	Modules  []string          // of the kernel, which Prepare loads
	Disk     string            // an image that becomes /dev/vda
	Timeout  time.Duration     // nine minutes if it is zero
}

// IsInside reports whether this is the test's process in the guest.
func IsInside() bool { return os.Getpid() == 1 && slices.Contains(os.Environ(), Marker) }

// Run boots the machine, runs the calling test in it, and returns what it printed.
func Run(t *testing.T, m Machine) []byte {
	testenv.Programs(t, "qemu-system-x86_64", "ldd")
	kernel := findKernel(t, m.Unpacked)
	ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(m.Timeout, 9*time.Minute))
	defer cancel()
	// When the first process ends, the kernel panics, and QEMU exits instead of rebooting.
	args := []string{
		"-m", "2048", "-nographic", "-no-reboot", "-nic", "none", "-kernel", kernel, "-initrd", writeInitramfs(t, m),
		"-append", "console=ttyS0 quiet panic=-1 PATH=/usr/bin " + Marker + " -- -test.v -test.run ^" + t.Name() + "$",
	}
	if m.Disk != "" {
		args = append(args, "-drive", "if=virtio,format=raw,file="+m.Disk)
	}
	out, err := exec.CommandContext(ctx, "qemu-system-x86_64", args...).CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name()+" ")) {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("passed on %s", filepath.Base(kernel))
	return out
}

func findKernel(t *testing.T, unpacked testenv.Server) string {
	kernels, err := filepath.Glob(filepath.Join(string(unpacked), "boot", "vmlinuz-*"))
	if err != nil || len(kernels) == 0 {
		t.Fatalf("no kernel in %s: %v", unpacked, err)
	}
	return kernels[0]
}

// Prepare mounts the kernel's file systems in the guest, and loads its modules.
func Prepare(t *testing.T) {
	if !IsInside() {
		t.Fatal("this is not the guest")
	}
	for dir, kind := range map[string]string{"/proc": "proc", "/dev": "devtmpfs", "/sys": "sysfs"} {
		if err := unix.Mount(kind, dir, kind, 0, ""); err != nil {
			t.Fatal(err)
		}
	}
	modules, err := filepath.Glob("/modules/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range modules {
		image, err := os.ReadFile(path)
		if err == nil {
			err = unix.InitModule(image, "")
		}
		if err != nil {
			t.Fatalf("load %s: %v", path, err)
		}
	}
}

// StopOtherProcesses kills every other process of the guest, and waits for them.
func StopOtherProcesses(t *testing.T) {
	if !IsInside() {
		t.Fatal("this is not the guest")
	}
	if err := unix.Kill(-1, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	for {
		if _, err := unix.Wait4(-1, nil, 0, nil); errors.Is(err, unix.ECHILD) {
			return
		}
	}
}

// SwitchToDisk makes the ext4 file system of the machine's disk the root, as a boot does. Call it after [Prepare].
func SwitchToDisk(t *testing.T) {
	if !IsInside() {
		t.Fatal("this is not the guest")
	}
	err := errors.Join(
		os.Mkdir("/disk", 0o700),
		unix.Mount("/dev/vda", "/disk", "ext4", 0, ""),
		unix.Mount("/proc", "/disk/proc", "", unix.MS_MOVE, ""),
		unix.Mount("/sys", "/disk/sys", "", unix.MS_MOVE, ""),
		unix.Mount("/dev", "/disk/dev", "", unix.MS_MOVE, ""),
		unix.Mount("tmpfs", "/disk/run", "tmpfs", 0, ""),
		unix.Chdir("/disk"),
		unix.Mount(".", "/", "", unix.MS_MOVE, ""),
		unix.Chroot("."),
	)
	if err != nil {
		t.Fatal(err)
	}
}
