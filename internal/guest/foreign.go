package guest

import (
	"bufio"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

// scriptTimeout allows for an emulated processor on a busy machine.
const scriptTimeout = 10 * time.Minute

//go:embed arm64-init.sh
var arm64Init []byte

// Shell runs scripts as root in a booted guest, one at a time.
type Shell struct {
	input  io.Writer
	output *bufio.Reader
	kill   func()
}

// BootARM64 boots Debian for ARM64 with systemd, and stops it when the test ends. The files are copied to the shell's
// folder. The guest's only interface, eth0, is connected to the tap device of the given name.
func BootARM64(t *testing.T, tap string, files ...string) *Shell {
	unpacked := testenv.Unpacked(t, "arm64-guest")
	console := filepath.Join(t.TempDir(), "console")
	qemu := testenv.Unpacked(t, "qemu-arm").Command("qemu-system-aarch64",
		// Like the Kunpeng 920, this processor implements ARMv8.2. Several of them would wait for each other on a busy host.
		"-machine", "virt", "-cpu", "neoverse-n1", "-m", "4096",
		"-nodefaults", "-display", "none", "-no-reboot", "-serial", "file:"+console,
		"-kernel", findKernel(t, unpacked), "-initrd", writeARM64Initramfs(t, unpacked, files),
		"-append", "console=ttyAMA0 quiet panic=-1 mitigations=off cryptomgr.notests "+
			"systemd.journald.forward_to_console=1 systemd.default_timeout_start_sec=600",
		"-drive", "id=disk,if=none,format=raw,snapshot=on,file="+filepath.Join(string(unpacked), "disk.img"),
		"-device", "virtio-blk-device,drive=disk",
		"-netdev", "tap,id=net,script=no,downscript=no,ifname="+tap, "-device", "virtio-net-device,netdev=net",
		"-chardev", "stdio,id=shell", "-device", "virtio-serial-device", "-device", "virtserialport,chardev=shell")
	qemu.Stderr = t.Output()
	input, err := qemu.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := qemu.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := qemu.Start(); err != nil {
		t.Fatal(err)
	}
	shell := &Shell{input: input, output: bufio.NewReader(output), kill: func() { _ = qemu.Process.Kill() }}
	t.Cleanup(func() {
		shell.kill()
		_ = qemu.Wait() // it reports the signal
		if text, err := os.ReadFile(console); err == nil && t.Failed() {
			t.Logf("the guest's console:\n%s", text)
		}
	})
	return shell
}

func writeARM64Initramfs(t *testing.T, unpacked testenv.Server, files []string) string {
	script := filepath.Join(t.TempDir(), "init")
	if err := os.WriteFile(script, arm64Init, 0o600); err != nil {
		t.Fatal(err)
	}
	sources := map[string]string{"init": script, "busybox": filepath.Join(string(unpacked), "busybox")}
	for _, file := range files {
		sources["testdata/"+filepath.Base(file)] = file
	}
	modules := strings.Fields("virtio_mmio virtio_blk virtio_net virtio_console crc32c_generic ext4 nf_tables")
	return packFiles(t, Machine{Unpacked: unpacked, Modules: modules}, sources)
}

// Run runs a script up to its first failing command, and returns its standard output and error. If the script takes
// more than ten minutes, the guest is stopped.
func (s *Shell) Run(script string) (string, error) {
	timer := time.AfterFunc(scriptTimeout, s.kill)
	defer timer.Stop()
	// A zero byte ends the output, and the exit status follows it.
	if _, err := fmt.Fprintf(s.input, "(set -e\n%s\n) </dev/null; printf '\\0%%d\\n' $?\n", script); err != nil {
		return "", fmt.Errorf("send a script to the guest: %w", err)
	}
	output, err := s.output.ReadString(0)
	if err != nil {
		return output, fmt.Errorf("the guest has crashed or timed out: %w", err)
	}
	output = strings.TrimSuffix(output, "\x00")
	var status int
	if _, err := fmt.Fscanln(s.output, &status); err != nil {
		return output, fmt.Errorf("read the exit status: %w", err)
	}
	if status != 0 {
		return output, fmt.Errorf("exit status %d", status)
	}
	return output, nil
}
