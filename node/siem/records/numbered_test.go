package records

import (
	"testing"

	"fengsui/capture/event"
)

func TestANewStoreGetsNoAlertThatItWouldDateToday(t *testing.T) {
	s := newSite(t)
	s.add(t, "440106", 1, 2)
	oldest := s.clock.AddDate(1, 0, 0)
	s.clock = oldest.AddDate(0, 1, 0)
	s.add(t, "440106", 3) // detected with the others, and delivered late

	var b event.Batch
	_, isEnd, err := reader(t, s).Numbered(t.Context(), Position{1, 1}, oldest, &b, 10)
	if err != nil || !isEnd || b.Len() != 1 {
		t.Fatalf("got %d alerts, end %v and error %v, want only the late alert", b.Len(), isEnd, err)
	}
	var e event.Event
	b.Event(0, &e)
	if e.Ingest <= oldest.UnixNano() {
		t.Errorf("the late alert arrived at %d, want a time after %d", e.Ingest, oldest.UnixNano())
	}
}
