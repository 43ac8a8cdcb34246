package processors

import (
	"fmt"
	"testing"

	"fengsui/internal/testenv"
)

func TestLoongArchProgram(t *testing.T) { checkEmulatedProgram(t, "loong64", "qemu-loongarch64") }

func TestRISCVProgram(t *testing.T) { checkEmulatedProgram(t, "riscv64", "qemu-riscv64") }

func checkEmulatedProgram(t *testing.T, arch, emulator string) {
	runIsolated(t, func() {
		runner := testenv.Unpacked(t, "qemu-user").Runner()
		parent := startParent(t)
		child := newLocalMachine(t, fmt.Sprintf(`%q %s "$E2E_CROSS/fengsui-%s"`, runner, emulator, arch))
		child.await("fengsui version", "linux/"+arch)
		compareDetect(t, child, parent)

		// The store is a child process, which an emulated program cannot start without binfmt_misc.
		child.enrolBelow(parent, "--listen "+parentAddress+":7401 --set store.off=true")
		child.startNode()
		checkSelfTest(child, parent)
	})
}
