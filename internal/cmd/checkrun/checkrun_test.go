package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/cmd/internal/worktree"
)

func TestBadLinesAreRefusedWithTheirNumber(t *testing.T) {
	const good = "# a comment\ntests always main test\nrace changed main race ./...\n"
	for _, line := range []string{
		"a turn main", "a sometimes main lint", "a changed main lint", "a turn main lint node",
		"tests always main test", "tests turn main lint", "race changed main lint ./...",
		"a turn main e2e", "a turn main bench ROUNDS=1", "a turn main e2e NAME=",
	} {
		if _, err := parseParts(good + line); err == nil || !strings.Contains(err.Error(), "checks.txt:4:") {
			t.Errorf("%q: got the error %v, want one about line 4", line, err)
		}
	}
}

func TestChangesAreCountedFromTheLastPassOrRelease(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	git := func(args ...string) string {
		t.Helper()
		out, err := worktree.Git(append([]string{"-c", "user.name=t", "-c", "user.email=t@example.org"}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	write := func(file, text string) {
		t.Helper()
		os.MkdirAll(filepath.Dir(file), 0o755)
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	commit := func(file string) string {
		write(file, "")
		git("add", file)
		git("commit", "-qm", file)
		return git("rev-parse", "HEAD")
	}
	wantChanged := func(situation, base, lastPassed, want string) {
		t.Helper()
		got, err := listChangedPackages([]string{"./a", "./a/b", "./c"}, base, lastPassed)
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: got %q and the error %v, want %q", situation, got, err, want)
		}
	}
	git("init", "-q")
	first := commit("a/a.go")
	second := commit("a/b/testdata/input.txt")
	wantChanged("nothing is known", "", "", "./a ./a/b ./c")
	write(releasesFile, "0.1.0 "+first+"\n")
	wantChanged("the part has never passed", "", "", "./a/b")
	wantChanged("it passed in another clone", "", strings.Repeat("1", 40), "./a/b")
	wantChanged("it passed at this commit", "", second, "")
	wantChanged("a base is given", first, second, "./a/b")
	write("c/new.go", "")
	write("a/DESIGN.md", "")
	wantChanged("files are untracked", "", second, "./c")
	if _, err := listChangedPackages(nil, "no-such-commit", second); err == nil {
		t.Error("an unknown base is accepted")
	}
}

func TestEveryPackageIsInOnePartOfEachSplitTarget(t *testing.T) {
	t.Chdir("../../..")
	text, _ := os.ReadFile(checksFile)
	parts, err := parseParts(string(text))
	if err != nil {
		t.Fatal(err)
	}
	packages, err := worktree.ListTestPackages()
	if err != nil {
		t.Fatal(err)
	}
	if err := assignPackages(parts, packages); err != nil {
		t.Fatal(err)
	}
	shards := map[string][]string{}
	for _, p := range parts {
		for _, c := range p.checks {
			shard := "SHARD=1/1"
			if len(c.variables) > 0 && strings.HasPrefix(c.variables[0], "SHARD=") {
				shard = c.variables[0]
			}
			for _, pkg := range c.packages {
				shards[c.target+pkg] = append(shards[c.target+pkg], shard)
			}
		}
	}
	for _, target := range []string{"race", "race-system", "fuzz"} {
		for _, pkg := range packages {
			got := shards[target+pkg]
			var want []string
			for i := range max(len(got), 1) {
				want = append(want, fmt.Sprintf("SHARD=%d/%d", i+1, max(len(got), 1)))
			}
			if !slices.Equal(got, want) {
				t.Errorf("make %s runs %s as %q, want %q", target, pkg, got, want)
			}
		}
	}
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
	parts, err := parseParts(readFiles(t, checksFile))
	if err != nil {
		t.Fatal(err)
	}
	makefiles := readFiles(t, "Makefile", "deploy/*.mk", "deploy/make/*.mk")
	isListed := map[string]bool{}
	isFixed := map[string]bool{}
	for _, p := range parts {
		for _, c := range p.checks {
			isListed[c.ruleName()] = true
			isFixed[c.ruleName()] = p.isFixed()
			if !strings.Contains(makefiles, "\n"+c.ruleName()+":") {
				t.Errorf("there is no target %s", c.ruleName())
			}
		}
	}
	for _, target := range strings.Fields("build surface-check generated test test-all lint compat lab-short race-tree") {
		if !isFixed[target] {
			t.Errorf("make %s does not always run", target)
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
