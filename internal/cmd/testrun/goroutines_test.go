package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheDetectorRunsWhereverGoroutinesDo(t *testing.T) {
	all := sources{}
	add := func(name, file, text string, s source) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := s.read(dir); err != nil {
			t.Fatal(err)
		}
		all[name] = s
	}
	add("parser", "a.go", "// Errors go to the caller.\nfunc f() {}", source{imports: []string{"strings"}})
	add("server", "a.go", "func f() {\n\tgo serve()\n}", source{})
	add("oneLine", "a.go", "func f() { go serve() }", source{})
	add("group", "a.go", "wg.Go(f)", source{})
	add("timer", "a.go", "time.AfterFunc(d, f)", source{})
	add("parallel", "a_test.go", "t.Parallel()", source{})
	add("pointers", "a.go", "", source{imports: []string{"unsafe"}})
	add("client", "a.go", "", source{imports: []string{"parser", "server"}})
	add("tested", "a.go", "", source{testImports: []string{"client"}})
	add("plain", "a.go", "", source{imports: []string{"parser", "parallel", "pointers"}, testImports: []string{"plain"}})
	for _, name := range []string{"server", "oneLine", "group", "timer", "parallel", "pointers", "client", "tested", "unknown"} {
		if !all.needsDetector(name) {
			t.Errorf("%s would run without the detector", name)
		}
	}
	for _, name := range []string{"parser", "plain"} {
		if all.needsDetector(name) {
			t.Errorf("%s has one goroutine", name)
		}
	}
}
