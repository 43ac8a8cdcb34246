package sigma

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/node/siem/offline/logreader"
)

// TestLinesAreJudgedLikeFiles sends Windows events as lines of syslog, which the mapping packs read: rules must find in
// them what they find in files.
func TestLinesAreJudgedLikeFiles(t *testing.T) {
	const shared = "../../../../../shared/data"
	paths, err := filepath.Glob(shared + "/logs/sigma-regression/*/event.json")
	if err != nil || len(paths) == 0 {
		t.Skip("no sample rules and logs beside the repository")
	}
	files, err := ReadRules([]string{shared + "/sigma"})
	if err != nil {
		t.Fatal(err)
	}
	set, _ := sigma.Compile(files, rule.Options{})
	logs, err := logreader.NewReader(logreader.Source{})
	if err != nil {
		t.Fatal(err)
	}
	judge := set.NewEvaluator()
	matches := func(e *event.Event) (ids []string) {
		judge.Evaluate(e, func(r *sigma.Rule) { ids = append(ids, r.ID) })
		return ids
	}
	pairs := 0
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all := objectScanner{in: bufio.NewReader(bytes.NewReader(text))}
		for one, err := all.next(); err == nil; one, err = all.next() {
			var want []string
			if err := logs.parseObject(one, func(e *event.Event) { want = matches(e) }); err != nil {
				t.Fatal(err)
			}
			pairs += len(want)
			line := bytes.NewBufferString("<13>Oct  1 10:00:00 pc1 agent: ")
			if err := json.Compact(line, one); err != nil {
				t.Fatal(err)
			}
			var got []string
			logs.parseLine(line.Bytes(), func(e *event.Event) { got = matches(e) })
			if !slices.Equal(got, want) {
				t.Errorf("%s: as a line %v, as a file %v", path, got, want)
			}
		}
	}
	t.Logf("%d pairs of rule and event", pairs)
}
