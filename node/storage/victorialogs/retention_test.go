package victorialogs_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/victorialogs"
)

// runEmbeddedStore runs a store in cfg.Dir while do runs.
func runEmbeddedStore(t *testing.T, cfg victorialogs.Config, do func(*victorialogs.Store)) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cfg.Node, cfg.Command, cfg.MinFree = node, []string{self, engineWord}, 1<<20
	cfg.Logger = slog.New(slog.DiscardHandler)
	s, err := victorialogs.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	if err := s.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	do(s)
}

func openClock(dir string) *clockguard.Guard {
	return clockguard.Open(clockguard.Config{Dir: dir, Logger: slog.New(slog.DiscardHandler)})
}

// moveDayBack makes a stored day 20 days older.
func moveDayBack(t *testing.T, storage string, day time.Time) {
	t.Helper()
	path := func(day time.Time) string {
		return filepath.Join(storage, "data", "partitions", day.UTC().Format("20060102"))
	}
	if err := os.Rename(path(day), path(day.AddDate(0, 0, -20))); err != nil {
		t.Fatal(err)
	}
}

// TestOnlyTheExpiredDaysOfAClassGo moves the clock on by 20 days. Instead of the clock, the stored days are moved back.
func TestOnlyTheExpiredDaysOfAClassGo(t *testing.T) {
	dir := t.TempDir()
	classes := map[event.Class]string{event.ClassTraffic: "events", event.ClassLog: "logs", event.ClassAlert: "alerts"}
	run := func(do func(*victorialogs.Store)) {
		runEmbeddedStore(t, victorialogs.Config{Dir: dir, Clock: openClock(dir)}, do)
	}
	then := time.Now().Add(-170 * 24 * time.Hour)
	run(func(s *victorialogs.Store) {
		for class := range classes {
			var b event.Batch
			var e event.Event
			for i, at := range []time.Time{then, time.Now()} {
				e.Reset("test", at)
				e.Str(event.Message, []string{"old", "new"}[i])
				b.Add(&e)
			}
			if err := s.Insert(t.Context(), class, &b); err != nil {
				t.Fatal(err)
			}
		}
	})
	for _, name := range classes {
		moveDayBack(t, filepath.Join(dir, name), then)
	}
	run(func(s *victorialogs.Store) {
		awaitDays(t, filepath.Join(dir, "events"), 1)
		awaitDays(t, filepath.Join(dir, "logs"), 1)
		for class, name := range classes {
			for word, want := range map[string]uint64{"old": 0, "new": 1} {
				if class == event.ClassAlert {
					want = 1 // they are kept for a year
				}
				if n, err := s.Count(t.Context(), class, victorialogs.Query{Query: word}); err != nil || n != want {
					t.Errorf("%s: %d %s rows after 190 days, want %d (%v)", name, n, word, want, err)
				}
			}
		}
	})
}

func TestFullStoreDeletesOneDayBeforeTheClockIsConfirmed(t *testing.T) {
	dir := t.TempDir()
	logs := filepath.Join(dir, "logs")
	now := time.Now()
	oldDays := []time.Time{now.AddDate(0, 0, -172), now.AddDate(0, 0, -171), now.AddDate(0, 0, -170)}
	runEmbeddedStore(t, victorialogs.Config{Dir: dir}, func(s *victorialogs.Store) {
		var batch event.Batch
		for _, at := range append(oldDays, now) {
			var e event.Event
			e.Reset("test", at)
			e.Str(event.Message, "line")
			batch.Add(&e)
		}
		if err := s.Insert(t.Context(), event.ClassLog, &batch); err != nil {
			t.Fatal(err)
		}
	})
	for _, day := range oldDays {
		moveDayBack(t, logs, day)
	}
	// The machine seems to have been off for a month, in which the three days have expired.
	if err := clockguard.SetLastKnownTime(dir, now.AddDate(0, 0, -30)); err != nil {
		t.Fatal(err)
	}

	clock := openClock(dir)
	runEmbeddedStore(t, victorialogs.Config{Dir: dir, Clock: clock, Quota: 1}, func(s *victorialogs.Store) {
		awaitDays(t, logs, 3)
		left, err := s.Count(t.Context(), event.ClassLog, victorialogs.Query{Query: "line"})
		if err != nil || left != 3 {
			t.Errorf("%d lines are left before the confirmation, want 3 (%v)", left, err)
		}
		if err := clock.Confirm(time.Now()); err != nil {
			t.Fatal(err)
		}
		awaitDays(t, logs, 1)
	})
}

// awaitDays waits until a storage holds so many days.
func awaitDays(t *testing.T, storage string, want int) {
	t.Helper()
	deadline := time.After(time.Minute)
	for {
		days, err := os.ReadDir(filepath.Join(storage, "data", "partitions"))
		if err == nil && len(days) == want {
			return
		}
		select {
		case <-deadline:
			t.Fatalf("%s holds %d days, want %d (%v)", storage, len(days), want, err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}
