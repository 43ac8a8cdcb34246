package report

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	documents "fengsui/analyze/document/content"
	archives "fengsui/analyze/document/unpack"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/stats"
)

func TestNumbersEqualWhatIsBehindThem(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		health := cases.Unit{Name: "卫健局"}
		s.rows = []cases.Row{
			{
				Kind:           cases.KindIncident,
				Site:           county,
				Unit:           health,
				Title:          "网页后门",
				Level:          cases.Level{Rank: 3},
				ReportingStats: []cases.ReportingStats{{Late: 1}},
			},
			{Kind: cases.KindIncident, Site: county + "01", Level: cases.Level{Rank: 2}},
			{Kind: cases.KindIncident, Site: county, Drill: true},
			{Kind: cases.KindIncident, Site: county, Outcome: "false alarm"},
			{Kind: cases.KindTicket, Site: city, Unit: health, Source: "weakness", Late: 1},
			{Kind: cases.KindTicket, Site: silent, Source: "weakness", Closed: time.Now()},
			{Kind: cases.KindWarning, Site: "440000", Answered: time.Now()},
		}
		v := s.draft()
		want := stats.Counts{
			"alerts":        1234,
			"high":          1234,
			"incidents":     2,
			"level2":        1,
			"level3":        1,
			"major":         1,
			"faulty":        1,
			"reported_late": 1,
			"tickets":       2,
			"closed":        1,
			"late":          1,
			"weaknesses":    2,
			"unfixed":       1,
		}
		if !maps.Equal(v.Stats.Total, want) {
			t.Errorf("the total is %v", v.Stats.Total)
		}
		for _, r := range v.Stats.Regions {
			for _, m := range stats.Measures()[2:] {
				if behind := must(s.CasesFor(t.Context(),
					stats.Selector{Measure: m, Scope: r.Scope})); behind.Count != r.Counts[m] {
					t.Errorf("%s has %d %s, and %d behind them", r.Name, r.Counts[m], m, behind.Count)
				}
			}
		}
		file, rows := must(s.Print(staff("chen"), v.ID, spreadsheet.XLSX)), [][]string{}
		reader := documents.Reader{Budget: &archives.Budget{Bytes: 1 << 20}, OnBlock: func(block documents.Block) error {
			var cells []string
			for _, cell := range block.Cells {
				cells = append(cells, cell.Text.Join(documents.Visible))
			}
			rows = append(rows, cells)
			return nil
		}}
		must(0, reader.Read(t.Context(), archives.Zip, file))
		if got := fmt.Sprint(rows[1:]); !strings.HasPrefix(got,
			"[[天河区 1200 1200 0 0 0 0 2] [广州市本级 34 34 0 1 0 1 0]") {
			t.Errorf("regions: %s", got)
		}
		s.rows = append(s.rows, cases.Row{Kind: cases.KindIncident, Site: silent}) // its line is back
		if check := must(s.Check(t.Context(), v.ID)); !check.TotalsAgree ||
			fmt.Sprint(check.Differences) != "[{ incidents 2 3} {白云区 incidents 0 1}]" {
			t.Errorf("check: %+v", check)
		}
		s.act(staff("chen"), v, Submit, "")
		document := must(s.loadOwn(v.ID)).Content.Frozen
		for _, want := range []string{"告警 1,234 条", "复盘 3 起事件，联系 138****8000", "白云区没有完整应答", "网页后门 卫健局"} {
			if !strings.Contains(fmt.Sprint(document.Blocks, sheets(document)), want) {
				t.Errorf("the document does not say %q", want)
			}
		}
	})
}

