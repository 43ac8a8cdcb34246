package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"fengsui/node/infra/sampledata"
	"fengsui/node/infra/terminal"
)

// Options of Run.
type Options struct {
	Warning string // printed once the files have been read

	Once    bool     // end after the story even on a terminal
	Small   bool     // one node a site and no story: only the tree at work, until ctx ends
	Bare    bool     // while the tree is at work: only traffic and cases, no other sample data and no account for each role
	Shape   Shape    // a whole province of this size, with a story of its own
	Cities  int      // how many the province has while the tree is at work; 0 = 1
	JSON    bool     // one object a step instead of prose
	Keep    bool     // leave the directory, to look at what the processes left
	Pcap    string   // capture file to replay instead of the shipped one
	Rules   []string // rule files instead of the shipped ones
	Program string   // what the reader calls this program, for the commands to try
	Binary  string   // the program to start; "" = this one
	Environ []string // added to every child's environment
	Seed    uint64   // of the relay's decisions by chance

	Stdin          io.Reader // orders while the tree is at work, one a line; may be nil
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	Lab            func(*Lab) // when given, called once with the lab before anything starts: tests look at it from outside
}

// StepError says which step of the story was not true.
type StepError struct {
	Step string
	Err  error
}

// Error names the step and what went wrong.
func (e *StepError) Error() string { return "step " + e.Step + ": " + e.Err.Error() }

// Unwrap returns what went wrong.
func (e *StepError) Unwrap() error { return e.Err }

// Summary is the last object of --json.
type Summary struct {
	Balance
	UpP50           float64      `json:"up_ms_p50"` // detection in the county to seen at the province, in quiet operation
	UpP99           float64      `json:"up_ms_p99"`
	PolicyMS        float64      `json:"policy_ms"`        // rule set issued by the province to applied at the last node of the tree
	OfflineDetected int          `json:"offline_detected"` // alerts the county raised while it was cut off
	CatchUpMS       float64      `json:"catch_up_ms"`      // line back to all of them at the province
	Query           QuerySummary `json:"query"`
}

// QuerySummary counts who answered the question over the subtree while the county was cut off.
type QuerySummary struct {
	Answered int `json:"answered"`
	Offline  int `json:"offline"`
}

// Run tells the story. It returns nil when all of it was true, or when ctx ended after it. Processes and directory are gone then.
func Run(ctx context.Context, o Options) (err error) {
	if o.Cities < 0 || o.Cities > len(cities()) {
		return fmt.Errorf("the province has 1 to %d cities, not %d", len(cities()), o.Cities)
	}
	l, err := NewLab(LabConfig{Small: o.Small, Binary: o.Binary, Environ: o.Environ, Seed: o.Seed})
	if err != nil {
		return err
	}
	defer func() {
		l.keepDir = l.keepDir || o.Keep
		err = errors.Join(err, l.Close())
		if o.Keep {
			fmt.Fprintf(o.Stderr, "kept %s\n", l.Dir)
		}
	}()
	if o.Lab != nil {
		o.Lab(l)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { // ends with ctx, which ends with Run
		select {
		case <-l.Failed():
			cancel(l.Failure())
		case <-ctx.Done():
		}
	}()
	s := &scenario{opts: o, lab: l, out: newPrinter(o.Stdout, o.JSON, o.Getenv), watch: newWatcher()}
	defer s.wg.Wait() // tails end with ctx
	defer cancel(nil)
	if err := s.prepare(); err != nil {
		return err
	}
	if o.Warning != "" {
		fmt.Fprintln(o.Stderr, "fengsui:", o.Warning)
	}
	s.out.printTitle()
	for _, step := range s.steps(ctx) {
		if err := step.run(ctx); err != nil {
			if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
				err = cause
			}
			return &StepError{step.name, err}
		}
	}
	if o.Once || !o.Small && !terminal.IsTerminal(o.Stdout) {
		return nil
	}
	err = s.runInteractive(ctx)
	if cause := context.Cause(ctx); errors.Is(cause, context.Canceled) {
		return nil
	} else if cause != nil {
		err = cause
	}
	return &StepError{"after the story", err}
}

// prepare puts traffic and rules where the processes can read them.
func (s *scenario) prepare() error {
	s.pcap = filepath.Join(s.lab.Dir, "county.pcap.gz")
	if s.opts.Pcap != "" {
		abs, err := filepath.Abs(s.opts.Pcap)
		if err != nil {
			return fmt.Errorf("find %s: %w", s.opts.Pcap, err)
		}
		s.pcap = abs
		if _, err := os.Stat(abs); err != nil {
			return fmt.Errorf("read capture: %w", err)
		}
	} else if err := os.WriteFile(s.pcap, sampledata.Capture(), 0o600); err != nil {
		return fmt.Errorf("lay out the capture: %w", err)
	}
	s.rules = sampledata.Rules()
	if len(s.opts.Rules) > 0 {
		s.rules = nil
		for _, name := range s.opts.Rules {
			b, err := os.ReadFile(name)
			if err != nil {
				return fmt.Errorf("read rules: %w", err)
			}
			s.rules = append(append(s.rules, b...), '\n')
		}
	}
	return nil
}

// stepTimeout bounds one step: whatever it waits for has happened by then, or will not.
const stepTimeout = 3 * time.Minute
