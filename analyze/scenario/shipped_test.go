package scenario

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/yamltext"
)

func TestShippedAttributesAreReadAsYAML(t *testing.T) {
	got := ShippedAttributes()
	count := 0
	for _, text := range append(readShippedFiles(basicFiles), readShippedFiles(extendedFiles)...) {
		file, problem := yamltext.Parse(text)
		if problem != nil {
			t.Fatal(problem)
		}
		for _, doc := range file.Docs {
			var name string
			want := map[string]string{}
			for _, member := range doc.Body.(*ast.MappingNode).Values {
				key := member.Key.GetToken().Value
				if key == "scenario" {
					name = member.Value.GetToken().Value
				}
				if !isAttribute([]byte(key)) {
					continue
				}
				var value any
				if err := yaml.NodeToValue(member.Value, &value); err != nil {
					t.Fatal(err)
				}
				want[key] = fmt.Sprint(value)
			}
			if !maps.Equal(got[name], want) {
				t.Errorf("%s: got the attributes %q, want %q; write each unquoted, or after >-", name, got[name], want)
			}
			count++
		}
	}
	if want := len(read(t, AllShipped)); count != want || len(got) != want {
		t.Errorf("compared %d of %d scenarios, want %d", count, len(got), want)
	}
}

// Sites of earlier releases refuse a scenario with an unknown key.
func TestShippedTextHasNoAttributes(t *testing.T) {
	for line := range strings.Lines(Shipped + AllShipped) {
		if key, _, _ := strings.Cut(line, ":"); isAttribute([]byte(key)) {
			t.Errorf("the text has the line %q", line)
		}
	}
}
