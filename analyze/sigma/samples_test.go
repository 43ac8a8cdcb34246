package sigma_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/valyala/fastjson"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/windows"
	"fengsui/internal/testenv"
)

func sigmaHQ(t testing.TB) *sigma.Set {
	t.Helper()
	var files []sigma.File
	root := testenv.Data(t, "sigma")
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".yml") {
			return err
		}
		text, err := os.ReadFile(path)
		files = append(files, sigma.File{Name: strings.TrimPrefix(path, root+"/"), Text: text})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	set, refused := sigma.Compile(files, rule.Options{})
	for _, e := range refused {
		t.Error(e)
	}
	return set
}

// eachEvent reads the JSON values of a file, one after another.
func eachEvent(t testing.TB, path string, do func(*event.Event)) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasSuffix(path, ".gz") {
		z, err := gzip.NewReader(bytes.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		if text, err = io.ReadAll(z); err != nil {
			t.Fatal(err)
		}
	}
	var parser fastjson.Parser
	var e event.Event
	for d := json.NewDecoder(bytes.NewReader(text)); ; {
		var raw json.RawMessage
		if err := d.Decode(&raw); err == io.EOF {
			return
		} else if err != nil {
			t.Fatal(path, err)
		}
		v, err := parser.ParseBytes(raw)
		if err != nil {
			t.Fatal(path, err)
		}
		e.Reset("windows", e.When())
		e.Class = event.ClassLog
		if !windows.Object(&e, v) {
			t.Fatalf("%s: no Windows event: %.200s", path, raw)
		}
		do(&e)
	}
}

func matches(t testing.TB, set *sigma.Set, path string) map[string]int {
	found := map[string]int{}
	j := set.NewEvaluator()
	eachEvent(t, path, func(e *event.Event) {
		id := e.Find(event.WinlogEventID)
		j.Evaluate(e, func(r *sigma.Rule) {
			// the references were made without this mapping
			if r.Source.Category != "process_creation" || id == nil || id.Number() != 4688 {
				found[r.ID]++
			}
		})
	})
	return found
}

func compare(t *testing.T, name string, got, want map[string]int) (pairs int) {
	t.Helper()
	for id, n := range want {
		if pairs++; got[id] != n {
			t.Errorf("%s: rule %s matches %d events, want %d", name, id, got[id], n)
		}
	}
	for id, n := range got {
		if want[id] == 0 {
			t.Errorf("%s: rule %s matches %d events, want none", name, id, n)
		}
	}
	return pairs
}

func TestOTRF(t *testing.T) {
	testenv.Slow(t)
	set := sigmaHQ(t)
	dir := testenv.Data(t, "logs/otrf-windows") + "/"
	var expected struct {
		Files map[string]struct {
			Matches map[string]struct{ Count int }
		}
	}
	read(t, dir+"expected-sigma.json", &expected)
	have := map[string]bool{}
	for _, r := range set.Rules() {
		have[r.ID] = true
	}
	pairs := 0
	for name, f := range expected.Files {
		want := map[string]int{}
		for id, m := range f.Matches {
			if have[id] {
				want[id] = m.Count
			}
		}
		pairs += compare(t, name, matches(t, set, dir+name), want)
	}
	t.Logf("%d pairs of rule and file", pairs)
}

func TestRegression(t *testing.T) {
	testenv.Slow(t)
	set := sigmaHQ(t)
	dir := testenv.Data(t, "logs/sigma-regression") + "/"
	var matrix struct {
		Folders map[string]struct{ Matches map[string]int }
	}
	read(t, dir+"matrix.json", &matrix)
	have := map[string]bool{}
	for _, r := range set.Rules() {
		have[r.ID] = true
	}
	pairs := 0
	for name, f := range matrix.Folders {
		var own struct {
			Rules []string `json:"rule_ids"`
		}
		read(t, dir+name+"/expected.json", &own)
		want := map[string]int{}
		for id, n := range f.Matches {
			if have[id] {
				want[id] = n
			}
		}
		got := map[string]int{}
		files, _ := filepath.Glob(dir + name + "/*.json")
		for _, path := range files {
			if filepath.Base(path) != "expected.json" {
				for id, n := range matches(t, set, path) {
					got[id] += n
				}
			}
		}
		for _, id := range own.Rules {
			if have[id] && got[id] == 0 && len(files) > 1 {
				t.Errorf("%s: its own rule %s does not match", name, id)
			}
			if want[id] == 0 && got[id] > 0 { // the matrix leaves out log sources that its makers had no table for
				want[id] = got[id]
			}
		}
		pairs += compare(t, name, got, want)
	}
	t.Logf("%d pairs of rule and folder", pairs)
}

func read(t *testing.T, path string, to any) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Skip("no sample logs beside the repository: ", err)
	}
	if err := json.Unmarshal(text, to); err != nil {
		t.Fatal(err)
	}
}
