package plan

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestShippedPlansAreSound(t *testing.T) {
	for _, id := range Shipped() {
		if _, err := Load(id); err != nil {
			t.Errorf("%s:\n%v", id, err)
		}
	}
}

// small is a plan of a county that does not exist; tests put their mistakes into it.
const small = `id: small
plan: 小预案 | small plan
timezone: "+08:00"
roles:
  here: [县办 | county office]
  units: [单位 | unit]
events:
  处置 | disposal: [发生 | occurred, 核实 | verified, 留存证据 | evidence taken, 恢复系统 | system restored]
words:
  due: [立即 | at once]
facts:
  损失 | loss: [大 | big, 小 | small]
levels:
  names: {I: 重大 | major, II: 一般 | general}
  decided_by: 核实
  tables:
    - rows:
        - {level: I, if: {损失: 大}, clause: 1}
        - {level: II, else: true, clause: 2}
clocks:
  - {id: first, what: 报告 | report, after: 发生, from: 单位, to: 县办, within: 1小时, clause: 3}
gates:
  - {for: 恢复系统, needs: 留存证据, say: 证据没有留存 | evidence not taken, clause: 4}
`

func TestEveryMistakeHasItsPlace(t *testing.T) {
	if _, err := Read("small.yaml", []byte(small), nil); err != nil {
		t.Fatal(err)
	}
	f := func(old, mistake string, want ...string) {
		t.Helper()
		text := strings.Replace(small, old, mistake, 1)
		if text == small {
			t.Fatalf("%q does not stand in the plan", old)
		}
		_, err := Read("small.yaml", []byte(text), nil)
		var problems Problems
		if !errors.As(err, &problems) {
			t.Errorf("%s: %v", mistake, err)
			return
		}
		for _, w := range want {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("%s:\n%v\nis without %q", mistake, err, w)
			}
		}
	}
	f("within: 1小时", "within: 一会儿", `small.yaml:21:73: "一会儿"`, "一会儿", "no span")
	f("from: 单位", "from: 市办", "市办 is no role of this plan")
	f("after: 发生", "after: 地震", "地震 is nothing that can happen")
	f("clause: 3}", "klause: 3}", `a clock knows no "klause"`)
	f("clause: 3}", "}", "rests on no text")
	f("{损失: 大}", "{损失: 中}", "中 is no answer to 损失; there are 大, 小")
	f("else: true", "if: {损失: 大}", "no row gives a level for 损失=小", "never decides")
	f("needs: 留存证据", "needs: 恢复系统", "waits for itself")
	f("gates:\n", "gates:\n  - {for: 留存证据, needs: 恢复系统, say: 没有恢复 | not restored, clause: 5}\n", "waits for itself")
	f(`"+08:00"`, "Europe/Berlin", "no fixed difference")
	f(`"+08:00"`, `"+24:00"`, "no fixed difference")
	f("within: 1小时", "within: 9999年", "is no span")
	f(`"+08:00"`, "Asia/Shanghai", "no fixed difference")
	f("核实 | verified", "核实", "核实 has no English name yet")
	f("核实 | verified", "核实 | occurred", `"occurred" already stands for 发生`)
	f("id: small\n", "id: small\nid: twice\n", "small.yaml:2:")
	f("id: small\n", "id: small\nlanguage: 9\n", "upgrade it first")
	f("within: 1小时, clause: 3}",
		"within: 1小时, clause: 3}\n  - {id: first, what: 报告, after: 发生, within: 立即, clause: 3}",
		"first stands here for the second time")
	f(small, "", "small.yaml:1:1: ")
	f(small, strings.Repeat("[", 100_000), "nested deeper")
	f(small, "\xff", "not UTF-8")
	f(small, "a: &x 1\nb: *x", "no meaning in a plan")
}

