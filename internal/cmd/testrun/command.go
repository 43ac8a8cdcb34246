package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"fengsui/internal/testenv"
)

// command prepares one call of go test.
func (r runner) command(race bool, args []string) *exec.Cmd {
	// Vet is turned off because the linter runs it. Without the race detector, the build flags match those of the
	// program, so the two builds share the build cache.
	flags := []string{"test", "-json", "-vet=off", "-trimpath", "-timeout=" + r.timeout(race).String()}
	// Most tests have small heaps, which the default setting would collect all the time.
	env := append(os.Environ(), "CGO_ENABLED=0", "GOGC=400")
	// Many tests spend most of their time waiting, so more of them run than there are processors. The race detector
	// needs too much CPU for as many.
	jobs := runtime.GOMAXPROCS(0) + 2
	if race {
		jobs = runtime.GOMAXPROCS(0) + 1
		flags = append(flags, "-race")
		// By default, the race detector sleeps for a second at every exit. atexit_sleep_ms turns that off.
		env = append(env, "CGO_ENABLED=1", "GORACE=atexit_sleep_ms=0 "+os.Getenv("GORACE"))
	}
	flags = append(flags, "-p="+strconv.Itoa(jobs), "-parallel="+strconv.Itoa(jobs))
	switch {
	case r.count > 0:
		flags = append(flags, "-shuffle=on", "-count="+strconv.Itoa(r.count))
	case r.system:
		// The cache does not know the programs, servers and data outside the checkout that these tests use.
		flags = append(flags, "-count=1")
	}
	if !r.system {
		// Make the system tests, which need more than Go, skip themselves.
		env = append(env, testenv.Variable+"=off")
		if dir := findMemoryDir(); dir != "" {
			env = append(env, "TMPDIR="+dir)
		}
	}
	cmd := exec.Command("go", append(flags, args...)...)
	cmd.Env = env
	cmd.Stderr = os.Stderr
	return cmd
}

// timeout returns the time after which a package is taken to hang. The race detector makes whole nodes about four times
// slower.
func (r runner) timeout(race bool) time.Duration {
	runs := time.Duration(max(r.count, 1))
	if race {
		return runs * 60 * time.Minute
	}
	return runs * 30 * time.Minute
}

// findMemoryDir returns a temporary directory in memory, where tests do not wait for the disk at every commit. It
// returns "" if the user has chosen a directory, or if the machine has none that is large enough and can run programs.
func findMemoryDir() string {
	const (
		sharedMemory = "/dev/shm"
		minFreeBytes = 7 << 30
	)
	var fs syscall.Statfs_t
	if os.Getenv("TMPDIR") != "" || syscall.Statfs(sharedMemory, &fs) != nil {
		return ""
	}
	if fs.Flags&syscall.MS_NOEXEC != 0 || fs.Bavail*uint64(fs.Bsize) < minFreeBytes {
		return ""
	}
	// The name is short because sockets are made below it, and constant because it is part of the key of cached results.
	dir := fmt.Sprintf("%s/fs%d", sharedMemory, os.Getuid())
	if err := os.Mkdir(dir, 0o755); err != nil && !isOwnDir(dir) {
		return ""
	}
	return dir
}

func isOwnDir(path string) bool {
	var info syscall.Stat_t
	return syscall.Lstat(path, &info) == nil && info.Mode&syscall.S_IFMT == syscall.S_IFDIR && int(info.Uid) == os.Getuid()
}
