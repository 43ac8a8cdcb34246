package i18n

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unicode"
)

const root = "../../.."

// source is what the program's Go files say.
type source struct {
	texts   map[string]bool   // string literals, and sums of them
	formats map[string]string // of errors and hints that need a translation, with their position
}

var (
	notProgram = regexp.MustCompile(`_test\.go$|\.pb\.go$|(test|testdata|node_modules|train|e2e)/|^\.`)
	hasWords   = regexp.MustCompile(`(^|[^%a-zA-Z])[a-zA-Z]{2}`)
)

// isProgram makes an exception for the package attest, which only ends like the packages that serve tests.
func isProgram(path string) bool {
	return !notProgram.MatchString(strings.TrimPrefix(path, "cascade/attest/"))
}

var readSource = sync.OnceValues(func() (source, error) {
	s, files, tree := source{map[string]bool{}, map[string]string{}}, token.NewFileSet(), os.DirFS(root)
	return s, fs.WalkDir(tree, ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && path != "." && !isProgram(path+"/") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || !isProgram(path) {
			return err
		}
		text, err := fs.ReadFile(tree, path)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(files, path, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			if text, ok := literal(n); ok {
				s.texts[text] = true
			}
			if call, ok := n.(*ast.CallExpr); ok && strings.HasPrefix(path, "node/") {
				for _, arg := range messageArguments(call) {
					if text, ok := literal(arg); ok {
						s.formats[text] = files.Position(arg.Pos()).String()
					}
				}
			}
		}
		return nil
	})
})

func literal(n ast.Node) (string, bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return text, err == nil && n.Kind == token.STRING
	case *ast.BinaryExpr:
		if right, ok := literal(n.Y); ok && n.Op == token.ADD {
			left, ok := literal(n.X)
			return left + right, ok
		}
	}
	return "", false
}

func messageArguments(call *ast.CallExpr) []ast.Expr {
	var name string
	switch f := call.Fun.(type) {
	case *ast.Ident:
		name = f.Name
	case *ast.SelectorExpr:
		name = fmt.Sprintf("%v.%s", f.X, f.Sel.Name)
	}
	switch name {
	case "fmt.Errorf", "errors.New":
		return call.Args[:1]
	case "Problemf", "api.Problemf":
		return call.Args[1:3]
	}
	return nil
}

func sourceAndEntries(t *testing.T) (source, []Entry) {
	s, err := readSource()
	if err != nil || len(s.formats) == 0 {
		t.Fatal(len(s.formats), err)
	}
	entries, err := Entries()
	if err != nil {
		t.Fatal(err)
	}
	return s, entries
}

func TestEveryErrorIsTranslated(t *testing.T) {
	s, _ := sourceAndEntries(t)
	for format, position := range s.formats {
		if _, ok := chineseIndex().exact[key{id: format}]; ok {
			continue
		}
		// A format with hardly any words, such as "%s of %s", cannot be recognised.
		if fixed, verbs := splitFormat(format); hasWords.MatchString(strings.Join(fixed, " ")) &&
			(len(verbs) == 0 || newTemplate(Entry{ID: format}) != nil) {
			t.Errorf("%s: %q has no translation in catalog/zh", position, format)
		}
	}
}

// fragments returns the words between the verbs of a format, in lower case.
func fragments(format string) (list [][]string) {
	for _, fixed := range verbPattern.Split(format, -1) {
		list = append(list,
			strings.FieldsFunc(strings.ToLower(fixed), func(r rune) bool { return !unicode.IsLetter(r) }))
	}
	return list
}

// madeOf reports whether words are a sequence of known fragments.
func madeOf(words []string, known map[string]bool) bool {
	reached := make([]bool, len(words)+1)
	reached[0] = true
	for from := range words {
		for to := from + 1; reached[from] && to <= len(words); to++ {
			reached[to] = reached[to] || known[strings.Join(words[from:to], " ")]
		}
	}
	return reached[len(words)]
}

// An id is a string of the source, or is put together from whole strings.
func TestNoTranslationIsStale(t *testing.T) {
	s, entries := sourceAndEntries(t)
	known := map[string]bool{}
	for text := range s.texts {
		for _, words := range fragments(text) {
			known[strings.Join(words, " ")] = true
		}
	}
	stale := func(id string) bool {
		return !s.texts[id] &&
			slices.ContainsFunc(fragments(id), func(words []string) bool { return !madeOf(words, known) })
	}
	if reworded := "the event journal is nearly full"; !stale(reworded) {
		t.Errorf("%q passes", reworded)
	}
	for _, e := range entries {
		// Libraries word their own errors, and the audit keeps the words of earlier releases.
		if file, _, _ := strings.Cut(e.Position, ":"); file != "zh/system.po" && file != "zh/audit.po" && stale(e.ID) {
			t.Errorf("%s: the program does not say %q", e.Position, e.ID)
		}
	}
}

// sampled fills a format with values that fit the verbs of the entry's id.
func sampled(e Entry, format string) string {
	kinds := argumentsOf(e.ID)
	fixed, verbs := splitFormat(format)
	text := fixed[0]
	for i, v := range verbs {
		value := fmt.Sprint("值", v.arg)
		if kinds[v.arg] == 'q' {
			value = strconv.Quote(value)
		} else if verbRegexps[kinds[v.arg]] != "" {
			value = strconv.Itoa(10 + v.arg)
		}
		text += value + fixed[i+1]
	}
	return text
}

func TestNoEntryShadowsAnother(t *testing.T) {
	_, entries := sourceAndEntries(t)
	shapes := map[key][]string{} // formats that differ only in their verbs cannot be told apart
	for _, e := range entries {
		k := key{e.Context, sampled(e, e.ID)}
		shapes[k] = append(shapes[k], sampled(e, e.Text))
	}
	for _, e := range entries {
		if newTemplate(e) == nil {
			continue
		}
		p, text := Printer{Language: Chinese, Context: e.Context}, sampled(e, e.ID)
		got := p.Message(text)
		if e.Context != "" {
			got = p.Phrase(text)
		}
		if !slices.Contains(shapes[key{e.Context, text}], got) {
			t.Errorf("%s: %s\n got %s\nwant %s", e.Position, text, got, sampled(e, e.Text))
		}
	}
}
