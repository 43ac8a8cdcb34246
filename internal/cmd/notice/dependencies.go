package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const consoleDir = "node/console/web"

// dependency is a third-party library in the program.
type dependency struct {
	kind          string // the type in a package URL
	name, version string
	licence       string // an SPDX expression
	dir           string
}

func sortedUnique(deps map[string]dependency) []dependency {
	list := slices.SortedFunc(maps.Values(deps), func(a, b dependency) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.version, b.version))
	})
	return slices.CompactFunc(list, func(a, b dependency) bool { return a.name == b.name && a.version == b.version })
}

// goModules lists the modules that the program imports on any released architecture.
func goModules() ([]dependency, error) {
	deps := map[string]dependency{}
	for _, arch := range []string{"amd64", "arm64", "loong64", "riscv64"} {
		cmd := exec.Command("go", "list", "-deps",
			"-f", "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}", ".")
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		for line := range strings.Lines(string(out)) {
			fields := strings.SplitN(strings.TrimSpace(line), " ", 3)
			if len(fields) < 3 || deps[fields[0]].name != "" {
				continue
			}
			modulePath, version, dir := fields[0], fields[1], fields[2]
			files, err := licenceTexts(dir)
			if err != nil {
				return nil, err
			}
			licence := detectLicences(files)
			if licence == "" {
				return nil, fmt.Errorf("the licence of %s is not recognised: read it in %s and, if we may ship it, add it to internal/cmd/notice",
					modulePath, dir)
			}
			deps[modulePath] = dependency{
				kind:    "golang",
				name:    modulePath,
				version: version,
				licence: licence,
				dir:     dir,
			}
		}
	}
	return sortedUnique(deps), nil
}

var licenceFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice)([-_][\w-]+)?(\.md|\.txt|\.mit)?$`)

func licenceTexts(dir string) (texts []string, _ error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		if !f.IsDir() && licenceFile.MatchString(f.Name()) {
			text, err := os.ReadFile(filepath.Join(dir, f.Name()))
			if err != nil {
				return nil, err
			}
			texts = append(texts, string(text))
		}
	}
	return texts, nil
}

// licences identifies each accepted licence by a distinctive phrase, written in lower case without punctuation.
// without, if not empty, is a phrase that the text must not contain. An unknown licence fails the build until it is
// reviewed and added here.
var licences = []struct{ id, phrase, without string }{
	{"Apache-2.0", "apache license version 2 0", ""},
	{"BSD-2-Clause", "redistributions in binary form must reproduce", "endorse or promote"},
	{"BSD-3-Clause", "endorse or promote products", ""},
	{"ISC", "distribute this software for any purpose with or without fee", ""},
	{"MIT", "permission is hereby granted free of charge to any person obtaining a copy", ""},
	{"MPL-2.0", "mozilla public license version 2 0", ""},
	{"Unlicense", "free and unencumbered software released into the public domain", ""},
}

var notWord = regexp.MustCompile(`[^a-z0-9]+`)

// detectLicences returns an SPDX expression of all licences found in texts.
func detectLicences(texts []string) string {
	var ids []string
	for _, l := range licences {
		if slices.ContainsFunc(texts, func(text string) bool {
			text = notWord.ReplaceAllString(strings.ToLower(text), " ")
			return strings.Contains(text, l.phrase) && (l.without == "" || !strings.Contains(text, l.without))
		}) {
			ids = append(ids, l.id)
		}
	}
	return strings.Join(ids, " AND ")
}

// npmPackages lists the console's transitive dependencies, without its build tools.
func npmPackages(lockFile []byte) ([]dependency, error) {
	var lock struct {
		Packages map[string]struct {
			Version, License string
			Dependencies     map[string]string
		}
	}
	if err := json.Unmarshal(lockFile, &lock); err != nil {
		return nil, fmt.Errorf("package-lock.json: %w", err)
	}
	deps := map[string]dependency{}
	// Walk the dependencies breadth first. The path "" is the console itself.
	queue := []string{""}
	for len(queue) > 0 {
		dependent := queue[0]
		queue = queue[1:]
		for name := range lock.Packages[dependent].Dependencies {
			installPath := path.Join(dependent, "node_modules", name)
			// If the package is not installed there, search the parent directories, as Node does.
			dir := dependent
			for lock.Packages[installPath].Version == "" && dir != "." {
				dir = path.Dir(dir)
				installPath = path.Join(dir, "node_modules", name)
			}
			p := lock.Packages[installPath]
			if p.License == "" {
				return nil, fmt.Errorf("package-lock.json has no licence of %s", name)
			}
			if deps[installPath].name == "" {
				deps[installPath] = dependency{
					kind:    "npm",
					name:    name,
					version: p.Version,
					licence: p.License,
					dir:     path.Join(consoleDir, installPath),
				}
				queue = append(queue, installPath)
			}
		}
	}
	return sortedUnique(deps), nil
}
