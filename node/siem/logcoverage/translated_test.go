package logcoverage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func directoryChange(host, operation string) *event.Event {
	e := windowsEvent(host, "Security", 5136)
	e.Str(e.Name("winlog.event_data.OperationType"), operation)
	return e
}

func isBlind(detail LogHostDetail, id string) bool {
	return slices.ContainsFunc(detail.Blind, func(d DetectionCoverage) bool { return d.ID == id })
}

func TestATranslatedValueMakesItsRulesBlindUntilCodesArrive(t *testing.T) {
	const needsCode, needsNone = "windows-shadow-credentials", "windows-dcsync"
	store := lwwstoretest.New(t, site)
	n := startNode(t, "n1", store)
	n.receive(directoryChange("dc1", "%%14675"), directoryChange("dc1", "Ajout"), directoryChange("dc2", "%%14674"))
	translated := n.wantStates("dc1", map[string]string{"directory": Arriving})
	coded := n.wantStates("dc2", nil)
	if !isBlind(translated, needsCode) || isBlind(translated, needsNone) || isBlind(coded, needsCode) {
		t.Errorf("got the blind detections %v, want %s on dc1 alone, and not %s", translated.Blind, needsCode, needsNone)
	}
	log := translated.Logs[slices.IndexFunc(translated.Logs, func(l HostLog) bool { return l.ID == "directory" })]
	if !log.Translated || log.Adds == 0 || !strings.Contains(log.Fix.ZH, "include_xml") {
		t.Errorf("got %+v, want a translated log with advice", log)
	}
	// An event without the value changes nothing. Codes end the blindness, at whichever node they arrive.
	n.receive(windowsEvent("dc1", "Security", 4662))
	if !isBlind(n.wantStates("dc1", nil), needsCode) {
		t.Errorf("%s works after another event, want it blind", needsCode)
	}
	for _, receiver := range []*testNode{n, startNode(t, "n2", store)} {
		n.ahead += time.Minute
		n.receive(directoryChange("dc1", "Ajout"))
		receiver.ahead = n.ahead + time.Second
		receiver.receive(directoryChange("dc1", "%%14674"))
		if got := n.wantStates("dc1", nil).Host.Blind; got != coded.Host.Blind {
			t.Errorf("got %d blind detections, want %d", got, coded.Host.Blind)
		}
	}
}
