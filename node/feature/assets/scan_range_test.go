package assets

import (
	"testing"
	"time"

	"fengsui/analyze/document/uservalue"
)

func TestAScanOfARangeSkipsNoHost(t *testing.T) {
	for text, want := range map[string]int{"10.0.0.1-99": 99, "10.0.0.16-31": 16, "10.0.0.0-255": 254} {
		targets, err := uservalue.ScanTargets.NormalizeList([]string{text}, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := (&Scan{Targets: targets}).addresses(); err != nil || len(got) != want {
			t.Errorf("%s: got %d addresses and %v, want %d", text, len(got), err, want)
		}
	}
}
