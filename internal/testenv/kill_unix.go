//go:build unix

package testenv

import (
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"
)

// StartKillable starts a program, and returns a function that kills it together with its children. The function returns
// when all of them have exited, and it also runs at the end of the test.
//
// To kill a node alone is not enough before its directory is removed, because its engines then write their last rows.
func StartKillable(t testing.TB, cmd *exec.Cmd) (kill func()) {
	t.Helper()
	// Every descendant inherits the writing end, so the pipe ends when the last of them has exited.
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		defer reader.Close()
		_, _ = io.Copy(io.Discard, reader) // nothing is written
	}()

	cmd.ExtraFiles = append(cmd.ExtraFiles, writer)
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid = true
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kill = sync.OnceFunc(func() {
		select {
		case <-exited: // another program may have the group's number by now
		default:
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // the group may have just exited
		}
		select {
		case <-exited:
			_ = cmd.Wait() // a kill is no clean exit
		case <-time.After(time.Minute):
			t.Errorf("%s or one of its children still runs a minute after the kill", cmd.Path)
		}
	})
	t.Cleanup(kill)
	return kill
}
