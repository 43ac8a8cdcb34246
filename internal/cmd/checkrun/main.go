// Command checkrun runs the parts of .ci/checks.txt, for .ci/run and `make check-all`.
//
//	checkrun [-list] [-base COMMIT]   runs the fixed parts, and then as many others as its time allows
//	checkrun [-list] -all [-again]    runs every part; a stopped run continues, unless -again is given
//	checkrun [-list] PART...          runs these parts
//
// All forms share one record of results, which is outside the checkout. The output of each check is kept in
// .cache/checks, and is printed if the check fails.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"fengsui/internal/cmd/internal/worktree"
	"fengsui/internal/testenv"
)

const (
	checksFile = ".ci/checks.txt"
	logDir     = ".cache/checks"
)

// The limits of .ci/run, counted from its start. They never apply to the fixed parts.
const (
	lastStart   = 60 * time.Minute
	maxDuration = 75 * time.Minute
)

var errIncomplete = errors.New("not every check has passed")

func main() {
	if err := run(); err != nil {
		if !errors.Is(err, errIncomplete) {
			fmt.Fprintln(os.Stderr, "checkrun:", err)
		}
		os.Exit(1)
	}
}

func run() error {
	r := &runner{out: os.Stdout, logDir: logDir, runMake: runMake, hasData: testenv.IsDataRequired()}
	all := flag.Bool("all", false, "run every part, without a limit of time")
	again := flag.Bool("again", false, "with -all, also run the parts that have passed")
	started := flag.Int64("started", time.Now().Unix(), "the Unix `time` from which the minutes are counted")
	flag.StringVar(&r.base, "base", "", "the `commit` from which changes are counted")
	flag.BoolVar(&r.onlyList, "list", false, "only print the order of the run")
	flag.Parse()
	r.started = time.Unix(*started, 0)
	if err := r.readCheckout(); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	switch {
	case flag.NArg() > 0:
		return r.runNamed(ctx, flag.Args())
	case *all:
		return r.runAll(ctx, *again)
	}
	return r.runCI(ctx)
}

func (r *runner) readCheckout() error {
	text, err := os.ReadFile(checksFile)
	if err != nil {
		return err
	}
	if r.parts, err = parseParts(string(text)); err != nil {
		return err
	}
	if r.recordFile, err = findRecordFile(); err != nil {
		return err
	}
	if r.commit, err = worktree.Git("rev-parse", "HEAD"); err != nil {
		return err
	}
	edited, err := worktree.ListChangedFiles(r.commit)
	if err != nil {
		return err
	}
	r.isClean = len(edited) == 0
	packages, err := worktree.ListTestPackages()
	if err != nil {
		return err
	}
	r.listChanged = func(lastPassed string) ([]string, error) {
		return listChangedPackages(packages, r.base, lastPassed)
	}
	return assignPackages(r.parts, packages)
}

func (r *runner) runCI(ctx context.Context) error {
	rec, err := r.loadRecord()
	if err != nil {
		return err
	}
	steps, err := r.planCI(rec)
	if err != nil {
		return err
	}
	r.hasTimeLimit = true
	return r.runSteps(ctx, steps)
}

// runAll continues the last make check-all, or starts a new one if that has passed.
func (r *runner) runAll(ctx context.Context, again bool) error {
	rec, err := r.loadRecord()
	if err != nil {
		return err
	}
	steps := r.planRequested(rec, func(p part) bool { return again || !r.countsForRound(rec, p) })
	if again || rec.RoundStarted.IsZero() {
		if err := r.setRoundStart(time.Now()); err != nil {
			return err
		}
	}
	if err := r.runSteps(ctx, steps); err != nil {
		return err
	}
	return r.setRoundStart(time.Time{})
}

func (r *runner) setRoundStart(start time.Time) error {
	if r.onlyList {
		return nil
	}
	return r.updateRecord(func(rec *record) { rec.RoundStarted = start })
}

func (r *runner) runNamed(ctx context.Context, names []string) error {
	for _, name := range names {
		at := slices.IndexFunc(r.parts, func(p part) bool { return p.name == name })
		if at < 0 {
			return fmt.Errorf("%s has no part %q", checksFile, name)
		}
		if !r.canRun(r.parts[at]) {
			return fmt.Errorf("%s needs all test data: see docs/README.md", name)
		}
	}
	rec, err := r.loadRecord()
	if err != nil {
		return err
	}
	return r.runSteps(ctx, r.planRequested(rec, func(p part) bool { return slices.Contains(names, p.name) }))
}
