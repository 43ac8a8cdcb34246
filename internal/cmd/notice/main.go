// Command notice lists the program's third-party dependencies, from the Go module graph and the console's lock file.
//
//	notice text           NOTICE: origins.txt, then every library with its licence
//	notice licences       the licence texts of those libraries
//	notice sbom VERSION   the same libraries as a CycloneDX bill of materials
//
// It must run in the repository's root.
package main

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// origins is the part of NOTICE that cannot be derived from a dependency graph: data, fonts and test files.
//
//go:embed origins.txt
var origins string

func main() {
	if err := run(os.Stdout, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "notice:", err)
		os.Exit(1)
	}
}

func run(w io.Writer, args []string) error {
	modules, modulesErr := goModules()
	lock, lockErr := os.ReadFile(consoleDir + "/package-lock.json")
	if err := errors.Join(modulesErr, lockErr); err != nil {
		return err
	}
	packages, err := npmPackages(lock)
	if err != nil {
		return err
	}
	switch {
	case len(args) == 1 && args[0] == "text":
		fmt.Fprint(w, origins)
		writeList(w, "Go modules in the program, unmodified", modules)
		writeList(w, "npm packages that the console depends on, unmodified", packages)
		return nil
	case len(args) == 1 && args[0] == "licences":
		return writeLicenceTexts(w, append(modules, packages...))
	case len(args) == 2 && args[0] == "sbom":
		return writeSBOM(w, args[1], append(modules, packages...))
	}
	return errors.New("usage: notice text | licences | sbom VERSION")
}

func writeList(w io.Writer, title string, deps []dependency) {
	fmt.Fprintf(w, "\n%s\n%s\n", title, strings.Repeat("-", len(title)))
	for _, p := range deps {
		fmt.Fprintf(w, "%-26s %s %s\n", p.licence, p.name, p.version)
	}
}

func writeLicenceTexts(w io.Writer, deps []dependency) error {
	for _, p := range deps {
		if _, err := os.Stat(p.dir); err != nil {
			return fmt.Errorf("%s is not downloaded (make build does that): %w", p.name, err)
		}
		files, err := licenceTexts(p.dir)
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "==== %s %s (%s)\n\n%s\n", p.name, p.version, p.licence, strings.Join(files, "\n"))
	}
	return nil
}

// writeSBOM writes CycloneDX 1.5. It omits the timestamp and serial number, so that the output is reproducible.
func writeSBOM(w io.Writer, version string, deps []dependency) error {
	component := func(kind string, d dependency) map[string]any {
		purl := "pkg:" + d.kind + "/" + strings.NewReplacer("@", "%40").Replace(d.name) +
			"@" + strings.ReplaceAll(d.version, "+", "%2B")
		return map[string]any{
			"type":     kind,
			"bom-ref":  purl,
			"purl":     purl,
			"name":     d.name,
			"version":  d.version,
			"licenses": []any{map[string]string{"expression": d.licence}},
		}
	}
	var components []any
	for _, p := range deps {
		components = append(components, component("library", p))
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(map[string]any{
		"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1, "components": components,
		"metadata": map[string]any{
			"component": component("application", dependency{
				kind:    "generic",
				name:    "fengsui",
				version: version,
				licence: "Apache-2.0",
			}),
		},
	})
}
