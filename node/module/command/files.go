package command

import (
	"context"
	"fmt"
	"io"
	"os"
)

// LazyFile is a new file that is created on the first write.
type LazyFile struct {
	Path string
	File *os.File
	Size int64
}

// Write implements io.Writer.
func (l *LazyFile) Write(p []byte) (n int, err error) {
	if l.File == nil {
		l.File, err = os.OpenFile(l.Path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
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

// WithInput calls read with the named file, or with standard input if name is "-".
func WithInput(ctx context.Context, e Env, name string, read func(io.Reader) error) error {
	in := e.Stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }() // the file is read-only
		in = file
	}
	if err := read(in); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return ctx.Err()
}
