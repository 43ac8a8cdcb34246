package journald

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"

	"fengsui/capture/logs"
)

// Config is an input that reads one systemd journal.
type Config struct {
	Directory string   // "" = this machine's
	Units     []string // none = all
	Start     string   // beginning or end
	program   string   // the journalctl executable
}

// New returns a Config with the default settings.
func New() *Config { return &Config{Start: "beginning", program: "journalctl"} }

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{
			Name: "directory",
			Doc:  "of the journal; left out: this machine's",
			To:   &c.Directory,
			Check: func(s string) string {
				if !filepath.IsAbs(s) {
					return "is no whole path; begin with /"
				}
				return ""
			},
		},
		{Name: "units", Doc: "services to read; left out: all", To: &c.Units, Check: func(s string) string {
			if s == "" || s[0] == '-' {
				return "is no service; write such as sshd.service"
			}
			return ""
		}},
		{
			Name: "start",
			Doc:  "beginning or end: where reading begins when the input is new",
			To:   &c.Start,
			Check: func(s string) string {
				if s != "beginning" && s != "end" {
					return "is not one of beginning, end"
				}
				return ""
			},
		},
	}
}

// Check implements logs.Input.
func (c *Config) Check() string { return "" }

const positionKey = "cursor"

// arguments returns the journalctl arguments, resuming after cursor if it is set.
func (c *Config) arguments(cursor string) []string {
	args := []string{"--output=json", "--follow", "--quiet", "--all"}
	if c.Directory != "" {
		args = append(args, "--directory="+c.Directory)
	}
	for _, u := range c.Units {
		args = append(args, "--unit="+u)
	}
	switch {
	case cursor != "":
		return append(args, "--after-cursor="+cursor, "--no-tail")
	case c.Start == "end":
		return append(args, "--lines=0")
	}
	return append(args, "--no-tail")
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	cursor, err := in.Position(positionKey)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.program, c.arguments(string(cursor))...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("read the journal: %w", err)
	}
	var stderr tailBuffer
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("read the journal: %w; is systemd installed?", err)
	}
	err = readEntries(ctx, in, out)
	stopRequested := ctx.Err() != nil
	cancel()
	if exitErr := cmd.Wait(); !stopRequested && errors.Is(err, io.EOF) {
		return fmt.Errorf("journalctl has ended: %w: %s", exitErr, stderr)
	}
	if stopRequested {
		return nil
	}
	return err
}

// tailBuffer keeps the last 512 bytes written to it.
type tailBuffer []byte

func (b *tailBuffer) Write(p []byte) (int, error) {
	*b = append(*b, p...)
	*b = (*b)[max(0, len(*b)-512):]
	return len(p), nil
}

func (b tailBuffer) String() string { return string(b) }
