package clockguard

import (
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// newKernelSource uses the time since the boot, which also counts while the node is stopped or the machine is
// suspended.
func newKernelSource() source {
	var uptime unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &uptime) != nil {
		return newProcessSource()
	}
	// Without the ID, every start counts as a reboot.
	bootID, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return source{bootID: strings.TrimSpace(string(bootID)), read: func() reading {
		var uptime unix.Timespec
		_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &uptime) // the same call succeeded above
		return reading{Time: time.Now().Round(0), Uptime: time.Duration(uptime.Nano())}
	}}
}
