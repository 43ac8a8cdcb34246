package cli

import (
	"strings"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
)

func TestStatusNamesAFailingJob(t *testing.T) {
	since := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	status := api.Status{FailingJobs: []api.FailingJob{{Name: "read clouds", Failures: 7, Since: since, Error: "broken"}}}
	var out strings.Builder
	if err := printStatus(command.Env{}, &out, status); err != nil {
		t.Fatal(err)
	}
	const want = "failing job read clouds: 7 failures since 2026-03-01 08:00:00.000: broken"
	if got := strings.Join(strings.Fields(out.String()), " "); !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}
