package upgrade

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
)

// tie makes the kernel kill cmd's process when this process dies. The kernel sends the signal as soon as the thread
// that started the child exits. The calling goroutine therefore stays locked to its thread until release is called.
func tie(cmd *exec.Cmd) (release func()) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread()
	return runtime.UnlockOSThread
}

// owned returns an error unless the effective user owns dir. It prevents root from running programs that the node's
// user may have written.
func owned(dir string) error {
	var st syscall.Stat_t
	if err := syscall.Lstat(dir, &st); err != nil {
		return fmt.Errorf("look at %s: %w", dir, err)
	}
	if int(st.Uid) != os.Geteuid() {
		return fmt.Errorf("the programs in %s belong to user %d: start the node as that user", dir, st.Uid)
	}
	return nil
}

// ExecTied replaces this supervised process with another program, which is still killed when the supervisor dies. The
// parent-death signal is a setting of each thread, and only the thread that calls exec survives. ExecTied therefore
// sets the signal again on that thread.
func ExecTied(program string, args, environ []string) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	_, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0)
	if errno != 0 {
		return errno
	}
	return syscall.Exec(program, args, environ)
}
