package main

import (
	"os"
	"strings"

	"fengsui/internal/cmd/internal/worktree"
)

const releasesFile = "deploy/release/commits.txt"

// listChangedPackages returns the packages that differ from base. Without one it counts from the commit at which a
// part last passed or, if this clone does not have that, from the last release.
func listChangedPackages(packages []string, base, lastPassed string) ([]string, error) {
	if base == "" {
		base = findKnownCommit(lastPassed, readLastRelease())
	}
	if base == "" {
		return packages, nil
	}
	files, err := worktree.ListChangedFiles(base)
	return worktree.FindPackages(files, packages), err
}

func findKnownCommit(commits ...string) string {
	for _, commit := range commits {
		if _, err := worktree.Git("cat-file", "-e", commit+"^{commit}"); err == nil {
			return commit
		}
	}
	return ""
}

func readLastRelease() string {
	text, err := os.ReadFile(releasesFile)
	words := strings.Fields(string(text))
	if err != nil || len(words) == 0 {
		return ""
	}
	return words[len(words)-1]
}