func TestEveryKindOfPeriodHasItsReport(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		for period, want := range map[string]string{
			"1999-W07":              "1999 年第 7 周总",
			"1999-12":               "1999 年 12 月总",
			"1999-H2":               "1999 年下半年总",
			"1999":                  "1999 年度总",
			"1999-10-01_1999-10-07": "10 月 1 日至 10 月 7 日重保期总",
		} {
			v := must(s.Begin(t.Context(), staff("chen"), period))
			if !strings.HasPrefix(v.Title.ZH, want) || v.ID != city+"-"+period {
				t.Errorf("%s is %s", v.ID, v.Title.ZH)
			}
			if expired := period == "1999" ||
				period == "1999-W07"; strings.Contains(coverageNote(&v.Stats), "已过保存期限") != expired {
				t.Errorf("%s: %s", period, coverageNote(&v.Stats))
			}
			must(s.Write(t.Context(), staff("chen"), v.ID, "next", Edit{Body: " "}))
			s.act(staff("chen"), v, Submit, `"Next steps" is not written`)
			s.act(staff("chen"), v, Discard, "")
			s.act(staff("chen"), v, Recount, "no such report")
		}
	})
}

func TestNobodyLosesText(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		id := s.draft().ID
		var writers sync.WaitGroup
		for _, name := range []string{"a", "b", "c"} {
			writers.Go(func() {
				must(s.Write(t.Context(), staff(name), id, "overview", Edit{Body: "common\n" + name}))
			})
		}
		writers.Wait()
		text := s.act(staff("a"), View{Head: Head{ID: id}}, Recount, "").Sections[0]
		if got := slices.Sorted(strings.SplitSeq(text.Body, "\n")); !text.Merged ||
			!slices.Equal(got, []string{"a", "b", "c", "common"}) {
			t.Errorf("three at once have left %+v", text)
		}
		v := must(s.Write(t.Context(), staff("a"), id, "overview", Edit{Body: "{告敬}", BaseVersion: text.Version}))
		if v.Sections[0].Body != "{告敬}" {
			t.Errorf("who has seen it all cannot replace it: %+v", v.Sections[0])
		}
		s.act(staff("a"), v, Submit, "names no number")
	})
}

func TestApproval(t *testing.T) {
	inTree(t, func(t *testing.T, s, _ *site) {
		first := s.act(staff("chen"), s.draft(), Submit, "")
		s.act(staff("chen"), first, Review, "who has submitted")
		s.act(staff("leader"), first, Issue, "in the state submitted")
		s.act(staff("luo"), first, Review, "")
		s.act(staff("leader"), first, Return, "")
		s.rows = many(1)
		second := s.act(staff("chen"), first, Submit, "")
		s.act(staff("luo"), first, Review, "not the one you have read")
		s.act(staff("luo"), second, Review, "")
		s.act(staff("luo"), second, Issue, "role leader")
		<-time.After(48 * time.Hour)
		s.act(staff("leader"), second, Issue, "")
		s.act(staff("leader"), second, Return, "in the state issued")
		if r := must(s.loadOwn(second.ID)); !isConflict(s.commit(t.Context(), Discard, r, r.Content)) {
			t.Error("the table lets go of an issued report")
		}
		if v := s.act(staff("chen"), second, Correct,
			""); v.ID != second.ID+"-v2" || v.State != Draft || v.Sections[6].Body != second.Sections[6].Body {
			t.Errorf("the correction is %+v", v.Head)
		}
	})
}

