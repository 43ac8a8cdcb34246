package alertcodec_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/asset"
	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertcodec/alertrecord"
)

func TestRolesTravelOrAreDerived(t *testing.T) {
	assets, err := asset.Parse("assets", "59.0.0.7 name=portal\n10.0.0.9 name=gateway")
	if err != nil {
		t.Fatal(err)
	}
	f := func(name string, a *alert.Alert, want string) {
		t.Helper()
		_, r, err := alertrecord.Encode(a, "440106", "n1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		sent, err := alertcodec.DecodeAlert(r.Type, r.Payload())
		if err != nil {
			t.Fatal(err)
		}
		got := alertcodec.ToAPI(sent, "440106", nil)
		if told := fmt.Sprintf("%s(%s) %s(%s) %s", got.Attacker, got.AttackerAsset, got.Victim, got.VictimAsset,
			got.Outcome); told != want {
			t.Errorf("%s: %s, want %s", name, told, want)
		}
		e := decodeEvent(t, r.ID, r.Payload(), wire.ClassAlert)
		if victim := e.Find(event.AlertVictim); victim == nil || e.Address(victim).String() != got.Victim ||
			e.Text(event.AlertOutcome) != string(got.Outcome) {
			t.Errorf("%s: as an event %s", name, e.AppendJSON(nil))
		}
	}
	answer := func(server string, metadata map[string][]string) *alert.Alert {
		return &alert.Alert{
			Detector: alert.Signature,
			Msg:      "ET WEB_SERVER an error goes out",
			Class:    "Potentially Bad Traffic",
			Metadata: metadata,
			Src:      netip.MustParseAddrPort(server + ":80"),
			Dst:      netip.MustParseAddrPort("10.0.0.9:40000"),
		}
	}
	known := alertcodec.Known{Assets: assets}
	f("only the origin knows its public address", known.Label(answer("59.0.0.7", nil)),
		"10.0.0.9(gateway) 59.0.0.7(portal) likely_succeeded")
	f("an unregistered victim", known.Label(answer("10.0.0.1", nil)), "10.0.0.9(gateway) 10.0.0.1() likely_succeeded")
	f("a rule with many labels, and one of ours", known.Label(answer("59.0.0.7", map[string][]string{
		"a":              make([]string, 2*wire.AlertLabelsMax),
		"fengsui_victim": {"dest_ip"},
	})),
		"10.0.0.9(gateway) 59.0.0.7(portal) likely_succeeded")
	f("from an older node", answer("10.0.0.1", nil), "10.0.0.9() 10.0.0.1() likely_succeeded")
	f("which named the asset at one of the ends", answer("10.0.0.1", map[string][]string{"fengsui_asset": {"gateway"}}),
		"10.0.0.9() 10.0.0.1() likely_succeeded")
}
