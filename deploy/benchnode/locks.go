//go:build linux

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"slices"
	"strings"
)

// lockFinder reads from the source which locks a function holds at a line. Go's mutex profile counts only waiting, of
// which a machine with few cores shows little. The locks of all values of one type count as one.
type lockFinder struct {
	source    fs.FS // the checkout from which the program was built
	positions *token.FileSet
	files     map[string]*ast.File
}

func newLockFinder(source fs.FS) *lockFinder {
	return &lockFinder{source: source, positions: token.NewFileSet(), files: map[string]*ast.File{}}
}

// findHeld names the exclusive locks that the function of a frame has taken. It skips the code of libraries.
func (l *lockFinder) findHeld(f frame) ([]string, error) {
	name, isOurs := strings.CutPrefix(f.file, "fengsui/")
	if !isOurs || !strings.HasSuffix(name, ".go") {
		return nil, nil
	}
	file, err := l.parseFile(name)
	if err != nil {
		return nil, fmt.Errorf("read the program's source: %w", err)
	}
	var held []string
	var function *ast.FuncDecl
	// Only the blocks around the line count, because an Unlock in another branch is followed by a return.
	ast.Inspect(file, func(n ast.Node) bool {
		if n == nil || l.positions.Position(n.Pos()).Line > f.line {
			return false
		}
		endsEarlier := l.positions.Position(n.End()).Line < f.line
		switch n := n.(type) {
		case *ast.FuncDecl:
			function = n
		case *ast.FuncLit:
			// A literal may run in another goroutine. If it does not, the frame of the outer function names its locks.
			if !endsEarlier && wrapperPattern.MatchString(f.function) {
				held = nil
			}
		case *ast.ExprStmt:
			held = applyLockCall(held, types.ExprString(n.X))
		}
		return !endsEarlier
	})
	for i, lock := range held {
		held[i] = file.Name.Name + "." + qualifyLock(lock, function)
	}
	return held, nil
}

func (l *lockFinder) parseFile(name string) (*ast.File, error) {
	if file := l.files[name]; file != nil {
		return file, nil
	}
	text, err := fs.ReadFile(l.source, name)
	if err != nil {
		return nil, err
	}
	l.files[name], err = parser.ParseFile(l.positions, name, text, parser.SkipObjectResolution)
	return l.files[name], err
}

// applyLockCall returns the locks that are held after a call.
func applyLockCall(held []string, call string) []string {
	if lock, ok := strings.CutSuffix(call, ".Lock()"); ok {
		return append(held, lock)
	}
	return slices.DeleteFunc(held, func(lock string) bool { return call == lock+".Unlock()" })
}

// qualifyLock replaces the name of a method's receiver by its type.
func qualifyLock(lock string, function *ast.FuncDecl) string {
	if function == nil || function.Recv == nil || len(function.Recv.List[0].Names) == 0 {
		return lock
	}
	receiver := function.Recv.List[0]
	field, isField := strings.CutPrefix(lock, receiver.Names[0].Name+".")
	if !isField {
		return lock
	}
	return strings.TrimPrefix(types.ExprString(receiver.Type), "*") + "." + field
}
