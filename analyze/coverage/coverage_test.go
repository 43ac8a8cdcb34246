package coverage

import (
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
)

func listIDs(s Set) string {
	var ids []string
	for i, k := range kinds {
		if s.Has(i) {
			ids = append(ids, k.ID)
		}
	}
	return strings.Join(ids, " ")
}

func listSteps(n Need) string {
	var steps []string
	for _, step := range n.Steps {
		steps = append(steps, listIDs(step))
	}
	return strings.Join(steps, " + ")
}

func TestEveryDetectionHasASourceAndAPlaceInTheMatrix(t *testing.T) {
	if len(kinds) > 64 {
		t.Fatal("a Set cannot hold all kinds")
	}
	var ofInventories []string
	for _, d := range catalog.Detections() {
		need := NeedOf(d.ID)
		if need.Inventory {
			ofInventories = append(ofInventories, d.ID)
		} else if !need.Traffic && !need.IsMetBy(^Set(0)) {
			t.Errorf("no kind of log serves %s: add its events to kinds.go", d.ID)
		}
		for _, id := range d.Techniques {
			if _, ok := LookupTechnique(id); !ok {
				t.Errorf("%s: add %s to attack.go", d.ID, id)
			}
		}
	}
	if got := strings.Join(ofInventories, " "); got != "linux-ssh-keys-recent linux-autostart-stray "+
		"linux-autostart-disguised linux-autostart-download linux-autostart-unpackaged linux-library-unpackaged linux-pam-backdoor "+
		"linux-package-program-changed linux-package-file-changed "+
		"windows-autostart-stray windows-autostart-disguised windows-autostart-unusual" {
		t.Errorf("these work only in the check of a machine: %s", got)
	}
	for id, technique := range techniques {
		for name := range strings.FieldsSeq(technique.tactics) {
			if !slices.ContainsFunc(Tactics(), func(t Tactic) bool { return t.ID == name }) {
				t.Errorf("%s has the unknown tactic %s", id, name)
			}
		}
	}
}

func TestNeedsFollowFromTheRule(t *testing.T) {
	for _, c := range []struct{ source, selection, want string }{
		{"category: command", "{Command|contains: x}", "command-lines script-blocks sysmon-processes"},
		{"category: command", "{Command|contains: x, CommandSource: service}", "extensions system"},
		{"category: process_creation", "{Program: x}", "processes command-lines sysmon-processes"},
		{"category: process_creation", "{Program: x, Command: y}", "command-lines sysmon-processes"},
		{"category: process_creation", "{OriginalProgram: x}", "sysmon-processes"},
		{"category: registry_write", "{Key: x}", "registry sysmon-registry"},
		{"category: image_load", "{ImageLoaded: x}", "sysmon-images"},
		{"category: activity", "[{EventID: 4720, TargetUserName: x}, {Share: y}]", "accounts shares"},
		{"category: activity", "{EventID: 1, Provider_Name|endswith: FilterManager}", "system"},
		{"service: security", "{EventID: 4769}", "credentials"},
		{"service: windefend", "{EventID: 1116}", "defender"},
	} {
		text := "{name: r, title: r, logsource: {product: windows, " + c.source + "}, " +
			"detection: {s: " + c.selection + ", condition: s}}"
		set, refused := sigma.Compile([]sigma.File{{Name: "r", Text: []byte(text)}}, rule.Options{})
		if len(refused) > 0 {
			t.Fatal(refused)
		}
		if got := listSteps(deriveRuleNeeds(set)["r"]); got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.source, c.selection, got, c.want)
		}
	}
}

func TestNeedsOfScenarios(t *testing.T) {
	for id, want := range map[string]struct {
		traffic bool
		steps   string
	}{
		"port-scan":              {true, ""},
		"web-scan":               {true, "web"},
		"first-remote-execution": {false, "logons + processes command-lines extensions tasks system sysmon-processes"},
	} {
		if need := NeedOf(id); need.Traffic != want.traffic || listSteps(need) != want.steps {
			t.Errorf("%s: traffic %t, steps %q", id, need.Traffic, listSteps(need))
		}
	}
}

func TestKindsOfEvents(t *testing.T) {
	for want, eventType := range map[string]sigma.EventType{
		"processes command-lines": sigma.WindowsType("security", 4688),
		"processes":               sigma.WindowsType("Security", 4688).WithoutCommandLine(),
		"system":                  sigma.WindowsType("System", 1),
		"sysmon-processes":        sigma.WindowsType(sysmonChannel, 1),
		"linux-auth linux-syslog": sigma.LogType(rule.Source{Product: Linux, Service: "sshd"}),
		"":                        sigma.WindowsType("Setup", 1),
	} {
		if got := listIDs(KindsOf(eventType)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRevokedTechniqueCountsForItsSuccessor(t *testing.T) {
	for id, want := range map[string]string{
		"T1562": "T1685", "T1562.004": "T1686", "T1070.001": "T1685", "T1070.004": "T1070", "T1656": "T1684", "T1690": "T1690",
	} {
		if got, ok := LookupTechnique(id); !ok || got.ID != want {
			t.Errorf("LookupTechnique(%s) = %s, %v; want %s", id, got.ID, ok, want)
		}
	}
}
