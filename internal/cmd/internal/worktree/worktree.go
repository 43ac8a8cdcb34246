// Package worktree tells the tools of the Makefile which packages the checkout has, and which of them have changed.
// A package is named as the go command takes it, such as "./node/api". The working directory is the checkout's root.
package worktree

import (
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// Git runs git in the working directory, and returns its output without the last line break.
func Git(args ...string) (string, error) { return runProgram("git", args...) }

func runProgram(name string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(name, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}

// ListTestPackages returns the module's packages that have tests.
func ListTestPackages() ([]string, error) {
	const format = "{{if or .TestGoFiles .XTestGoFiles}}.{{slice .ImportPath (len .Module.Path)}}{{end}}"
	out, err := runProgram("go", "list", "-e", "-find", "-f", format, "./...")
	return strings.Fields(out), err
}

// ListChangedFiles returns the files in which the working tree differs from a commit, including untracked ones.
func ListChangedFiles(commit string) ([]string, error) {
	tracked, err := Git("diff", "--name-only", "--no-renames", "--relative", "-z", commit, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := Git("ls-files", "--others", "--exclude-standard", "-z")
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 }), nil
}

// FindPackages returns, for each file, the nearest of the packages whose folder contains it. So test data and a
// sub-package without tests count for the package above them.
func FindPackages(files, packages []string) []string {
	var found []string
	for _, file := range files {
		if path.Base(file) == "DESIGN.md" || strings.HasPrefix(file, "node/console/web/") {
			continue
		}
		for folder := path.Dir(file); folder != "."; folder = path.Dir(folder) {
			if slices.Contains(packages, "./"+folder) {
				found = append(found, "./"+folder)
				break
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
