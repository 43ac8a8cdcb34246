package sigma

import (
	"slices"
	"testing"
	"time"

	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

func TestKindsOfTrafficShareAMatcherUnlessAFieldTellsThemApart(t *testing.T) {
	kinds := []string{event.KindDNS, event.KindFlow, event.KindHTTP}
	for _, c := range []struct {
		detection    string
		wantKinds    []string
		wantMatchers int
	}{
		{"{a: {dns.question.name: example.org}, condition: a}", kinds, 1},
		{"{a: {query: example.org}, condition: a}", []string{event.KindDNS}, len(kinds)},
		{"{a: {query: example.com}, condition: not a}", []string{event.KindDNS}, len(kinds)},
	} {
		t.Run(c.detection, func(t *testing.T) {
			text := "title: t\nlogsource: {product: zeek}\ndetection: " + c.detection
			rules, errs := rule.Read("t.yml", []byte(text), rule.Options{})
			if len(errs) > 0 {
				t.Fatal(errs)
			}
			set := SetOf([]*rule.Expr{rules[0].Condition})
			evaluator := set.NewEvaluator()
			var matched []string
			for _, kind := range kinds {
				var e event.Event
				e.Reset(kind, time.Unix(1, 0))
				e.Class = event.ClassTraffic
				e.Str(event.DNSQuestionName, "example.org")
				evaluator.Evaluate(&e, func(*Rule) { matched = append(matched, kind) })
			}
			if !slices.Equal(matched, c.wantKinds) {
				t.Errorf("matched %v, want %v", matched, c.wantKinds)
			}
			if len(set.matchers) != c.wantMatchers {
				t.Errorf("built %d matchers, want %d", len(set.matchers), c.wantMatchers)
			}
		})
	}
}
