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
	releasesFile = listsDir + "/releases.txt"
	knownFile    = listsDir + "/goapi-known.txt"
)

// compareReleases fails on every incompatible change since a release that goapi-known.txt does not list.
func compareReleases() error {
	releases, releasesErr := os.ReadFile(releasesFile)
	known, knownErr := os.ReadFile(knownFile)
	current, err := libraryTypes(".")
	if err := errors.Join(releasesErr, knownErr, err); err != nil {
		return err
	}
	var broken []string
	for _, release := range contentLines(string(releases)) {
		released, err := releasedTypes(release)
		if err != nil {
			return err
		}
		changes := incompatibleChanges(release, released, current)
		// A known entry matches a change exactly or, if it ends in a colon, as a prefix.
		unlisted := slices.DeleteFunc(slices.Clone(changes), func(change string) bool {
			return slices.ContainsFunc(contentLines(string(known)), func(k string) bool {
				if strings.HasSuffix(k, ":") {
					return strings.HasPrefix(change, k)
				}
				return change == k
			})
		})
		fmt.Printf("Go API against %s: %d packages, %d incompatible changes, %d of them known\n", release,
			len(released.Packages), len(changes), len(changes)-len(unlisted))
		broken = append(broken, unlisted...)
	}
	if len(broken) > 0 {
		return fmt.Errorf("programs built on a release would no longer compile:\n%s\n"+
			"Keep the old form beside the new one. A change that breaks no caller goes into %s, with its reason",
			strings.Join(broken, "\n"), knownFile)
	}
	return nil
}

func incompatibleChanges(release string, released, current *apidiff.Module) (changes []string) {
	moved := followAliases(released, current)
	for _, c := range slices.Concat(moved, apidiff.ModuleChanges(released, current).Changes) {
		if !c.Compatible {
			changes = append(changes, release+" "+strings.Join(strings.Fields(c.Message), " "))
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
