package document

import (
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

func TestATimeThatNamesItsZoneIgnoresTheDefault(t *testing.T) {
	want := time.Date(2026, 1, 5, 2, 0, 0, 0, time.UTC)
	for _, text := range []string{
		"2026-01-05 10:00:00 CST", "Jan 5, 2026 10:00:00 CST",
		"Mon Jan  5 10:00:00 CST 2026", "Mon, 5 Jan 2026 10:00:00 CST",
		"2026-01-05 10:00:00 GMT+8", "2026-01-05 10:00:00 +08",
		"2026-01-05 10:00:00 +0800", "2026-01-05T10:00:00+08:00",
		"Jan 4, 2026 19:00:00 MST", "2026-01-05 02:00:00 UTC", "2026-01-05 02:00:00 GMT",
		"2026-01-05T02:00:00Z", "1767578400", "1767578400000",
	} {
		for _, zone := range []*time.Location{time.UTC, chinatime.Zone(), time.FixedZone("CST", -6*3600)} {
			if got, ok := ParseTimeIn(text, zone); !ok || !got.Equal(want) {
				t.Errorf("%s with the default %s: %v, %v", text, zone, got, ok)
			}
		}
	}
	if got, err := ParseDate("2026/1/5 10:00 CST", time.UTC); err != nil || !got.Equal(want) {
		t.Errorf("a cell in CST: %v, %v", got, err)
	}
}

func TestATimeWithoutAZoneTakesTheDefault(t *testing.T) {
	for _, text := range []string{
		"2026-01-05 10:00:00", "2026-01-05T10:00:00", "Mon Jan  5 10:00:00 2026", "2026-01-05 10:00:00 XYZ",
	} {
		inChina, _ := ParseTimeIn(text, chinatime.Zone())
		inUTC, _ := ParseTime(text)
		if inChina.Hour() != 2 || inUTC.Hour() != 10 {
			t.Errorf("%s: %v in China, %v in UTC", text, inChina, inUTC)
		}
	}
}

func FuzzParseTimeIn(f *testing.F) {
	f.Add("2026-01-05 10:00:00 GMT+8")
	f.Add("0001-01-01 00:00:00")
	f.Fuzz(func(t *testing.T, text string) {
		got, ok := ParseTimeIn(text, chinatime.Zone())
		if _, err := got.MarshalJSON(); ok && err != nil {
			t.Fatalf("%q gives a time that cannot be stored: %v", text, err)
		}
	})
}
