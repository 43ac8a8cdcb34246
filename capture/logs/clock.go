package logs

import (
	"sync"
	"sync/atomic"
	"time"
)

// ClockOffset says that a sender's times are off by whole hours, as when its zone is not the one assumed.
type ClockOffset struct {
	Hours int    // ahead of this node's clock; 0: nothing is wrong
	Zone  string // the time_zone that would correct it, such as "+00:00"; "" when its times name their zone
}

// A sender is flagged when minOffsetScore more of its recent lines were off by the same hours than were not. A backlog passes such an offset only briefly.
const (
	offsetTolerance = 3 * time.Minute
	minOffsetScore  = 5
	maxOffsetScore  = 20
	offsetTTL       = time.Hour // after the last such line
)

type offsetTracker struct {
	score atomic.Int32 // lines on time only read this

	mu     sync.Mutex
	hours  int
	offset int // seconds east of the zone that was assumed
	zoned  bool
	last   time.Time
}

// Dated notes the time of a line that arrived now. assumed is the zone it was read in, nil when it named one.
func (s *Sender) Dated(at, now time.Time, assumed *time.Location) {
	c, off := &s.clock, at.Sub(now)
	hours := 0
	if off.Abs() > time.Hour-offsetTolerance && off.Abs() < 23*time.Hour {
		if rounded := off.Round(time.Hour); (off - rounded).Abs() <= offsetTolerance {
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
	if c.hours, c.zoned, c.last = hours, assumed == nil, now; assumed != nil {
		_, c.offset = at.In(assumed).Zone()
	}
}

// ClockOffset tells whether the sender's recent times were off by whole hours.
func (s *Sender) ClockOffset(now time.Time) (o ClockOffset) {
	c := &s.clock
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.score.Load() < minOffsetScore || now.Sub(c.last) > offsetTTL {
		return o
	}
	o.Hours = c.hours
	if east := c.offset + c.hours*3600; !c.zoned && east >= -12*3600 && east <= 14*3600 {
		o.Zone = now.In(time.FixedZone("", east)).Format("-07:00")
	}
	return o
}
