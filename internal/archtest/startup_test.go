package archtest

import (
	"go/ast"
	"go/types"
	"path"
	"testing"

	"fengsui/internal/testenv"
)

func TestNoRegexpIsCompiledAtStart(t *testing.T) {
	testenv.EnterRepository(t)
	linked := listLinkedPackages(t)
	for _, s := range sources(t) {
		if s.test || !linked[module+"/"+path.Dir(s.path)] {
			continue
		}
		for _, declaration := range s.file.Decls {
			if _, isFunction := declaration.(*ast.FuncDecl); isFunction {
				continue
			}
			for n := range ast.Preorder(declaration) {
				if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "regexp.MustCompile" {
					t.Errorf("%s: every command would compile this expression: use lazyregexp.New", s.fset.Position(n.Pos()))
				}
			}
		}
	}
}

// listLinkedPackages returns the import paths of the packages in the main program.
func listLinkedPackages(t *testing.T) map[string]bool {
	t.Helper()
	imports := map[string][]string{}
	for _, p := range packages(t) {
		imports[p.ImportPath] = p.Imports
	}
	linked := map[string]bool{}
	for queue := []string{module}; len(queue) > 0; queue = queue[1:] {
		if !linked[queue[0]] {
			linked[queue[0]] = true
			queue = append(queue, imports[queue[0]]...)
		}
	}
	return linked
}
