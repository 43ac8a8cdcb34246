package logs

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"
)

// ClockOffset describes a sender whose timestamps are off by whole hours. This happens, for example, if the sender's
// time zone is not the one that is assumed for it.
type ClockOffset struct {
	Hours int    // hours ahead of this node's clock; 0 means no offset
	Zone  string // the time_zone setting that would correct it, such as "+00:00"; "" if timestamps have a zone
}

// An offset is reported once the sender's recent lines with that offset outnumber its other lines by minOffsetScore.
// Lines that merely arrive late, from a backlog, are a whole number of hours old only briefly. maxOffsetScore caps the
// score, so that the report ends soon after the clock is corrected.
const (
	offsetTolerance = 3 * time.Minute
	minOffsetScore  = 5
	maxOffsetScore  = 20
	offsetTTL       = time.Hour // how long an offset is still reported after the last line that had it
)

// offsetTracker detects a constant whole-hour error in a sender's timestamps. Lines with that error raise score, and
// all others lower it.
type offsetTracker struct {
	score atomic.Int32 // atomic, so that lines without an offset take no lock

	mu                 sync.Mutex
	hours              int
	assumedZoneSeconds int // UTC offset of the zone that was assumed, in seconds east
	hasOwnZone         bool
	lastSeen           time.Time
}

// RecordTimestamp records the timestamp at of a line that arrived at now, and returns the line's true time. assumed is
// the time zone that was assumed for the timestamp, or nil if the timestamp named its own zone.
func (s *Sender) RecordTimestamp(at, now time.Time, assumed *time.Location) time.Time {
	assumed = cmp.Or(assumed, s.fieldZone.Load())
	skew := at.Sub(now)
	// hours stays 0 unless the skew is within offsetTolerance of a whole number of hours, and is less than 23 hours.
	hours := 0
	if rounded := skew.Round(time.Hour); (skew-rounded).Abs() <= offsetTolerance && skew.Abs() < 23*time.Hour {
		hours = int(rounded / time.Hour)
	} else if skew < 0 {
		s.lastLate.Store(now.UnixNano())
	}
	if hours != 0 && s.clock.Load() == nil {
		s.clock.CompareAndSwap(nil, &wrongClock{})
	}
	clock := s.clock.Load()
	if clock == nil {
		return at
	}
	if hours != 0 && clock.correction.shouldCorrect(hours, at, now, time.Unix(0, s.lastLate.Load()), assumed) {
		at = at.Add(-time.Duration(hours) * time.Hour)
		hours = 0
	}
	clock.offset.record(hours, at, now, assumed)
	return at
}

// AssumeZone says that an input has read the times of its events in a zone that they do not name.
func (s *Sender) AssumeZone(zone *time.Location) { s.fieldZone.Store(zone) }

// wrongClock tracks and corrects a clock that is off by whole hours. A sender gets one with its first such line.
type wrongClock struct {
	offset     offsetTracker
	correction corrector
}

// corrector decides whether lines that are off by whole hours are the present ones of a wrong clock.
type corrector struct {
	mu          sync.Mutex
	hours       int
	first, last time.Time // the arrivals of the present run of lines with that offset
}

// A backlog passes through each whole hour too. It has lines of other ages around those, and does not stay there.
const (
	minSteadyTime = 2*offsetTolerance + time.Minute
	maxRunPause   = 2 * 24 * time.Hour
)

func (c *corrector) shouldCorrect(hours int, at, now, lastLate time.Time, assumed *time.Location) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if hours != c.hours || now.Sub(c.last) > maxRunPause || !lastLate.Before(c.first) {
		c.hours, c.first = hours, now
	}
	c.last = now
	if now.Sub(lastLate) < minSteadyTime {
		return false
	}
	// So many devices write UTC without a zone that their first line is enough.
	if assumed != nil {
		if _, east := at.In(assumed).Zone(); east == -hours*3600 {
			return true
		}
	}
	return now.Sub(c.first) >= minSteadyTime
}

func (c *offsetTracker) record(hours int, at, now time.Time, assumed *time.Location) {
	if hours == 0 && c.score.Load() == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	score := c.score.Load()
	// A line without an offset, or with another offset than the tracked one, lowers the score.
	if hours == 0 || score > 0 && hours != c.hours {
		c.score.Store(max(score-1, 0))
		return
	}
	c.score.Store(min(score+1, maxOffsetScore))
	c.hours = hours
	c.hasOwnZone = assumed == nil
	c.lastSeen = now
	if assumed != nil {
		_, c.assumedZoneSeconds = at.In(assumed).Zone()
	}
}

// ClockOffset returns the whole-hour offset of the recent timestamps that were not corrected, or the zero value.
func (s *Sender) ClockOffset(now time.Time) (o ClockOffset) {
	if s.clock.Load() == nil {
		return o
	}
	c := &s.clock.Load().offset
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.score.Load() < minOffsetScore || now.Sub(c.lastSeen) > offsetTTL {
		return o
	}
	o.Hours = c.hours
	// Suggest the zone that would remove the offset, if it is within the range of real zones, UTC-12 to UTC+14.
	if east := c.assumedZoneSeconds + c.hours*3600; !c.hasOwnZone && east >= -12*3600 && east <= 14*3600 {
		o.Zone = now.In(time.FixedZone("", east)).Format("-07:00")
	}
	return o
}
