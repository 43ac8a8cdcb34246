package eve

import (
	"fmt"
	"io"
	"sync"
)

// Output is a writer shared by the loggers of several workers. Lines are never interleaved. Writing stops at the first
// error.
type Output struct {
	mu    sync.Mutex
	w     io.Writer
	err   error
	lines uint64
}

// NewOutput returns an Output that writes to w.
func NewOutput(w io.Writer) *Output { return &Output{w: w} }

// write writes b, which must hold complete lines.
func (o *Output) write(b []byte, lines uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.err != nil || len(b) == 0 {
		return
	}
	o.lines += lines
	if _, err := o.w.Write(b); err != nil {
		o.err = fmt.Errorf("writing EVE: %w", err)
	}
}

// Flush flushes the underlying writer if it has a Flush method, as bufio.Writer does.
func (o *Output) Flush() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if f, ok := o.w.(interface{ Flush() error }); ok && o.err == nil {
		if err := f.Flush(); err != nil {
			o.err = fmt.Errorf("writing EVE: %w", err)
		}
	}
	return o.err
}

// Err returns the error that stopped the output, or nil.
func (o *Output) Err() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.err
}

// Lines returns the number of records written.
func (o *Output) Lines() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.lines
}
