package resident

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"

	"golang.org/x/sys/unix"
)

// Shrink returns unneeded memory to the system: garbage, and the pages of the executable. Start-up touches the pages of
// every package, although an agent or an idle node runs few of them. They stay in the page cache while memory allows,
// and are faulted back in when used.
func Shrink() {
	debug.FreeOSMemory()
	self, err := os.Executable()
	if err != nil {
		return
	}
	text, _ := os.ReadFile("/proc/self/smaps") // on error, no executable pages are released
	var from, to uintptr
	for line := range strings.Lines(string(text)) {
		switch f := strings.Fields(line); {
		// This line begins a read-only mapping of the executable: address range, permissions, offset, device, inode and
		// path.
		case len(f) == 6 && f[5] == self && !strings.Contains(f[1], "w"):
			_, _ = fmt.Sscanf(f[0], "%x-%x", &from, &to)
		case len(f) == 3 && f[0] == "Anonymous:":
			// This line gives the size of the mapping's anonymous pages. The loader wrote such pages before it made
			// them read-only, so they cannot be read back from the file. Release only a mapping that has none.
			if f[1] == "0" && to > from {
				_, _, _ = unix.Syscall(unix.SYS_MADVISE, from, to-from, unix.MADV_DONTNEED)
			}
			from, to = 0, 0
		}
	}
}
