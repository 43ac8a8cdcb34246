// Package timeutil compares and converts times of which the zero time means "none". It imports nothing of the project,
// so that every package may use it.
package timeutil

import "time"

// Compare orders times, with the zero time last.
func Compare(a, b time.Time) int {
	if a.IsZero() || b.IsZero() {
		return b.Compare(a)
	}
	return a.Compare(b)
}

// Earlier returns the earlier of two times. It returns the zero time only if both are zero.
func Earlier(a, b time.Time) time.Time {
	if Compare(b, a) < 0 {
		return b
	}
	return a
}

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// FromNanos converts Unix nanoseconds to a time in UTC, and 0 to the zero time.
func FromNanos(ns int64) time.Time {
	if ns == 0 {
		return time.Time{}
	}
	return time.Unix(0, ns).UTC()
}

// ToNanos is the inverse of [FromNanos].
func ToNanos(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixNano()
}

// ParseZone parses the value of time_zone.
func ParseZone(s string) (*time.Location, error) {
	if at, err := time.Parse("-07:00", s); err == nil {
		_, offset := at.Zone()
		return time.FixedZone(s, offset), nil
	}
	return time.LoadLocation(s)
}

// Subtract returns a-b for times without a monotonic reading, such as those of packets. For close times it is faster than
// [time.Time.Sub], because it needs no check for overflow.
func Subtract(a, b time.Time) time.Duration {
	seconds := a.Unix() - b.Unix()
	if seconds < -1 || seconds > 1 {
		return a.Sub(b)
	}
	return time.Duration(seconds)*time.Second + time.Duration(a.Nanosecond()-b.Nanosecond())
}
