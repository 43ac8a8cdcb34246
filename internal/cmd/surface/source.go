package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/constant"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// listedPackage is the output of go list for one package.
type listedPackage struct {
	ImportPath, Dir, Export string
	GoFiles, Imports        []string
	DepOnly                 bool
}

// compilePackages compiles packages with the flags of the shipped program. It returns them in dependency order, with an
// importer for their types.
func compilePackages(fset *token.FileSet, dir string, patterns ...string) ([]listedPackage, types.Importer, error) {
	cmd := exec.Command("go", append([]string{
		"list",
		"-trimpath",
		"-buildvcs=false",
		"-export",
		"-deps",
		"-json=ImportPath,Dir,Export,GoFiles,Imports,DepOnly",
	}, patterns...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), "CGO_ENABLED=0"), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, nil, fmt.Errorf("go list in %s: %w", dir, err)
	}
	var all []listedPackage
	exports := map[string]string{}
	for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
		var p listedPackage
		if err := dec.Decode(&p); err != nil {
			return nil, nil, err
		}
		all = append(all, p)
		exports[p.ImportPath] = p.Export
	}
	return all, importer.ForCompiler(fset, "gc", func(name string) (io.ReadCloser, error) {
		return os.Open(exports[name])
	}), nil
}

// printerPackages are additional packages that read a command's flags or print its results.
var printerPackages = []string{
	"fengsui/node/cli/demo",
	"fengsui/node/siem/offline/detect",
	"fengsui/node/siem/offline/rules",
	"fengsui/node/siem/offline/sigma",
}

// source is the type-checked syntax of the packages that define commands and metrics.
type source struct {
	fset      *token.FileSet
	info      *types.Info
	commands  []*ast.File
	metrics   []*ast.File
	functions map[string]*ast.FuncDecl // declared in the command packages, by full name
}

func loadSource() (*source, error) {
	s := newSource()
	// Compile the package in the current directory, with all its dependencies.
	all, imports, err := compilePackages(s.fset, ".", ".")
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		// Commands are defined and printed in packages whose names end in "mod" or "text", and in the CLI packages.
		hasCommands := strings.HasSuffix(p.ImportPath, "mod") || strings.HasSuffix(p.ImportPath, "text") ||
			strings.HasPrefix(p.ImportPath, "fengsui/node/cli") ||
			p.ImportPath == "fengsui/node/module/command" || slices.Contains(printerPackages, p.ImportPath)
		hasMetrics := slices.Contains(p.Imports, "fengsui/node/infra/telemetry") ||
			slices.Contains(p.Imports, "fengsui/node/module")
		if !hasCommands && !hasMetrics {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			text, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return nil, err
			}
			file, err := parser.ParseFile(s.fset, path.Join(p.ImportPath, name), text, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			files = append(files, file)
		}
		if hasMetrics {
			s.metrics = append(s.metrics, files...)
		}
		if err := s.typeCheck(p.ImportPath, files, imports, hasCommands); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func newSource() *source {
	return &source{fset: token.NewFileSet(), functions: map[string]*ast.FuncDecl{}, info: &types.Info{
		Types:     map[ast.Expr]types.TypeAndValue{},
		Uses:      map[*ast.Ident]types.Object{},
		Defs:      map[*ast.Ident]types.Object{},
		Instances: map[*ast.Ident]types.Instance{},
	}}
}

func (s *source) typeCheck(name string, files []*ast.File, imports types.Importer, hasCommands bool) error {
	if _, err := (&types.Config{Importer: imports}).Check(name, s.fset, files, s.info); err != nil || !hasCommands {
		return err
	}
	s.commands = append(s.commands, files...)
	for _, file := range files {
		for _, d := range file.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
				s.functions[s.info.Defs[fn.Name].(*types.Func).FullName()] = fn
			}
		}
	}
	return nil
}

// constString returns the value of a constant string, and "" for any other expression.
func (s *source) constString(e ast.Expr) string {
	if v := s.info.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v)
	}
	return ""
}

// fieldValue returns the value of one field in a struct literal.
func fieldValue(lit *ast.CompositeLit, field string) ast.Expr {
	for _, e := range lit.Elts {
		if kv, ok := e.(*ast.KeyValueExpr); ok {
			if key, ok := kv.Key.(*ast.Ident); ok && key.Name == field {
				return kv.Value
			}
		}
	}
	return nil
}

var metricName = regexp.MustCompile(`^fengsui_[a-z0-9_]+$`)

// metricFacts returns the metric names and labels as facts, which are the lines of a list of the program's public
// interface. It reads them from the source, because a running node publishes only the metrics of its enabled services.
// Labels are found only if they are in the same composite literal as the name.
func metricFacts(s *source) facts {
	f := facts{}
	for _, file := range s.metrics {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.BasicLit:
				if metricName.MatchString(s.constString(n)) {
					f.add("metric", s.constString(n))
				}
			case *ast.CompositeLit:
				name := s.constString(fieldValue(n, "Name"))
				if labels, ok := fieldValue(n, "Labels").(*ast.CompositeLit); ok && metricName.MatchString(name) {
					for _, label := range labels.Elts {
						f.add("metric", name, "label", s.constString(label))
					}
				}
			}
		}
	}
	return f
}
