package recent

import (
	"testing"
	"time"

	"fengsui/capture/source"
)

// feed shows a tap one frame a second, all in the same buffer.
func feed(s *Sample, frames, size int) {
	tap, f := s.NewTap(), source.Frame{Time: time.Unix(1e9, 0), Data: make([]byte, size)}
	for i := range frames {
		f.Time, f.Data[0] = f.Time.Add(time.Second), byte(i)
		tap.Frame(&f)
	}
	tap.Flush()
}

func TestQuietLinksAreKeptWhole(t *testing.T) {
	var s Sample
	feed(&s, 61, 100)
	feed(&s, 9, 100)
	if got := s.Traffic(); len(got.Runs) != 2 || got.Kept != 70 || got.Seen != 70 || got.Span != time.Minute ||
		got.Runs[0][7].Data[0] != 7 {
		t.Errorf("%d runs, %d of %d frames, %s", len(got.Runs), got.Kept, got.Seen, got.Span)
	}
}

func TestABusyLinkIsSampledWithinBounds(t *testing.T) {
	var s Sample
	feed(&s, 3*3600, 60_000)
	if got := s.Traffic(); got.Kept*60_000 > maxSampleBytes || got.Span < time.Hour ||
		got.Seen != uint64(got.Span.Seconds())+1 {
		t.Errorf("%d of %d frames, %s", got.Kept, got.Seen, got.Span)
	}
}

func TestASampleKeepsALowerLimit(t *testing.T) {
	sample := Sample{MaxBytes: 10_000}
	tap := sample.NewTap()
	for minute := range int64(100) {
		tap.Frame(&source.Frame{Time: time.Unix(1e9+60*minute, 0), Data: make([]byte, 1000)})
	}
	if got := sample.Bytes(); got < 8000 || got > 10_000 {
		t.Errorf("got %d bytes, want 8,000 to 10,000", got)
	}
}
