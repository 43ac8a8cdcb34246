package resident

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"

	"golang.org/x/sys/unix"
)

// Shrink gives back what the process does not need now: garbage, and the pages of the program. Starting touches those of every package, of which an agent
// or a quiet node runs a small part. They stay in the kernel's cache while there is room, and come back by themselves when they are used.
func Shrink() {
	debug.FreeOSMemory()
	self, err := os.Executable()
	if err != nil {
		return
	}
	text, _ := os.ReadFile("/proc/self/smaps") // without it nothing is given back
	var from, to uintptr
	for line := range strings.Lines(string(text)) {
		switch f := strings.Fields(line); {
		case len(f) == 6 && f[5] == self && !strings.Contains(f[1], "w"):
			_, _ = fmt.Sscanf(f[0], "%x-%x", &from, &to)
		case len(f) == 3 && f[0] == "Anonymous:":
			if f[1] == "0" && to > from { // else the loader has written there before it took the right away
				_, _, _ = unix.Syscall(unix.SYS_MADVISE, from, to-from, unix.MADV_DONTNEED)
			}
			from, to = 0, 0
		}
	}
}
