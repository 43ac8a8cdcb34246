//go:build !linux

package demo

import (
	"os/exec"
	"syscall"
)

// processAttributes sets nothing, because only Linux can kill a child when its parent dies.
func processAttributes(bool) *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

// lockThread does nothing. Only Linux ties a child's lifetime to the thread that started it.
func lockThread() {}

// userNamespaces reports false, because only Linux has user namespaces.
func userNamespaces(*exec.Cmd) bool { return false }
