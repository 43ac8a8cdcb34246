package hunting

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
)

// testEnd is a recent noon in Beijing. It lies over a day back, so a query that counted from now would fail.
var testEnd = time.Now().UTC().Truncate(day).Add(-2*day + 4*time.Hour)

var commonPrograms = []string{`c:\windows\system32\notepad.exe`}

// huntCases holds, for each hunt, the values that it must find and those that it must not.
var huntCases = map[string]struct{ planted, ordinary []string }{
	"rare-programs":              {[]string{`c:\users\*\appdata\local\temp\x9.exe`}, commonPrograms},
	"rare-parent-child":          {[]string{`c:\office\winword.exe`}, commonPrograms},
	"temporary-folders":          {[]string{"pc7"}, []string{"pc1", "pc8"}},
	"encoded-powershell":         {[]string{"pc8"}, []string{"pc1"}},
	"shells-from-applications":   {[]string{"pc8"}, []string{"pc1", "pc9"}},
	"discovery-commands":         {[]string{"pc9"}, []string{"pc1"}},
	"new-services":               {[]string{"planted7045", "planted4697", `c:\x.exe`}, []string{"krbtgt"}},
	"new-tasks":                  {[]string{`\planted`}, []string{`\deleted`}},
	"account-changes":            {[]string{"hidden$"}, []string{"regular"}},
	"cleared-logs":               {[]string{"pc7"}, []string{"pc1"}},
	"night-logins":               {[]string{"owl"}, []string{"regular", "PC1$", "shared"}},
	"account-many-addresses":     {[]string{"shared"}, []string{"regular", "root"}},
	"failed-logins":              {[]string{"203.0.113.50", "203.0.113.51"}, []string{"10.0.0.1"}},
	"password-spraying":          {[]string{"203.0.113.51"}, []string{"203.0.113.50", "10.0.0.1"}},
	"new-login-sources":          {[]string{"owl"}, []string{"regular"}},
	"new-destinations":           {[]string{"203.0.113.10"}, []string{"198.51.100.1", "10.0.0.77"}},
	"long-connections":           {[]string{"203.0.113.10"}, []string{"198.51.100.1"}},
	"large-uploads":              {[]string{"203.0.113.15"}, []string{"198.51.100.1"}},
	"rare-ports":                 {[]string{"4444"}, []string{"8443", "3389"}},
	"workstation-administration": {[]string{"10.0.0.77", `["10.0.0.66"]`}, []string{"10.0.0.200", "10.0.0.78"}},
	"inbound-administration":     {[]string{"10.0.0.78"}, []string{"10.0.0.77", "10.0.0.200"}},
	"internal-sweeps":            {[]string{"10.0.0.68"}, []string{"10.0.0.1"}},
	"long-dns-names":             {[]string{"10.0.0.66"}, []string{"10.0.0.1", "10.0.0.67"}},
	"many-subdomains":            {[]string{"tunnel.com.cn"}, []string{"example.com", "com.cn"}},
	"failed-lookups":             {[]string{"10.0.0.67"}, []string{"10.0.0.1", "10.0.0.66"}},
	"rare-user-agents":           {[]string{"Implant/1.0"}, []string{"Browser"}},
	"program-downloads":          {[]string{"/tool.exe"}, []string{"/setup.exe"}},
	"rare-script-posts":          {[]string{"/upload/a.jsp"}, []string{"/login.php"}},
	"path-guessing":              {[]string{"203.0.113.12"}, []string{"10.0.0.1"}},
	"rare-tls-fingerprints":      {[]string{"t12i010100"}, []string{"t12d010200"}},
	"self-signed-certificates":   {[]string{"203.0.113.14"}, []string{"198.51.100.1"}},
	"tls-without-name":           {[]string{"203.0.113.14"}, []string{"198.51.100.1"}},
}

// panelCases holds a value of each ready panel's first row. For a time chart it holds the sum of all rows.
var panelCases = map[string][]string{
	"dns":               {"155", "www.example.com", "1", "10.0.0.66", "6", "1"},
	"http":              {"78", "www.example.com", "404", "203.0.113.12", "Implant/1.0", "154"},
	"tls":               {"5", "www.example.com", "1.2", "t12i010100", "CN=Example CA", "203.0.113.14"},
	"logins":            {"15", "21", "10", "root", "shared", "server1"},
	"windows-processes": {"15", "4", "1", "pc9", explorer, "clerk"},
}

