package sitehealth

import (
	"reflect"
	"testing"
	"time"

	"fengsui/node/infra/telemetry"
)

func TestATimeoutIsReportedOnlyIfItLasts(t *testing.T) {
	working := telemetry.Finding{Name: Firewall}
	broken := telemetry.Finding{Name: Firewall, State: telemetry.Degraded, Detail: "the table is missing"}
	silent := telemetry.Finding{Name: Firewall, State: telemetry.Failing, Detail: "no answer in 2s", TimedOut: true}
	steps := []struct {
		name          string
		after         time.Duration
		finding, want telemetry.Finding
	}{
		{"a timeout before any answer", 0, silent, working},
		{"a fault is reported at once", time.Second, broken, broken},
		{"a timeout does not hide a fault", time.Second, silent, broken},
		{"the fault ends", time.Second, working, working},
		{"one timeout after a long pause", time.Hour, silent, working},
		{"within the grace period", timeoutGracePeriod - time.Second, silent, working},
		{"after the grace period", time.Second, silent, silent},
		{"the check answers again", time.Second, working, working},
		{"the grace period starts anew", time.Second, silent, working},
	}
	var filter TimeoutFilter
	now := time.Unix(1_800_000_000, 0)
	for _, step := range steps {
		now = now.Add(step.after)
		if got := filter.Filter(now, []telemetry.Finding{step.finding})[0]; !reflect.DeepEqual(got, step.want) {
			t.Errorf("%s: got %+v, want %+v", step.name, got, step.want)
		}
	}
}
