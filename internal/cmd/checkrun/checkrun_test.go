package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const exampleChecks = `# stage queue target when subjects
1 main build   prepare
2 main test    always
2 side logs    affected node/collector
2 side browser affected node/console docs/en/console.md
3 main cross   all
`

func examplePackages() map[string]goPackage {
	return map[string]goPackage{
		"capture/logs":   {},
		"capture/fake":   {},
		"node/collector": {Imports: []string{"fengsui/capture/logs"}, TestImports: []string{"fengsui/capture/fake"}},
		"node/honeypot":  {Imports: []string{"fmt"}},
		"node/console":   {XTestImports: []string{"fengsui/node"}},
		"node":           {Imports: []string{"fengsui/node/collector", "fengsui/node/honeypot"}},
	}
}

func parseExampleChecks(t *testing.T) []check {
	t.Helper()
	checks, err := parseChecks(exampleChecks)
	if err != nil {
		t.Fatal(err)
	}
	return checks
}

func TestChangeSelectsChecksAndPackages(t *testing.T) {
	for _, tc := range []struct{ file, wantChecks, wantPackages string }{
		{"node/honeypot/service.go", "build test browser", "./node ./node/console ./node/honeypot"},
		{"node/honeypot/banners/ssh.txt", "build test browser", "./node ./node/console ./node/honeypot"},
		{"node/honeypot/service_test.go", "build test", "./node/honeypot"},
		{"node/honeypot/testdata/a.txt", "build test", "./node/honeypot"},
		{"capture/logs/input.go", "build test logs browser", "./capture/logs ./node ./node/collector ./node/console"},
		{"capture/fake/fake.go", "build test logs", "./capture/fake ./node/collector"},
		{"node/console/web/src/main.ts", "build test browser", ""},
		{"docs/en/console.md", "build test browser", ""},
		{"README.md", "build test", ""},
		{"go.mod", "build test logs browser", "./..."},
		{"deploy/make/compat.mk", "build test logs browser", "./..."},
		{"removed/package.go", "build test logs browser", "./..."},
	} {
		ch := traceChange([]string{tc.file}, examplePackages())
		var targets []string
		for _, c := range selectChecks(parseExampleChecks(t), ch) {
			targets = append(targets, c.target)
		}
		if got := strings.Join(targets, " "); got != tc.wantChecks {
			t.Errorf("%s: got the checks %q, want %q", tc.file, got, tc.wantChecks)
		}
		if got := ch.patterns(); got != tc.wantPackages {
			t.Errorf("%s: got the packages %q, want %q", tc.file, got, tc.wantPackages)
		}
	}
}

func TestBadLinesAreRefusedWithTheirNumber(t *testing.T) {
	for _, line := range []string{
		"3 main lint", "x main lint always", "3 main lint sometimes", "3 main lint affected", "3 main lint always node",
		"3 main test always", "1 main lint always",
	} {
		if _, err := parseChecks(exampleChecks + line); err == nil || !strings.Contains(err.Error(), "checks.txt:7:") {
			t.Errorf("%q: got the error %v, want one about line 7", line, err)
		}
	}
}

// runAllWithFailure runs make check-all with a make in which one target fails, and returns the targets that ran.
func runAllWithFailure(t *testing.T, dir, failing string) (ran string, err error) {
	t.Helper()
	passed, err := loadProgress(filepath.Join(dir, "passed.txt"))
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var targets []string
	r := &runner{out: io.Discard, logDir: dir, passed: passed}
	r.runMake = func(_ context.Context, c check, _ []string, _ io.Writer) error {
		mu.Lock()
		defer mu.Unlock()
		targets = append(targets, c.target)
		if c.target == failing {
			return errors.New("exit status 2")
		}
		return nil
	}
	err = r.runAllChecks(t.Context(), parseExampleChecks(t), false, false)
	slices.Sort(targets)
	return strings.Join(targets, " "), err
}

func TestRunContinuesWithWhatHasNotPassed(t *testing.T) {
	dir := t.TempDir()
	for i, run := range []struct {
		failing, wantRan string
		wantErr          error
	}{
		{"build", "build", errIncomplete},
		{"logs", "browser build cross logs test", errIncomplete},
		{"", "build logs", nil},
		{"", "browser build cross logs test", nil},
	} {
		if ran, err := runAllWithFailure(t, dir, run.failing); ran != run.wantRan || !errors.Is(err, run.wantErr) {
			t.Errorf("run %d: got %q and the error %v, want %q and %v", i+1, ran, err, run.wantRan, run.wantErr)
		}
	}
}

