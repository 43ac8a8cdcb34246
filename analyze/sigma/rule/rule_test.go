package rule

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const head = "title: t\nid: i\nlogsource: {product: p}\n"

// TestRefusals says why and where rules are refused.
func TestRefusals(t *testing.T) {
	f := func(text, want string) {
		t.Helper()
		rules, refused := Read("r.yml", []byte(text), Options{})
		if len(refused) != 1 || len(rules) > 0 {
			t.Errorf("%q: %d rules, refused %v", text, len(rules), refused)
			return
		}
		if got := refused[0].Error(); !strings.Contains(got, want) {
			t.Errorf("%q\n got %s\nwant %s", text, got, want)
		}
	}
	sel := func(s string) string { return head + "detection:\n  s: " + s + "\n  condition: s\n" }
	f("title: [", "r.yml:1:")
	f("- a", "1:1: a rule begins with its title")
	f("title: t\ntitle: u\n", `r.yml:2:1: `)
	f("logsource: {product: p}\n", "there is no title")
	f("title: t\n", "there is no logsource")
	f("title: t\nlogsource: {definition: x}\ndetection: {}\n", "names no product, category or service")
	f(head, "there is no detection")
	f(head+"level: urgent\n", `4:8: level "urgent"`)
	f(head+"detection:\n  s: {a: 1}\n", "there is no condition")
	f(sel("{a|containz: 1}"), `5:7: modifier "containz" is not known`)
	f(sel("{a|re|contains|base64: x}"), "cannot be combined")
	f(sel("{a|i: x}"), "belong to re")
	f(sel("{a|gt|lt: 1}"), `"lt" cannot follow "gt"`)
	f(sel("{a|cidr|contains: 1.2.3.4}"), "cannot be combined")
	f(sel("{'|cidr': 1.2.3.4}"), "need a field")
	f(sel("{a|cidr: 1.2.3.4/33}"), `"1.2.3.4/33" is no network`)
	f(sel("{a|gt: x}"), `5:13: "x" is not a number`)
	f(sel("{a|exists: maybe}"), "true or false")
	f(sel("{a|re: '(x'}"), "regular expression")
	f(sel("{a|contains: null}"), "null takes no modifier")
	f(sel("{a|base64: 'x*'}"), "wildcards")
	f(sel("{a|base64offset: x}"), "two bytes")
	f(sel("{a|expand: '%Who%'}"), "the site gives no value to %Who%")
	f(sel("{a|windash: '-a -b -c -d -e -f'}"), "more than 3125")
	f(sel("{a: {b: c}}"), "wants a value")
	f(sel("{a: []}"), "a has no values")
	f(sel("{}"), "the selection is empty")
	f(sel("[]"), "the list is empty")
	f(sel("[[a]]"), "a list within a list")
	f(sel("{a: *x}"), "anchor")
	cond := func(s string) string { return head + "detection:\n  s: {a: 1}\n  condition: " + s + "\n" }
	f(cond("s and"), "6:19: condition: something is missing")
	f(cond("s and x"), `6:20: condition: there is no selection "x"`)
	f(cond("(s"), "a bracket is not closed")
	f(cond("s s"), `6:16: condition: "s" is not expected`)
	f(cond("2 of them"), `"2" of is not known`)
	f(cond("1 of x*"), `no selection is called "x*"`)
	f(cond("s | near x"), `"near" is not known behind |`)
	f(cond("s | count() > 5"), "without a timeframe")
	f(cond("s | count() by > 5\n  timeframe: 5m"), "is no comparison")
	f(cond("s | count() > 5\n  timeframe: 5"), `"5" is no timespan`)
	f(cond(strings.Repeat("not ", 80)+"s"), "nested too deep")
	corr := func(s string) string { return "title: t\ncorrelation: {" + s + "}\n" }
	f(corr("type: many"), "correlation type is one of")
	f(corr("type: event_count"), "names no rules")
	f(corr("type: event_count, rules: a"), "no timespan")
	f(corr("type: event_count, rules: a, timespan: 5m"), "no condition")
	f(corr("type: event_count, rules: a, timespan: 5m, condition: {}"), "names no number")
	f(corr("type: value_count, rules: a, timespan: 5m, condition: {gte: 1}"), "needs a field")
	f(corr("type: event_count, rules: a, timespan: 5m, condition: {min: 1}"), `"min" is not known`)
	f(corr("type: event_count, rules: a, timespam: 5m"), `"timespam" is not known`)
	f(head+"filter: {s: {a: 1}, condition: s}\n", "names no rules")
	f(strings.Repeat("[", 5000), "nested deeper")
	f(strings.Repeat("- ", 5000), "nested deeper")
	f("title: \xff", "not UTF-8")
}

