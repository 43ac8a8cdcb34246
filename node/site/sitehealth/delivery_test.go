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

func TestAFloodIsReportedForAnHour(t *testing.T) {
	var watch FloodWatch
	total := uint64(1_000_000)
	for minute := range int64(300) {
		total += 100
		if minute == 200 {
			total += 45_000
		}
		got := len(watch.Check(time.Unix(60*minute, 0), total)) > 0
		if want := minute >= 200 && minute < 260; got != want {
			t.Fatalf("minute %d: got a flood = %t, want %t", minute, got, want)
		}
	}
}
