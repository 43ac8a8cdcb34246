package sigma

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/node/siem/offline/logreader"
	"fengsui/node/storage/eventstore/logsql"
)

// The store has no derived fields, so its query must let a disguised command pass.
func TestStoreQueryFindsActivities(t *testing.T) {
	const process = `{"EventID":4688,"Channel":"Security","CommandLine":"cmd /c who^ami"}`
	for _, c := range []struct {
		source, line string
		want         bool
	}{
		{"windows, category: command", process, true},
		{"windows, category: process_creation", process, true},
		{"windows, category: activity", process, true},
		{"windows, category: command", `{"EventID":7045,"Channel":"System","ImagePath":"who^ami"}`, true},
		{"windows, category: command", `{"EventID":4624,"Channel":"Security"}`, false},
		{"linux, category: command", `Mar  2 10:00:00 web1 CRON[71]: (root) CMD (who'am'i)`, true},
	} {
		text := "title: t\nlogsource: {product: " + c.source + "}\n" +
			"detection: {a: {Command|contains: whoami}, condition: a}\n"
		set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}}, rule.Options{})
		if len(refused) > 0 {
			t.Fatal(refused)
		}
		query, applies := set.Rules()[0].Filter(event.ClassLog)
		filter, err := logsql.ParseFilter(query, time.Now())
		if err != nil || !applies {
			t.Fatalf("%s: the query %q applies: %t; %v", c.source, query, applies, err)
		}
		path := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(path, []byte(c.line+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		passes, matches := false, false
		err = logreader.ReadLogsAsNode(path, func(e *event.Event) {
			var row logsql.Row
			row.Set(e, "440106/n1")
			passes = filter.Match(&row)
			set.NewEvaluator().Evaluate(e, func(*sigma.Rule) { matches = true })
		})
		if err != nil || passes != c.want || matches != c.want {
			t.Errorf("%s on %s: passes %t, matches %t, error %v", query, c.line, passes, matches, err)
		}
	}
}
