package victorialogs

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestExpiryMarkOnlyMovesForward(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "data"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, day := range []int{3, 9, 5} {
		if err := recordExpiry(dir, time.Date(2026, 6, day, 0, 0, 0, 0, time.UTC)); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := readExpiry(dir); got != "20260609" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

func TestEventFromTheFutureGetsTheSameTimeInALateCopy(t *testing.T) {
	arrival := time.Date(2026, 6, 1, 8, 0, 0, 0, time.UTC)
	var e event.Event
	e.Reset("syslog", arrival.Add(3*time.Hour))
	e.Ingest = arrival.UnixNano()
	for _, delay := range []time.Duration{0, 5 * time.Hour} {
		var r rowEncoder
		r.setClock(arrival.Add(delay), 184*24*time.Hour)
		if at, claimed := r.timeOf(&e); at != e.Ingest || !claimed {
			t.Errorf("written after %v: stored at %v", delay, time.Unix(0, at).UTC())
		}
	}
}