// TestRead reads what is allowed beside the ordinary rule.
func TestRead(t *testing.T) {
	read := func(text string) []*Rule {
		t.Helper()
		rules, refused := Read("r.yml", []byte(text), Options{})
		if len(refused) > 0 {
			t.Error(refused[0])
		}
		return rules
	}
	rules := read("action: global\ntitle: t\nlogsource: {product: P}\ndetection:\n  condition: s\n---\ndetection:\n  " +
		"s: {a: 1}\n---\nlogsource: {service: x}\ndetection:\n  s: {b: 1}\n")
	if len(rules) != 2 || rules[0].Source.Product != "p" || rules[1].Source.Service != "x" ||
		rules[1].Condition.Test.Field != "b" {
		t.Errorf("action: global gives %+v", rules)
	}
	rules = read(head +
		"tags: [attack.t1059.001, attack.execution, cve.2024-1]\ndetection:\n  s: &x {a: 1}\n  t: *x\n  timeframe: 90m\n  condition: 1 of them | count(b) by c, d >= 3\n")
	if r := rules[0]; fmt.Sprint(r.Techniques()) != "[T1059.001]" || r.Window.Type != ValueCount ||
		r.Window.Timespan != 90*time.Minute ||
		fmt.Sprint(r.Window.GroupBy, r.Window.Fields, r.Window.Bounds) != "[c d] [b] [{4 3}]" {
		t.Errorf("%+v %+v", r, r.Window)
	}
	if _, refused := Read("r.yml", []byte(head+"detection:\n  s: {a|expand|cidr: '%Net%'}\n  condition: s\n"),
		Options{Check: true}); len(refused) > 0 {
		t.Error(refused[0])
	}
	if rules = read("name: build\non: push\n"); len(rules) > 0 {
		t.Errorf("a workflow is no rule: %+v", rules[0])
	}
	rules = read("title: t\ncorrelation:\n  type: temporal_ordered\n  rules: [a, b]\n  group-by: [ip]\n  aliases:\n    ip: {a: src, b: dst}\n  timespan: 1d\ngenerate: true\n")
	if w := rules[0].Window; !w.Generate || w.Aliases["ip"]["b"] != "dst" || w.Timespan != 24*time.Hour {
		t.Errorf("%+v", w)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(head +
		"detection:\n  s: {a|windash|contains: [' -x', 1, null]}\n  condition: 1 of them | count() > 1\n  timeframe: 1m\n"))
	f.Add([]byte("title: t\ncorrelation: {type: value_count, rules: [a], timespan: 5m, condition: {gte: 1, field: x}}\n---\n&a [*a]"))
	f.Add([]byte(head + "filter:\n  rules: any\n  s:\n  - a|re|i: x(?=y)\n  - b\n  condition: not s\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		rules, refused := Read("f", text, Options{})
		for _, r := range rules {
			if r.Condition == nil && r.Window == nil {
				t.Errorf("a rule without a condition: %+v", r)
			}
		}
		for _, e := range refused {
			if e.Line < 1 || e.Column < 1 || e.Reason == "" {
				t.Errorf("refused without a place: %+v", e)
			}
		}
	})
}
