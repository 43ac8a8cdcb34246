package packet

import "time"

const (
	clockSlack   = time.Second    // packets may be this much out of order
	maxClockJump = 24 * time.Hour // longer than any silence: the clock was set
)

// Clock turns the times of packets into an age that never falls, by which flows and fragments grow old. A clock that is set back, ahead by years, or
// to and fro (two machines stamping one capture) ends nothing before its time. The zero value is ready.
type Clock struct {
	latest, alternate time.Time // the latest packet, and the latest by the clock that was right before
	age               time.Duration
}

// At takes a packet's time and returns the age.
func (c *Clock) At(now time.Time) time.Duration {
	step := now.Sub(c.latest)
	if step >= 0 && step <= clockSlack { // nearly always
		c.latest = now
		c.age += step
		return c.age
	}
	if step < 0 && step >= -clockSlack {
		return c.age
	}
	if alternateStep := now.Sub(c.alternate); alternateStep.Abs() < step.Abs() { // it was set back again
		c.latest, c.alternate = c.alternate, c.latest
		step = alternateStep
		if step < 0 && step >= -clockSlack {
			return c.age
		}
	}
	if step < 0 || step > maxClockJump {
		c.alternate = c.latest
		step = 0
	}
	c.latest = now
	c.age += step
	return c.age
}
