package clockguard

import (
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// newKernelSource returns a source that reads the system clock together with the time since the machine booted. Unlike
// the uptime of the process, that time keeps counting while the node is stopped or the machine is suspended.
func newKernelSource() source {
	var uptime unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &uptime) != nil {
		return newProcessSource()
	}
	// The boot ID shows whether two uptimes belong to the same boot. If it cannot be read, every start of the node
	// counts as a reboot.
	bootID, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return source{bootID: strings.TrimSpace(string(bootID)), read: func() reading {
		var uptime unix.Timespec
		_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &uptime) // the same call succeeded above
		// Round(0) strips Go's monotonic reading, so that Time follows only the system clock.
		return reading{Time: time.Now().Round(0), Uptime: time.Duration(uptime.Nano())}
	}}
}
