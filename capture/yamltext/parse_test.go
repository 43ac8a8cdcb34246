package yamltext

import (
	"strings"
	"testing"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
)

func TestBounds(t *testing.T) {
	many := func(s string) string { return strings.Repeat(s, 5000) }
	for text, want := range map[string]string{
		many("["):                              "1:65: lists and mappings are nested deeper",
		many(`["]",`):                          "nested deeper",
		many("{a: "):                           "nested deeper",
		many("- "):                             "nested deeper",
		many("? "):                             "nested deeper",
		many("- !t\n"):                         "has no value",
		many("a\n:\n-\n"):                      "has no value",
		many("- ? a\n  : b\n"):                 "",
		many("a: &x\nb: 1\n"):                  "has no value",
		many("k") + ": [1, 2]":                 "longer than",
		many("a:\n- 1\n"):                      "more than 4096 keys",
		strings.Repeat("1,", tokenStartsMax+1): "too much YAML",
		"a: 1\nb: [":                           "2:4: ",
		many("- a: ['[', {b: c}] # [\n"):       "",
		many("---\na: &x\n- 1\nb: *x\n"):       "",
		"a: |\n  " + many("- ["):               "",
	} {
		if _, wrong := Parse([]byte(text)); (wrong == nil) != (want == "") ||
			wrong != nil && !strings.Contains(wrong.Error(), want) {
			t.Errorf("%.30q: %v, want %q", text, wrong, want)
		}
	}
}

// longest finds the longest path of a tree.
type longest struct{ bytes int }

func (l *longest) Visit(n ast.Node) ast.Visitor {
	if n != nil {
		l.bytes = max(l.bytes, len(n.GetPath()))
	}
	return l
}

// FuzzParse looks for a piece that, repeated, nests in the library's eyes and not in ours.
func FuzzParse(f *testing.F) {
	for _, s := range []string{
		"- ", "a:\n", "- a:\n", "-\na:\n", "a: !t\n", "- &x\n", "? a\n: ", "a:\n- b\n", "- [a]\n", "a\n:\n",
		"a\n:\n-\n",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, piece string) {
		file, wrong := Parse([]byte(strings.Repeat(piece[:min(len(piece), 24)], 600)), parser.AllowDuplicateMapKey())
		if wrong != nil {
			return
		}
		var l longest
		for _, d := range file.Docs {
			ast.Walk(&l, d.Body)
		}
		if l.bytes > 2*pathBytesMax {
			t.Errorf("%q makes a path of %d bytes", piece, l.bytes)
		}
	})
}
