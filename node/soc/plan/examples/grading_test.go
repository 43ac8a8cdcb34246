package examples

import (
	"slices"
	"strings"
	"testing"

	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// The rows are written from C-1.4, GB/T 20986-2023 and J1-2.2, not from the plans: the answers to one question, the
// gravest first, and the level of each.
func TestEveryRowOfTheTablesOfLevels(t *testing.T) {
	const losses, threats = "系统损失=特别严重,严重,较大,较小", "威胁=特别严重,严重,较严重,一定"
	const spread, worst = "扩散性=很强,强,基本无,无", "范围=全市重要信息系统大面积瘫痪 影响社会稳定=true 衍生其他重大安全事件=true"
	plans, _ := shipped(t)
	for _, row := range [][4]string{
		{"default", "影响对象=关键信息基础设施", losses, "1233"},
		{"default", "影响对象=其他重要网络和信息系统", losses, "1234"},
		{"default", "影响对象=其他", losses, "3334"},
		{"default", "系统重要程度=特别重要", losses, "1233"},
		{"default", "系统重要程度=重要", losses, "2334"},
		{"default", "系统重要程度=一般", losses, "3334"},
		{"default", "受害数据=关键数据 受害方式=窃取", "数据" + threats, "1234"},
		{"default", "受害数据=国家秘密信息 受害方式=泄露", "数据" + threats, "1234"},
		{"default", "", "其他" + threats, "1234"},
		{"l", "系统重要程度=特别重要", losses, "1233"},
		{"l", "系统重要程度=重要", losses, "2334"},
		{"l", "系统重要程度=一般", losses, "3334"},
		{"l", "", "社会影响=特别重大,重大,较大,一般", "1234"},
		{"l", "系统重要程度=特别重要 社会影响=重大", losses, "1222"},
		{"j1", worst, spread, "1234"},
		{"j1", "范围=涉及国计民生的重要信息系统", spread, "2222"},
		{"j2", "范围=个别单位", spread, "2234"},
	} {
		p, facts := plans[row[0]], map[string]string{}
		say := func(question, answer string) {
			fact, _ := p.Fact(question)
			if i := slices.IndexFunc(fact.Values, func(w plan.Word) bool { return w.ZH == answer }); i >= 0 {
				answer = fact.Values[i].EN
			}
			facts[fact.EN] = answer
		}
		for given := range strings.FieldsSeq(row[1]) {
			name, value, _ := strings.Cut(given, "=")
			say(name, value)
		}
		question, answers, _ := strings.Cut(row[2], "=")
		for i, answer := range strings.Split(answers, ",") {
			say(question, answer)
			if got := eval.Advise(p, p.Levels.Tables, facts); got == nil || got.Level != plan.Level(row[3][i]-'0') {
				t.Errorf("%s, %v: %+v, want level %c", row[0], facts, got, row[3][i])
			}
		}
	}
	groups, codes := map[string]bool{}, map[string]bool{}
	for _, c := range plans["default"].Classes {
		groups[c.Group.ZH], codes[c.Code] = true, true
	}
	// the tenth class has none, and stands for itself
	if n := len(plans["default"].Classes); len(groups) != 10 || n != 76+1 || len(codes) != 7 || codes[""] {
		t.Errorf("%d classes with %d sub-classes, and the codes %v", len(groups), n, codes)
	}
}

func TestAnUnknownAnswerIsRefused(t *testing.T) {
	plans, calendar := shipped(t)
	for story, want := range map[string]string{
		"facts: {spread: very strong}":                                      "it has: 很强 (very_strong), 强 (strong)",
		"facts: {扩散性: 极强}":                                                  "it has: 很强 (very_strong)",
		"facts: {social_stability_affected: perhaps}":                       "it has: 是 (true), 否 (false)",
		"facts: {may_affect: {important_systems: two}}":                     "takes a whole number",
		"facts: {class: 病毒}":                                                "it has: 计算机病毒事件 (computer virus)",
		`events: [{at: "2026-01-05 10:00", what: graded, level: V}]`:        "event 1: \"V\" is not a value of level",
		`events: [{at: "2026-01-05 10:00", what: graded, scope: the city}]`: "个别单位 (single unit)",
	} {
		s, err := Read("story.yaml", strings.NewReader("title: x\nplan: J1\nexpect: {}\n"+story))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Check(plans["j1"], calendar, s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", story, err, want)
		}
	}
}

func TestScopeAndLevelDecideOnReportAndWarning(t *testing.T) {
	plans, calendar := shipped(t)
	for reach, want := range map[string][]string{
		"own unit":        {"upward", "upward", "", ""},
		"several units":   {"upward warning", "upward warning", "upward warning", ""},
		"several regions": {"upward warning", "upward warning", "upward warning", "upward warning"},
	} {
		for i, level := range []string{"I", "II", "III", "IV"} {
			course, err := Play(plans["l"], calendar,
				&Scenario{
					Events: []map[string]any{
						{"at": "2026-08-24 09:00", "what": "verified", "level": level, "reach": reach},
					},
				})
			if err != nil {
				t.Fatal(err)
			}
			var owed []string
			for _, k := range course.View.Clocks {
				if kind, _, _ := strings.Cut(k.ID, "."); k.Clause == "L-11.1.5" {
					owed = append(owed, kind)
				}
			}
			if got := strings.Join(owed, " "); got != want[i] {
				t.Errorf("%s at level %s: %q, want %q", reach, level, got, want[i])
			}
		}
	}
}
