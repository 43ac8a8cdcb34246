//go:build !linux

package upgrade

import (
	"errors"
	"os/exec"
)

// tie does nothing on this system. On Linux, it makes the kernel kill a child when this process dies.
func tie(*exec.Cmd) (release func()) { return func() {} }

// owned always fails on this system, so no program from an upgrade bundle is run. On Linux, it checks that the
// effective user owns the given directory.
func owned(string) error { return errors.New("programs from bundles run on Linux only") }

// ExecTied is not available, because programs from upgrade bundles run on Linux only. There it replaces this process
// with a program that still dies with its supervisor.
func ExecTied(string, []string, []string) error { return errors.ErrUnsupported }