// hasValue reports whether a row has the value. Of a JA4 fingerprint, only the readable first part is compared.
func hasValue(rows []Row, want string) bool {
	return slices.ContainsFunc(rows, func(row Row) bool {
		return slices.ContainsFunc(row.Values, func(v string) bool {
			return v == want || strings.HasPrefix(v, want+"_")
		})
	})
}

func valuesOf(rows []Row) (values [][]string) {
	for _, row := range rows {
		values = append(values, row.Values)
	}
	return values
}

func countEvents(t *testing.T, r *Runner, s *Search) uint64 {
	t.Helper()
	if s == nil {
		t.Fatal("a row has no search")
	}
	answer, err := r.Query(t.Context(),
		api.QueryRequest{Expr: s.Expr, Store: s.Store, Since: s.Since, Until: s.Until, Count: true})
	check(t, err)
	return answer.Matched
}

func TestAgainstTheEngine(t *testing.T) {
	r := startRunner(t, buildTraffic(t), buildLogs(t))
	for _, h := range r.Catalog.Hunts {
		t.Run("hunt "+h.ID, func(t *testing.T) { testHunt(t, r, h) })
	}
	for _, d := range r.Catalog.Dashboards {
		t.Run("dashboard "+d.ID, func(t *testing.T) { testReadyDashboard(t, r, d) })
	}
	t.Run("charts", func(t *testing.T) { testCharts(t, r) })
	t.Run("missing data", func(t *testing.T) { testMissingData(t, r) })
}

func testHunt(t *testing.T, r *Runner, h Hunt) {
	want, ok := huntCases[h.ID]
	if !ok {
		t.Fatal("the hunt has no case")
	}
	for _, text := range []api.Wording{h.Title, h.Purpose, h.Reading, h.Harmless, h.Data.Title, h.Data.Source} {
		if text.ZH == "" || text.EN == "" {
			t.Errorf("a text lacks a language: %v", text)
		}
	}
	got, err := r.RunHunt(t.Context(), h.ID, Window{Until: testEnd})
	check(t, err)
	rows := got.Result.Rows
	for _, value := range slices.Concat(want.planted, want.ordinary) {
		if hasValue(rows, value) != slices.Contains(want.planted, value) {
			t.Errorf("wrong about %s: %v", value, valuesOf(rows))
		}
	}
	if len(got.WithoutData)+len(got.WithoutBaseline)+len(got.Unchecked) > 0 {
		t.Errorf("data is reported as missing: %v %v %v", got.WithoutData, got.WithoutBaseline, got.Unchecked)
	}
	for _, column := range got.Result.Columns {
		if !column.Group && column.Label == nil {
			t.Errorf("the column %s has no label", column.Name)
		}
	}
	for _, row := range rows {
		if countEvents(t, r, row.Search) == 0 || len(readOutline("logs", row.Search.Expr).rowPipes) > 0 {
			t.Errorf("the search behind %v finds nothing, or has pipes: %s", row.Values, row.Search.Expr)
		}
	}
}

func testReadyDashboard(t *testing.T, r *Runner, d Dashboard) {
	check(t, d.validate())
	got, err := r.RunDashboard(t.Context(), d, Window{Until: testEnd})
	check(t, err)
	for i, panel := range d.Panels {
		result, want := got.Results[i].Result, panelCases[d.ID][i]
		if result == nil || len(result.Rows) == 0 {
			t.Errorf("%s is empty: %s", panel.TitleEN, got.Results[i].Error)
			continue
		}
		if panel.Chart.Kind == KindTime {
			total := sumIntervals(t, r, result)
			if fmt.Sprint(total) != want {
				t.Errorf("%s counts %d, want %s", panel.TitleEN, total, want)
			}
		} else if !hasValue(result.Rows[:1], want) || countEvents(t, r, result.Rows[0].Search) == 0 {
			t.Errorf("%s: want %s first, with its events: %v", panel.TitleEN, want, valuesOf(result.Rows))
		}
	}
}

// sumIntervals checks that the intervals cover the time range, and that each one's search finds what it counts.
func sumIntervals(t *testing.T, r *Runner, result *Result) (total uint64) {
	t.Helper()
	next := result.Search.Since
	for _, row := range result.Rows {
		if !row.Search.Since.Equal(next) {
			t.Fatalf("an interval begins at %v, want %v", row.Search.Since, next)
		}
		next = row.Search.Until
		if row.Values[1] == "" {
			continue
		}
		n := countEvents(t, r, row.Search)
		if fmt.Sprint(n) != row.Values[1] {
			t.Errorf("the search behind %v finds %d", row.Values, n)
		}
		total += n
	}
	if !next.Equal(result.Search.Until) {
		t.Errorf("the intervals end at %v, want %v", next, result.Search.Until)
	}
	return total
}

