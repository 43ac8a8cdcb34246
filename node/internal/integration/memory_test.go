package integration

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"testing"

	"fengsui/node/api"
	"fengsui/node/feature/doctor/doctormod"
	"fengsui/node/infra/limits"
)

func TestANodeDividesItsMemoryAndReportsEvictions(t *testing.T) {
	t.Parallel()
	n, logFile := newWorld(t).fresh("440106", "")
	n.cfg.Limits.MemoryBytes = 1e9
	n.cfg.Limits.Settable[limits.ScenarioKeys] = 1000
	n.start()
	memory := sure(n.Status(t.Context())).Memory
	if memory.TotalBytes != 1e9 || memory.AssignedBytes == 0 || memory.AssignedBytes > memory.BudgetBytes {
		t.Errorf("got %+v, want shares that fit the budget of 1 GB", memory)
	}
	n.awaitCheck("limits", "ok", "")
	var lines []byte
	for i := range 250 {
		lines = append(lines, formatFailedLogin(fmt.Sprint("192.0.2.", i+1))...)
	}
	sure(0, os.WriteFile(logFile, lines, 0o600))
	n.awaitCheck("limits", "degraded", "limits.scenario_keys, 1000")
}

func TestANodeTakesProfiles(t *testing.T) {
	n := newWorld(t).add("440106", "n1", "").start()
	for kind, want := range map[string]string{"heap": "inuse_space", "cpu": "nanoseconds"} {
		request := doctormod.RuntimeProfileRequest{Kind: kind, Seconds: 1}
		profile := sure(doctormod.TakeProfile.Call(t.Context(), n.Client, api.BodyOf(request)))
		content := sure(io.ReadAll(sure(gzip.NewReader(bytes.NewReader(profile.Content)))))
		if !bytes.Contains(content, []byte(want)) {
			t.Errorf("the %s profile has %d bytes without %q, want it among its sample types", kind, len(content), want)
		}
	}
}
