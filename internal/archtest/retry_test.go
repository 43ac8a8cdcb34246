package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"testing"

	"fengsui/internal/testenv"
)

func TestRetriesUseTask(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.test || s.made || within(s.path, "federation/task") {
			continue
		}
		for _, d := range s.file.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
				if use := handWrittenPause(fn); use != "" {
					t.Errorf("%s: %s has its own pauses: use %s", s.fset.Position(fn.Pos()), fn.Name.Name, use)
				}
			}
		}
	}
}

func TestHandWrittenPausesAreRecognised(t *testing.T) {
	testenv.EnterRepository(t)
	for code, want := range map[string]string{
		"func f() { for d := first; ; d = min(2*d, most) { task.Sleep(ctx, d) } }":                           "task.Backoff",
		"func f() { for { time.Sleep(b.d); b.d *= 2 } }":                                                     "task.Backoff",
		"func f() { <-time.After(first << tries) }":                                                          "task.Backoff",
		"func f(ctx context.Context) { select { case <-ctx.Done(): return; case <-time.After(d): } }":        "task.Sleep",
		"func f(ctx context.Context) { select { case <-ctx.Done(): return; case <-time.After(d): work() } }": "",
		"func f() { for n < size { n *= 2 } }":                                                               "",
		"func f() { limit = 2 * d; <-time.After(limit) }":                                                    "",
	} {
		f, err := parser.ParseFile(token.NewFileSet(), "", "package p; "+code, 0)
		if err != nil {
			t.Fatal(err)
		}
		if fn, ok := f.Decls[0].(*ast.FuncDecl); !ok || handWrittenPause(fn) != want {
			t.Errorf("%s: want %q", code, want)
		}
	}
}

// handWrittenPause names what fn should use instead, if it waits and doubles a variable, or does nothing but wait.
func handWrittenPause(fn *ast.FuncDecl) string {
	var waits, doubles bool
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if slices.Contains([]string{"time.After", "time.NewTimer", "time.Sleep", "task.Sleep"},
				types.ExprString(n.Fun)) {
				shift, ok := n.Args[len(n.Args)-1].(*ast.BinaryExpr)
				waits, doubles = true, doubles || ok && shift.Op == token.SHL
			}
		case *ast.AssignStmt:
			doubles = doubles || doublesItself(n)
		}
		return true
	})
	switch {
	case waits && doubles:
		return "task.Backoff"
	case waits && onlyWaits(fn.Body.List):
		return "task.Sleep"
	}
	return ""
}

func doublesItself(a *ast.AssignStmt) bool {
	for i := range min(len(a.Lhs), len(a.Rhs)) {
		name, value := regexp.QuoteMeta(types.ExprString(a.Lhs[i])), types.ExprString(a.Rhs[i])
		if a.Tok == token.MUL_ASSIGN && value == "2" || a.Tok == token.SHL_ASSIGN ||
			regexp.MustCompile(`\b(2 \* `+name+`|`+name+` \* 2)\b`).MatchString(value) {
			return true
		}
	}
	return false
}

// onlyWaits reports whether the statements are a select between a context and a timer, with no more than the timer's
// set-up and returns.
func onlyWaits(body []ast.Stmt) (found bool) {
	for _, s := range body {
		switch s := s.(type) {
		case *ast.ReturnStmt, *ast.DeferStmt:
		case *ast.AssignStmt:
			if call, ok := s.Rhs[0].(*ast.CallExpr); !ok || types.ExprString(call.Fun) != "time.NewTimer" {
				return false
			}
		case *ast.SelectStmt:
			for _, c := range s.Body.List {
				c, ok := c.(*ast.CommClause)
				if !ok || len(s.Body.List) != 2 ||
					slices.ContainsFunc(c.Body, func(s ast.Stmt) bool { _, ret := s.(*ast.ReturnStmt); return !ret }) {
					return false
				}
				if e, ok := c.Comm.(*ast.ExprStmt); ok && types.ExprString(e.X) == "<-ctx.Done()" {
					found = true
				}
			}
		default:
			return false
		}
	}
	return found
}
