//go:build !linux

package demo

import (
	"os/exec"
	"syscall"
)

// processAttributes sets nothing, because only Linux can kill a child when its parent dies.
func processAttributes(bool) *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

func lockThread() {}

func userNamespaces(*exec.Cmd) bool { return false }
