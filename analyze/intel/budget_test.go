package intel

import (
	"testing"
	"time"
)

func TestCostlyPatternsSitOutAndCheapOnesDoNot(t *testing.T) {
	// Of 100 patterns the first is cheap; the rest of an event's work takes 1 ms.
	f := func(cost time.Duration, wantSkipped bool) {
		t.Helper()
		var r workerBudget
		var shares [100]patternBudget
		var skipped [100]bool
		events := 0
		for now := time.Duration(0); now < time.Minute; now, events = now+time.Millisecond, events+1 {
			for i, took := 0, time.Microsecond; i < len(shares); i, took = i+1, cost {
				if shares[i].isExhausted(now) {
					skipped[i] = true
					continue
				}
				r.charge(&shares[i], len(shares), now, now+took)
				now += took
			}
		}
		if events < 25_000 || skipped[0] || skipped[50] != wantSkipped {
			t.Errorf("at %s a pattern: %d events a minute; skipped: the cheap one %t, another %t", cost, events,
				skipped[0], skipped[50])
		}
	}
	f(5*time.Microsecond, false)
	f(time.Millisecond, true)
	f(100*time.Millisecond, true)
}
