//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// cgroup limits the memory of a node with its child processes and their page cache.
type cgroup struct{ dir string }

// newCgroup creates a cgroup without swap. With version 1, it is below that of this process. Version 2 lets no cgroup
// with processes have children that are limited, so there it is below the root.
func newCgroup(memoryBytes int64) (*cgroup, error) {
	own, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return nil, err
	}
	parent, limitFile, swapFile := "/sys/fs/cgroup", "memory.max", "memory.swap.max"
	if _, rest, isVersion1 := strings.Cut(string(own), ":memory:"); isVersion1 {
		path, _, _ := strings.Cut(rest, "\n")
		parent, limitFile, swapFile = "/sys/fs/cgroup/memory"+path, "memory.limit_in_bytes", "memory.swappiness"
	}
	dir, err := os.MkdirTemp(parent, "benchnode")
	if err != nil {
		return nil, fmt.Errorf("create a cgroup: %w", err)
	}
	c := &cgroup{dir: dir}
	if err := errors.Join(c.write(limitFile, strconv.FormatInt(memoryBytes, 10)), c.write(swapFile, "0")); err != nil {
		return nil, errors.Join(err, c.remove())
	}
	return c, nil
}

func (c *cgroup) write(name, value string) error {
	return os.WriteFile(filepath.Join(c.dir, name), []byte(value), 0o600)
}

// wrap returns a command line that enters the cgroup before the program starts, because a node reads its limit once.
func (c *cgroup) wrap(line []string) []string {
	return append([]string{"sh", "-c", `echo $$ >"$0" && exec "$@"`, filepath.Join(c.dir, "cgroup.procs")}, line...)
}

func (c *cgroup) remove() error { return os.Remove(c.dir) }
