package demo

import (
	"os"
	"os/exec"
	"runtime"
	"syscall"
)

// processAttributes makes a child die with this process, and puts it in its own process group so that Ctrl-C does not
// reach it. With userns, the child gets a user namespace in which it can create network namespaces without root.
func processAttributes(userns bool) *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	if userns {
		a.Cloneflags = syscall.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}}
	}
	return a
}

// lockThread pins the calling goroutine to its OS thread. Pdeathsig kills a child when the thread that started it
// exits, so that thread must stay alive.
func lockThread() { runtime.LockOSThread() }

// userNamespaces reports whether the kernel allows a user namespace, by running the short-lived cmd in one.
func userNamespaces(cmd *exec.Cmd) bool {
	cmd.SysProcAttr = processAttributes(true)
	return cmd.Run() == nil
}
