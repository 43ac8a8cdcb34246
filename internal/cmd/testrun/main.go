// Command testrun runs the Go tests for `make test`, `make test-all` and `make test-system`. It shows their progress,
// and writes the skipped and the slowest tests to a report.
//
//	testrun [-race PACKAGES] [-count N] PACKAGE...   runs every test that needs only Go, and records the skipped ones
//	testrun -quick [-program FILE] PACKAGE...        runs their quick tests, the changed packages, and the demo
//	testrun [-race PACKAGES] -system [PACKAGE...]    runs the recorded tests; here a skip is a failure
//	testrun -race PACKAGES -only-race                runs those that need the race detector, and records nothing
//
// The first form uses the results that Go has cached, unless -count is given. A test may be skipped in both runs only
// if it is listed in .ci/skips.txt.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	allowedSkipsFile = ".ci/skips.txt"
	skippedFile      = ".cache/skipped-tests.txt"
	reportFile       = ".cache/test-report.txt"
	raceReportFile   = ".cache/test-race-report.txt"
	systemReportFile = ".cache/test-system-report.txt"
)

// exclusivePackages have system tests that run entire trees of sites on the real clock. Those must run alone, because
// under load from other tests their sites consider each other dead.
var exclusivePackages = []string{"fengsui/node/cli/demo"}

// slowPackages take many times longer than any other. They run before the rest, because most integration tests run one
// after another: on a share of one core they would reach the timeout.
var slowPackages = []string{
	"fengsui/node/internal/integration", "fengsui/node/cli", "fengsui/federation/cluster", "fengsui/cascade/journal",
	"fengsui/federation/link", "fengsui/node/feature/machinecheck/filecheck",
}

// runner holds the options for calling go test.
type runner struct {
	racePatterns []string // the packages that get the race detector, if they can run several goroutines
	onlyRace     bool
	tests        []string // with onlyRace, the only tests to run; each must pass
	shard        string   // with onlyRace, the share of the tests to run
	quick        bool
	program      string // with quick, the built program
	system       bool
	count        int // if positive, each test runs so many times, in shuffled order
	out          io.Writer
}

func main() {
	r := runner{out: os.Stdout}
	flag.Func("race", "use the race detector for these packages, separated by spaces", func(patterns string) error {
		r.racePatterns = strings.Fields(patterns)
		return nil
	})
	flag.BoolVar(&r.onlyRace, "only-race", false, "run only the packages that get the race detector")
	flag.Func("test", "with -only-race, run this test or subtest and no others; may be repeated", func(name string) error {
		r.tests = append(r.tests, name)
		return nil
	})
	flag.StringVar(&r.shard, "shard", "", "with -only-race, run one share of the tests, such as 2/4")
	flag.BoolVar(&r.quick, "quick", false, "run the packages' quick tests, and all tests of changed packages")
	flag.StringVar(&r.program, "program", "", "with -quick, run the demo of this program too")
	flag.BoolVar(&r.system, "system", false, "run what the last run skipped")
	flag.IntVar(&r.count, "count", 0, "run each test so many times, in shuffled order and without cached results")
	flag.Parse()
	if err := r.main(flag.Args()); err != nil {
		if !errors.Is(err, errFailed) {
			fmt.Fprintln(os.Stderr, "testrun:", err)
		}
		os.Exit(1)
	}
}

var errFailed = errors.New("tests failed")

func (r runner) main(patterns []string) error {
	text, err := os.ReadFile(allowedSkipsFile)
	if err != nil {
		return err
	}
	allowed, err := parseAllowedSkips(string(text))
	if err != nil {
		return err
	}
	packages, err := listTestPackages(patterns)
	if err != nil {
		return err
	}
	needsRace, err := r.selectRacePackages()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(skippedFile), 0o755); err != nil {
		return err
	}
	res := newResults(r.out)
	report := reportFile
	leftOut := ""
	switch {
	case r.quick:
		leftOut, err = r.runQuick(res, packages, needsRace)
	case r.system:
		report = systemReportFile
		err = r.runSkipped(res, packages, needsRace, allowed)
	case r.onlyRace:
		report = raceReportFile
		err = r.runOnlyRace(res, needsRace)
	default:
		err = r.runAll(res, packages, needsRace)
	}
	if err != nil {
		return err
	}
	if err := os.WriteFile(report, []byte(res.formatDetails(allowed)), 0o644); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "%s lists the skipped and the slowest tests.\n", report)
	hasPassed := res.report(allowed, r.system)
	fmt.Fprint(r.out, leftOut)
	if !hasPassed {
		return errFailed
	}
	return nil
}

// listTestPackages returns the packages that match the patterns and have tests.
func listTestPackages(patterns []string) ([]string, error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	const format = "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}"
	list := exec.Command("go", append([]string{"list", "-f", format}, patterns...)...)
	list.Stderr = os.Stderr
	packages, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	return strings.Fields(string(packages)), nil
}

// selectRacePackages returns the packages that run with the race detector. It leaves out those with a single goroutine,
// where the detector finds nothing and makes tests several times slower.
func (r runner) selectRacePackages() (map[string]bool, error) {
	packages, err := listTestPackages(r.racePatterns)
	if err != nil || len(packages) == 0 {
		return nil, err
	}
	all, err := readPackageInfos()
	if err != nil {
		return nil, err
	}
	needsRace := map[string]bool{}
	for _, p := range packages {
		needsRace[p] = all.needsDetector(p)
	}
	return needsRace, nil
}

