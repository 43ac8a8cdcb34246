package command

import (
	"testing"
	"time"
)

func TestATimeMayBeAnAgeInDays(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{"12d": 12 * day, "0d": 0, "36h": 36 * time.Hour} {
		got, err := ParseTime(text)
		if age := time.Since(got).Truncate(time.Hour); err != nil || age != want {
			t.Errorf("%s: got an age of %v and %v, want %v", text, age, err, want)
		}
	}
	for _, text := range []string{"d", "-1d", "1.5d", "99999d", "-5m", "12"} {
		if _, err := ParseTime(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}
