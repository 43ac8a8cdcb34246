package plan

import (
	"fmt"
	"strings"
	"testing"
)

func TestNotifyIsReadAndItsMistakesDoNotCloseThePlan(t *testing.T) {
	p, err := Read("small.yaml", []byte(small+`notify:
  channels: [平台, 短信, 传真]
  rules:
    - {for: 告警, severity: [危急, 中危], to: [分析员, 县办], via: 短信, ticket: 5分钟}
    - {for: 时限, left: 三成, via: 平台}
  unanswered: {ring: 5分钟, then: [带班领导, 上一级值班]}
  quiet: {from: "23:00", until: "06:00", except: 时限}
  emergency: 县办
`), nil)
	if err != nil {
		t.Fatal(err)
	}
	n := p.Notify
	rule := n.MatchingRules(ForAlert, 3, "")[0]
	got := fmt.Sprintln(n.Channels, n.Ring, n.Then, n.QuietFrom, n.ClocksBreakQuiet, n.Emergency, rule.Posts,
		rule.Roles, rule.Via, rule.Ticket)
	if want := "[inbox sms] 5m0s [leader] 23:00 true [county office] [analyst] [county office] [sms] 5m0s\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
	if len(n.MatchingRules(ForAlert, 2, ""))+len(n.MatchingRules(ForDeadline, 0, HalfLeft)) != 0 {
		t.Error("a rule fits another severity, or one with a mistake is used")
	}
	if text := n.Problems.Error(); len(n.Problems) != 2 || !strings.Contains(text, "small.yaml:25:") ||
		!strings.Contains(text, "一半") {
		t.Errorf("mistakes: %s", text)
	}
	for _, id := range Shipped() {
		if p, err := Load(id); err != nil || len(p.Notify.Problems) > 0 || len(p.Notify.Emergency) == 0 {
			t.Errorf("%s: %v, %+v", id, err, p)
		}
	}
}

func TestACopyOfTheEarlierDefaultPlanKeepsToTheNewOne(t *testing.T) {
	now, err := Load("default")
	if err != nil {
		t.Fatal(err)
	}
	for old, holds := range map[string]bool{"": true, "受害数据: 国家秘密信息, ": false} {
		p, err := Read("copy.yaml",
			[]byte(strings.ReplaceAll(string(now.Document), "受害数据: [国家秘密信息, 重要敏感信息, 关键数据], ", old)), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.CheckAgainst(now); (err == nil) != holds {
			t.Errorf("with %q: %v", old, err)
		}
	}
}
