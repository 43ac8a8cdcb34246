package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"fengsui/node/infra/i18n"
	"fengsui/node/infra/sampledata"
	"fengsui/node/infra/terminal"
)

// Options configures Run. The demo starts a province, a city and counties as local processes. It first runs the
// scenario, a scripted series of steps. It may then enter interactive mode, in which it simulates an ordinary day and
// accepts commands.
type Options struct {
	Warning string // a message for Stderr, printed after the capture and the rules have been prepared

	Once  bool // exit after the scenario, even on a terminal
	Small bool // one node per site; run only a few steps of the scenario, then interactively until ctx ends
	// in interactive mode, create only traffic and cases, and omit the other sample data and the account for each role
	Bare    bool
	Shape   Shape    // if not zero, run the scenario for a whole province with this many cities and counties
	Stores  bool     // with Shape, give every county an event store
	Cities  int      // number of cities in interactive mode; 0 = 1
	JSON    bool     // print one JSON object per step instead of text
	Keep    bool     // keep the directory for inspection
	Pcap    string   // capture file to replay instead of the shipped one
	Rules   []string // rule files instead of the shipped ones
	Program string   // program name shown in the suggested commands
	Binary  string   // the program to start; "" = this one
	Environ []string // added to every child's environment
	Seed    uint64   // random seed of the relays, which simulate the links between the sites

	Language i18n.Language // of the text; JSON is not translated

	Stdin          io.Reader // commands in interactive mode, one per line; may be nil
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	OnLab          func(*Lab) // for tests; called once with the Lab (the set of node processes) before any starts
}

// StepError reports which step of the scenario failed.
type StepError struct {
	Step string
	Err  error
}

// Error returns the step's name and the cause.
func (e *StepError) Error() string { return fmt.Sprintf("step %s: %v", e.Step, e.Err) }

// Unwrap returns the cause.
func (e *StepError) Unwrap() error { return e.Err }

// Summary is the last JSON object that the demo prints with --json. The embedded Balance counts the alerts that were
// detected, delivered, lost and duplicated.
type Summary struct {
	Balance
	// UpstreamP50 and UpstreamP99 are percentiles of the milliseconds from detection in the county to arrival at the
	// province, without load.
	UpstreamP50 float64 `json:"up_ms_p50"`
	UpstreamP99 float64 `json:"up_ms_p99"`
	// PolicyMS is the time from issuing the rule set to its application at the last node.
	PolicyMS        float64 `json:"policy_ms"`
	OfflineDetected int     `json:"offline_detected"` // alerts the county raised while it was cut off
	// CatchUpMS is the time from restoring the link until all those alerts are at the province.
	CatchUpMS float64      `json:"catch_up_ms"`
	Query     QuerySummary `json:"query"`
}

// QuerySummary counts the sites that answered the subtree query while the county was cut off, and those that were
// offline.
type QuerySummary struct {
	Answered int `json:"answered"`
	Offline  int `json:"offline"`
}

// Run runs the scenario. It returns nil if all steps passed, also if ctx ends afterwards. The processes and the
// directory are removed before it returns.
func Run(ctx context.Context, o Options) (err error) {
	if o.Cities < 0 || o.Cities > len(cities()) {
		return fmt.Errorf("the province has 1 to %d cities, not %d", len(cities()), o.Cities)
	}
	out := newPrinter(o.Stdout, o.JSON, o.Getenv)
	out.lang.Language = o.Language
	lab, err := NewLab(LabConfig{OneNodePerSite: o.Small, Binary: o.Binary, Environ: o.Environ, Seed: o.Seed})
	if err != nil {
		return err
	}
	defer func() {
		lab.keepDir = lab.keepDir || o.Keep
		err = errors.Join(err, lab.Close())
		if o.Keep {
			fmt.Fprintln(o.Stderr, out.sprintf("kept %s", lab.Dir))
		}
	}()
	if o.OnLab != nil {
		o.OnLab(lab)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { // ends with ctx, which ends with Run
		select {
		case <-lab.Failed():
			cancel(lab.Failure())
		case <-ctx.Done():
		}
	}()
	s := &scenario{opts: o, lab: lab, out: out, watcher: newWatcher()}
	// Deferred calls run in reverse order, so the second cancel below stops the background goroutines before this waits
	// for them.
	defer s.wg.Wait() // s.wg counts the background goroutines, which end with ctx
	defer cancel(nil)
	if err := s.prepare(); err != nil {
		return err
	}
	// Remove the successful attacks from the shipped capture, because their alerts would hide the one intrusion that
	// the demo presents.
	if o.Pcap == "" && o.Shape == (Shape{}) {
		if err := dropTakeovers(ctx, s.pcap); err != nil {
			return fmt.Errorf("write the capture: %w", err)
		}
	}
	if o.Warning != "" {
		fmt.Fprintln(o.Stderr, "fengsui:", out.lang.Message(o.Warning))
	}
	s.out.printTitle()
	for _, step := range s.steps(ctx) {
		if err := step.run(ctx); err != nil {
			if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
				err = cause
			}
			return &StepError{Step: step.name, Err: err}
		}
	}
	// Continue interactively only without Once, and then only with Small or on a terminal.
	interactive := !o.Once && (o.Small || terminal.IsTerminal(o.Stdout))
	if !interactive {
		return nil
	}
	// runInteractive never returns nil. Cancellation is its normal end, and anything else is a failure.
	err = s.runInteractive(ctx)
	if cause := context.Cause(ctx); errors.Is(cause, context.Canceled) {
		return nil
	} else if cause != nil {
		err = cause
	}
	return &StepError{Step: "after the story", Err: err}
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
		return fmt.Errorf("write the capture: %w", err)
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

// stepTimeout limits the duration of one step.
const stepTimeout = 3 * time.Minute