func TestAPlanBelowAnother(t *testing.T) {
	above := strings.Replace(small, "id: small\n", "id: above\nfixed: [levels]\ntighten: [first]\n", 1)
	up, err := Read("above.yaml", []byte(above), nil)
	if err != nil {
		t.Fatal(err)
	}
	library := func(string) (*Plan, error) { return up, nil }
	own := "id: own\nplan: 自己的 | own\nbased_on: above\ntake: all\nclocks:\n  - {id: first, what: 报告, after: 发生, from: 单位, to: 县办, within: 30分钟, clause: 自 1}\n"
	p, err := Read("own.yaml", []byte(own), library)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.CheckAgainst(up); err != nil {
		t.Error(err)
	}
	if changes := Diff(up, p); len(changes) != 6 || changes[4].String() != "~ clocks/first/within: 1小时 → 30分钟" {
		t.Errorf("%d changes: %v", len(changes), changes)
	}
	for mistake, want := range map[string]string{
		"within: 30分钟":  "",
		"within: 2小时":   "first allows 2 hours; above allows only 1 hours",
		"within: 7个工作日": "above allows only",
	} {
		p, err := Read("own.yaml", []byte(strings.Replace(own, "within: 30分钟", mistake, 1)), library)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.CheckAgainst(up); want == "" && err != nil ||
			want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %v", mistake, err)
		}
	}
	lax := strings.Replace(small, "{level: II, else: true, clause: 2}", "{level: I, else: true, clause: 2}", 1)
	p, err = Read("lax.yaml", []byte(strings.Replace(lax, "id: small", "id: lax", 1)), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.CheckAgainst(up); err == nil || !strings.Contains(err.Error(), "is fixed by above") {
		t.Errorf("levels of its own are taken: %v", err)
	}
}

func TestDaysAreCountedAsTheTextSays(t *testing.T) {
	c, err := Holidays()
	if err != nil {
		t.Fatal(err)
	}
	zone := time.FixedZone("+08:00", 8*60*60)
	f := func(start, span, want string) {
		t.Helper()
		at, err := time.ParseInLocation("2006-01-02 15:04", start, zone)
		if err != nil {
			t.Fatal(err)
		}
		s, ok := readSpan(span)
		if !ok {
			t.Fatalf("%s is no span", span)
		}
		d := c.After(at, s)
		if got := d.At.Format("2006-01-02 15:04"); got != want || d.WholeDay != strings.HasSuffix(want, "00:00") {
			t.Errorf("%s and %s is %s, expected %s", start, span, got, want)
		}
	}
	f("2026-03-09 11:00", "20分钟", "2026-03-09 11:20")
	f("2026-02-14 17:30", "72小时", "2026-02-17 17:30")
	f("2026-03-09 11:00", "7个工作日", "2026-03-18 00:00")
	f("2026-02-13 09:00", "7个工作日", "2026-03-02 00:00") // over Spring Festival and two worked Saturdays
	f("2026-01-31 10:00", "1个月", "2026-02-28 00:00")
	f("2028-02-29 10:00", "1年", "2029-02-28 00:00")
	f("2026-12-20 10:00", "30天", "2027-01-19 00:00")
	if c.Covers(time.Date(2027, 1, 4, 0, 0, 0, 0, zone)) {
		t.Error("the holidays of 2027 are said to be known")
	}
}

func TestABrokenCalendarSaysWhere(t *testing.T) {
	for text, want := range map[string]string{
		"2026-02-30,Mon,off,x":                             "c.csv:1:1",
		"date,weekday,day,occasion\n2026-05-09,Fri,work,x": "c.csv:2: 2026-05-09 is a Sat",
		"2026-05-09,Sat,maybe,x":                           "off or work",
		"2026-05-09":                                       "not a valid calendar line",
	} {
		if _, err := ReadCalendar("c.csv",
			strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(small))
	f.Add([]byte("id: x\nbased_on: default\ntake: all\ndrop: [report.first]"))
	f.Add([]byte("levels: {tables: [{rows: [{}]}]}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := Read("fuzz.yaml", text, nil)
		if (p == nil) == (err == nil) {
			t.Fatalf("%v, %v", p, err)
		}
		if p != nil {
			Diff(p, p)
		}
	})
}
