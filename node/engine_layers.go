package node

import (
	"context"
	"reflect"
	"slices"
	"sync"

	"fengsui/node/policy"
)

// layered is a rule set that is compiled from issued documents and built-in rules together, each of which changes on its own.
type layered[File, Set any] struct {
	compile func([]File) (Set, []ruleRefusal)
	install func(Set) (size int)

	mu              sync.Mutex // held from compiling to installing, so that the last set installed has the newest of both
	issued, builtin []File
	changes         int // of builtin
}

// ruleRefusal is a rule that was left out of a set.
type ruleRefusal struct{ file, reason string }

// build is policy.Builder's Build. A built-in rule that is refused, because an issued one has its id, refuses no document.
func (l *layered[File, Set]) build(issued []File, documents map[string]policy.Key) (func(context.Context) (int, error), map[policy.Key]string) {
	l.mu.Lock()
	builtin, changes := l.builtin, l.changes
	l.mu.Unlock()

	set, refusals := l.compile(slices.Concat(issued, builtin))
	reasons := map[policy.Key][]string{}
	for _, r := range refusals {
		if key, ok := documents[r.file]; ok {
			reasons[key] = append(reasons[key], r.reason)
		}
	}
	return func(context.Context) (int, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.issued = issued; l.changes != changes {
			return l.recompile(), nil
		}
		return l.install(set), nil
	}, joinReasons(reasons)
}

// setBuiltin compiles the set again with other built-in rules.
func (l *layered[File, Set]) setBuiltin(files []File) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !reflect.DeepEqual(files, l.builtin) {
		l.builtin, l.changes = files, l.changes+1
		l.recompile()
	}
}

// recompile is called with mu held.
func (l *layered[File, Set]) recompile() (size int) {
	set, _ := l.compile(slices.Concat(l.issued, l.builtin)) // the documents in force were accepted before
	return l.install(set)
}
