package sigma

import (
	"path/filepath"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/siem/offline/logreader"
	"fengsui/node/storage/eventstore/logsql"
)

// TestFiltersMissNothing holds what is asked of the store against what rules match: no match may be filtered away.
func TestFiltersMissNothing(t *testing.T) {
	files, err := ReadRules([]string{testenv.Data(t, "sigma")})
	if err != nil {
		t.Fatal(err)
	}
	set, _ := sigma.Compile(files, rule.Options{})
	filters := map[*sigma.Rule]*logsql.Filter{}
	for _, r := range set.Rules() {
		text, ok := r.Filter(event.ClassLog)
		if !ok {
			t.Errorf("%s: no log can match", r.File)
			continue
		}
		if filters[r], err = logsql.ParseFilter(text, time.Now()); err != nil {
			t.Fatalf("%s: %v\n%s", r.File, err, text)
		}
	}
	logs, err := logreader.NewReader(logreader.Source{})
	if err != nil {
		t.Fatal(err)
	}
	paths, err := filepath.Glob(testenv.Data(t, "logs/sigma-regression") + "/*/event.*")
	if err != nil {
		t.Fatal(err)
	}
	judge := set.NewEvaluator()
	matched, passed, all := 0, 0, 0
	for _, path := range paths {
		err := logs.ReadFile(path, func(e *event.Event) {
			var row logsql.Row
			row.Set(e, "440106/n1")
			judge.Evaluate(e, func(r *sigma.Rule) {
				if matched++; !filters[r].Match(&row) {
					t.Errorf("%s matches, but its filter does not: %s", r.File, filters[r])
				}
			})
			for _, f := range filters {
				if all++; f.Match(&row) {
					passed++
				}
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if t.Logf("%d matches; %d of %d pairs of rule and event pass", matched, passed,
		all); matched == 0 || passed*20 > all {
		t.Error("the filters do not filter")
	}
}
