package searchmod

import (
	"testing"
	"time"
)

func TestFormatSpanKeepsSignificantZeros(t *testing.T) {
	for span, want := range map[time.Duration]string{
		0:                "",
		30 * time.Second: "30s",
		90 * time.Second: "1m30s",
		30 * time.Minute: "30m",
		90 * time.Minute: "1h30m",
		10 * time.Hour:   "10h",
	} {
		if got := formatSpan(span); got != want {
			t.Errorf("formatSpan(%v) = %q, want %q", span, got, want)
		}
	}
}
