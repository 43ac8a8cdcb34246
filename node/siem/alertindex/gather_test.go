package alertindex

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/siem/alertfeed/feedtest"
)

func TestAlertsAreGatheredUnlessSomebodyAsks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, s := feedtest.New(t), newStore()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		m := New(l.Feed.Follow("test", nil), s, "440106/n1", slog.New(slog.DiscardHandler))
		go m.Run(ctx)
		expect := func(when string, rows int) {
			t.Helper()
			synctest.Wait()
			s.mu.Lock()
			defer s.mu.Unlock()
			if len(s.rows) != rows {
				t.Fatalf("%s: %d rows, want %d", when, len(s.rows), rows)
			}
		}
		expect("at first", 0)
		grow(l, 1)
		expect("right after a commit", 0)
		<-time.After(batchDelay)
		expect("a moment later", 3)
		grow(l, 1)
		if asked := time.Now(); !m.IsUpToDate(ctx) || time.Since(asked) > 0 {
			t.Fatal("a search had to wait")
		}
		expect("after a search", 6)
	})
}
