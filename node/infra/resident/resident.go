// Package resident measures and reduces the memory of this process that is in RAM.
package resident

import (
	"context"
	"os"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/task"
)

// memoryBytes reads a size from the kernel's status of this process; 0 where there is none.
func memoryBytes(field string) int64 {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "\n"+field+":")
	number, _, _ := strings.Cut(rest, "kB")
	kilobytes, _ := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
	return kilobytes << 10
}

// Bytes is the memory of this process that is in RAM, mapped files included.
func Bytes() int64 { return memoryBytes("VmRSS") }

// Peak runs work and returns the most memory that was resident meanwhile. The kernel's own peak is exact, but may be from earlier work;
// so there are samples too.
func Peak(work func() error) (int64, error) {
	earlier, sampled := memoryBytes("VmHWM"), make(chan int64)
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		peak := Bytes()
		for task.Sleep(ctx, 20*time.Millisecond) {
			peak = max(peak, Bytes())
		}
		sampled <- peak
	}()
	err := work()
	stop()
	peak := <-sampled
	if exact := memoryBytes("VmHWM"); exact > earlier {
		peak = max(peak, exact)
	}
	return peak, err
}
