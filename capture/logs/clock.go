package logs

import (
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

// RecordTimestamp records the timestamp at of a line that arrived at now. assumed is the time zone that was assumed for
// the timestamp, or nil if the timestamp named its own zone.
func (s *Sender) RecordTimestamp(at, now time.Time, assumed *time.Location) {
	c, skew := &s.clockOffset, at.Sub(now)
	// hours stays 0 unless the skew is within offsetTolerance of a whole number of hours, and is less than 23 hours.
	hours := 0
	if skew.Abs() > time.Hour-offsetTolerance && skew.Abs() < 23*time.Hour {
		if rounded := skew.Round(time.Hour); (skew - rounded).Abs() <= offsetTolerance {
			hours = int(rounded / time.Hour)
		}
	}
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

// ClockOffset returns the whole-hour offset of the sender's recent timestamps, or the zero value if there is none.
func (s *Sender) ClockOffset(now time.Time) (o ClockOffset) {
	c := &s.clockOffset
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
