// Package beijing formats times for display. Times are shown in Beijing time regardless of the machine's time zone,
// because the web console, working hours, deadlines and reports all use Beijing time.
//
// All functions are safe for concurrent use.
package beijing

import (
	"time"

	"fengsui/internal/chinatime"
)

// Format formats t in Beijing time, for a command's tables and text.
func Format(t time.Time, layout string) string { return t.In(chinatime.Zone()).Format(layout) }

// FormatMinute formats t to the minute, and returns ifZero for the zero time.
func FormatMinute(t time.Time, ifZero string) string {
	if t.IsZero() {
		return ifZero
	}
	return Format(t, "2006-01-02 15:04")
}

// Stamp formats t in Beijing time with its UTC offset, for a message that may be read anywhere.
func Stamp(t time.Time) string { return Format(t, time.RFC3339) }

// DiffersFromZoneOf reports whether Beijing time differs from the time zone of t, in which case output should name its
// zone.
func DiffersFromZoneOf(t time.Time) bool {
	_, offset := t.Zone()
	return offset != chinatime.OffsetSeconds
}
