package victorialogs

import (
	"log/slog"
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestRetentionIsExtendedWithoutARestart(t *testing.T) {
	var extended RetentionPeriods
	s, err := New(Config{
		Node: "440106/n1", Dir: t.TempDir(), Command: []string{"engine"}, Logger: slog.New(slog.DiscardHandler),
		ExtendedRetention: func() RetentionPeriods { return extended },
	})
	if err != nil {
		t.Fatal(err)
	}
	for period, want := range map[time.Duration]time.Duration{2 * RetentionMin: 2 * RetentionMin, time.Hour: RetentionMin} {
		extended[event.ClassLog] = period
		expiry := s.procs[event.ClassLog].class.currentRetention()
		if got := s.Retention(event.ClassLog); got != want || expiry != want {
			t.Errorf("extended to %v: logs are accepted for %v and expire after %v, want %v", period, got, expiry, want)
		}
	}
}
