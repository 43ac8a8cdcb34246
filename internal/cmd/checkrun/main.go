// Command checkrun runs the checks of .ci/checks.txt, for .ci/run and `make check-all`.
//
//	checkrun [-list] [-base COMMIT]   runs the checks that a change can affect, and those that always run
//	checkrun [-list] -all [-again]    runs every check; a stopped run continues, unless -again is given
//
// After -cutoff, the first form starts only the checks that always run. It names the others, and -all continues with them.
// The output of each check is kept in .cache/checks, and is printed if the check fails.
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
)

const (
	checksFile = ".ci/checks.txt"
	stateDir   = ".cache/checks"
)

// defaultCutoff aims at a run of 45 minutes. It is no limit, because a check that has started runs to its end.
const defaultCutoff = 30 * time.Minute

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
	all := flag.Bool("all", false, "run every check that has not passed since the last whole run")
	again := flag.Bool("again", false, "forget which checks have passed")
	base := flag.String("base", "", "the `commit` from which the change is counted")
	list := flag.Bool("list", false, "only name the checks that would run")
	cutoff := flag.Duration("cutoff", defaultCutoff, "when to stop starting the checks that do not always run; 0 = never")
	flag.Parse()

	text, err := os.ReadFile(checksFile)
	if err != nil {
		return err
	}
	checks, err := parseChecks(string(text))
	if err != nil {
		return err
	}
	passed, err := loadProgress(stateDir + "/passed.txt")
	if err != nil {
		return err
	}
	r := &runner{out: os.Stdout, logDir: stateDir, passed: passed, runMake: runMake}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if *all {
		return r.runAllChecks(ctx, checks, *again, *list)
	}
	r.cutoff = *cutoff
	return r.runAffectedChecks(ctx, checks, *base, *list)
}

// runAllChecks continues the last run, or starts a new one if that has ended.
func (r *runner) runAllChecks(ctx context.Context, checks []check, again, onlyList bool) error {
	isLeft := func(c check) bool { return !r.passed.has(c.target) }
	if again || !slices.ContainsFunc(checks, isLeft) {
		r.passed.forget()
	}
	var selected []check
	for _, c := range checks {
		// The other checks need what the preparations make, and those are quick the second time.
		if c.when == prepare || isLeft(c) {
			selected = append(selected, c)
		}
	}
	fmt.Fprintf(r.out, "%d of %d checks are left to run\n", len(selected), len(checks))
	if onlyList {
		r.listChecks(selected)
		return nil
	}
	return r.runChecks(ctx, selected, wholeTree())
}

func (r *runner) runAffectedChecks(ctx context.Context, checks []check, base string, onlyList bool) error {
	change, err := findChange(base)
	if err != nil {
		return err
	}
	selected := selectChecks(checks, change)
	fmt.Fprintf(r.out, "%s: running %d of %d checks\n", change.description, len(selected), len(checks))
	if onlyList {
		r.listChecks(selected)
		return nil
	}
	// A later make check-all continues from this run, so nothing older may count.
	r.passed.forget()
	if err := r.runChecks(ctx, selected, change); err != nil {
		return err
	}
	if base != "" {
		return nil // nothing says that this base has passed
	}
	if len(r.deferred) > 0 {
		return nil // the next run must select the deferred checks again
	}
	return rememberPassedCommit()
}
