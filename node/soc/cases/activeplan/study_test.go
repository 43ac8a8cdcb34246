package activeplan

import (
	"strings"
	"testing"

	"fengsui/cascade/issue"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/node/site/policy"
	"fengsui/node/soc/plan/outline"
)

func TestADraftIsHeldToThePlanAboveAndToTheDirectory(t *testing.T) {
	l, err := Open("")
	if err != nil {
		t.Fatal(err)
	}
	text := l.InForce().Document
	install, _ := l.Plans().Build([]policy.Document{{Key: policy.Key{Issuer: "440100"}, Body: text}})
	if _, err := install(t.Context()); err != nil {
		t.Fatal(err)
	}
	documents := fsmtest.OpenTable(t, fsm.Spec{Name: "issue", Kinds: issue.Kinds(), Table: issue.NewTable()})
	r := Reader{
		Service:   l,
		Site:      "440106",
		Documents: documents.Handle,
		HasHolder: func(role string) bool { return role != "county police" },
	}
	study := func(within string) outline.Study {
		s, err := r.Study(outline.Query{Draft: strings.Replace(string(text), "within: 20分钟", "within: "+within, 1)})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	if s := study("15分钟"); s.InForce || len(s.Changes) != 1 || s.Changes[0].About.ZH != "县委办公室电话报告" ||
		len(s.Vacant) != 1 || s.Vacant[0].ZH != "县公安局" {
		t.Errorf("a shorter time: changes %v, vacant %v, mistakes %v", s.Changes, s.Vacant, s.Mistakes)
	}
	if s := study("30分钟"); len(s.Mistakes) != 1 || s.Mistakes[0].Line < 2 ||
		!strings.Contains(s.Mistakes[0].Text, "allows only 20 minutes") {
		t.Errorf("a longer time: %v", s.Mistakes)
	}
}
