package searchmod

import (
	"io"
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
)

func TestAnOldLogIsShownAtItsOwnTime(t *testing.T) {
	for claimed, want := range map[string]string{
		"2023-04-20T08:00:00Z": "2023-04-20 08:00:00",
		"2200-01-01T00:00:00Z": "2026-12-28 01:00:00",
		"yesterday":            "2026-12-28 01:00:00",
	} {
		var out strings.Builder
		log := api.Event{"@timestamp": "2026-12-28T01:00:00Z", "fengsui.time.claimed": claimed, "message": "logon"}
		err := showAnswer(command.Env{Stdout: &out}, &api.QueryRequest{Store: "logs"}, &api.QueryResult{Events: []api.Event{log}}, time.UTC)
		if err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("a log of %s: got %q and %v, want %s", claimed, out.String(), err, want)
		}
	}
}

func TestOldLogsAreListedByTheirOwnTime(t *testing.T) {
	const read = "2026-12-28T01:00:00Z"
	logs := []api.Event{
		{"@timestamp": read, "message": "c", "fengsui.time.claimed": "2019-01-01T00:00:00Z"},
		{"@timestamp": read, "message": "a"},
		{"@timestamp": read, "message": "b", "fengsui.time.claimed": "2023-04-20T08:00:00Z"},
	}
	for expr, want := range map[string]string{"*": "abc", "* | sort by (host.name)": "cab"} {
		got := ""
		for _, e := range sortOldLogs(&api.QueryRequest{Store: "logs", Expr: expr}, logs) {
			got += e["message"]
		}
		if got != want {
			t.Errorf("%s: got the order %s, want %s", expr, got, want)
		}
	}
}

func TestStatisticsShowAllTheirFields(t *testing.T) {
	for _, key := range []string{"fengsui.node", "event.sequence", "message"} {
		var out strings.Builder
		request := api.QueryRequest{Store: "logs", Expr: "* | stats by (" + key + ") count() n"}
		result := api.QueryResult{Events: []api.Event{{key: "7", "n": "2"}}}
		err := showAnswer(command.Env{Stdout: &out}, &request, &result, time.UTC)
		if want := key + "=7 n=2"; err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %q, %v, want %q", out.String(), err, want)
		}
	}
}

func TestAnAlertAmongAllStoresNamesItsAuthor(t *testing.T) {
	e := api.Event{"store": "alerts", "message": "Tool", "rule.metadata.title_zh": `["工具"]`, "rule.metadata.author": `["Li Lei"]`}
	for lang, want := range map[string]string{"en": "Tool (rule by Li Lei)", "zh": "工具（规则作者：Li Lei）"} {
		if got := eventSummary(e, lang); got != want {
			t.Errorf("eventSummary in %s = %q, want %q", lang, got, want)
		}
	}
}

func TestAnExportedAlertNamesItsAuthor(t *testing.T) {
	fields := alertFields(&api.Alert{Metadata: map[string][]string{"author": {"Li Lei"}}})
	if got := fields["rule.metadata.author"]; got != "Li Lei" {
		t.Errorf("got the author %q, want Li Lei", got)
	}
}

func TestOnlyAPersonOrAFlagAcceptsAPartialAnswer(t *testing.T) {
	for _, c := range []struct {
		args             string
		isTerminal, want bool
	}{{"*", false, false}, {"* --partial", false, true}, {"*", true, true}, {"* --strict", true, false}} {
		env := command.Env{Stdout: io.Discard, Stderr: io.Discard, Terminal: c.isTerminal}
		f := newQueryFlags(env.Begin(t.Context(), "query"))
		if err := f.ParseArgs(strings.Fields(c.args), 1, 1, "a query"); err != nil || f.acceptsPartial() != c.want {
			t.Errorf("%+v: got %t and %v", c, f.acceptsPartial(), err)
		}
	}
}
