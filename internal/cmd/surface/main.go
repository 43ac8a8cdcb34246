// Command surface checks that the program's public surface stays backward compatible.
//
//	surface write    updates the files of deploy/surface, the OpenAPI document and its schema names
//	surface check    fails if one of them is not up to date
//	surface goapi    compares the exported Go API of the libraries with that of the last release
//
// A line in deploy/surface that the program no longer provides is an error for both write and check, until somebody
// deletes it by hand.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"fengsui/capture/logs/transports"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/cli"
	"fengsui/node/config"
)

const (
	listsDir     = "deploy/surface"
	documentFile = "docs/openapi.json"
	namesFile    = "node/api/schema_names.txt"
)

func main() {
	err := errors.New("usage: surface write|check|goapi")
	if len(os.Args) == 2 {
		switch mode := os.Args[1]; mode {
		case "write", "check":
			err = update(mode == "write")
		case "goapi":
			err = compareWithLastRelease()
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// update regenerates the files or, if write is false, only checks them. The public surface is collected as sets of
// facts. A fact is one line of a list in deploy/surface, such as a route, a command or a configuration key.
func update(write bool) error {
	document, err := api.Document(node.Routes)
	if err != nil {
		return err
	}
	var indented bytes.Buffer
	if err := json.Indent(&indented, append(document, '\n'), "", "\t"); err != nil {
		return err
	}
	routes, err := apiFacts(document)
	if err != nil {
		return err
	}
	// These routes are served, but are not listed in the OpenAPI document.
	for _, route := range []string{api.RouteMetrics, api.RouteOpenAPI, api.RouteTAXII} {
		routes.add("route GET", route)
	}
	// code is the type-checked source of the packages that define commands and metrics.
	code, err := loadSource()
	if err != nil {
		return err
	}
	schemas := api.SchemaTypes(node.Routes)
	// printed holds the JSON fields that the commands print.
	commands, printed, err := commandFacts(code, cli.Describe(context.Background()), schemas)
	if err != nil {
		return err
	}
	// Refusals are the error messages of the replicated tables. Every node writes them to its own copy of the audit
	// trail, so they must be identical across releases.
	refusals, err := refusalFacts(os.DirFS("."))
	if err != nil {
		return err
	}
	keys := facts{}
	for _, k := range config.Keys(transports.All()) {
		keys.add("key", k.Path)
		if k.Env != "" {
			keys.add("variable", k.Env, k.Path)
		}
	}
	errs := []error{
		syncFile(documentFile, write, func(string) (string, error) { return indented.String(), nil }),
		// pinNames lists each schema name with its Go type, and fails if a pair that was listed before is missing.
		syncFile(namesFile, write, func(old string) (string, error) { return pinNames(old, schemas) }),
	}
	// Merge the current facts into each list. extend fails on an incompatible change, such as a removed line.
	for name, current := range map[string]facts{
		"api":      routes,
		"commands": commands,
		"json":     printed,
		"config":   keys,
		"metrics":  metricFacts(code),
		"refusals": refusals,
	} {
		errs = append(errs, syncFile(filepath.Join(listsDir, name+".txt"), write, current.extend))
	}
	return errors.Join(errs...)
}

// syncFile replaces a file's content with the result of render. If write is false, it instead returns an error when the
// file is out of date.
func syncFile(name string, write bool, render func(old string) (string, error)) error {
	old, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	text, err := render(string(old))
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", name, err)
	case text == string(old):
		return nil
	case !write:
		return fmt.Errorf("%s is not up to date: run make generate, and commit what it changes", name)
	}
	return os.WriteFile(name, []byte(text), 0o644)
}
