package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var threeTargets = []target{{"a", "FuzzOne"}, {"a", "FuzzTwo"}, {"b", "FuzzOne"}}

func passingOutput(duration time.Duration) string {
	return fmt.Sprintf("fuzz: elapsed: 3s, execs: 10 (3/sec)\nfuzz: elapsed: %s, execs: 500 (0/sec)\nPASS\n", duration)
}

// runWith starts a new runner on the file, as a new call of make fuzz does. It returns the targets that were fuzzed.
func runWith(
	ctx context.Context, t *testing.T, file string, duration time.Duration, fuzz func(target) error,
) ([]target, string, error) {
	t.Helper()
	progress, err := loadProgress(file)
	if err != nil {
		t.Fatal(err)
	}
	var fuzzed []target
	var out strings.Builder
	r := runner{duration: duration, jobs: 1, progress: progress, out: &out}
	r.fuzz = func(_ context.Context, target target, duration time.Duration) (string, error) {
		fuzzed = append(fuzzed, target)
		return passingOutput(duration), fuzz(target)
	}
	err = r.runTargets(ctx, threeTargets)
	return fuzzed, out.String(), err
}

func pass(target) error { return nil }

func TestStoppedRunContinuesWithTheInterruptedTarget(t *testing.T) {
	file := filepath.Join(t.TempDir(), "progress")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	_, out, err := runWith(ctx, t, file, 20*time.Second, func(target target) error {
		if target == threeTargets[1] {
			interrupt()
		}
		return nil
	})
	if !errors.Is(err, errIncomplete) ||
		!strings.Contains(out, "1 of 3 fuzz targets ran for 20s and passed, 0 failed, 2 are left") {
		t.Fatalf("the stopped run: %v\n%s", err, out)
	}

	fuzzed, _, err := runWith(t.Context(), t, file, 20*time.Second, pass)
	if err != nil || !slices.Equal(fuzzed, threeTargets[1:]) {
		t.Fatalf("the continued run fuzzed %v: %v", fuzzed, err)
	}
	fuzzed, _, err = runWith(t.Context(), t, file, 90*time.Second, pass)
	if err != nil || !slices.Equal(fuzzed, threeTargets) {
		t.Fatalf("a longer run fuzzed %v: %v", fuzzed, err)
	}
}

func TestFailedTargetFailsTheRunAndIsRunAgain(t *testing.T) {
	file := filepath.Join(t.TempDir(), "progress")
	fuzzed, out, err := runWith(t.Context(), t, file, time.Second, func(target target) error {
		if target == threeTargets[0] {
			return errors.New("exit status 1")
		}
		return nil
	})
	if !errors.Is(err, errIncomplete) || len(fuzzed) != 3 || !strings.Contains(out, "failed: a FuzzOne") {
		t.Fatalf("fuzzed %v: %v\n%s", fuzzed, err, out)
	}
	fuzzed, _, err = runWith(t.Context(), t, file, time.Second, pass)
	if err != nil || !slices.Equal(fuzzed, threeTargets[:1]) {
		t.Fatalf("the next run fuzzed %v: %v", fuzzed, err)
	}
}

func TestTargetThatOnlyRanItsSeedsHasNotPassed(t *testing.T) {
	for _, output := range []string{
		"--- SKIP: FuzzOne (0.00s)\nPASS\n",
		"fuzz: elapsed: 20s, gathering baseline coverage: 40/90 completed\nPASS\n",
	} {
		if res := parseResult(threeTargets[0], output, nil); res.Passed {
			t.Errorf("%q counts as passed", output)
		}
	}
}

func TestEndOfFuzzTimeIsNoFailure(t *testing.T) {
	const status = "fuzz: elapsed: 20s, execs: 900 (45/sec)\n--- FAIL: FuzzA (20.02s)\n    context deadline exceeded\n"
	exit := errors.New("exit status 1")
	if res := parseResult(threeTargets[0], status+"FAIL\n", exit); !res.Passed {
		t.Error("the end of the run counts as a failure")
	}
	if res := parseResult(threeTargets[0], status+"    Failing input written to testdata\nFAIL\n", exit); res.Passed {
		t.Error("a failing input counts as passed")
	}
}

func TestFindFuzzFunctions(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a_test.go")
	source := "package a\nfunc FuzzRead(f *testing.F) {}\nfunc (h harness) Fuzz() {}\nfunc TestFuzz(t *testing.T) {}\n"
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	names, err := findFuzzFunctions(file)
	if err != nil || !slices.Equal(names, []string{"FuzzRead"}) {
		t.Fatalf("found %v: %v", names, err)
	}
}

func TestDamagedProgressFileNamesItsLine(t *testing.T) {
	file := filepath.Join(t.TempDir(), "progress")
	if err := os.WriteFile(file, []byte("{}\nnot json\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := loadProgress(file); err == nil || !strings.Contains(err.Error(), "progress:2") {
		t.Fatalf("got %v", err)
	}
}
