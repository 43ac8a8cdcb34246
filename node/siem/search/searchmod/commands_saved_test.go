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

func TestASearchOfAnEarlierReleaseKeepsItsMeaning(t *testing.T) {
	for body, want := range map[string]string{`{"expr":"rce"}`: "'rce'", `{"expr":"rce","syntax":1}`: "rce"} {
		if got, err := decodeSavedSearch([]byte(body)); err != nil || got.Expr != want {
			t.Errorf("%s: got %s and %v, want %s", body, got.Expr, err, want)
		}
	}
}
