package systemd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"syscall"
)

// Ready tells the manager at socket (NOTIFY_SOCKET) that the service has started; "" = there is none.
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

// Journal gives slog's lines their priority if w is the journal's stream (JOURNAL_STREAM), so that `journalctl -p` finds them. Any other w stays as it is.
func Journal(w io.Writer, stream string) io.Writer {
	var st syscall.Stat_t
	if f, ok := w.(*os.File); !ok || stream == "" || syscall.Fstat(int(f.Fd()), &st) != nil || stream != fmt.Sprintf("%d:%d", st.Dev, st.Ino) {
		return w
	}
	return journal{w}
}

type journal struct{ io.Writer }

var (
	levelPattern = regexp.MustCompile(`level(?:=|":")([A-Z]+)`)
	priorities   = map[string]string{"DEBUG": "<7>", "INFO": "<6>", "WARN": "<4>", "ERROR": "<3>"}
)

// Write takes one line, as text or JSON.
func (j journal) Write(p []byte) (int, error) {
	line, priority := p, ""
	if m := levelPattern.FindSubmatch(p); m != nil {
		priority = priorities[string(m[1])]
	}
	if bytes.HasPrefix(p, []byte("time=")) { // the journal has its own
		_, line, _ = bytes.Cut(p, []byte(" "))
	}
	if _, err := j.Writer.Write(append([]byte(priority), line...)); err != nil {
		return 0, err
	}
	return len(p), nil
}
