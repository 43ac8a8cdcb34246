// Package resident measures and reduces the resident memory (RSS) of this process.
package resident

import (
	"context"
	"os"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/task"
)

// memoryBytes reads a size field of /proc/self/status. It returns 0 if the field is missing.
func memoryBytes(field string) int64 {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "\n"+field+":")
	number, _, _ := strings.Cut(rest, "kB")
	kilobytes, _ := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
	return kilobytes << 10
}

// Bytes returns the resident memory of this process, including mapped files.
func Bytes() int64 { return memoryBytes("VmRSS") }

// Peak runs work and returns the peak resident memory during it. The kernel's high-water mark is exact but may come
// from earlier work, so Peak also takes samples.
func Peak(work func() error) (int64, error) {
	earlier := memoryBytes("VmHWM")
	sampled := make(chan int64)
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
