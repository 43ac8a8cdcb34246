package remotemgmtmod

import (
	"testing"
	"time"

	"fengsui/node/api"
)

func TestConfigureWaitsThroughAShortOutage(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	awaited := lastSeen{"440106": now}
	for i, step := range []struct {
		after       time.Duration
		state, want string
	}{
		{5 * time.Minute, "waiting", "1 of 2 sites to go"},
		{time.Minute, "unknown", "1 of 2 sites to go"},
		{time.Minute, "unknown", ""},
		{time.Second, "received", "1 of 2 sites to go"},
		{time.Second, "applied", ""},
	} {
		now = now.Add(step.after)
		status := api.PolicyStatus{Sites: []api.PolicySite{{Site: "440106", State: step.state}, {Site: "440111", State: "unknown"}}}
		if got := awaited.describePending(status, now); got != step.want {
			t.Errorf("step %d (%s): got %q, want %q", i+1, step.state, got, step.want)
		}
	}
}
