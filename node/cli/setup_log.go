package cli

import (
	"io"
	"os"
	"path/filepath"

	"fengsui/node/infra/terminal"
)

// logBytesMax bounds the log of a node in the background. As much again is kept beside it.
const logBytesMax = 32 << 20

// rotatingLog is the standard error of a node that `setup` has started. The file is copied and emptied, not renamed: child processes write to it too.
type rotatingLog struct {
	file *os.File
	path string
	max  int64
}

// limitLogSize limits stderr if it is the log in the data directory. Any other belongs to whoever started the node.
func limitLogSize(stderr io.Writer, data string, limit int64) io.Writer {
	file, ok := terminal.Unwrap(stderr).(*os.File)
	if !ok {
		return stderr
	}
	path := filepath.Join(data, logName)
	open, openErr := file.Stat()
	named, namedErr := os.Stat(path)
	if openErr != nil || namedErr != nil || !os.SameFile(open, named) {
		return stderr
	}
	return rotatingLog{file, path, limit}
}

// Write relies on the logger to call it for one line at a time.
func (l rotatingLog) Write(line []byte) (int, error) {
	if info, err := l.file.Stat(); err == nil && info.Size() >= l.max {
		if old, err := os.ReadFile(l.path); err == nil {
			_ = os.WriteFile(l.path+".1", old, 0o600) // on a full disk the older lines are lost, and the newer get room
		}
		if err := l.file.Truncate(0); err != nil {
			return 0, err
		}
	}
	return l.file.Write(line)
}
