package logs

import (
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

func TestOffsetsBehindGMTAndUTC(t *testing.T) {
	now := time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)
	for zone, want := range map[string]string{
		"GMT+08:00": "04:00",
		"GMT+0800":  "04:00",
		"UTC+8":     "04:00",
		"GMT+6":     "06:00",
		"UTC+05:30": "06:30",
		"GMT-03:00": "15:00",
		"UTC":       "12:00",
	} {
		text := "Nov 12 2026 12:00:00 " + zone
		at, zoned, n := ReadTime([]byte(text+" rest"), now, chinatime.Zone())
		if got := at.UTC().Format("15:04"); got != want || !zoned || n != len(text) {
			t.Errorf("%s: %s, zoned %t, %d bytes; want %s", text, got, zoned, n, want)
		}
	}
	if _, zoned, _ := ReadTime([]byte("Nov 12 2026 12:00:00 UTC-gateway up"), now, chinatime.Zone()); zoned {
		t.Error("a host name was taken for a zone")
	}
}
