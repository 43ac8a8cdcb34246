package suricata

import (
	"context"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/tail"
)

// Config configures an input that follows EVE files.
type Config struct{ tail.Config }

// New returns the default configuration.
func New() *Config { return &Config{*tail.New()} }

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	type parseFunc = func(from *logs.Sender, line []byte, e *event.Event) error
	// Each goroutine that submits lines gets its own parser.
	newParser := func() parseFunc {
		read := NewReader()
		return func(_ *logs.Sender, line []byte, e *event.Event) error { return read(line, e) }
	}
	return c.Config.Run(ctx, logs.Translated(in, newParser))
}

// NewReader returns a function that parses one EVE line into e. The function is not safe for concurrent use.
func NewReader() func(line []byte, e *event.Event) error { return (&reader{}).read }
