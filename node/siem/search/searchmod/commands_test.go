package searchmod

import (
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
