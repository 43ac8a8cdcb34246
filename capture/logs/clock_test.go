package logs

import (
	"testing"
	"time"
)

var (
	beijing = time.FixedZone("", 8*3600)
	noon    = time.Date(2026, 3, 2, 12, 0, 0, 0, beijing)
)

func TestUTCWithoutAZoneIsCorrectedFromTheFirstLine(t *testing.T) {
	var s Sender
	for i := range 12 {
		now := noon.Add(time.Duration(i) * time.Second)
		if got := s.RecordTimestamp(now.Add(-8*time.Hour), now, beijing); !got.Equal(now) {
			t.Fatalf("line %d has the time %v, want %v", i, got, now)
		}
	}
	if got := s.ClockOffset(noon); got.Hours != 0 {
		t.Errorf("ClockOffset() = %+v, want none for corrected lines", got)
	}
}

func TestAnotherOffsetIsCorrectedOnceItIsSteady(t *testing.T) {
	for _, offset := range []time.Duration{8 * time.Hour, -time.Hour, -8 * time.Hour} {
		var s Sender
		for minute := range 20 {
			now := noon.Add(time.Duration(minute) * time.Minute)
			want := now.Add(offset)
			if now.Sub(noon) >= minSteadyTime {
				want = now
			}
			if got := s.RecordTimestamp(now.Add(offset), now, nil); !got.Equal(want) {
				t.Errorf("offset %v, minute %d: got %v, want %v", offset, minute, got, want)
			}
		}
	}
}

func TestABacklogKeepsItsTimes(t *testing.T) {
	for _, readingTime := range []time.Duration{0, time.Millisecond, 100 * time.Millisecond} {
		var s Sender
		now := noon
		for at := noon.Add(-23*time.Hour - 20*time.Minute); at.Before(noon); at = at.Add(10 * time.Second) {
			now = now.Add(readingTime)
			if got := s.RecordTimestamp(at, now, beijing); !got.Equal(at) {
				t.Fatalf("with %v for a line, %v became %v", readingTime, at, got)
			}
		}
	}
}
