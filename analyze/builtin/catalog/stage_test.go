package catalog

import (
	"testing"

	"fengsui/analyze/builtin"
	"fengsui/analyze/correlate"
)

func stageOfLogRule(d builtin.Detection) correlate.Stage {
	return correlate.StageOf("", map[string][]string{correlate.LabelTechnique: d.Techniques})
}

func TestEveryLogRuleHasAStage(t *testing.T) {
	for _, d := range Detections() {
		if d.Part == builtin.Sigma && stageOfLogRule(d) == "" {
			t.Errorf("%s: got no stage for %v, want one", d.ID, d.Techniques)
		}
	}
}

func TestHidingAndEscalatingAreNotPersistence(t *testing.T) {
	for id, want := range map[string]correlate.Stage{
		"windows-log-cleared":         correlate.Evasion,
		"windows-amsi-bypass":         correlate.Evasion,
		"windows-remote-thread":       correlate.Evasion,
		"linux-traces-removed":        correlate.Evasion,
		"windows-uac-registry-hijack": correlate.Escalation,
		"linux-pkexec-exploit":        correlate.Escalation,
		"windows-credential-prompt":   correlate.Credentials,
		"windows-run-key":             correlate.Foothold,
		"windows-server-shell":        correlate.Foothold,
	} {
		d, _ := Find(id)
		if got := stageOfLogRule(d); got != want {
			t.Errorf("%s: got the stage %q, want %q", id, got, want)
		}
	}
}
