package systemd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"

	"fengsui/internal/lazyregexp"
)

// Ready notifies the service manager at socket (NOTIFY_SOCKET) that the service has started. It does nothing if socket
// is empty.
func Ready(socket, status string) error {
	if socket == "" {
		return nil
	}
	conn, err := net.Dial("unixgram", socket)
	if err != nil {
		return fmt.Errorf("reach the service manager: %w", err)
	}
	_, err = io.WriteString(conn, "READY=1\nSTATUS="+status)
	return errors.Join(err, conn.Close())
}

// Journal wraps w to add a priority to each slog line, so that `journalctl -p` can filter them. If w is not the
// journal's stream (JOURNAL_STREAM), it returns w unchanged.
func Journal(w io.Writer, stream string) io.Writer {
	f, isFile := w.(*os.File)
	if !isFile || stream == "" {
		return w
	}
	var st syscall.Stat_t
	if err := syscall.Fstat(int(f.Fd()), &st); err != nil {
		return w
	}
	// systemd identifies the journal's stream by its device and inode numbers.
	if stream != fmt.Sprintf("%d:%d", st.Dev, st.Ino) {
		return w
	}
	return journal{w}
}

type journal struct{ io.Writer }

var (
	levelPattern = lazyregexp.New(`level(?:=|":")([A-Z]+)`)
	priorities   = map[string]string{"DEBUG": "<7>", "INFO": "<6>", "WARN": "<4>", "ERROR": "<3>"}
)

// Write writes one log line, in slog's text or JSON format.
func (j journal) Write(p []byte) (int, error) {
	line, priority := p, ""
	if m := levelPattern.FindSubmatch(p); m != nil {
		priority = priorities[string(m[1])]
	}
	if bytes.HasPrefix(p, []byte("time=")) { // the journal adds its own timestamp
		_, line, _ = bytes.Cut(p, []byte(" "))
	}
	if _, err := j.Writer.Write(append([]byte(priority), line...)); err != nil {
		return 0, err
	}
	return len(p), nil
}
