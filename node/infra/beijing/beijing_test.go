package beijing

import (
	"testing"
	"time"
)

func TestEveryZoneIsShownAlike(t *testing.T) {
	at := time.Date(2026, 12, 22, 20, 9, 0, 0, time.UTC)
	for hours := -12; hours <= 14; hours++ {
		there := at.In(time.FixedZone("", hours*3600))
		if got := Format(there, time.DateTime) +
			" " + Stamp(there); got != "2026-12-23 04:09:00 2026-12-23T04:09:00+08:00" {
			t.Errorf("UTC%+d: %s", hours, got)
		}
		if DiffersFromZoneOf(there) != (hours != 8) {
			t.Errorf("UTC%+d: mistakable is %v", hours, DiffersFromZoneOf(there))
		}
	}
}
