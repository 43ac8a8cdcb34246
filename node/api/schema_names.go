package api

import (
	_ "embed"
	"reflect"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
)

// schemaNamesText pins the name of each Go type in the OpenAPI document. Clients are generated from these names, so
// they must stay when a type is renamed or moved.
//
//go:embed schema_names.txt
var schemaNamesText string

// schemaTable is the parsed content of schema_names.txt.
type schemaTable struct {
	names    map[string]string // the pinned schema name of each Go type
	prefixes map[string]string // by Go package: the most common prefix of its schema names
}

var pinnedNames = sync.OnceValue(func() schemaTable { return readSchemaTable(schemaNamesText) })

// readSchemaTable parses lines of the form "SchemaName import/path.TypeName". If a schema name ends in the type's name,
// the part before it counts as a prefix of that package.
func readSchemaTable(text string) schemaTable {
	table := schemaTable{map[string]string{}, map[string]string{}}
	// prefixCounts counts how often each pair of a package and a prefix occurs.
	prefixCounts := map[[2]string]int{}
	for line := range strings.Lines(text) {
		schemaName, goType, ok := strings.Cut(strings.TrimSpace(line), " ")
		if !ok || schemaName == "#" {
			continue
		}
		table.names[goType] = schemaName
		dot := strings.LastIndex(goType, ".")
		if prefix, ok := strings.CutSuffix(schemaName, goType[dot+1:]); ok && dot > 0 {
			pkg := goType[:dot]
			prefixCounts[[2]string{pkg, prefix}]++
			// Keep the prefix that has occurred most often in this package so far.
			if prefixCounts[[2]string{pkg, prefix}] > prefixCounts[[2]string{pkg, table.prefixes[pkg]}] {
				table.prefixes[pkg] = prefix
			}
		}
	}
	return table
}

// name returns the pinned name. A new type is named like the others of its package until `make generate` pins it.
func (table schemaTable) name(t reflect.Type, hint string) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == reflect.TypeFor[struct{}]() {
		return "Empty" // huma's name for it has braces, which OpenAPI does not allow
	}
	if name, ok := table.names[goTypeName(t)]; ok {
		return name
	}
	if prefix := table.prefixes[t.PkgPath()]; prefix != "" {
		return prefix + t.Name()
	}
	return huma.DefaultSchemaNamer(t, hint)
}

func schemaName(t reflect.Type, hint string) string { return pinnedNames().name(t, hint) }

func goTypeName(t reflect.Type) string { return t.PkgPath() + "." + t.Name() }

// SchemaTypes returns the Go type behind each schema of the OpenAPI document, as schema_names.txt writes it.
// Anonymous types are left out: they are named after their operation or field.
func SchemaTypes(routes ...func(*Router)) map[string]string {
	schemas := describeRoutes(routes).Components.Schemas
	types := map[string]string{}
	for name := range schemas.Map() {
		t := schemas.TypeFromRef("#/components/schemas/" + name)
		for t != nil && t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t != nil && t.Name() != "" {
			types[name] = goTypeName(t)
		}
	}
	return types
}
