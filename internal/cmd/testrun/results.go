package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"fengsui/internal/testenv"
)

// testID names a test or a subtest. With an empty name, it denotes the package.
type testID struct{ pkg, name string }

func (t testID) String() string { return strings.TrimSpace(t.pkg + " " + t.name) }

type outcome struct {
	action  string // pass, fail or skip
	reason  string // set for a skip
	seconds float64
}

// results collects the output of go test -json. It prints the progress, and the output of failed tests.
type results struct {
	out           io.Writer
	outcomes      map[testID]*outcome
	pendingOutput map[testID][]string // output of the tests and packages that have not finished
	progress      progress
	namesPackages bool // each finished package gets a line, instead of a count now and then
}

func newResults(out io.Writer) *results {
	return &results{
		out:           out,
		outcomes:      map[testID]*outcome{},
		pendingOutput: map[testID][]string{},
		progress:      newProgress(),
	}
}

func (r *results) runAndCollect(cmd *exec.Cmd) error {
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	failedBefore := len(r.withAction("fail"))
	readErr := r.read(events)
	// A non-zero exit status is an error only if no new test failure explains it.
	if err := cmd.Wait(); err != nil && len(r.withAction("fail")) == failedBefore {
		return fmt.Errorf("go test: %w", err)
	}
	return readErr
}

func (r *results) read(events io.Reader) error {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var e struct {
			Action, Package, Test, Output string
			Elapsed                       float64
		}
		if json.Unmarshal(line, &e) != nil { // a line that is not JSON is printed as it is
			e.Action = "build-output"
			e.Output = string(line)
		}
		t := testID{pkg: e.Package, name: e.Test}
		switch e.Action {
		case "build-output":
			fmt.Fprint(r.out, e.Output)
		case "output":
			r.pendingOutput[t] = append(r.pendingOutput[t], e.Output)
		case "pass", "fail", "skip":
			r.recordOutcome(t, e.Action, e.Elapsed)
		}
		if !r.namesPackages {
			r.progress.printIfDue(r.out)
		}
	}
}

// logLine matches a line that a test has logged, and captures the message. The last message of a skipped test is the
// reason for the skip.
var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)

func (r *results) recordOutcome(t testID, action string, seconds float64) {
	// After a panic or a timeout, the running tests never report a result. They fail together with their package.
	if t.name == "" {
		r.progress.done++
		for unfinished := range r.pendingOutput {
			if unfinished.pkg == t.pkg && unfinished.name != "" && action == "fail" {
				r.recordOutcome(unfinished, "fail", 0)
			}
		}
	}
	o := &outcome{action: action, seconds: seconds}
	output := r.pendingOutput[t]
	delete(r.pendingOutput, t)
	switch {
	case action == "fail":
		fmt.Fprint(r.out, strings.Join(output, ""))
	case t.name == "":
		if len(output) > 0 && strings.Contains(output[len(output)-1], "(cached)") {
			r.progress.cached++
		}
	case action == "skip":
		for _, line := range output {
			if m := logLine.FindStringSubmatch(line); m != nil {
				o.reason = strings.TrimSpace(m[1])
			}
		}
	}
	// if a test runs several times, any failure is kept
	if before := r.outcomes[t]; before == nil || before.action != "fail" {
		r.outcomes[t] = o
	}
	if t.name == "" && r.namesPackages {
		r.printPackage(t)
	}
}

func (r *results) printPackage(t testID) {
	fmt.Fprintf(r.out, "%s  %s (%.1fs)\n", r.outcomes[t].action, t, r.outcomes[t].seconds)
}

// withAction returns the tests that ended with the given action. A package is listed only if it failed and none of its
// tests did.
func (r *results) withAction(action string) []testID {
	var list []testID
	for t, o := range r.outcomes {
		if o.action == action && t.name != "" {
			list = append(list, t)
		}
	}
	for t, o := range r.outcomes {
		isFailedPackage := t.name == "" && o.action == "fail"
		if action != "fail" || !isFailedPackage {
			continue
		}
		hasFailedTest := slices.ContainsFunc(list, func(other testID) bool { return other.pkg == t.pkg })
		if !hasFailedTest {
			list = append(list, t)
		}
	}
	slices.SortFunc(list, func(a, b testID) int { return cmp.Compare(a.String(), b.String()) })
	return list
}

// report prints the summary and reports whether the run succeeded. If strict is set, a skip that is not allowed counts
// as a failure.
func (r *results) report(allowed allowedSkips, strict bool) bool {
	var failures []string
	for _, t := range r.withAction("fail") {
		failures = append(failures, t.String())
	}
	skipped := 0
	for _, t := range r.withAction("skip") {
		// Missing data fails a test by itself where the data is required.
		lacksData := strings.Contains(r.skipReason(t), testenv.MissingData)
		// A test that may skip only under the race detector should have been run again without it.
		if allowance := allowed.find(t); strict && !lacksData && (allowance == nil || allowance.runBy == withoutRace) {
			failures = append(failures, fmt.Sprintf("%s skipped: %s (provide what it needs, or give the reason in %s)",
				t, r.skipReason(t), allowedSkipsFile))
			continue
		}
		skipped++
	}
	r.progress.print(r.out)
	for _, f := range failures {
		fmt.Fprintln(r.out, "FAILED", f)
	}
	fmt.Fprintf(r.out, "%d passed, %d failed, %d skipped\n", len(r.withAction("pass")), len(failures), skipped)
	return len(failures) == 0
}

func (r *results) skipReason(t testID) string { return cmp.Or(r.outcomes[t].reason, "no reason given") }

// formatDetails lists the skipped tests by reason, and the slowest packages and tests.
func (r *results) formatDetails(allowed allowedSkips) string {
	skipsByReason := map[string][]testID{}
	for _, t := range r.withAction("skip") {
		reason := r.skipReason(t)
		if allowance := allowed.find(t); allowance != nil {
			reason = allowance.reason + " (" + allowance.runBy + ")"
		}
		skipsByReason[reason] = append(skipsByReason[reason], t)
	}
	var details strings.Builder
	fmt.Fprintf(&details, "Skipped, by reason. make test-system runs those that %s does not list.\n", allowedSkipsFile)
	for _, reason := range slices.Sorted(maps.Keys(skipsByReason)) {
		more := ""
		if len(skipsByReason[reason]) > 1 {
			more = ", ..."
		}
		fmt.Fprintf(&details, "%5d  %.160s: %s%s\n", len(skipsByReason[reason]), reason, skipsByReason[reason][0], more)
	}
	r.printSlowest(&details, "packages", func(t testID) bool { return t.name == "" })
	r.printSlowest(&details, "tests", func(t testID) bool { return t.name != "" && !strings.Contains(t.name, "/") })
	return details.String()
}

// printSlowest lists up to twenty of the slowest entries that keep accepts, leaving out those that took less than a
// second.
func (r *results) printSlowest(out io.Writer, title string, keep func(testID) bool) {
	list := slices.DeleteFunc(slices.Collect(maps.Keys(r.outcomes)), func(t testID) bool {
		return !keep(t) || r.outcomes[t].seconds < 1
	})
	slices.SortFunc(list, func(a, b testID) int { return cmp.Compare(r.outcomes[b].seconds, r.outcomes[a].seconds) })
	if len(list) > 0 {
		fmt.Fprintf(out, "\nSlowest %s:\n", title)
	}
	for _, t := range list[:min(len(list), 20)] {
		fmt.Fprintf(out, "%5.0fs %s\n", r.outcomes[t].seconds, t)
	}
}
