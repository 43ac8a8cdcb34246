package durable

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// Reserve is a file that holds disk space for writes that must succeed when the disk is otherwise full. Its only state
// is whether the file exists.
type Reserve struct {
	Path  string
	Bytes int64
}

// Hold allocates the file if it does not exist. If the disk has too little space, Hold allocates nothing.
func (r Reserve) Hold() (err error) {
	f, err := os.OpenFile(r.Path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("reserving disk space: %w", err)
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err != nil {
			err = fmt.Errorf("reserving %d bytes of disk space: %w", r.Bytes, errors.Join(err, r.Release()))
		}
	}()
	return Allocate(f, 0, r.Bytes)
}

// Held reports whether the file exists.
func (r Reserve) Held() bool {
	_, err := os.Stat(r.Path)
	return err == nil
}

// HasOtherSize reports whether the file exists, but was allocated for another number of bytes.
func (r Reserve) HasOtherSize() bool {
	info, err := os.Stat(r.Path)
	return err == nil && info.Size() != r.Bytes
}

// Release releases the reserved space by deleting the file. It is idempotent.
func (r Reserve) Release() error {
	if err := os.Remove(r.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("giving up reserved disk space: %w", err)
	}
	return nil
}
