package upgrade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"fengsui/deploy/release"
	"fengsui/federation/durable"
)

// These constants are the protocol between a supervisor process and the program that it runs as its child. The protocol
// is the same in all versions.
const (
	// EnvRelease is set for a supervised program, and holds the version of the upgrade bundle that it came from.
	EnvRelease = "SUPERVISED_RELEASE"
	// EnvChecksCoverage is set if the supervisor checks coverage. Coverage is the traffic and log sources that a node
	// monitors and the rules that it applies; a new release must not lose any of them.
	EnvChecksCoverage = "SUPERVISOR_CHECKS_COVERAGE"
	// ExitSwitch is the exit code for ErrSwitch.
	ExitSwitch = 75
)

const (
	maxTrialStarts = 3 // starts per trial, so that a release that crashes the machine is not restarted forever
	// StopBudget is how long a node may take to stop. It is longer than the stop timeouts of all its services together,
	// and shorter than TimeoutStopSec in the systemd unit.
	StopBudget = 285 * time.Second
)

// ErrSwitch means that a different program must run next.
var ErrSwitch = errors.New("another version takes over")

// Supervisor configures the supervising process. The program that was installed from a package acts as the supervisor,
// and runs a release (a program from an upgrade bundle) as its child. A new release first runs on trial, and is rolled
// back if the trial fails.
type Supervisor struct {
	Version        string
	Args, Environ  []string
	Stdout, Stderr io.Writer
	Signals        <-chan os.Signal // forwarded to the child
	Logger         *slog.Logger
	Inspector      Inspector // queries the running node; needed if the trial checks coverage
}

// Supervise runs releases until ctx ends or the current release exits. It returns ErrSwitch if the installed program,
// which is the caller, must run the node itself. It does so immediately if the node was never upgraded.
func (d Dir) Supervise(ctx context.Context, sup Supervisor) error {
	initial, err := d.State()
	if err != nil {
		return err
	}
	// Running returns the release that should run, or nil if the installed program should.
	if initial.Running() == nil {
		return ErrSwitch
	}
	// The effective user must own the directory, so that root runs no program that the node's user may have written.
	if err := owned(string(d)); err != nil {
		return err
	}
	unlock, err := durable.LockDir(string(d))
	if err != nil {
		return err
	}
	defer func() { _ = unlock() }() // process exit releases the lock in any case
	for ctx.Err() == nil {
		s, err := d.selectRelease(sup.Version)
		if err != nil {
			return err
		}
		if s.Running() == nil {
			return ErrSwitch
		}
		if err := d.runAndEvaluate(ctx, sup, s); !errors.Is(err, ErrSwitch) {
			return err
		}
	}
	return nil
}

// HasUnstartedTrial reports whether a trial has begun that no supervisor has started yet.
func (d Dir) HasUnstartedTrial() bool {
	s, err := d.State()
	return err == nil && s.Trial != nil && s.Trial.Starts == 0
}

// SuperviseTrial is for a machine whose installed program does not check coverage. On such a machine the current
// release calls SuperviseTrial, and so becomes a second supervisor below the installed program. It runs the release on
// trial as its own child and checks the coverage. It does the same for each trial that follows.
//
// SuperviseTrial does not lock the directory, because the installed program holds the lock. After ErrSwitch, the
// installed program selects the next release.
func (d Dir) SuperviseTrial(ctx context.Context, sup Supervisor) error {
	for d.HasUnstartedTrial() {
		var started State
		err := d.updateState(func(s *State) {
			s.Trial.Starts++
			started = *s
		})
		if err != nil {
			return err
		}
		if err := d.runAndEvaluate(ctx, sup, started); !errors.Is(err, ErrSwitch) {
			return err
		}
		if ctx.Err() != nil {
			return nil
		}
	}
	return ErrSwitch
}

