package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/node/cli/helpzh"
	"fengsui/node/infra/i18n"
	"fengsui/node/module/command"
)

var (
	hanLetter   = regexp.MustCompile(`\p{Han}`)
	exampleLine = regexp.MustCompile(`(?m)^    (?:.*[ /(])?fengsui .*$`)
	formatVerb  = regexp.MustCompile(`%[-+# 0-9.*\[\]]*[a-zA-Z%]`)
	latinWord   = regexp.MustCompile(`[A-Za-z]{2}`)
)

// examplesOf leaves out comments, which are translated.
func examplesOf(help string) (lines []string) {
	for _, line := range exampleLine.FindAllString(help, -1) {
		line, _, _ = strings.Cut(line, " # ")
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}

func checkTwin(t *testing.T, name, en, zh string) {
	t.Helper()
	flagsOf := func(help string) []string {
		return slices.Compact(slices.Sorted(slices.Values(flagInHelp.FindAllString(help, -1))))
	}
	if want, got := examplesOf(en), examplesOf(zh); !slices.Equal(got, want) {
		t.Errorf("%s: the examples are\n%q, in English\n%q", name, got, want)
	}
	if want, got := flagsOf(en), flagsOf(zh); !slices.Equal(got, want) {
		t.Errorf("%s: the flags are\n%s, in English\n%s", name, got, want)
	}
}

func TestEveryCommandHasChineseHelp(t *testing.T) {
	t.Parallel()
	byNoun := map[string][]command.Command{}
	for _, c := range commands() {
		noun, _, _ := strings.Cut(c.Name, " ")
		byNoun[noun] = append(byNoun[noun], c)
	}
	for noun, list := range byNoun {
		t.Run(noun, func(t *testing.T) {
			entries := helpzh.Of(noun)
			for _, c := range list {
				if e := entries[c.Name]; !hanLetter.MatchString(e.Summary) || e.Body == "" {
					t.Errorf("helpzh/%s.txt lacks \"== %s: summary\" and its body", noun, c.Name)
				} else {
					checkTwin(t, c.Name, bodyIn(c, "en"), bodyIn(c, "zh"))
				}
				delete(entries, c.Name)
			}
			for name, e := range entries {
				if topics[name] != "" {
					checkTwin(t, name, topics[name], e.Body)
				} else if name != "node flags" {
					t.Errorf("helpzh/%s.txt: there is no command %q", noun, name)
				}
			}
		})
	}
}

// commandSources parses the files that import the framework or terminal, by folder below node.
func commandSources(t *testing.T, fset *token.FileSet) map[string][]*ast.File {
	folders := map[string][]*ast.File{}
	err := filepath.WalkDir("..", func(path string, d os.DirEntry, err error) error {
		// the demo has its own pairs of texts
		if err == nil && (d.Name() == "web" || d.Name() == "testdata" || d.Name() == "demo") {
			return filepath.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil ||
			!regexp.MustCompile(`node/module/command"|node/infra/terminal"|^package command\n`).Match(text) {
			return err
		}
		file, err := parser.ParseFile(fset, path, text, parser.SkipObjectResolution)
		folders[filepath.Base(filepath.Dir(path))] = append(folders[filepath.Base(filepath.Dir(path))], file)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return folders
}

// literalOf returns the value of a string literal, or of a sum of them.
func literalOf(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		left, ok := literalOf(e.X)
		right, too := literalOf(e.Y)
		return left + right, ok && too
	}
	return "", false
}

// translatedIn returns the expressions of a node that the framework translates, and whether they are headings of a
// table.
func translatedIn(n ast.Node) (texts []ast.Expr, headings bool) {
	elements := func(e ast.Expr) []ast.Expr {
		if list, ok := e.(*ast.CompositeLit); ok {
			return list.Elts
		}
		return nil
	}
	isHeader := func(e ast.Expr) bool {
		id, ok := e.(*ast.Ident)
		return ok && strings.HasSuffix(strings.ToLower(id.Name), "header")
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		if isHeader(n.Lhs[0]) {
			return elements(n.Rhs[0]), true
		}
	case *ast.ValueSpec:
		if isHeader(n.Names[0]) && len(n.Values) > 0 {
			return elements(n.Values[0]), true
		}
	case *ast.CallExpr:
		name, _ := n.Fun.(*ast.Ident)
		if s, ok := n.Fun.(*ast.SelectorExpr); ok {
			if x, ok := s.X.(*ast.Ident); !ok || x.Name != "fmt" {
				name = s.Sel
			}
		}
		switch {
		case name == nil || len(n.Args) == 0:
		case slices.Contains([]string{"T", "Sprintf", "Printf", "Notef", "Confirm", "Word", "Show", "Count"},
			name.Name):
			return n.Args[:1], false
		case name.Name == "NewTable" || name.Name == "append" && isHeader(n.Args[0]):
			return n.Args, true
		case name.Name == "PrintAll":
			return elements(n.Args[2]), true
		case name.Name == "Pairs":
			for i := 1; i < len(n.Args); i += 2 {
				texts = append(texts, n.Args[i])
			}
		}
	}
	return texts, false
}

// A translation counts if it has no context, or as its context a noun of the folder's commands.
func TestEveryPrintedTextIsTranslated(t *testing.T) {
	t.Parallel()
	entries, err := i18n.Entries()
	if err != nil {
		t.Fatal(err)
	}
	contexts := map[string][]string{}
	for _, e := range entries {
		contexts[e.ID] = append(contexts[e.ID], e.Context)
	}
	fset := token.NewFileSet()
	for folder, files := range commandSources(t, fset) {
		t.Run(folder, func(t *testing.T) {
			// A folder such as assettext declares no commands, and prints for those of the noun in its name.
			nouns := map[string]bool{"": true}
			if noun, found := strings.CutSuffix(folder, "text"); found {
				nouns[noun] = true
			}
			wanted := map[string]token.Pos{}
			for _, file := range files {
				for n := range ast.Preorder(file) {
					if lit, ok := n.(*ast.BasicLit); ok {
						text, _ := literalOf(lit)
						noun, _, _ := strings.Cut(text, " ")
						nouns[noun] = true
					}
					texts, headings := translatedIn(n)
					for _, e := range texts {
						text, ok := literalOf(e)
						if headings {
							text = strings.TrimSuffix(strings.TrimSuffix(text, ">"), "…")
						}
						if ok && latinWord.MatchString(formatVerb.ReplaceAllString(text, "")) {
							wanted[text] = e.Pos()
						}
					}
				}
			}
			for _, text := range slices.Sorted(maps.Keys(wanted)) {
				if !slices.ContainsFunc(contexts[text], func(context string) bool { return nouns[context] }) {
					at := fset.Position(wanted[text])
					t.Errorf("%s:%d: msgid %q", filepath.Base(at.Filename), at.Line, text)
				}
			}
		})
	}
}
