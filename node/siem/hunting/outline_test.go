package hunting

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

// Attackers choose the values of events, and the names of some fields.
func TestValuesAndNamesStayText(t *testing.T) {
	pieces := []string{`"`, `'`, "`", `\`, "|", " or ", ")", "(", "#", "\n", "stats", "中", "“", ":", "*", ",", "a"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		text := "x"
		for range 1 + random.IntN(6) {
			text += pieces[random.IntN(len(pieces))]
		}
		text += "x"
		chart := Chart{Kind: KindBar, Store: "logs", Expr: "a or b", Field: text, Rare: true}
		p := chart.plan(Window{})
		if _, err := logsql.Parse(p.request.Expr, time.Now(), nil); err != nil {
			t.Fatalf("%s: %v", p.request.Expr, err)
		}
		if len(p.groups) != 1 || p.groups[0].field != text {
			t.Fatalf("%s groups by %q", p.request.Expr, p.groups)
		}
		expr := p.searchBehind(api.Event{text: text}).Expr
		parsed, err := logsql.Parse(expr, time.Now(), nil)
		if err != nil || parsed.Piped || !strings.HasPrefix(expr, "(a or b) ") {
			t.Fatalf("%s: %v", expr, err)
		}
	}
}

func TestBadChartsAreRefused(t *testing.T) {
	for _, c := range []Chart{
		{Kind: "pie", Field: "a"},
		{Kind: KindBar},
		{Kind: KindBar, Field: "a", Expr: "(a"},
		{Kind: KindBar, Field: "a", Expr: strings.Repeat("a", maxExprBytes+1)},
		{Kind: KindBar, Field: "a", Measure: "sum"},
		{Kind: KindBar, Field: "a", Measure: "median", MeasureField: "b"},
		{Kind: KindBar, Field: "a", MeasureField: "b"},
		{Kind: KindTime, Field: "a"},
		{Kind: KindBar, Field: "a", Expr: "* | stats count()"},
		{Kind: KindTime, Expr: "* | stats by (_time:1h, a) count()"},
	} {
		c.Store = "logs"
		if c.Validate() == nil {
			t.Errorf("%.80v is accepted", c)
		}
	}
}

func FuzzChart(f *testing.F) {
	f.Add(`a "|" | stats by (_time:1h, "b c":/24) count() if (x:in(1, 2)) as n, sum(y) | limit 3`, "v")
	f.Add("* | stats by (_time:5m) count() n # (", "2026-01-01T00:05:00Z")
	f.Add("* | stats (", "")
	until := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, expr, value string) {
		p := newPlan("logs", expr, Window{Since: until.Add(-day), Until: until}, maxRows)
		p.isTime = p.timeStep() > 0
		result := p.buildResult(api.QueryResult{Events: []api.Event{{timeField: formatTime(until), "n": value}}}, nil)
		for _, row := range result.Rows {
			if len(row.Values) != len(result.Columns) {
				t.Fatalf("%d values in %d columns", len(row.Values), len(result.Columns))
			}
		}
	})
}