func TestLateChecksAreNamedAndLeftToCheckAll(t *testing.T) {
	checks, err := parseChecks("1 main logs affected node\n1 main browser affected node\n2 main test always")
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		cutoff              time.Duration
		failing, wantPassed string
		wantErr             error
	}{
		{0, "", "logs browser test", nil},
		{2 * time.Hour, "", "logs browser test", nil},
		{time.Minute, "", "logs test", nil},
		{time.Minute, "logs", "test", errIncomplete},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			dir := t.TempDir()
			r := &runner{out: &out, logDir: dir, passed: &progress{file: filepath.Join(dir, "passed.txt")}, cutoff: tc.cutoff}
			r.runMake = func(_ context.Context, c check, _ []string, _ io.Writer) error {
				<-time.After(time.Hour) // on the simulated clock
				if c.target == tc.failing {
					return errors.New("exit status 2")
				}
				return nil
			}
			err := r.runChecks(t.Context(), checks, wholeTree())
			if passed := strings.Join(r.passed.targets, " "); passed != tc.wantPassed || !errors.Is(err, tc.wantErr) {
				t.Errorf("cutoff %v: %q passed with the error %v, want %q and %v", tc.cutoff, passed, err, tc.wantPassed, tc.wantErr)
			}
			if isNamed := strings.Contains(out.String(), "runs them: browser\n"); isNamed == r.passed.has("browser") {
				t.Errorf("cutoff %v: got %q, want the browser check either run or named", tc.cutoff, out.String())
			}
		})
	}
}

func TestBaseIsUpstreamOrTheLastCommitThatPassed(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	git := func(args ...string) string {
		t.Helper()
		out, err := runGit(append([]string{"-c", "user.name=t", "-c", "user.email=t@example.org"}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	commit := func(file string) string {
		t.Helper()
		if err := os.WriteFile(file, nil, 0o644); err != nil {
			t.Fatal(err)
		}
		git("add", file)
		git("commit", "-qm", file)
		return git("rev-parse", "HEAD")
	}
	wantBase := func(situation, want string) {
		t.Helper()
		if got := findBase(); got != want {
			t.Errorf("%s: got the base %q, want %q", situation, got, want)
		}
	}
	git("init", "-q")
	first := commit("a")
	wantBase("nothing has passed", "")
	if err := rememberPassedCommit(); err != nil {
		t.Fatal(err)
	}
	second := commit("b")
	git("branch", "shared")
	git("branch", "--set-upstream-to", "shared")
	wantBase("the clone equals its upstream", first)
	commit("c")
	wantBase("the clone is ahead of its upstream", second)
}

func readFiles(t *testing.T, patterns ...string) string {
	t.Helper()
	var all strings.Builder
	for _, pattern := range patterns {
		names, _ := filepath.Glob(filepath.Join("../../..", pattern))
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			all.Write(text)
		}
	}
	return all.String()
}

func TestListedChecksExistAndRunEverySkippedTest(t *testing.T) {
	checks, err := parseChecks(readFiles(t, checksFile))
	if err != nil || len(checks) == 0 {
		t.Fatalf("got %d checks and the error %v", len(checks), err)
	}
	makefiles := readFiles(t, "Makefile", "deploy/*.mk", "deploy/make/*.mk")
	isListed := map[string]bool{}
	for _, c := range checks {
		isListed[c.target] = true
		if !strings.Contains(makefiles, "\n"+c.target+":") {
			t.Errorf("there is no target %s", c.target)
		}
		for _, subject := range c.subjects {
			if _, err := os.Stat(filepath.Join("../../..", subject)); err != nil {
				t.Errorf("a subject of %s: %v", c.target, err)
			}
		}
	}
	for _, m := range regexp.MustCompile(`(?m)^\w.* make:(\S+) +(.*)$`).FindAllStringSubmatch(readFiles(t, ".ci/skips.txt"), -1) {
		target, reason := m[1], m[2]
		isNoCheck := strings.HasPrefix(reason, "is a benchmark") || strings.HasPrefix(reason, "is a generator")
		if !isListed[target] && !isNoCheck {
			t.Errorf("make %s runs a test that is skipped elsewhere, but %s does not list it", target, checksFile)
		}
	}
}