// runByRace tests the packages that do not need the race detector, and then those that do.
func (r runner) runByRace(res *results, packages []string, needsRace map[string]bool, flags ...string) error {
	byRace := map[bool][]string{}
	for _, p := range packages {
		byRace[needsRace[p]] = append(byRace[needsRace[p]], p)
	}
	for _, race := range []bool{false, true} {
		if err := r.run(res, race, byRace[race], flags...); err != nil {
			return err
		}
	}
	return nil
}

func (r runner) runAll(res *results, packages []string, needsRace map[string]bool) error {
	fmt.Fprintf(r.out, "Testing %d packages\n", len(packages))
	res.progress.total = len(packages)
	if err := r.runByRace(res, packages, needsRace); err != nil {
		return err
	}
	var skipped strings.Builder
	for _, t := range res.withAction("skip") {
		fmt.Fprintln(&skipped, t.pkg, t.name)
	}
	return os.WriteFile(skippedFile, []byte(skipped.String()), 0o644)
}

// runOnlyRace leaves the record of skipped tests alone, because the system tests need that of the whole run.
func (r runner) runOnlyRace(res *results, needsRace map[string]bool) error {
	packages := slices.DeleteFunc(slices.Sorted(maps.Keys(needsRace)), func(p string) bool { return !needsRace[p] })
	fmt.Fprintf(r.out, "Testing %d packages with the race detector\n", len(packages))
	res.progress.total = len(packages)
	switch {
	case len(r.tests) > 0:
		return r.runNamedTests(res, packages)
	case r.shard != "":
		pattern, err := selectShard(r.shard, packages)
		if err != nil {
			return err
		}
		return r.run(res, true /* race */, packages, "-run", pattern)
	}
	return r.run(res, true /* race */, packages)
}

// runNamedTests fails if a test has been renamed or skips, because go test would pass without running anything.
func (r runner) runNamedTests(res *results, packages []string) error {
	if len(packages) != 1 {
		return fmt.Errorf("-test needs one package, and got %d", len(packages))
	}
	var tests []testID
	for _, name := range r.tests {
		tests = append(tests, testID{pkg: packages[0], name: name})
	}
	_, pattern := selectTests(tests)
	if err := r.run(res, true /* race */, packages, "-count=1", "-run", pattern); err != nil {
		return err
	}
	for _, t := range tests {
		if o := res.outcomes[t]; o == nil || o.action == "skip" {
			return fmt.Errorf("%s has not run", t)
		}
	}
	return nil
}

// runSkipped runs the tests of the packages that the last run skipped, except those that are allowed to skip. Tests
// that skip only under the race detector are run without it.
func (r runner) runSkipped(res *results, packages []string, needsRace map[string]bool, allowed allowedSkips) error {
	skipped, err := os.ReadFile(skippedFile)
	if err != nil {
		return fmt.Errorf("run make test-all first: %w", err)
	}
	byRace := map[bool][]testID{}
	for line := range strings.Lines(string(skipped)) {
		pkg, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if !slices.Contains(packages, pkg) {
			continue
		}
		t := testID{pkg: pkg, name: name}
		allowance := allowed.find(t)
		if allowance != nil && allowance.runBy != withoutRace {
			res.outcomes[t] = &outcome{action: "skip"}
			continue
		}
		race := allowance == nil && needsRace[pkg]
		byRace[race] = append(byRace[race], t)
		res.outcomes[t] = &outcome{action: "skip", reason: "was not run"} // replaced when the test's result arrives
	}
	for _, tests := range byRace {
		selected, _ := selectTests(tests)
		res.progress.total += len(selected)
	}
	for _, race := range []bool{true, false} {
		selected, pattern := selectTests(byRace[race])
		if err := r.run(res, race, selected, "-run", pattern); err != nil {
			return err
		}
	}
	return nil
}

// selectTests returns the packages of the tests, and a pattern for -run that matches their names and no others.
func selectTests(tests []testID) (packages []string, pattern string) {
	var names []string
	for _, t := range tests {
		packages = append(packages, t.pkg)
		// go test matches each part of a subtest's name separately, so each part is anchored.
		names = append(names, "^"+strings.ReplaceAll(regexp.QuoteMeta(t.name), "/", "$/^")+"$")
	}
	return slices.Compact(slices.Sorted(slices.Values(packages))), strings.Join(names, "|")
}

// run tests the slow packages, then the others in parallel, and then those that must run alone.
func (r runner) run(res *results, race bool, packages []string, flags ...string) error {
	// Each group is one call of go test.
	var slow, others []string
	var exclusive [][]string
	first := slowPackages
	if r.quick {
		first = nil // The caller's order gives an early first result.
	}
	for _, p := range first {
		if slices.Contains(packages, p) {
			slow = append(slow, p)
		}
	}
	for _, p := range packages {
		switch {
		case (r.system || race) && slices.Contains(exclusivePackages, p):
			exclusive = append(exclusive, []string{p})
		case !slices.Contains(first, p):
			others = append(others, p)
		}
	}
	for _, group := range append([][]string{slow, others}, exclusive...) {
		if len(group) == 0 {
			continue
		}
		if err := res.runAndCollect(r.command(race, slices.Concat(flags, group))); err != nil {
			return err
		}
	}
	return nil
}
