package logrules

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	logs "fengsui/node/siem/offline/sigma"
)

// raisedBy reads the lines of a log as a node does, and returns the alerts of each.
func raisedBy(t *testing.T, set *sigma.Set, lines []string) (raised [][]*alert.Alert) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "cases.log")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "")), 0o600); err != nil {
		t.Fatal(err)
	}
	judge := sigma.NewDetector(set).NewJudge(func(a *alert.Alert) {
		raised[len(raised)-1] = append(raised[len(raised)-1], a)
	})
	err := logs.ReadLogsAsNode(file, func(e *event.Event) {
		raised = append(raised, nil)
		judge.Event(e)
	})
	if err != nil || len(raised) != len(lines) {
		t.Fatalf("%d events of %d lines: %v", len(raised), len(lines), err)
	}
	return raised
}

func TestEachRuleHasAMatchAndANearMiss(t *testing.T) {
	set, refused := sigma.Compile(Files(nil), rule.Options{})
	if len(refused) > 0 || len(set.Rules()) != len(Detections()) {
		t.Fatalf("%d of %d rules are in force: %v", len(set.Rules()), len(Detections()), refused)
	}
	text, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}
	heads, lines := map[bool][]string{}, map[bool][]string{} // JSON apart from text: a file holds one of the two
	for line := range strings.Lines(string(text)) {
		if words := strings.SplitN(line, " ", 3); words[0] != "#" {
			json := words[2][0] == '{'
			heads[json], lines[json] = append(heads[json], words[0]+words[1]), append(lines[json], words[2])
		}
	}
	for json, some := range lines {
		for i, alerts := range raisedBy(t, set, some) {
			head := heads[json][i]
			found := slices.IndexFunc(alerts, func(a *alert.Alert) bool { return a.Rule == head[1:] })
			switch {
			case head[0] == '-' && len(alerts) > 0:
				t.Errorf("%s fires on the near miss of %s: %s", alerts[0].Rule, head[1:], some[i])
			case head[0] == '+' && found < 0:
				t.Errorf("%s misses %s", head[1:], some[i])
			case head[0] == '+' && len(alerts[found].Metadata["title_zh"]) != 1:
				t.Errorf("the alert of %s has no Chinese title", head[1:])
			}
		}
	}
	all := slices.Concat(heads[true], heads[false])
	for _, d := range Detections() {
		if !slices.Contains(all, "+"+d.ID) || !slices.Contains(all, "-"+d.ID) {
			t.Errorf("%s lacks a match or a near miss in testdata/cases.txt", d.ID)
		}
	}
}
