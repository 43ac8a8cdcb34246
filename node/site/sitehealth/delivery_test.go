package sitehealth

import (
	"testing"
	"time"
)

func newProgress(end, pending uint64) JournalProgress {
	return JournalProgress{Delivered: end - pending, End: end, Pending: pending}
}

func TestABacklogIsStalledOnlyIfTheSameRecordsWait(t *testing.T) {
	for name, tc := range map[string]struct {
		progressAt   func(minute uint64) JournalProgress
		wantProblems int
	}{
		"stopped":   {func(uint64) JournalProgress { return newProgress(9, 1) }, 1},
		"trickling": {func(m uint64) JournalProgress { return newProgress(900, 900-m) }, 1},
		"busy":      {func(m uint64) JournalProgress { return newProgress(9000*(m+1), 5000) }, 0},
		"forked":    {func(m uint64) JournalProgress { return JournalProgress{Delivered: 900 + m, End: 901 + m, Pending: 700} }, 0},
		"delivered": {func(m uint64) JournalProgress { return newProgress(10, 10-m) }, 0},
	} {
		var watch BacklogWatch
		got := 0
		for minute := range uint64(11) {
			journals := map[string]JournalProgress{"alert": tc.progressAt(minute), "alarm": newProgress(1000*(minute+1), 1)}
			got = len(watch.Check(time.Unix(int64(60*minute), 0), journals))
		}
		if got != tc.wantProblems {
			t.Errorf("%s: got %d problems, want %d", name, got, tc.wantProblems)
		}
	}
}

func TestOnlyManyAlertsAreAFlood(t *testing.T) {
	for alerts, want := range map[uint64]int{0: 0, 9999: 0, 10_000: 1, 300_197: 1} {
		if got := CheckFlood(alerts); len(got) != want {
			t.Errorf("CheckFlood(%d) = %v, want %d problems", alerts, got, want)
		}
	}
}
