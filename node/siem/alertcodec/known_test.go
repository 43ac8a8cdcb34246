package alertcodec_test

import (
	"bytes"
	"net/netip"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/asset"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertcodec/alertrecord"
)

func TestAlertNamesItsOwnEnd(t *testing.T) {
	assets, err := asset.Parse("assets", "10.0.0.7 name=portal unit=archive")
	if err != nil {
		t.Fatal(err)
	}
	inside, outside := netip.MustParseAddrPort("10.0.0.7:80"), netip.MustParseAddrPort("198.51.100.1:4000")
	for _, ends := range [][2]netip.AddrPort{{inside, outside}, {outside, inside}} {
		a := &alert.Alert{
			ID:       [16]byte{1},
			Time:     time.Now(),
			Detector: "signature",
			Msg:      "m",
			Severity: 1,
			Count:    1,
			Src:      ends[0],
			Dst:      ends[1],
			Metadata: map[string][]string{"signature_severity": {"Minor"}},
		}
		_, r, err := alertrecord.Encode(alertcodec.Known{Assets: assets}.Label(a), "440106", "n1", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		sent, err := alertcodec.DecodeAlert(r.Type, r.Payload())
		if err != nil {
			t.Fatal(err)
		}
		if got := alertcodec.ToAPI(sent, "440106", r.ID[:]); got.Asset != "portal" || got.Unit != "archive" || got.Level != 3 {
			t.Errorf("%v: %+v", ends, got)
		}
		if bytes.Contains(r.Parts[0].Data, []byte("portal")) {
			t.Error("an export that withholds whom it happened to would name the asset")
		}
		if len(a.Metadata) != 1 {
			t.Errorf("the rule's metadata was changed: %v", a.Metadata)
		}
	}
}

func TestAPublicVictimIsTheSitesOwnUntilItDeclaresItsNetworks(t *testing.T) {
	for _, c := range []struct {
		attacker             string
		hasDefaultHome, want bool
	}{{"45.77.31.45:40000", true, true}, {"45.77.31.45:40000", false, false}, {"10.0.0.7:40000", true, false}} {
		known := alertcodec.Known{HasDefaultHome: func() bool { return c.hasDefaultHome }}
		labelled := known.Label(&alert.Alert{
			Detector: alert.Signature, FlowID: 7, Target: alert.SideDestination,
			Src: netip.MustParseAddrPort(c.attacker), Dst: netip.MustParseAddrPort("59.255.8.12:80"),
		})
		if got := slices.Contains(labelled.Metadata["fengsui_inside"], alert.SideDestination.String()); got != c.want {
			t.Errorf("%+v: the victim is inside: %t", c, got)
		}
	}
}
