package zeek

import (
	"context"
	"io"
	"os"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/tail"
)

// Config configures an input that follows Zeek logs.
type Config struct{ tail.Config }

// New returns the default configuration.
func New() *Config { return &Config{*tail.New()} }

// Run implements logs.Input. It follows the files, and parses each line into an event. logs.Translated takes a factory
// of parsers, because a parser has state and is not safe for concurrent use.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	return c.Config.Run(ctx, logs.Translated(in, func() func(*logs.Sender, []byte, *event.Event) error {
		read := NewReader()
		return func(from *logs.Sender, line []byte, e *event.Event) error { return read(from.Name, line, e) }
	}))
}

// NewReader returns a function that parses one line of the named file into e. The function returns logs.ErrSkip for
// header and empty lines, and is not safe for concurrent use.
func NewReader() func(file string, line []byte, e *event.Event) error {
	r := &reader{columnsByFile: map[string]*columns{}, readHeader: readHeader}
	return r.read
}

const maxHeaderBytes = 16 << 10

// readHeader returns the first lines of a file. They name its columns, and may have been consumed before this node
// started.
func readHeader(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, maxHeaderBytes))
}
