package command

import (
	"context"
	"fmt"
	"io"
	"os"
)

// LazyFile is a new file that is made when there is something to write.
type LazyFile struct {
	Path string
	File *os.File
	Size int64
}

// Write implements io.Writer.
func (l *LazyFile) Write(p []byte) (n int, err error) {
	if l.File == nil {
		if l.File, err = os.OpenFile(l.Path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600); err != nil {
			return 0, fmt.Errorf("writing what was recorded: %w", err)
		}
	}
	n, err = l.File.Write(p)
	l.Size += int64(n)
	return n, err
}

// Close implements io.Closer.
func (l *LazyFile) Close() error {
	if l.File == nil {
		return nil
	}
	return l.File.Close()
}

var _ io.WriteCloser = (*LazyFile)(nil)

// WithInput hands a named file, or standard input for "-", to read.
func WithInput(ctx context.Context, e Env, name string, read func(io.Reader) error) error {
	in := e.Stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }() // only read
		in = file
	}
	if err := read(in); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return ctx.Err()
}
