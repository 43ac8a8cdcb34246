package forward

import (
	"os"
	"path/filepath"
	"testing"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertfeed/feedtest"
)

func TestAlertsResumeAtTheStoredPositionAndDeletedOnesAreMissed(t *testing.T) {
	l := feedtest.New(t)
	l.Raise(wire.ClassAlert, 10)
	file := filepath.Join(t.TempDir(), "share-soc.alerts")
	if err := os.WriteFile(file, []byte("1.4\n"), 0o600); err != nil { // inside a batch, as release 0.6.0 may leave it
		t.Fatal(err)
	}
	source := FromLedger(l.Feed.Follow("test", nil), file)
	checkNext := func(wantFirstRule string, wantAlerts int, wantMissed uint64) {
		t.Helper()
		var b event.Batch
		if err := source.Next(t.Context(), &b); err != nil {
			t.Fatal(err)
		}
		if err := source.Ack(uint64(b.Len()), 0); err != nil {
			t.Fatal(err)
		}
		var first event.Event
		if b.Len() > 0 {
			b.Event(0, &first)
		}
		if rule := first.Text(event.RuleID); rule != wantFirstRule || b.Len() != wantAlerts || source.Missed() != wantMissed {
			t.Errorf("got %d alerts from rule %q on, and %d missed; want %d from %q on, and %d",
				b.Len(), rule, source.Missed(), wantAlerts, wantFirstRule, wantMissed)
		}
	}
	checkNext("4", 7, 0)

	l.Raise(wire.ClassAlert, 5)
	l.Discard(wire.ClassAlert)
	checkNext("", 0, 5)
	l.Raise(wire.ClassAlert, 2)
	checkNext("16", 2, 5)
	if stored, err := os.ReadFile(file); err != nil || string(stored) != "1.18\n" {
		t.Errorf("the stored position is %q, %v; want 1.18", stored, err)
	}
}
