package textextract

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/lazyregexp"
	"fengsui/node/infra/footprint"
	"fengsui/node/infra/sandbox"
)

// inputPath is where a tool finds the file. The file is in memory, so no document is copied to disk.
const inputPath = "/proc/self/fd/0"

// lostContent matches the messages that poppler prints when it skips part of a file but still succeeds.
var lostContent = lazyregexp.New(
	`syntax error.*(xref|trailer|stream|page|end of file|unknown operator|illegal character)`)

// runTool runs a sandboxed program on data, and returns its output.
func runTool(ctx context.Context, data []byte, program string, args ...string) ([]byte, error) {
	cmd, err := sandbox.Command(ctx, sandbox.Limits{Memory: 1 << 30, CPU: time.Minute}, program, args...)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoTool, err)
	}
	fd, err := unix.MemfdCreate("document", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoTool, err)
	}
	file := os.NewFile(uintptr(fd), "document")
	defer func() { _ = file.Close() }() // closing frees the memory
	if _, err := file.WriteAt(data, 0); err != nil {
		return nil, err
	}
	out := cappedBuffer{limit: unpack.MaxFileBytes}
	stderr := cappedBuffer{limit: 4096}
	cmd.Stdin = file
	cmd.Stderr = &stderr
	cmd.Env = append(cmd.Env, "OMP_THREAD_LIMIT=1", "LC_ALL=C.UTF-8")
	stdout, err := cmd.StdoutPipe()
	var wait func() error
	if err == nil {
		wait, err = footprint.Start(cmd)
	}
	if errors.Is(err, footprint.ErrMemoryLimit) {
		return nil, errResourceLimit
	}
	if err != nil {
		// The sandbox needs namespaces, which the systemd service may create only with the drop-in file named here.
		return nil, cmp.Or(context.Cause(ctx),
			fmt.Errorf("%w: %w (under systemd it requires the drop-in cells.conf)", ErrNoTool, err))
	}
	_, _ = io.Copy(&out, stdout) // the copy ends when the child exits, and Wait reports any failure
	err = wait()
	switch message := strings.ToLower(string(stderr.data)); { // the tools' exit codes do not identify the error
	case strings.Contains(message, "incorrect password") || strings.Contains(message, "is encrypted"):
		err = unpack.ErrEncrypted
	case strings.Contains(message, "failed loading language") || strings.Contains(message, "missing language pack"):
		err = fmt.Errorf("%w: %s lacks its files for Chinese", ErrNoTool, program)
	case len(out.data) == out.limit:
		err = unpack.ErrTooLarge
	case strings.HasPrefix(message, "confine "): // the sandbox could not start the tool
		err = fmt.Errorf("%w: %.200s", ErrNoTool, strings.TrimSpace(message))
	case cmd.ProcessState != nil && !cmd.ProcessState.Exited(): // killed by a signal, as when it exceeds a limit
		err = errResourceLimit
	case err != nil, lostContent.MatchString(message):
		err = unpack.ErrDamaged
	}
	return out.data, cmp.Or(context.Cause(ctx), err)
}

// cappedBuffer keeps the first limit bytes written to it.
type cappedBuffer struct {
	data  []byte
	limit int
}

func (c *cappedBuffer) Write(p []byte) (int, error) {
	c.data = append(c.data, p[:min(len(p), c.limit-len(c.data))]...)
	return len(p), nil
}
