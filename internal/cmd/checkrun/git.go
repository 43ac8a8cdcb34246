package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// findChange returns what has changed since base. If base is empty, findBase chooses it.
func findChange(base string) (change, error) {
	if base == "" {
		base = findBase()
	}
	if base == "" {
		return change{isWholeTree: true, description: "No earlier commit is known to have passed"}, nil
	}
	files, err := listChangedFiles(base)
	if err != nil {
		return change{}, err
	}
	packages, err := listPackages()
	if err != nil {
		return change{}, err
	}
	c := traceChange(files, packages)
	c.description = fmt.Sprintf("Since %.9s, %s", base, c.description)
	return c, nil
}

// findBase returns the commit at which the working tree left its upstream branch. A clone that equals its upstream is
// itself what has to be checked, so its base is the last commit that passed on this machine. It returns "" if neither
// is known.
func findBase() string {
	if base, err := runGit("merge-base", "HEAD", "@{upstream}"); err == nil {
		if files, err := listChangedFiles(base); err == nil && len(files) > 0 {
			return base
		}
	}
	file, err := passedCommitFile()
	if err != nil {
		return ""
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return ""
	}
	base := strings.TrimSpace(string(text))
	if _, err := runGit("merge-base", "--is-ancestor", base, "HEAD"); err != nil {
		return ""
	}
	return base
}

// listChangedFiles returns the files in which the working tree differs from a commit, including untracked ones.
func listChangedFiles(commit string) ([]string, error) {
	tracked, err := runGit("diff", "--name-only", "--no-renames", "-z", commit, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := runGit("ls-files", "--others", "--exclude-standard", "-z")
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 }), nil
}

// rememberPassedCommit records HEAD for findBase, unless the working tree differs from it.
func rememberPassedCommit() error {
	head, err := runGit("rev-parse", "HEAD")
	if err != nil {
		return err
	}
	if files, err := listChangedFiles(head); err != nil || len(files) > 0 {
		return err
	}
	file, err := passedCommitFile()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(head+"\n"), 0o644)
}

// passedCommitFile is outside the checkout, because CI starts from a fresh clone.
func passedCommitFile() (string, error) {
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "fengsui", "passed-commit"), err
}

func runGit(args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("git", args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}
