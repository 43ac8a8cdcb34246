package document

import (
	"strconv"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

var (
	layoutsWithOffset = []string{
		time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05 -0700",
	}
	layoutsWithName = []string{
		"2006-01-02 15:04:05 MST", "Jan 2, 2006 15:04:05 MST", "Mon, 2 Jan 2006 15:04:05 MST", time.UnixDate,
	}
	layoutsWithNoZone = []string{
		"2006-01-02T15:04:05", time.DateTime, time.DateOnly, "2006/1/2 15:04:05",
		"2006/1/2 15:04", "2006/1/2", "2006年1月2日", "20060102",
		time.ANSIC, "Mon, 2 Jan 2006 15:04:05",
	}
)

// zoneHours has the offsets of common zone abbreviations. Package time knows only those of the machine's own zone.
var zoneHours = map[string]int{
	"UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "BST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3,
	"HKT": 8, "SGT": 8, "JST": 9, "KST": 9, "AEST": 10, "AEDT": 11,
	"EDT": -4, "EST": -5, "CDT": -5, "MDT": -6, "MST": -7, "PDT": -7, "PST": -8,
}

// numericZoneName matches the names that state their hours, such as GMT+8 and +06.
var numericZoneName = lazyregexp.New(`^(?:GMT)?([+-]\d{1,2})$`)

// ParseTime is [ParseTimeIn] for formats whose times are in UTC unless they name a zone, such as STIX, MISP and NVD.
func ParseTime(s string) (time.Time, bool) { return ParseTimeIn(s, time.UTC) }

// ParseTimeIn reads Unix time and the formats in which day and month cannot be confused, and returns the time in UTC.
// The zone applies unless the text has an offset or a known abbreviation. CST is China Standard Time.
func ParseTimeIn(s string, zone *time.Location) (time.Time, bool) {
	t, ok := parseUnixTime(s)
	if !ok {
		t, ok = parseCalendarTime(s, zone)
	}
	t = t.UTC()
	if !ok || t.Year() < 1 || t.Year() > 9999 {
		return time.Time{}, false
	}
	return t, true
}

func parseUnixTime(s string) (time.Time, bool) {
	n, err := strconv.ParseInt(s, 10, 64)
	switch {
	case err != nil:
		return time.Time{}, false
	case len(s) == 9 || len(s) == 10:
		return time.Unix(n, 0), true
	case len(s) == 13:
		return time.UnixMilli(n), true
	}
	return time.Time{}, false
}

func parseCalendarTime(s string, zone *time.Location) (time.Time, bool) {
	if t, ok := parseLayouts(layoutsWithOffset, s, time.UTC); ok {
		return t, true
	}
	if t, ok := parseLayouts(layoutsWithNoZone, s, zone); ok {
		return t, true
	}
	t, ok := parseLayouts(layoutsWithName, s, time.UTC)
	if !ok {
		return time.Time{}, false
	}
	// For a zone name that it does not know, package time keeps the name but treats the time of day as UTC. Take that
	// time of day and place it in the named zone.
	name, _ := t.Zone()
	clock := t.UTC()
	zone = lookUpZone(name, zone)
	return time.Date(clock.Year(), clock.Month(), clock.Day(), clock.Hour(), clock.Minute(), clock.Second(),
		clock.Nanosecond(), zone), true
}

func parseLayouts(layouts []string, s string, zone *time.Location) (time.Time, bool) {
	for _, layout := range layouts {
		if t, err := time.ParseInLocation(layout, s, zone); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

func lookUpZone(name string, fallback *time.Location) *time.Location {
	if name == "CST" {
		return chinatime.Zone()
	}
	if hours, ok := zoneHours[name]; ok {
		return time.FixedZone(name, hours*3600)
	}
	if m := numericZoneName.FindStringSubmatch(name); m != nil {
		hours, _ := strconv.Atoi(m[1]) // the pattern has checked it
		return time.FixedZone(name, hours*3600)
	}
	return fallback
}
