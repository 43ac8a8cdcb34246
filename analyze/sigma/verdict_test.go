package sigma_test

import (
	"testing"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// TestVerdict asks with the words of one vendor for what the firewall of another did.
func TestVerdict(t *testing.T) {
	for _, c := range []struct {
		selection, action, typ string
		want                   bool
	}{
		{"{action: accept}", "放行", "allowed", true},
		{"{action: [forward, accept, 2]}", "pass", "allowed", true},
		{"{action: accept}", "", "start", true}, // a connection that was built
		{"{action: accept}", "drop", "denied", false},
		{"{action: deny}", "阻断", "denied", true},
		{"{action: blocked}", "deny", "denied", true},
		{"{action: deny}", "accept", "allowed", false},
		{"{action: Edit}", "edit", "change", true},
		{"{action: Edit}", "accept", "allowed", false},
		{"{blocked: \"false\"}", "accept", "allowed", true},
		{"{blocked: true}", "accept", "allowed", false},
	} {
		text := "title: t\nlogsource: {category: firewall}\ndetection: {s: " + c.selection + ", condition: s}\n"
		set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}}, rule.Options{})
		if len(refused) > 0 {
			t.Fatal(refused[0])
		}
		e := event.Event{Head: event.Head{Class: event.ClassLog}}
		e.Str(event.LogsourceCategory, "firewall")
		e.Str(event.EventAction, c.action)
		e.Strs(event.EventType, []string{c.typ})
		got := false
		set.NewEvaluator().Evaluate(&e, func(*sigma.Rule) { got = true })
		if got != c.want {
			t.Errorf("%s on %s, %s: %t", c.selection, c.action, c.typ, got)
		}
	}
}