// runAndEvaluate runs a release until it exits, and records a failed trial. It returns ErrSwitch if the program must be
// selected again.
func (d Dir) runAndEvaluate(ctx context.Context, sup Supervisor, s State) error {
	runErr := d.run(ctx, sup, s)
	var exit *exec.ExitError
	var coverageLoss *coverageError
	// The cases that set reason are failed trials, which are rolled back below. All other cases return.
	var reason string
	switch {
	case errors.As(runErr, &coverageLoss):
		reason = coverageLoss.Error()
	case errors.Is(runErr, context.Canceled):
		return nil
	case errors.As(runErr, &exit) && exit.ExitCode() == ExitSwitch:
		return ErrSwitch
	// An exit during shutdown or outside a trial is no reason for a rollback.
	case ctx.Err() != nil || !d.isOnTrial(s):
		return runErr
	case runErr != nil:
		reason = "did not run: " + runErr.Error()
	default:
		reason = "exited on its own"
	}
	sup.Logger.Error("the new version has failed: going back", "version", s.Trial.Version, "why", reason)
	if err := d.reject(s, reason); err != nil {
		return err
	}
	return ErrSwitch
}

// selectRelease decides which program runs next. installed is the version of the installed program. If there is no
// trial and that version is unchanged, it writes nothing, so that the current release can start even on a full disk.
func (d Dir) selectRelease(installed string) (State, error) {
	s, err := d.State()
	if err != nil {
		return s, err
	}
	nothingToRecord := s.Trial == nil && s.Installed == installed
	if s.Running() == nil || nothingToRecord {
		return s, nil
	}
	if s.Trial != nil && s.Trial.Starts >= maxTrialStarts {
		if err := d.Fail(fmt.Sprintf("was interrupted %d times before it had proved itself",
			maxTrialStarts)); err != nil {
			return s, err
		}
	}
	err = d.updateState(func(next *State) {
		reinstalled := next.Installed != installed
		if reinstalled && next.Current != nil && release.Compare(installed, next.Current.Version) != release.Older {
			next.Current = nil // the installed package is at least as new as the release, so it runs instead
		}
		// Installing a package cancels a trial that has already started. LastRequestID records the upgrade request
		// whose trial ended last.
		if reinstalled && next.Trial != nil && next.Trial.Starts > 0 {
			next.LastRequestID = next.Trial.RequestID
			next.Trial = nil
			next.Failure = ""
		}
		if next.Trial != nil {
			next.Trial.Starts++
		}
		next.Installed = installed
		s = *next
	})
	return s, err
}

// isOnTrial reports whether a release is still on trial. started is the state at the time when that release was
// started.
func (d Dir) isOnTrial(started State) bool {
	s, _ := d.State() // the next selectRelease reports an unreadable state
	return started.Trial != nil && s.Trial != nil && s.Trial.RequestID == started.Trial.RequestID
}

// run starts the release that s selects, forwards signals to it, and waits until it exits. During a trial, it also
// stops a program that loses sources or rules, and kills one that does not finish the trial in time.
func (d Dir) run(ctx context.Context, sup Supervisor, s State) error {
	program := s.Running()
	var watcher sync.WaitGroup
	defer watcher.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	cmd := exec.CommandContext(ctx, d.Path(program.File), sup.Args...)
	cmd.Env = append(slices.Clone(sup.Environ), EnvRelease+"="+program.Version, EnvChecksCoverage+"=1")
	cmd.Stdout = sup.Stdout
	cmd.Stderr = sup.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = StopBudget
	// tie makes the kernel kill the child if this process dies.
	unlockThread := tie(cmd)
	defer unlockThread()
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	var deadline <-chan time.Time
	if s.Trial != nil {
		// The release must prove healthy within HealthyDeadline. Allow twice as long, so that a release that is still
		// responsive can first report its own reason for failing.
		deadline = time.After(2 * s.Trial.HealthyDeadline)
	}
	if s.Trial != nil && s.Trial.Coverage != nil {
		watcher.Go(func() {
			if err := d.watchCoverage(ctx, sup.Inspector, s); err != nil {
				stop(err)
			}
		})
	}
	for {
		select {
		case err := <-exited:
			var coverageLoss *coverageError
			if errors.As(context.Cause(ctx), &coverageLoss) {
				return coverageLoss
			}
			return err
		case sig := <-sup.Signals:
			_ = cmd.Process.Signal(sig) // fails only if it has just exited
		case <-deadline:
			if d.isOnTrial(s) {
				_ = cmd.Process.Kill() // fails only if it has just exited
				<-exited               //nolint:errcheck // the error only reports the kill
				return fmt.Errorf("no word from it in %s", 2*s.Trial.HealthyDeadline)
			}
		}
	}
}
