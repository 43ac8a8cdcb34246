package grouping

import (
	"testing"

	"fengsui/analyze/correlate"
	"fengsui/node/api/alertview"
	"fengsui/node/soc/triage"
)

func TestAnAlertOfEachAnalysisReachesItsPanel(t *testing.T) {
	for want, a := range map[string]alertview.Alert{
		"event":    {Detector: "signature", Category: "A Network Trojan was detected"},
		"weakness": {Detector: "web", Metadata: map[string][]string{correlate.LabelTechnique: {"T1190"}}},
		"entity":   {Detector: "asset"},
		"intel":    {Detector: "intel", Category: "Threat Intelligence Match"},
		"endpoint": {Detector: "sigma", Category: "windows process_creation"},
	} {
		if got := FromAlert(&a).Watch; got != want {
			t.Errorf("an alert of the detector %s is in the panel %q, want %q", a.Detector, got, want)
		}
	}
}

func TestOnlyAddressesThatAttackOrControlAreAttackers(t *testing.T) {
	const host, outside = "10.0.0.7", "203.0.113.9"
	for _, c := range []struct {
		name, stage, technique, class string
		hostPort, outsidePort         uint16
		called                        triage.Called
		isAttacker                    bool
	}{
		{"a check-in", "control", "T1219", "A Network Trojan was detected", 49700, 443, triage.CalledController, true},
		{"a shell to a mail port", "control", "T1059", "", 49700, 25, triage.CalledController, true},
		{"a bind shell", "control", "T1059", "", 4444, 50000, "", true},
		{"an exploit from a mail port", "access", "T1190", "", 8080, 25, "", true},
		{"a miner", "impact", "T1496", "", 49700, 3333, triage.CalledMiningPool, false},
		{"a pool's job sent to an open port", "impact", "T1496", "", 80, 50000, "", true},
		{"stolen data in a mail", "exfiltration", "T1048.003", "", 49700, 587, triage.CalledService, false},
		{"stolen data in a chat", "exfiltration", "T1567", "", 49700, 443, triage.CalledService, false},
		{"a vendor's remote control", "control", "T1219", "", 49700, 443, triage.CalledService, false},
	} {
		a := alertview.Alert{
			Detector: "signature", Category: c.class,
			SrcIP: host, SrcPort: c.hostPort, DestIP: outside, DestPort: c.outsidePort,
			Metadata: map[string][]string{correlate.LabelStage: {c.stage}, correlate.LabelTechnique: {c.technique}},
			Roles:    triage.Roles{Attacker: outside, Victim: host, VictimInside: true},
		}
		reply := a
		reply.SrcIP, reply.SrcPort, reply.DestIP, reply.DestPort = a.DestIP, a.DestPort, a.SrcIP, a.SrcPort
		for _, g := range []*triage.Group{FromAlert(&a), FromAlert(&reply)} {
			if g.Called != c.called || g.HasOutsideAttacker() != c.isAttacker {
				t.Errorf("%s, seen from %s: got called %q and attacker %t, want %q and %t", c.name, g.Source, g.Called,
					g.HasOutsideAttacker(), c.called, c.isAttacker)
			}
		}
	}
}

func TestMovementToOutsideAddressesIsNotLateral(t *testing.T) {
	const host = "10.0.0.7"
	for _, c := range []struct {
		target string
		roles  triage.Roles
		want   correlate.Stage
	}{
		{"", triage.Roles{Victim: host, SourceInside: true}, correlate.Outbound},
		{"203.0.113.9", triage.Roles{Attacker: host, SourceInside: true}, correlate.Outbound},
		{"10.0.0.8", triage.Roles{Attacker: host, SourceInside: true, TargetInside: true}, correlate.Movement},
		{"", triage.Roles{Attacker: host, SourceInside: true}, correlate.Movement},
	} {
		a := alertview.Alert{SrcIP: host, DestIP: c.target, Roles: c.roles}
		a.Metadata = map[string][]string{correlate.LabelStage: {string(correlate.Movement)}}
		if got := FromAlert(&a).Stage; got != c.want {
			t.Errorf("to %q with %+v: got %q, want %q", c.target, c.roles, got, c.want)
		}
	}
}
