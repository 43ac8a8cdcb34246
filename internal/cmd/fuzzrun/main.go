// Command fuzzrun runs the fuzz targets for `make fuzz` and records each result, so that a run can be stopped and
// continued.
//
//	fuzzrun [-time 20s] [-jobs 1] [-progress FILE] [-again] [PACKAGE...]
//
// A target is run unless the progress file shows that it has passed for at least -time. The exit code is 0 only when
// all have.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

var errIncomplete = errors.New("not every target has passed")

type runner struct {
	duration time.Duration
	jobs     int
	progress *progress
	out      io.Writer
	// fuzz runs one target and returns the output of go test.
	fuzz func(context.Context, target, time.Duration) (string, error)

	mu sync.Mutex // guards progress and out
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "fuzzrun:", err)
		os.Exit(1)
	}
}

func run() error {
	r := runner{out: os.Stdout, fuzz: runGoFuzz}
	flag.DurationVar(&r.duration, "time", 20*time.Second, "how long each target is fuzzed")
	flag.IntVar(&r.jobs, "jobs", 1, "how many targets run at once, each on one core")
	file := flag.String("progress", ".cache/fuzz-progress.jsonl", "the file that records the results")
	again := flag.Bool("again", false, "forget the recorded results of these packages first")
	flag.Parse()
	if r.duration <= 0 || r.jobs <= 0 {
		return errors.New("-time and -jobs must be positive")
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	targets, err := findTargets(ctx, flag.Args())
	if err != nil {
		return err
	}
	r.progress, err = loadProgress(*file)
	if err != nil {
		return err
	}
	if *again {
		if err := r.progress.forget(targets); err != nil {
			return err
		}
	}
	return r.runTargets(ctx, targets)
}

// runTargets fuzzes the targets that have not passed yet, and prints the totals.
func (r *runner) runTargets(ctx context.Context, targets []target) error {
	queue := make(chan target, len(targets))
	for _, t := range targets {
		if !r.progress.hasPassed(t, r.duration) {
			queue <- t
		}
	}
	close(queue)
	fmt.Fprintf(r.out, "%d of %d targets are left to run\n", len(queue), len(targets))

	errs := make([]error, r.jobs)
	var workers sync.WaitGroup
	for i := range r.jobs {
		workers.Go(func() {
			for t := range queue {
				if ctx.Err() != nil || errs[i] != nil {
					return
				}
				errs[i] = r.runTarget(ctx, t)
			}
		})
	}
	workers.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return r.printTotals(targets)
}

func (r *runner) runTarget(ctx context.Context, t target) error {
	output, err := r.fuzz(ctx, t, r.duration)
	if ctx.Err() != nil {
		// An interrupted target exits with success, but has not run for its full time.
		return nil
	}
	res := parseResult(t, output, err)

	r.mu.Lock()
	defer r.mu.Unlock()
	if res.Passed {
		fmt.Fprintf(r.out, "ok    %s: %d inputs in %d s\n", t, res.Inputs, res.Seconds)
	} else {
		fmt.Fprintf(r.out, "FAIL  %s\n%s\n", t, output)
	}
	return r.progress.record(res)
}

func (r *runner) printTotals(targets []target) error {
	var passed, failed int
	for _, t := range targets {
		switch {
		case r.progress.hasPassed(t, r.duration):
			passed++
		case r.progress.hasFailed(t):
			failed++
			fmt.Fprintf(r.out, "failed: %s\n", t)
		}
	}
	left := len(targets) - passed - failed
	fmt.Fprintf(r.out, "%d of %d fuzz targets ran for %s and passed, %d failed, %d are left\n", passed, len(targets),
		r.duration, failed, left)
	if passed < len(targets) {
		return errIncomplete
	}
	return nil
}