func TestAReportTravelsAndItsReceiptsComeBack(t *testing.T) {
	inTree(t, func(t *testing.T, above, below *site) {
		above.rows = many(250) // more than one act holds
		unit := Caller{Caller: cases.Caller{Person: cases.Person{Name: "li"}, Units: []string{"health"}}}
		above.act(unit, above.draft(), Recount, "no such report")
		v := above.issue()
		below.issue()
		settle()
		if list := must(below.List(staff("zhou"), false)); len(list) != 2 || !list[0].Unread ||
			len(must(above.List(staff("chen"), true))) != 1 {
			t.Fatalf("the county has %+v", list)
		}
		if !bytes.Equal(must(below.Print(staff("zhou"), v.ID, printdoc.PDF)),
			must(above.Print(unit, v.ID, printdoc.PDF))) {
			t.Error("county and city print different files")
		}
		var news []notify.Message
		err := below.NotifyWaiting(t.Context(), func(_ context.Context, list ...notify.Message) error {
			news = list
			return nil
		})
		if err != nil || !slices.ContainsFunc(news, func(m notify.Message) bool {
			return m.Link == "/reports/"+v.ID && len(m.To) == 1 && m.To[0].Post == "officer"
		}) {
			t.Errorf("NotifyWaiting() sent %+v and returned %v, want a message to the duty officer", news, err)
		}
		below.act(staff("zhou"), v, Correct, "only the staff of 440100")
		below.act(unit, v, Read, "no such report") // a unit of the same name
		below.act(staff("zhou"), v, Read, "")
		below.act(staff("zhou"), v, Read, "no receipt")
		above.act(unit, v, Read, "")
		settle()
		got := ""
		for _, r := range must(above.View(staff("chen"), v.ID)).Receivers {
			got += r.Name + ":" + r.Who + " "
		}
		if got != "天河区:zhou 白云区: 卫健局:li 教育局: " {
			t.Errorf("receipts: %s", got)
		}
	})
}

func TestAReportThatWasChangedAfterSigningIsNotShown(t *testing.T) {
	inTree(t, func(t *testing.T, above, below *site) {
		v := below.act(staff("luo"), below.act(staff("chen"), below.draft(), Submit, ""), Review, "")
		r := must(below.loadOwn(v.ID))
		err := below.applyStep(t.Context(), r, Step{}, Request{Action: Issue, Digest: v.Digest})
		r.Content.Frozen.Blocks[1].Text = "平安无事。"
		if err := errors.Join(err, below.postEdition(t.Context(), r)); err != nil {
			t.Fatal(err)
		}
		settle()
		if _, err := above.View(staff("chen"),
			v.ID); !errors.Is(err, errForged) || len(must(above.List(staff("chen"), true))) != 0 {
			t.Errorf("the city says %v", err)
		}
	})
}

func TestAReportThatCouldNotBeListedIsNotBelieved(t *testing.T) {
	inTree(t, func(t *testing.T, above, below *site) {
		v := below.act(staff("luo"), below.act(staff("chen"), below.draft(), Submit, ""), Review, "")
		r := must(below.loadOwn(v.ID))
		err := below.applyStep(t.Context(), r, Step{}, Request{Action: Issue, Digest: v.Digest})
		if err := errors.Join(err, r.verify(v.ID, above.Trust),
			json.Unmarshal([]byte(`"2026-01-01T00:00:00+24:00"`), &r.Workflow.Period.From)); err != nil {
			t.Fatal(err)
		}
		if r.verify(v.ID, above.Trust) == nil {
			t.Error("it is believed")
		}
	})
}

// FuzzReceived hands over what another site might call a report.
func FuzzReceived(f *testing.F) {
	f.Add(`{"course":{"id":"440106-1","site":"440106","state":"issued","signatures":[null,{}]},"matter":{"frozen":{"blocks":[{"table":{"columns":["a"],"rows":[[]]}}]}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		var r report
		if json.Unmarshal([]byte(text), &r) != nil || r.Content == nil || r.Content.Frozen == nil {
			return
		}
		if r.verify("440106-1", identity.NewTrust()) == nil {
			t.Error("nobody has signed it")
		}
		r.sections()
		must(r.Content.Frozen.Print(printdoc.PDF))
	})
}

// BenchmarkMonthlyPDF counts, words and prints a report of at least 40 pages.
func BenchmarkMonthlyPDF(b *testing.B) {
	rows, period, pages := many(400), must(stats.ParsePeriod(stats.Month, time.Now())), 0
	for b.Loop() {
		r := report{
			Workflow: workflow{Head: Head{Period: period, State: Draft}},
			Content:  &content{Stats: *must(counter(city, &rows).Count(b.Context(), nil, period, time.Now()))},
		}
		pages = bytes.Count(must(r.print(printdoc.PDF, time.Now())), []byte("/Type/Page/"))
	}
	if b.ReportMetric(float64(pages), "pages"); pages < 40 {
		b.Errorf("only %d pages", pages)
	}
}
