package sitehealth

import (
	"testing"
	"time"
)

func TestABacklogIsStalledOnlyIfTheSameRecordsWait(t *testing.T) {
	for name, tc := range map[string]struct {
		progressAt   func(minute uint64) StreamProgress
		wantProblems int
	}{
		"stopped":   {func(uint64) StreamProgress { return StreamProgress{Produced: 9, Pending: 1} }, 1},
		"trickling": {func(m uint64) StreamProgress { return StreamProgress{Produced: 900, Pending: 900 - m} }, 1},
		"busy":      {func(m uint64) StreamProgress { return StreamProgress{Produced: 9000 * (m + 1), Pending: 5000} }, 0},
		"delivered": {func(m uint64) StreamProgress { return StreamProgress{Produced: 10, Pending: 10 - m} }, 0},
	} {
		var watch BacklogWatch
		got := 0
		for minute := range uint64(11) {
			streams := map[string]StreamProgress{"alert": tc.progressAt(minute), "alarm": {Produced: 1000 * (minute + 1), Pending: 1}}
			got = len(watch.Check(time.Unix(int64(60*minute), 0), streams))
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
