package privacy

import (
	"testing"

	"fengsui/capture/event"
)

func TestAHiddenAddressIsHiddenAsAttackerAndVictim(t *testing.T) {
	rule := Rule{Field: event.SourceIP, How: Hide}
	rule.Where[Sharing] = true
	if w := (Rules{rule}).Transforms(Sharing, nil); !w.Drops(event.AlertAttacker) || !w.Drops(event.AlertVictim) ||
		w.Drops(event.DestinationIP) {
		t.Error("what source.ip says would leave under another name")
	}
}
