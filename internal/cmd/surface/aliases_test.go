package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
)

type checkedPackages map[string]*types.Package

func (c checkedPackages) Import(path string) (*types.Package, error) { return c[path], nil }

// checkModule returns a module of the internal package in, the library a, and a library that uses the type a.T.
func checkModule(t *testing.T, in, a string) *apidiff.Module {
	t.Helper()
	checked := checkedPackages{}
	for _, source := range [][2]string{
		{"fengsui/internal/in", "package in; const C = 0; " + in},
		{"fengsui/a", `package a; import "fengsui/internal/in"; const C = in.C; func List() []T { return nil }; ` + a},
		{"fengsui/b", `package b; import "fengsui/a"; func Use(*a.T) {}`},
	} {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "a.go", source[1], 0)
		if err != nil {
			t.Fatal(err)
		}
		config := types.Config{Importer: checked}
		if checked[source[0]], err = config.Check(source[0], fset, []*ast.File{file}, nil); err != nil {
			t.Fatal(err)
		}
	}
	return &apidiff.Module{Path: "fengsui", Packages: []*types.Package{checked["fengsui/a"], checked["fengsui/b"]}}
}

func TestAliasedTypesAreComparedByTheirMembers(t *testing.T) {
	const (
		released = "type T struct{ ID int; Next *T }; func (T) Get() {}"
		method   = "; func (U) Get() {}"
	)
	for _, tc := range []struct{ now, want string }{
		{"type U struct{ ID int; Next *U }" + method, ""},
		{"type U struct{ ID, More int; Next *U }" + method, ""},
		{"type U struct{ Next *U }" + method, "U.ID: removed"},
		{"type U struct{ ID string; Next *U }" + method, "U.ID: changed from int to string"},
		{"type U struct{ ID int; Next *U }", "U.Get: removed"},
		{"type U struct{ ID int; Next *U }; func (U) Get(int) {}", "U.Get: changed"},
	} {
		for situation, modules := range map[string][2]*apidiff.Module{
			"moved":          {checkModule(t, "", released), checkModule(t, tc.now, "type T = in.U")},
			"renamed":        {checkModule(t, "", released), checkModule(t, "", "type T = U; "+tc.now)},
			"always aliased": {checkModule(t, released, "type T = in.T"), checkModule(t, tc.now, "type T = in.U")},
		} {
			got := strings.Join(incompatibleChanges("r1", modules[0], modules[1]), "\n")
			if !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
				t.Errorf("%s, %s: got %q, want %q", situation, tc.now, got, tc.want)
			}
		}
	}
}
