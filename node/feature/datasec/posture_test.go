package datasec

import (
	"fmt"
	"slices"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/dataalert"
	"fengsui/node/soc/triage"
)

func TestALeakShowsInThePostureWithTypeLevelAndAsset(t *testing.T) {
	s := start(t, "440106")
	leak := alert.Alert{Rule: "personal-leak", Grade: alert.High}
	check(t, dataalert.Stamp(&leak, "social/insured", 3))
	if f := ThreatFilter("", 7); !slices.Equal(f.Kinds, []string{leak.Class}) || slices.Contains(f.States, "done") {
		t.Fatalf("the threats are chosen by %+v", f)
	}
	if p := s.posture(t); p.Threats != 0 || len(p.Alerts) != 0 {
		t.Fatalf("before the leak: %+v", p)
	}
	group := triage.Group{
		GroupKey: triage.GroupKey{Rule: leak.Rule, Indicator: leak.Indicator},
		Level:    int(leak.Level()),
	}
	p, err := s.Posture("", triage.Listing{
		Total:  1,
		Groups: []triage.Group{group},
		Facets: map[string][]triage.Tally{"level": {{Value: "2", Count: 1}}},
	})
	check(t, err)
	if len(p.Alerts) != 1 {
		t.Fatalf("alerts %+v", p.Alerts)
	}
	same(t, fmt.Sprintln(p.Threats, p.Levels, p.Alerts[0].Type, p.Alerts[0].Level, p.Alerts[0].Asset),
		"1 [0 1 0 0] personal-leak 2 social/insured\n")
}
