package packet

import (
	"time"

	"fengsui/internal/timeutil"
)

const (
	clockSlack   = time.Second    // packets may be this much out of order
	maxClockJump = 24 * time.Hour // a longer gap means that the clock was set
)

// Clock converts packet timestamps to a monotonic age, which is used to expire flows and fragments. Nothing expires
// early if the timestamps jump back, jump ahead by years, or alternate between two clocks, as when two machines stamp
// one capture. The zero value is ready to use.
type Clock struct {
	latest, alternate time.Time // latest timestamps of the current and the previous clock
	age               time.Duration
}

// At advances the clock to a packet's timestamp and returns the age.
func (c *Clock) At(now time.Time) time.Duration {
	step := timeutil.Subtract(now, c.latest)
	if step >= 0 && step <= clockSlack { // the common case
		c.latest = now
		c.age += step
		return c.age
	}
	if step < 0 && step >= -clockSlack {
		return c.age
	}
	// If the timestamp is closer to the previous clock than to the current one, switch back to the previous clock.
	if alternateStep := now.Sub(c.alternate); alternateStep.Abs() < step.Abs() {
		c.latest, c.alternate = c.alternate, c.latest
		step = alternateStep
		if step < 0 && step >= -clockSlack {
			return c.age
		}
	}
	// The clock was set. Remember the old one in case it returns, and let no time pass.
	if step < 0 || step > maxClockJump {
		c.alternate = c.latest
		step = 0
	}
	c.latest = now
	c.age += step
	return c.age
}
