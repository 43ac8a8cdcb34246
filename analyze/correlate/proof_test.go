package correlate

import (
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
)

func TestInferProof(t *testing.T) {
	const (
		trojan   = "A Network Trojan was detected"
		web      = "Web Application Attack"
		inbound  = "1.1.1.1:40000 10.0.0.1:80"
		outbound = "10.0.0.1:40000 1.1.1.1:443"
	)
	type labels = map[string][]string
	antivirus := labels{alert.LabelDeviceKind: {"antivirus"}}
	for name, tc := range map[string]struct {
		ends  string
		alert alert.Alert
		want  string
	}{
		"a check-in":       {outbound, alert.Alert{Class: trojan, Severity: 1}, "trojan victim:conclusive"},
		"a hedging title":  {outbound, alert.Alert{Class: trojan, Severity: 1, Msg: "Possible RAT"}, "trojan victim:suspicious"},
		"a miner":          {outbound, alert.Alert{Class: classMining, Severity: 1}, "mining victim:conclusive"},
		"a named pool":     {outbound, alert.Alert{Class: trojan, Severity: 1, Msg: "主机登录矿池"}, "mining victim:conclusive"},
		"low confidence":   {outbound, alert.Alert{Class: trojan, Severity: 1, Metadata: labels{"confidence": {"Low"}}}, "none"},
		"adware":           {outbound, alert.Alert{Class: "Possibly Unwanted Program Detected", Severity: 1}, "none"},
		"a policy":         {outbound, alert.Alert{Class: "Potential Corporate Privacy Violation", Severity: 1}, "none"},
		"an attempt":       {inbound, alert.Alert{Class: web, Severity: 1}, "exploit attacker:suspicious"},
		"a listed server":  {outbound, alert.Alert{Detector: alert.Intel, Severity: 1, Indicator: "1.1.1.1"}, "indicator victim:suspicious"},
		"a listed scanner": {inbound, alert.Alert{Detector: alert.Intel, Severity: 1, Indicator: "1.1.1.1"}, "none"},
		"a listed program": {
			"- -",
			alert.Alert{Detector: alert.Intel, Severity: 2, Indicator: "md5:00", Metadata: labels{alert.LabelHost: {"pc1"}}},
			"malware victim:suspicious",
		},
		"a listed name in a host's own log": {
			"- -",
			alert.Alert{Detector: alert.Intel, Severity: 2, Indicator: "domain:bad.example", Metadata: labels{alert.LabelHost: {"pc1"}}},
			"indicator victim:suspicious",
		},
		"a listed file on no host": {"- -", alert.Alert{Detector: alert.Intel, Severity: 2, Indicator: "md5:00"}, "none"},
		"a declared proof": {
			outbound,
			alert.Alert{Severity: 3, Metadata: labels{evidence.Label: {"botnet", "victim:conclusive"}}},
			"botnet victim:conclusive",
		},
		"a Sigma rule": {
			"- -",
			alert.Alert{Detector: alert.Sigma, Severity: 1, Metadata: labels{LabelTechnique: {"T1003"}}},
			"credential_theft victim:suspicious",
		},
		"malware that was left": {
			"- -", alert.Alert{Detector: alert.Device, Severity: 1, Metadata: antivirus}, "malware victim:suspicious",
		},
		"malware that was blocked": {
			"- -", alert.Alert{Detector: alert.Device, Severity: 1, Metadata: antivirus, Outcome: alert.OutcomeFailed}, "none",
		},
	} {
		a := between(tc.ends, tc.alert)
		if got := InferProof(a, RolesOf(a, nil)).String(); got != tc.want {
			t.Errorf("%s proves %q, want %q", name, got, tc.want)
		}
	}
}

func TestNoAttackHasNoStageAndNoAttacker(t *testing.T) {
	metadata := map[string][]string{LabelStage: {NoAttack}, LabelTechnique: {"T1078"}}
	a := between("10.0.0.1:40000 10.0.0.2:80", alert.Alert{Detector: "scenario", Metadata: metadata})
	if stage, roles := StageOf("", metadata), RolesOf(a, nil); stage != "" || roles.Attacker != alert.SideUnknown {
		t.Errorf("the stage is %q and the roles are %+v", stage, roles)
	}
}
