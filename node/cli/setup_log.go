package cli

import (
	"io"
	"os"
	"path/filepath"

	"fengsui/node/infra/terminal"
)

// logBytesMax limits the log of a node that runs in the background. One rotated file of the same size is kept too.
const logBytesMax = 32 << 20

// rotatingLog is the standard error of a node that `setup` has started. Rotation copies and truncates the file instead
// of renaming it, because child processes write to it too.
type rotatingLog struct {
	file *os.File
	path string
	max  int64
}

// limitLogSize adds rotation to stderr if it is the log file in the data directory. Any other destination is managed by
// the process that started the node.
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
			// on a full disk, lose the older lines to make space for newer ones
			_ = os.WriteFile(l.path+".1", old, 0o600)
		}
		if err := l.file.Truncate(0); err != nil {
			return 0, err
		}
	}
	return l.file.Write(line)
}