func testCharts(t *testing.T, r *Runner) {
	const upload = "destination.ip:=203.0.113.15"
	measured := func(measure, field string) Chart {
		return Chart{Expr: upload, Field: "source.ip", Measure: measure, MeasureField: field}
	}
	for _, c := range []struct {
		chart  Chart
		rows   string
		unit   string
		events uint64 // behind the first row
	}{
		{measured("", ""), "[[10.0.0.66 3]]", "", 3},
		{measured("distinct", "source.bytes"), "[[10.0.0.66 1]]", "", 3},
		{measured("sum", "source.bytes"), "[[10.0.0.66 125829120]]", "bytes", 3},
		{measured("average", "source.bytes"), "[[10.0.0.66 41943040]]", "bytes", 3},
		{measured("maximum", "source.bytes"), "[[10.0.0.66 41943040]]", "bytes", 3},
		{measured("sum", "no such) field"), "[]", "", 0},
		{
			Chart{Expr: upload + " or url.path:=/tool.exe # a | b", Field: "destination.ip", Rare: true, Limit: 1},
			"[[203.0.113.13 1]]", "", 1,
		},
		{Chart{Expr: upload + " | stats count()"}, "[[3]]", "", 3},
		{Chart{Expr: upload + " | stats by (source.ip:/24) count() as n"}, "[[10.0.0.0 3]]", "", 3},
		{Chart{Expr: upload + " | copy source.ip as who", Field: "who"}, "[[10.0.0.66 3]]", "", 3},
	} {
		c.chart.Kind, c.chart.Store = KindBar, "events"
		got, err := r.RunChart(t.Context(), c.chart, Window{Until: testEnd})
		check(t, err)
		if fmt.Sprint(valuesOf(got.Rows)) != c.rows {
			t.Errorf("%+v gives %v, want %s", c.chart, valuesOf(got.Rows), c.rows)
		} else if c.events > 0 {
			unit := got.Columns[len(got.Columns)-1].Unit
			if unit != c.unit || countEvents(t, r, got.Rows[0].Search) != c.events {
				t.Errorf("%+v has the unit %q and the search %s", c.chart, unit, got.Rows[0].Search.Expr)
			}
		}
	}
	// This window begins and ends inside an interval.
	window := Window{Until: testEnd.Add(7 * time.Minute)}
	for _, chart := range []Chart{
		{Expr: upload + " | stats by (_time:1h) count() n"},
		{Expr: upload + " | stats by (_time:1d offset 8h) count() n"},
		{Expr: upload, Measure: "distinct", MeasureField: "event.sequence"},
	} {
		chart.Kind, chart.Store = KindTime, "events"
		got, err := r.RunChart(t.Context(), chart, window)
		check(t, err)
		if sumIntervals(t, r, &got) != 3 {
			t.Errorf("%+v gives %v", chart, valuesOf(got.Rows))
		}
	}
	many := Chart{Kind: KindTable, Store: "events", Expr: "* | stats by (dns.question.name) count() n"}
	got, err := r.RunChart(t.Context(), many, window)
	check(t, err)
	if len(got.Rows) != maxRows || !got.Truncated {
		t.Errorf("%d rows, truncated: %v", len(got.Rows), got.Truncated)
	}
}

func testMissingData(t *testing.T, r *Runner) {
	got, err := r.RunHunt(t.Context(), "long-dns-names", Window{Until: testEnd.Add(-2 * day)})
	check(t, err)
	if !slices.Equal(got.WithoutData, []string{testSite}) {
		t.Errorf("sites without data: %v", got.WithoutData)
	}
	got, err = r.RunHunt(t.Context(), "new-destinations", Window{Since: testEnd.Add(-2 * day), Until: testEnd})
	check(t, err)
	if !slices.Equal(got.WithoutBaseline, []string{testSite}) || len(got.WithoutData) > 0 {
		t.Errorf("sites without a baseline: %v, without data: %v", got.WithoutBaseline, got.WithoutData)
	}
	for id, w := range map[string]Window{
		"new-destinations": {Since: testEnd.Add(-day), Until: testEnd},
		"rare-programs":    {Since: testEnd, Until: testEnd},
		"unknown":          {},
	} {
		if _, err := r.RunHunt(t.Context(), id, w); err == nil {
			t.Errorf("%s ran over %+v", id, w)
		}
	}
}
