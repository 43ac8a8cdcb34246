package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/logs/tail"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/feature/doctor/blindspot"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/devicealerts"
	"fengsui/node/site/policy"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

const skyeye = "奇安信天眼 (10.1.1.1)"

// reportAttack appends a critical alert of a device to a log, and waits until the node has read the nth of them.
func (n *testNode) reportAttack(log, title string, nth uint64) devicealerts.DeviceAlerts {
	t := n.w.t
	t.Helper()
	f, err := os.OpenFile(log, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const line = `%s|!10.1.1.1|!alarm|!{"vuln_type": %q, "hazard_level": 9, "attack_sip": "203.0.113.5", "alarm_sip": "10.2.0.8"}`
	if _, err := fmt.Fprintf(f, line+"\n", time.Now().Format(time.RFC3339), title); err != nil {
		t.Fatal(err)
	}
	var listing devicealerts.DeviceAlerts
	n.w.until("the report", func() error {
		listing, err = detectionmod.DeviceAlerts.Call(t.Context(), n.Client, api.NoInput{})
		if err != nil || len(listing.Devices) != 1 || listing.Devices[0].Reported != nth {
			return fmt.Errorf("%+v, %w", listing, err)
		}
		return nil
	})
	return listing
}

// deviceGroups waits until the devices' groups have these titles and these counts, as in "title×1".
func (n *testNode) deviceGroups(want ...string) (groups []triage.Group) {
	n.w.t.Helper()
	n.w.until("the groups", func() error {
		query := triage.Query{Filter: triage.Filter{Detectors: []string{alert.Device}, Limit: 10}, Sort: "title"}
		list, err := triagemod.AlertGroups.Call(n.w.t.Context(), n.Client, query)
		groups = list.Groups
		var got []string
		for _, g := range groups {
			got = append(got, fmt.Sprintf("%s×%d", g.Msg, g.Count))
		}
		if err != nil || !slices.Equal(got, want) {
			return fmt.Errorf("%q, %w", got, err)
		}
		return nil
	})
	return groups
}

func (n *testNode) setDeviceLevel(device, level string) {
	n.w.t.Helper()
	n.w.until("the level", func() error {
		change := devicealerts.DeviceLevelChange{Device: device, MinLevel: level}
		_, err := detectionmod.SetDeviceLevel.Call(n.w.t.Context(), n.Client, api.BodyOf(change))
		return err
	})
}

func TestANewSiteRaisesTheAlertsOfDevices(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	n, log := w.fresh("440106", "")
	n.start().reportAttack(log, "a scan", 1)
	n.reportAttack(log, "b webshell", 2)
	groups := n.deviceGroups("a scan×1", "b webshell×1")
	if g := groups[0]; g.ReportedBy != skyeye || g.Attacker != "203.0.113.5" || g.Level != 1 {
		t.Errorf("%+v", g)
	}
	attacks, err := triagemod.Attacks.Call(t.Context(), n.Client, triage.Filter{Limit: 10})
	if err != nil || len(attacks.Attacks) != 1 || attacks.Attacks[0].Groups != 2 {
		t.Errorf("%+v, %v", attacks, err)
	}

	decision := triage.Decision{
		Verb: triage.MarkFalsePositive, Groups: []triage.ID{groups[0].ID}, Text: "our scanner", Suppress: "pair",
	}
	if _, err := triagemod.OrderTriage.Call(t.Context(), n.Client, api.BodyOf(decision)); err != nil {
		t.Fatal(err)
	}
	n.applied(policy.KindSuppress, policy.TriagePrefix+"440106", 1, "applied", "440106/n1")
	n.reportAttack(log, "a scan", 3)
	n.setDeviceLevel(skyeye, devicealerts.LevelOff)
	n.reportAttack(log, "c while off", 4)
	n.setDeviceLevel(skyeye, devicealerts.LevelDefault)

	n.stop()
	n.start().reportAttack(log, "d after a restart", 1)
	n.deviceGroups("a scan×1", "b webshell×1", "d after a restart×1")
}

func TestASiteOfAnEarlyReleaseGetsTheDefaultsUnlessItChoseOff(t *testing.T) {
	t.Parallel()
	for _, hasChosenOff := range []bool{false, true} {
		w := newWorld(t)
		n := w.add("440106", "n1", "")
		want := api.BuiltinOn
		if hasChosenOff {
			want = api.BuiltinOff
			n.start().switchBuiltin(api.BuiltinSwitch{Select: []string{"all"}})
			n.setDeviceLevel("", "off")
			n.stop()
		}
		member := filepath.Join(n.cfg.Data, "member.json")
		early := strings.Replace(string(sure(os.ReadFile(member))), "chose_builtin", "unknown", 1)
		sure(0, os.WriteFile(member, []byte(early), 0o600))
		n.start()
		w.until("the defaults", func() error {
			devices := sure(detectionmod.DeviceAlerts.Call(t.Context(), n.Client, api.NoInput{}))
			if builtin := n.detection().Builtin; builtin != want || devices.State != want {
				return fmt.Errorf("built-in detection is %s and device alerts are %s, want %s", builtin, devices.State, want)
			}
			return nil
		})
		n.stop()
	}
}

func TestASiteWithoutBuiltinDetectionIsOfferedTheAlertsOfDevices(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	n, log := w.plan("440106", "n1"), filepath.Join(w.dir, "device.log")
	input := tail.New()
	input.Paths = []string{log}
	n.cfg.Inputs = []config.Input{{Name: "devices", Type: "file", Run: input}}
	if err := node.Init(t.Context(), n.cfg, node.InitOptions{NoBuiltin: true, Logger: w.log}); err != nil {
		t.Fatal(err)
	}
	isOffered := func() bool {
		status, err := n.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return slices.ContainsFunc(status.BlindSpots, func(s api.BlindSpot) bool {
			return s.ID == blindspot.DeviceAlertsOffered
		})
	}
	if listing := n.start().reportAttack(log, "before", 1); listing.State != api.BuiltinOffered || !isOffered() {
		t.Errorf("nothing is offered: %+v", listing)
	}
	mistyped := devicealerts.DeviceLevelChange{Device: "天眼", MinLevel: "high"}
	if _, err := detectionmod.SetDeviceLevel.Call(t.Context(), n.Client, api.BodyOf(mistyped)); err == nil {
		t.Error("an unknown device was accepted")
	}
	n.setDeviceLevel("", "high")
	n.reportAttack(log, "after", 2)
	n.deviceGroups("after×1")
	if isOffered() {
		t.Error("it is still offered")
	}
}
