// Package beijing writes times for people. They are Beijing time whatever the zone of the machine, as are the console, working hours, deadlines and reports.
//
// Concurrency: every function is safe for concurrent use.
package beijing

import (
	"time"

	"fengsui/internal/chinatime"
)

// Zone is also that of times which people type without one.
func Zone() *time.Location { return chinatime.Zone() }

// Format writes a time for a command's tables and text.
func Format(t time.Time, layout string) string { return t.In(Zone()).Format(layout) }

// Stamp writes a time with its offset, for a message that may be read anywhere.
func Stamp(t time.Time) string { return Format(t, time.RFC3339) }

// DiffersFromZoneOf tells that a clock in the zone of here shows another time, so that its reader must be told the zone.
func DiffersFromZoneOf(t time.Time) bool {
	_, offset := t.Zone()
	return offset != chinatime.OffsetSeconds
}
