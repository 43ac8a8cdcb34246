package eval

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestTheLatestCorrectionWinsInAnyStoredOrder(t *testing.T) {
	start := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	correct := func(after time.Duration, number uint64, level string) Event {
		attrs := map[string]string{"event": "graded", "level": level}
		return Event{Kind: corrected, At: start.Add(after), Number: number, Attrs: attrs}
	}
	events := []Event{
		{ID: "graded", At: start, Number: 1, Attrs: map[string]string{"level": "4"}},
		correct(time.Minute, 2, "3"),
		correct(time.Hour, 3, "1"),
		correct(time.Hour, 4, "2"),
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
		result := applyCorrections(events)
		graded := result[slices.IndexFunc(result, func(e Event) bool { return e.ID == "graded" })]
		if got := graded.Attrs["level"]; got != "2" {
			t.Fatalf("stored as %v: got the level %s, want 2", events, got)
		}
	}
}
