package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// spareQueue holds checks that keep no time. They run at a low priority, on the processor time that the others leave.
const spareQueue = "spare"

// maxFailureLines limits how much of a failed check's output is printed.
const maxFailureLines = 300

// runner runs checks and prints their results.
type runner struct {
	logDir  string
	runMake func(ctx context.Context, c check, args []string, log io.Writer) error
	// cutoff is the time into a run after which affected checks are deferred to make check-all. 0 defers none.
	cutoff  time.Duration
	started time.Time

	mu       sync.Mutex
	out      io.Writer
	passed   *progress
	results  map[string]bool // by target: whether the check has passed in this run
	deferred []string
}

func (r *runner) listChecks(checks []check) {
	for _, c := range checks {
		fmt.Fprintln(r.out, c.target)
	}
}

// runChecks runs the checks stage by stage, and prints the totals. A failed check does not stop the others, unless it
// is a preparation.
func (r *runner) runChecks(ctx context.Context, checks []check, ch change) error {
	if err := os.MkdirAll(r.logDir, 0o755); err != nil {
		return err
	}
	r.started = time.Now()
	r.results = map[string]bool{}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var errs []error
	for _, queues := range groupByStageAndQueue(checks) {
		queueErrs := make([]error, len(queues))
		var running sync.WaitGroup
		for i, queue := range queues {
			running.Go(func() { queueErrs[i] = r.runQueue(ctx, cancel, queue, ch) })
		}
		running.Wait()
		errs = append(errs, queueErrs...)
	}
	return errors.Join(errors.Join(errs...), r.printTotals(checks, time.Since(r.started)))
}

func groupByStageAndQueue(checks []check) (stages [][][]check) {
	for i, c := range checks {
		if i == 0 || c.stage != checks[i-1].stage {
			stages = append(stages, nil)
		}
		queues := &stages[len(stages)-1]
		at := slices.IndexFunc(*queues, func(queue []check) bool { return queue[0].queue == c.queue })
		if at < 0 {
			at = len(*queues)
			*queues = append(*queues, nil)
		}
		(*queues)[at] = append((*queues)[at], c)
	}
	return stages
}

func (r *runner) runQueue(ctx context.Context, endRun func(), queue []check, ch change) error {
	for _, c := range queue {
		if ctx.Err() != nil {
			return nil
		}
		if r.deferIfLate(c) {
			continue
		}
		passed, err := r.runCheck(ctx, c, ch)
		if err != nil {
			return err
		}
		if !passed && c.when == prepare {
			endRun()
		}
	}
	return nil
}

// deferIfLate reports whether a check is left to make check-all. A check that has started always runs to its end.
func (r *runner) deferIfLate(c check) bool {
	if c.when != affected || r.cutoff == 0 || time.Since(r.started) < r.cutoff {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.deferred = append(r.deferred, c.target)
	return true
}

// runCheck runs one check. The error is about its log or the progress file, and not about the check.
func (r *runner) runCheck(ctx context.Context, c check, ch change) (passed bool, err error) {
	logFile := filepath.Join(r.logDir, c.target+".log")
	log, err := os.Create(logFile)
	if err != nil {
		return false, err
	}
	defer log.Close()
	started := time.Now()
	passed = r.runMake(ctx, c, makeArgs(c, ch), log) == nil
	if ctx.Err() != nil {
		return false, nil // an interrupted check has no result
	}
	output, err := os.ReadFile(logFile)
	if err != nil {
		return false, err
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.results[c.target] = passed
	r.printResult(c, passed, time.Since(started), string(output))
	return passed, r.passed.record(c.target, passed && ch.isWholeTree)
}

func makeArgs(c check, ch change) []string {
	args := []string{"--no-print-directory", c.target, "AFFECTED=" + ch.patterns()}
	if c.when != prepare {
		// Built again, the program's files would vanish under the checks that run beside this one.
		args = append(args, "BUILT=1")
	}
	return args
}

// testTotals matches the last line of make test, if it has run any.
var testTotals = regexp.MustCompile(`(?m)^[1-9]\d* passed, \d+ failed.*$`)

func (r *runner) printResult(c check, passed bool, took time.Duration, output string) {
	if passed {
		fmt.Fprintf(r.out, "ok    %s: %s\n", c.target, took.Round(time.Second))
		if totals := testTotals.FindString(output); totals != "" {
			fmt.Fprintln(r.out, totals)
		}
		return
	}
	lines := slices.Collect(strings.Lines(output))
	fmt.Fprintf(r.out, "FAIL  %s: %s\n%s\n", c.target, took.Round(time.Second),
		strings.Join(lines[max(0, len(lines)-maxFailureLines):], ""))
}

func (r *runner) printTotals(checks []check, took time.Duration) error {
	var passed, failed int
	for _, c := range checks {
		switch hasPassed, hasRun := r.results[c.target]; {
		case hasPassed:
			passed++
		case hasRun:
			failed++
			fmt.Fprintf(r.out, "failed: make %s (its output is in %s)\n", c.target, r.logDir)
		}
	}
	if len(r.deferred) > 0 {
		fmt.Fprintf(r.out, "NOT RUN, because %s had passed; make check-all runs them: %s\n", r.cutoff, strings.Join(r.deferred, " "))
	}
	fmt.Fprintf(r.out, "%d of %d checks passed in %s, %d failed, %d are left\n", passed, len(checks),
		took.Round(time.Second), failed, len(checks)-passed-failed)
	if passed+len(r.deferred) < len(checks) {
		return errIncomplete
	}
	return nil
}

// runMake runs make in a process group of its own, so that an interruption ends all that it has started.
func runMake(ctx context.Context, c check, args []string, log io.Writer) error {
	niceness := "0"
	if c.queue == spareQueue {
		niceness = "15"
	}
	cmd := exec.CommandContext(ctx, "nice", append([]string{"-n", niceness, "make"}, args...)...)
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = 30 * time.Second
	return cmd.Run()
}
