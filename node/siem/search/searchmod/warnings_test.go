package searchmod

import (
	"strings"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/siem/search"
	"fengsui/node/storage/eventstore/logsql"
)

func TestOnlyFieldsThatTheResultDoesNotProveAreChecked(t *testing.T) {
	found := api.QueryResult{Matched: 1, Events: []api.Event{{"host.name": "a"}}}
	for _, c := range []struct {
		expr, top string
		result    api.QueryResult
		want      string
	}{
		{"process.name:a host.name=b _time:5m x*:1 event.dataset:c", "", api.QueryResult{}, "process.name host.name"},
		{"process.name:a", "", api.QueryResult{Matched: 9}, ""},
		{"process.name:a or host.name:a", "", found, "process.name"},
		{"!process.name:a", "", found, "process.name"},
		{"process.name!=a", "", found, "process.name"},
		{"process.name:a | stats count()", "", api.QueryResult{Matched: 1}, "process.name"},
		{"* | stats by (host.name, 进程名) sum(file.size) n", "", found, "file.size process.name"},
		{"进程名：a", "", api.QueryResult{}, "process.name"},
		{"*", "file.name", api.QueryResult{Matched: 9}, "file.name"},
	} {
		r := api.QueryRequest{Expr: c.expr, Top: c.top, Store: search.Logs}
		if got := strings.Join(listUnprovenFields(&r, &c.result, logsql.Expand(c.expr)), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.expr, got, c.want)
		}
	}
}

func TestAnAbsentFieldIsNamedOnlyIfThatIsSure(t *testing.T) {
	for _, c := range []struct {
		records uint64
		isSure  bool
		want    string
	}{{5, true, "process.name"}, {0, true, ""}, {5, false, ""}} {
		count := func(expr string) (uint64, bool) {
			if expr == logsql.HasField("process.name") {
				return 0, c.isSure
			}
			return c.records, c.isSure
		}
		got := ""
		for _, w := range warnOfAbsentFields([]string{"host.name", "process.name"}, count) {
			got += w.Term
		}
		if got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}

func TestTimeFiltersNarrowTheCheckedRange(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }
	r := api.QueryRequest{Since: day(2), Until: day(9)}
	for expr, want := range map[string][2]time.Time{
		"a": {day(2), day(9)},
		"_time:[2026-01-01T00:00:00Z, 2026-01-05T00:00:00Z) a": {day(2), day(5)},
		"_time:>=2026-01-03T00:00:00Z":                         {day(3), day(9)},
	} {
		if since, until := findTimeRange(&r, expr); !since.Equal(want[0]) || !until.Equal(want[1]) {
			t.Errorf("%s: got %v to %v, want %v", expr, since, until, want)
		}
	}
}

func TestProbesAreWithinTheLimitsOfACaller(t *testing.T) {
	for _, expr := range []string{everyRecord, logsql.HasField("process.name")} {
		q := &wire.Query{Store: search.Logs, Expr: limitProbe(&api.QueryRequest{Store: search.Logs}, expr)}
		if err := search.ProgramLimits().Check(q, time.Now()); err != nil {
			t.Errorf("%s: got %v, want no error", q.Expr, err)
		}
	}
}
