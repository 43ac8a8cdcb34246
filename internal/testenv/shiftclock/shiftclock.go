// Package shiftclock shifts the system clock seen by a test's child processes, without changing the machine's clock.
//
// A test creates a [Clock] and passes its environment entry to the children, which call [Install] at startup. They all
// read their offsets from one shared file, so a change reaches a running process at once, like a real clock jump. File
// timestamps set by the kernel are not shifted.
package shiftclock

import (
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"
)

const clockFileEnv = "SHIFTED_CLOCK_FILE"

// offsets is the layout of the shared file: seconds to add, indexed by the kernel's clock ID.
type offsets struct {
	realtime  atomic.Int64
	monotonic atomic.Int64
}

// Clock controls the clocks of the processes that were started with its Env.
type Clock struct {
	file    string
	offsets *offsets
}

// New returns a clock that shows the true time. It skips the test where clocks cannot be shifted.
func New(t testing.TB) *Clock {
	t.Helper()
	if !supported {
		t.Skip("needs linux/amd64")
	}
	file := filepath.Join(t.TempDir(), "clock")
	if err := os.WriteFile(file, make([]byte, unsafe.Sizeof(offsets{})), 0o600); err != nil {
		t.Fatal(err)
	}
	shared, err := mapOffsets(file)
	if err != nil {
		t.Fatal(err)
	}
	return &Clock{file: file, offsets: shared}
}

// Env returns the environment entry for a child process.
func (c *Clock) Env() string { return clockFileEnv + "=" + c.file }

// Set shifts the system clock by offset from the true time.
func (c *Clock) Set(offset time.Duration) { c.offsets.realtime.Store(int64(offset / time.Second)) }

// FireTimers advances Go's monotonic clock by d, so that timers due within d fire immediately. The system clock and the
// uptime are unchanged.
func (c *Clock) FireTimers(d time.Duration) { c.offsets.monotonic.Add(int64(d / time.Second)) }

// InstallHere shifts the clocks of the test's own process too. That cannot be undone, so the test must run alone.
func (c *Clock) InstallHere() error { return hookRuntime(c.offsets) }

// Install shifts this process's clocks if it was started with a Clock's Env.
func Install() error {
	file := os.Getenv(clockFileEnv)
	if file == "" {
		return nil
	}
	shared, err := mapOffsets(file)
	if err != nil {
		return err
	}
	return hookRuntime(shared)
}

func mapOffsets(file string) (*offsets, error) {
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	memory, err := syscall.Mmap(int(f.Fd()), 0, int(unsafe.Sizeof(offsets{})), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_SHARED)
	if err != nil {
		return nil, fmt.Errorf("map %s: %w", file, err)
	}
	return (*offsets)(unsafe.Pointer(&memory[0])), nil
}
