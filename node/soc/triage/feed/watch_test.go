package feed

import (
	"testing"

	"fengsui/analyze/correlate"
	"fengsui/node/api"
)

func TestAnAlertOfEachAnalysisReachesItsPanel(t *testing.T) {
	for want, a := range map[string]api.Alert{
		"event":    {Detector: "signature", Category: "A Network Trojan was detected"},
		"weakness": {Detector: "web", Metadata: map[string][]string{correlate.LabelTechnique: {"T1190"}}},
		"entity":   {Detector: "asset"},
		"intel":    {Detector: "intel", Category: "Threat Intelligence Match"},
		"endpoint": {Detector: "sigma", Category: "windows process_creation"},
	} {
		if got := PartialGroup(&a).Watch; got != want {
			t.Errorf("an alert of the detector %s is in the panel %q, want %q", a.Detector, got, want)
		}
	}
}
