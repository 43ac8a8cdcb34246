package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"fengsui/internal/cmd/internal/worktree"
)

// runQuick runs the quick tests of the core packages, all tests of the changed ones, and the demo. It returns a
// sentence that says what it has left out.
func (r runner) runQuick(res *results, core []string, needsRace map[string]bool) (string, error) {
	all, err := worktree.ListTestPackages()
	if err != nil {
		return "", err
	}
	files, err := worktree.ListChangedFiles("HEAD")
	if err != nil {
		fmt.Fprintln(r.out, "git cannot read this checkout, so no package counts as changed")
	}
	changed, err := listTestPackages(worktree.FindPackages(files, all))
	if err != nil {
		return "", err
	}
	core = slices.DeleteFunc(core, func(p string) bool { return slices.Contains(changed, p) })
	fmt.Fprintf(r.out, "Running the quick tests of %d core packages, and all tests of %d changed ones\n",
		len(core), len(changed))
	res.progress.total = len(core) + len(changed)
	res.namesPackages = true
	if err := r.runByRace(res, core, needsRace, "-short"); err != nil {
		return "", err
	}
	if err := r.runByRace(res, changed, needsRace); err != nil {
		return "", err
	}
	if r.program != "" {
		r.runDemo(res)
	}
	return fmt.Sprintf("Left to make test-all: the slow tests of the core, %d other packages, and the console's tests.\n",
		len(all)-res.progress.total), nil
}

// runDemo runs the short demo: rules and a block list go down three tiers, and an intrusion in a county reaches the
// province. It runs alone, because under load its sites would consider each other dead.
func (r runner) runDemo(res *results) {
	fmt.Fprintln(r.out, "Running a province, a city and two counties with", r.program)
	cmd := exec.Command(r.program, "demo", "--small", "--once", "--json")
	if dir := findMemoryDir(); dir != "" {
		cmd.Env = append(os.Environ(), "TMPDIR="+dir)
	}
	demo := testID{pkg: strings.Join(cmd.Args, " ")}
	started := time.Now()
	action := "pass"
	if output, err := cmd.CombinedOutput(); err != nil {
		action = "fail"
		fmt.Fprintf(r.out, "%s%v\n", output, err)
	}
	res.outcomes[demo] = &outcome{action: action, seconds: time.Since(started).Seconds()}
	res.printPackage(demo)
}
