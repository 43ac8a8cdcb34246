package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"regexp"
	"strconv"
	"strings"
)

// applyMethodPattern matches the source of a file that implements a replicated table. Such a file has an Apply method
// that takes a ledger transaction.
var applyMethodPattern = regexp.MustCompile(`(?m)^func \(.*\) Apply\(\w+ \*ledger\.Tx`)

// refusalFacts lists the messages in the source files of replicated tables. Each becomes a fact, which is one line of
// the recorded public surface, in the form: says "message".
//
// When a table rejects a command, every node writes the error's text into its own copy of the audit trail. The text
// must therefore be identical across releases.
func refusalFacts(tree fs.FS) (facts, error) {
	f := facts{}
	return f, fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "node_modules" || strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil || !applyMethodPattern.Match(text) {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
				// The parser has checked the literal, so Unquote cannot fail. A string of three or more words counts as
				// a message.
				if literalText, _ := strconv.Unquote(lit.Value); strings.Count(literalText, " ") > 1 {
					f.add("says", strconv.Quote(literalText))
				}
			}
		}
		return nil
	})
}
