package grouping

import (
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/node/api/alertview"
)

// Automatic response relies on this stage to leave mail servers alone.
func TestIndicatorInMailIsAttemptAtAccess(t *testing.T) {
	a := &alertview.Alert{Detector: alert.Intel, SrcIP: "10.0.0.7", SrcPort: 40000, DestIP: "10.0.0.25", DestPort: 143}
	a.Victim = a.SrcIP
	a.Metadata = map[string][]string{alert.LabelMail: {"link"}}
	if got := FromAlert(a).Stage; got != correlate.Access {
		t.Errorf("stage %q", got)
	}
}
