//go:build !linux

package upgrade

import (
	"errors"
	"os/exec"
)

func tie(*exec.Cmd) (release func()) { return func() {} }

func owned(string) error { return errors.New("programs from bundles run on Linux only") }

// ExecTied is not available: programs from bundles run on Linux only.
func ExecTied(string, []string, []string) error { return errors.ErrUnsupported }
