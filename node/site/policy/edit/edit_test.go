package edit

import (
	"fmt"
	"reflect"
	"testing"

	"fengsui/node/api"
	"fengsui/node/site/policy"
)

func ruleOf(sid int, msg string) string {
	return fmt.Sprintf("alert tcp any any -> any any (msg:%q; sid:%d;)", msg, sid)
}

func TestRulesAreComparedBySID(t *testing.T) {
	before := ruleOf(1, "a") + "\n" + ruleOf(2, "b") + "\n" + ruleOf(3, "c") + "\n"
	after := "# 补上变形\n" + ruleOf(4, "sid:3") + "\n" + ruleOf(2, "B") + "\r\n#" + ruleOf(3, "c") +
		"\nalert tcp any any -> any any \\\n(msg:\"a\"; sid:1;)"
	d := compare(policy.KindRuleset, before, after)
	if d.Title != "补上变形" || d.Added != 1 || d.Changed != 1 || d.Removed != 1 || d.After != 3 {
		t.Fatalf("%+v", d)
	}
	if want := (api.PolicyChange{
		SID:  2,
		Line: 3,
		Old:  ruleOf(2, "b"),
		New:  ruleOf(2, "B"),
	}); !reflect.DeepEqual(d.Changes[1], want) {
		t.Errorf("%+v", d.Changes)
	}
}

func TestShrinkingBeginsAtHalf(t *testing.T) {
	for _, c := range []struct {
		kind, before, after string
		want                bool
	}{
		{policy.KindBlocklist, "a\nb\nc\nd", "a\nb\n#c", true},
		{policy.KindBlocklist, "a\nb\nc", "x\ny", false},
		{policy.KindBlocklist, "", "", false},
		{policy.KindSigma, "title: a\nx: 1\ny: 2\nz: 3", "title: a", false},
		{policy.KindSigma, "title: a\n---\ntitle: b", "title: a\nx: 1\ny: 2", true},
	} {
		if compare(c.kind, c.before, c.after).Shrinks != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestOneRuleIsReplacedAndAllElseStays(t *testing.T) {
	head, tail := "# "+ruleOf(1, "old")+"\r\n", "# "+ruleOf(1, "older")+"\n"+ruleOf(11, "x")
	if got, ok := replaceRule(head+"alert tcp any any -> any any (\\\nsid:1;)\n"+tail, 1,
		"NEW"); !ok || got != head+"NEW\n"+tail {
		t.Errorf("%q", got)
	}
	if _, ok := replaceRule(tail, 2, "NEW"); ok {
		t.Error("a rule that is not there was replaced")
	}
	if got, _ := replaceRule(tail, 0, "NEW"); got != tail+"\nNEW\n" {
		t.Errorf("%q", got)
	}
}
