package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// target is one fuzz function.
type target struct {
	Package string `json:"package"`
	Name    string `json:"name"`
}

func (t target) String() string { return t.Package + " " + t.Name }

// findTargets reads the packages' test files. Asking go test for the list would link every test program first.
func findTargets(ctx context.Context, patterns []string) ([]target, error) {
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	args := append([]string{"list", "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles"}, patterns...)
	list := exec.CommandContext(ctx, "go", args...)
	list.Stderr = os.Stderr
	output, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}

	var targets []target
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var pkg struct {
			ImportPath, Dir           string
			TestGoFiles, XTestGoFiles []string
		}
		if err := decoder.Decode(&pkg); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		for _, file := range slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles) {
			names, err := findFuzzFunctions(filepath.Join(pkg.Dir, file))
			if err != nil {
				return nil, err
			}
			for _, name := range names {
				targets = append(targets, target{Package: pkg.ImportPath, Name: name})
			}
		}
	}
	return targets, nil
}

func findFuzzFunctions(path string) ([]string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if ok && fn.Recv == nil && strings.HasPrefix(fn.Name.Name, "Fuzz") {
			names = append(names, fn.Name.Name)
		}
	}
	return names, nil
}

func runGoFuzz(ctx context.Context, t target, duration time.Duration) (string, error) {
	// By default Go spends up to a minute on shrinking each new input, which would use up a short run.
	cmd := exec.CommandContext(ctx, "go", "test", "-trimpath", "-vet=off", "-run=^$", "-parallel=1",
		"-fuzz=^"+t.Name+"$", "-fuzztime="+duration.String(), "-fuzzminimizetime=50x", t.Package)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	// The go command does not pass a signal on to the test program, so the whole group gets it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
	output, err := cmd.CombinedOutput()
	return string(output), err
}

var statusLine = regexp.MustCompile(`(?m)^fuzz: elapsed: (\w+), execs: (\d+)`)

// endedByOwnDeadline matches a race in go test, which now and then reports the end of -fuzztime as a failure and names
// no input.
var endedByOwnDeadline = regexp.MustCompile(`(?m)^--- FAIL: \w+ \([\d.]+s\)\n    context deadline exceeded\nFAIL\n`)

// parseResult reads the last status line of go test. A target that skipped, or never got past its seeds, has not
// passed.
func parseResult(t target, output string, runErr error) result {
	res := result{target: t}
	lines := statusLine.FindAllStringSubmatch(output, -1)
	if len(lines) == 0 {
		return res
	}
	last := lines[len(lines)-1]
	elapsed, err := time.ParseDuration(last[1])
	if err != nil {
		return res
	}
	inputs, err := strconv.ParseInt(last[2], 10, 64)
	if err != nil {
		return res
	}
	res.Seconds = int(elapsed / time.Second)
	res.Inputs = inputs
	res.Passed = inputs > 0 && (runErr == nil || endedByOwnDeadline.MatchString(output))
	return res
}
