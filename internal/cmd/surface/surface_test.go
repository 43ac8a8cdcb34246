package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/exp/apidiff"
)

const example = `{"paths": {"/users": {"post": {"operationId": "add", "parameters": [{"name": "dry", "in": "query", "schema": {"type": "boolean"}}],
	"requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/User"}}}}}}},
	"components": {"schemas": {"User": {"type": "object", "required": ["name"], "additionalProperties": false,
	"properties": {"name": {"type": "string"}, "roles": {"type": "array", "items": {"type": "string", "enum": ["duty", "auditor"]}}}}}}}`

func TestOnlyAdditionsPass(t *testing.T) {
	extend := func(list, document string) (string, error) {
		f, err := apiFacts([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		return f.extend(list)
	}
	released, err := extend("", example)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, new, broken string }{
		{`"/users"`, `"/people"`, "gone: route POST /users add"},
		{`"dry"`, `"try"`, "gone: parameter add query dry boolean"},
		{`"roles"`, `"rights"`, "gone: field User.roles[] string"},
		{`"name": {"type": "string"}`, `"name": {"type": "integer"}`, "gone: field User.name string"},
		{`, "auditor"`, ``, `gone: field User.roles[] = "auditor"`},
		{`["name"]`, `["name", "roles"]`, "new demand on callers: requires User roles"},
		{`["name"]`, `[]`, ""},
		{`"properties": {`, `"properties": {"age": {"type": "integer"}, `, ""},
	} {
		list, err := extend(released, strings.Replace(example, c.old, c.new, 1))
		if c.broken == "" && (err != nil || list == released) ||
			c.broken != "" && (err == nil || !strings.Contains(err.Error(), c.broken)) {
			t.Errorf("%s to %s: %v, want %q", c.old, c.new, err, c.broken)
		}
	}
}

func TestAMovedTypeIsNotPinnedAnew(t *testing.T) {
	table, err := pinNames("", map[string]string{"Host": "fleet.Host"})
	if err != nil || !strings.HasSuffix(table, "\nHost fleet.Host\n") {
		t.Fatal(table, err)
	}
	if _, err := pinNames(table,
		map[string]string{
			"Host": "hosts.Host",
		}); err == nil || !strings.Contains(err.Error(), "write its new name beside Host") {
		t.Error(err)
	}
}

func TestARemovedGoNameIsIncompatible(t *testing.T) {
	module := func(code string) *apidiff.Module {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "a.go", "package a; "+code, 0)
		if err != nil {
			t.Fatal(err)
		}
		pkg, err := new(types.Config).Check("fengsui/a", fset, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return &apidiff.Module{Path: "fengsui", Packages: []*types.Package{pkg}}
	}
	got := incompatibleChanges(module("func Old() {}; func Kept() {}"), module("func New() {}; func Kept() {}"))
	if len(got) != 1 || !strings.HasSuffix(got[0], "Old: removed") {
		t.Errorf("%q", got)
	}
}

func TestARewordedRefusalOfATableFails(t *testing.T) {
	extend := func(list, refusal string) (string, error) {
		f, err := refusalFacts(fstest.MapFS{
			"a/table.go": {
				Data: []byte("package a\nfunc (t *T) Apply(tx *ledger.Tx) error { return errors.New(\"" + refusal +
					"\") }"),
			},
			"a/other.go": {Data: []byte("package a\nvar e = errors.New(\"not of a table\")")},
		})
		if err != nil {
			t.Fatal(err)
		}
		return f.extend(list)
	}
	released, err := extend("", "it is taken")
	if want := listHeader + "says \"it is taken\"\n"; err != nil || released != want {
		t.Fatal(released, err)
	}
	if _, err := extend(released, "it is in use"); err == nil {
		t.Error("the new wording passes")
	}
}
