package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

const modulePrefix = "fengsui/"

// change holds what a set of changed files can affect.
type change struct {
	description string
	isWholeTree bool
	files       []string
	packages    []string // folders of the packages whose tests can be affected
}

func wholeTree() change { return change{isWholeTree: true} }

// affects reports whether the change can affect subject, which is a folder or a file.
func (c change) affects(subject string) bool {
	isInSubject := func(name string) bool { return isWithin(name, subject) }
	return c.isWholeTree || slices.ContainsFunc(c.files, isInSubject) || slices.ContainsFunc(c.packages, isInSubject)
}

// patterns returns the affected packages as arguments of the go command.
func (c change) patterns() string {
	if c.isWholeTree {
		return "./..."
	}
	var patterns []string
	for _, folder := range c.packages {
		patterns = append(patterns, "./"+folder)
	}
	return strings.Join(patterns, " ")
}

func isWithin(name, folder string) bool { return name == folder || strings.HasPrefix(name, folder+"/") }

// goPackage holds the imports of one package, as go list prints them.
type goPackage struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

// listPackages returns the module's packages by folder. It leaves out the main package at the top, which every file
// would otherwise belong to.
func listPackages() (map[string]goPackage, error) {
	list := exec.Command("go", "list", "-e", "-json=ImportPath,Imports,TestImports,XTestImports", "./...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	packages := map[string]goPackage{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p goPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		if folder, ok := strings.CutPrefix(p.ImportPath, modulePrefix); ok {
			packages[folder] = p
		}
	}
	return packages, nil
}

// traceChange follows changed files to the packages that import them. A file that belongs to no package and is not a
// document, such as go.mod or the Makefile, can affect everything.
func traceChange(files []string, packages map[string]goPackage) change {
	changed := map[string]bool{}
	affected := map[string]bool{}
	for _, file := range files {
		if isOutsideGo(file) {
			continue
		}
		folder := findPackage(file, packages)
		if folder == "" {
			return change{isWholeTree: true, description: file + " can affect everything"}
		}
		affected[folder] = true
		if !strings.HasSuffix(file, "_test.go") && !strings.Contains(file, "/testdata/") {
			changed[folder] = true
		}
	}
	isChanged := func(importPath string) bool { return changed[strings.TrimPrefix(importPath, modulePrefix)] }
	for count := -1; count != len(changed); {
		count = len(changed)
		for folder, p := range packages {
			if slices.ContainsFunc(p.Imports, isChanged) {
				changed[folder] = true
			}
		}
	}
	for folder, p := range packages {
		if changed[folder] || slices.ContainsFunc(slices.Concat(p.TestImports, p.XTestImports), isChanged) {
			affected[folder] = true
		}
	}
	return change{
		description: fmt.Sprintf("%d changed files can affect %d packages", len(files), len(affected)),
		files:       files,
		packages:    slices.Sorted(maps.Keys(affected)),
	}
}

// isOutsideGo reports whether a file is compiled into no Go code. It affects only the checks that name it as a subject.
func isOutsideGo(file string) bool {
	for _, folder := range []string{"docs", "node/console/web", "deploy/surface", "LICENSE", "NOTICE"} {
		if isWithin(file, folder) {
			return true
		}
	}
	isTopDocument := path.Dir(file) == "." && path.Ext(file) == ".md"
	return isTopDocument || path.Base(file) == "DESIGN.md"
}

// findPackage returns the folder of the nearest package that contains a file, or "" if there is none.
func findPackage(file string, packages map[string]goPackage) string {
	for folder := path.Dir(file); folder != "."; folder = path.Dir(folder) {
		if _, ok := packages[folder]; ok {
			return folder
		}
	}
	return ""
}
