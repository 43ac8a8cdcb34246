package logs

import (
	"sync"
	"sync/atomic"
	"time"
)

// ClockOffset says that a sender's times are off by whole hours, as when its zone is not the one assumed.
type ClockOffset struct {
	Hours int    // ahead of this node's clock; 0 means no offset
	Zone  string // the time_zone that would correct it, such as "+00:00"; "" when its times name their zone
}

// A sender is flagged when its recent lines with the same whole-hour offset outnumber the others by minOffsetScore. A
// backlog shows such an offset only briefly.
const (
	offsetTolerance = 3 * time.Minute
	minOffsetScore  = 5
	maxOffsetScore  = 20
	offsetTTL       = time.Hour // counted from the last line with the offset
)

// offsetTracker detects a constant whole-hour error in a sender's timestamps. Lines with that error raise score, and
// all others lower it.
type offsetTracker struct {
	score atomic.Int32 // atomic, so that lines without an offset take no lock

	mu                 sync.Mutex
	hours              int
	assumedZoneSeconds int // seconds east of the zone that was assumed
	hasOwnZone         bool
	lastSeen           time.Time
}

// RecordTimestamp records the timestamp of a line that arrived at now. assumed is the zone assumed for it, or nil if it
// had its own.
func (s *Sender) RecordTimestamp(at, now time.Time, assumed *time.Location) {
	c, skew := &s.clock, at.Sub(now)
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
	c := &s.clock
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.score.Load() < minOffsetScore || now.Sub(c.lastSeen) > offsetTTL {
		return o
	}
	o.Hours = c.hours
	if east := c.assumedZoneSeconds + c.hours*3600; !c.hasOwnZone && east >= -12*3600 && east <= 14*3600 {
		o.Zone = now.In(time.FixedZone("", east)).Format("-07:00")
	}
	return o
}
