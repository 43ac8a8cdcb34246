package driver

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// scriptTransport controls a device by running a program for each step, without a shell and without the node's
// environment. The device's Address is the program's path. A step's Send text holds the arguments, and its Body is the
// standard input.
type scriptTransport struct{ device *Device }

func (scriptTransport) close() {}

func (t scriptTransport) send(ctx context.Context, s Step) (string, error) {
	var out limitedBuffer
	cmd := exec.CommandContext(ctx, t.device.Address, strings.Fields(s.Send)...)
	cmd.Env = []string{
		"PATH=/usr/sbin:/usr/bin:/sbin:/bin",
		"LANG=C.UTF-8",
		"DEVICE_USER=" + t.device.User,
		"DEVICE_SECRET=" + t.device.Secret,
	}
	cmd.Stdin = strings.NewReader(s.Body)
	cmd.Stdout = &out
	cmd.Stderr = &out
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.WaitDelay = time.Second
	// Kill the whole process group. Otherwise, the script's children could still change the device after the cancelled
	// action has been undone.
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		err = fmt.Errorf("%w with exit status %d", ErrRefused, exit.ExitCode())
	}
	return string(out), err
}

// limitedBuffer keeps at most answerBytesMax+1 bytes, so that an oversized response can be detected.
type limitedBuffer []byte

func (l *limitedBuffer) Write(b []byte) (int, error) {
	*l = append(*l, b[:min(len(b), answerBytesMax+1-len(*l))]...)
	return len(b), nil
}
