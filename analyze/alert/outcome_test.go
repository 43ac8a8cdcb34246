package alert

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

func TestASuccessIsNotFoldedIntoFailures(t *testing.T) {
	emitted := 0
	f := NewFold(time.Minute, func() [16]byte { return [16]byte{} }, func(*Alert) { emitted++ })
	for _, a := range []Alert{{Status: 403}, {Status: 404}, {Status: 200}, {Status: 200, Outcome: OutcomeSucceeded}} {
		f.Add(&a)
	}
	if emitted != 3 {
		t.Errorf("%d were emitted at once, want 3", emitted)
	}
}

func TestEVENamesTheTargetAsSuricataDoes(t *testing.T) {
	a := &Alert{
		Proto:   "TCP",
		Src:     netip.MustParseAddrPort("10.0.0.1:80"),
		Dst:     netip.MustParseAddrPort("192.0.2.1:4000"),
		Target:  SideSource,
		Outcome: OutcomeFailed,
	}
	line, err := a.AppendEVE(nil)
	if err != nil ||
		!strings.Contains(string(line),
			`"source":{"ip":"192.0.2.1","port":4000},"target":{"ip":"10.0.0.1","port":80}`) {
		t.Fatalf("%s, %v", line, err)
	}
	if back, err := ParseEVE(line); err != nil || back.Target != a.Target || back.Outcome != a.Outcome {
		t.Errorf("%+v, %v", back, err)
	}
}
