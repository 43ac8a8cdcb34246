package logrules

import (
	"path/filepath"
	"slices"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/node/siem/offline/logreader"
)

// The logs in testdata/forms are model-written.
func TestAnActInAnotherFormRaisesItsUsualAlerts(t *testing.T) {
	set, _ := sigma.Compile(Files(nil), rule.Options{}) // another test checks that none is refused
	for file, want := range map[string][]string{
		"comment.log":     {"windows-backups-destroyed critical"},
		"copy.log":        {"windows-office-autostart medium"},
		"cron.log":        {"linux-cron-planted high", "linux-download-and-run high"},
		"double-dash.log": {"linux-reverse-shell critical"},
		"nameless.log":    {"windows-run-key medium"},
		"quote.log":       {"windows-run-key medium"},
		"slash.log":       {"windows-hive-saved high"},
		"stop-miner.log":  nil,
	} {
		var got []string
		judge := sigma.NewDetector(set).NewJudge(func(a *alert.Alert) { got = append(got, a.Rule+" "+a.Level().String()) })
		if err := logreader.ReadLogsAsNode(filepath.Join("testdata/forms", file), judge.Event); err != nil {
			t.Fatal(err)
		}
		isMissing := func(name string) bool { return !slices.Contains(got, name) }
		if slices.ContainsFunc(want, isMissing) || want == nil && got != nil {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}
