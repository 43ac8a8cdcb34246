package outline

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node/soc/plan"
)

func TestPlansAsTables(t *testing.T) {
	var lines []string
	for _, id := range plan.Shipped() {
		p, err := plan.Load(id)
		if err != nil {
			t.Fatal(err)
		}
		o := Of(p)
		for _, r := range slices.Concat(o.Criteria, o.Times, o.Chains) {
			line := id + " " + r.Name.ZH
			for _, c := range r.Cells {
				if line += "|" + c.Text.ZH; c.Text.ZH == "" || c.Text.EN == "" {
					t.Errorf("%s: the cell of %s is blank", line, c.Clause)
				}
			}
			lines = append(lines, line)
		}
	}
	for _, want := range []string{
		"default 系统损失|特别严重|严重|较大",
		"default 处置完成|按省要求|7 个工作日|72 小时|48 小时",
		"default 启动响应|中央网络安全和信息化委员会|省委网络安全和信息化委员会|市应急指挥部办公室|市应急指挥部办公室",
	} {
		if !slices.Contains(lines, want) {
			t.Errorf("no row is %s:\n%s", want, strings.Join(lines, "\n"))
		}
	}
}

func TestAnExample(t *testing.T) {
	p, err := plan.Load("default")
	if err != nil {
		t.Fatal(err)
	}
	at := time.Date(2026, 12, 17, 14, 18, 0, 0, p.Zone)
	got := Try(p, nil, Example{
		map[string]string{"class": "backdoor implantation", "object": "important", "loss": "fairly_large"},
		at.Add(-54 * time.Minute),
		at,
	})
	var due []string
	for _, c := range got.Deadlines[2:] { // the first two are due at once
		due = append(due, c.Due.Format("02 15:04"))
	}
	if got.Level != 3 || got.Rule != 7 || got.Clause != "C-1.4 (3)①" ||
		!slices.Equal(got.Procedures, []string{"NAI"}) ||
		!slices.Equal(slices.Compact(due), []string{"17 14:24", "17 14:38", "17 15:18", "17 17:24", "20 14:18"}) {
		t.Errorf("got %+v", got)
	}
}
