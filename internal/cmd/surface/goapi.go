package main

import (
	"errors"
	"fmt"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// libraries are the folders whose exported API other Go programs may use.
var libraries = []string{"./gmcrypto/...", "./federation/...", "./cascade/...", "./capture/...", "./analyze/..."}

const (
	releasesFile = "deploy/release/commits.txt"
	knownFile    = listsDir + "/goapi-known.txt"
)

// compareWithLastRelease fails on every incompatible change since the last release that goapi-known.txt does not list.
func compareWithLastRelease() error {
	releases, releasesErr := os.ReadFile(releasesFile)
	known, knownErr := os.ReadFile(knownFile)
	current, err := libraryTypes(".")
	if err := errors.Join(releasesErr, knownErr, err); err != nil {
		return err
	}
	lines := contentLines(string(releases))
	number, commit, _ := strings.Cut(lines[len(lines)-1], " ")
	released, err := releasedTypes(commit)
	if err != nil {
		return err
	}
	changes := incompatibleChanges(released, current)
	// A known entry matches a change exactly or, if it ends in a colon, as a prefix.
	entries := contentLines(string(known))
	unlisted := slices.DeleteFunc(slices.Clone(changes), func(change string) bool {
		return slices.ContainsFunc(entries, func(entry string) bool {
			return change == entry || strings.HasSuffix(entry, ":") && strings.HasPrefix(change, entry)
		})
	})
	fmt.Printf("Go API against %s: %d packages, %d incompatible changes, %d of them known\n", number,
		len(released.Packages), len(changes), len(changes)-len(unlisted))
	if len(unlisted) > 0 {
		return fmt.Errorf("programs built on the last release may no longer compile:\n%s\n"+
			"Keep what the manual or an example shows. Any other change goes into %s, with its reason",
			strings.Join(unlisted, "\n"), knownFile)
	}
	return nil
}

func incompatibleChanges(released, current *apidiff.Module) (changes []string) {
	for _, c := range apidiff.ModuleChanges(released, current).Changes {
		if !c.Compatible {
			changes = append(changes, strings.Join(strings.Fields(c.Message), " "))
		}
	}
	slices.Sort(changes)
	return slices.Compact(changes)
}

func releasedTypes(release string) (*apidiff.Module, error) {
	dir, err := os.MkdirTemp("", "fengsui-release")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	archive := filepath.Join(dir, "source.tar")
	for _, command := range [][]string{{"git", "archive", "-o", archive, release}, {"tar", "-xf", archive, "-C", dir}} {
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("unpack the release %s (a shallow clone needs git fetch --unshallow): %w: %s",
				release, err, out)
		}
	}
	return libraryTypes(dir)
}

func libraryTypes(dir string) (*apidiff.Module, error) {
	all, imports, err := compilePackages(token.NewFileSet(), dir, libraries...)
	if err != nil {
		return nil, err
	}
	m := &apidiff.Module{Path: "fengsui"}
	for _, p := range all {
		if p.DepOnly || len(p.GoFiles) == 0 || strings.Contains(p.ImportPath+"/", "/internal/") {
			continue
		}
		pkg, err := imports.Import(p.ImportPath)
		if err != nil {
			return nil, err
		}
		if pkg.Name() != "main" {
			m.Packages = append(m.Packages, pkg)
		}
	}
	return m, nil
}
