package clockguard

import (
	"log/slog"
	"sync"
	"time"
)

const (
	// Tolerance is the largest difference between two clocks that counts as agreement.
	Tolerance = time.Hour
	// MaxDowntime is the longest gap after a reboot that is accepted without confirmation. The length of a shutdown
	// cannot be measured.
	MaxDowntime = 12 * time.Hour
	// anchorLifetime is how long the anchor (the last trusted reading) is kept before it is renewed. Keeping the anchor
	// that long prevents many small steps of the clock from adding up to an unnoticed jump. Renewing it lets the guard
	// follow the clock's ordinary drift.
	anchorLifetime = 24 * time.Hour
)

// reading is a wall-clock time together with the value of the monotonic clock (Uptime) at the same instant.
type reading struct {
	Time   time.Time     `json:"time"`
	Uptime time.Duration `json:"uptime"`
}

// advanceTo extrapolates the reading: it returns the wall-clock time that is expected at a later uptime.
func (r reading) advanceTo(uptime time.Duration) time.Time {
	return r.Time.Add(uptime - r.Uptime)
}

// jump is a step of the system clock that has been neither corrected nor confirmed by an operator (see Guard.Confirm).
// Offset is the system time minus the expected time.
type jump struct {
	// DetectedAt is the system time at which the jump was detected.
	DetectedAt time.Time     `json:"found"`
	Offset     time.Duration `json:"offset"`
}

// Guard keeps a wrong system clock from expiring or deleting data. It detects jumps by comparing the system clock with
// the time that it extrapolates from the anchor.
//
// A Guard is safe for concurrent use. Now, HasPassed, Age, SpanAge and Trusted also work on a nil Guard, which trusts
// the system clock.
type Guard struct {
	file   string
	log    *slog.Logger
	source source
	saveMu sync.Mutex // keeps an older state from overwriting a newer one

	mu      sync.Mutex
	state   state
	unsaved bool
	parent  reading // last reading of the parent site's clock; zero if there is none
}

// Now returns the time to compare deadlines with: the system clock, unless that has jumped ahead.
func (g *Guard) Now() time.Time {
	if g == nil {
		return time.Now()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.deadlineTime(g.observe())
}

// HasPassed reports whether deadline is over. created is the time at which the deadline was set. A deadline that was
// set after a jump of the system clock was computed from the jumped clock, so it is compared with that clock. Any other
// deadline is compared with the time that Now returns.
func (g *Guard) HasPassed(created, deadline time.Time) bool {
	if g == nil {
		return !time.Now().Before(deadline)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	current := g.observe()
	createdAfterJump := g.state.Jump != nil && !created.Before(g.state.Jump.DetectedAt.Add(-Tolerance))
	if createdAfterJump {
		return !current.Time.Before(deadline)
	}
	return !g.deadlineTime(current).Before(deadline)
}

// Age returns a lower bound for the age of data with this timestamp.
func (g *Guard) Age(stamp time.Time) time.Duration {
	return g.SpanAge(stamp, stamp)
}

// SpanAge returns a lower bound for the age of all data with timestamps between first and last. Data that was stamped
// while the clock was behind is younger than its timestamp suggests. The age therefore counts from the latest time at
// which the data may really have been written.
func (g *Guard) SpanAge(first, last time.Time) time.Duration {
	if g == nil {
		return time.Since(last)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.deletionTime(g.observe()).Sub(g.state.latestTrueTime(first, last))
}

// UnconfirmedSpanAge is like SpanAge, but takes the system clock at face value. It returns the age that would result if
// an operator confirmed the clock.
func (g *Guard) UnconfirmedSpanAge(first, last time.Time) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.observe().Time.Sub(g.state.latestTrueTime(first, last))
}

// Trusted reports whether there is no evidence that the system clock is wrong.
func (g *Guard) Trusted() bool {
	return g == nil || g.Status().Trusted
}

// deadlineTime returns the system time or, if the system clock has jumped ahead, the time expected from the anchor.
func (g *Guard) deadlineTime(now reading) time.Time {
	if g.state.Jump != nil && g.state.Jump.Offset > 0 {
		return g.state.Anchor.advanceTo(now.Uptime)
	}
	return now.Time
}

// deletionTime returns the time from which the age of data is computed for deletion. It is deadlineTime, or the parent
// site's time if this node's clock is ahead of the parent's.
func (g *Guard) deletionTime(now reading) time.Time {
	localTime := g.deadlineTime(now)
	if !g.isAheadOfParent(now) {
		return localTime
	}
	if parentTime := g.parent.advanceTo(now.Uptime); parentTime.Before(localTime) {
		return parentTime
	}
	return localTime
}

// observe reads the clocks and updates the state. Every method calls it first, so no caller can act on a jump that is
// not yet noticed.
func (g *Guard) observe() reading {
	now := g.source.read()
	expected := g.state.Anchor.advanceTo(now.Uptime)
	offset := now.Time.Sub(expected)
	maxOffset := Tolerance
	// After a reboot, the clock may be ahead of the anchor by the time for which the machine was off.
	if g.state.DowntimeUnknown {
		maxOffset = MaxDowntime
	}

	if offset < -Tolerance || offset > maxOffset {
		g.noteJump(now.Time, expected)
		return now
	}
	if g.state.Jump != nil {
		g.log.Info("the system clock is right again, and deletion by age goes on")
		g.accept(now)
	} else if g.state.DowntimeUnknown || now.Uptime-g.state.Anchor.Uptime > anchorLifetime {
		g.accept(now)
	}
	return now
}

// noteJump records that the system time differs from the expected time. An offset within Tolerance of the recorded one
// counts as the same jump.
func (g *Guard) noteJump(system, expected time.Time) {
	offset := system.Sub(expected)
	isNew := g.state.Jump == nil || (offset-g.state.Jump.Offset).Abs() > Tolerance
	if isNew {
		g.log.Warn("the system clock has jumped, and nothing is deleted because of that; correct the clock, or run: fengsui clock confirm",
			"system_time", system, "expected_time", expected)
		g.state.Jump = &jump{DetectedAt: system, Offset: offset}
		g.unsaved = true
	}
	// The clock went backward, so new data gets timestamps that are too old. Record that for the computation of ages.
	if offset < 0 {
		g.state.noteBackdated(system, expected, isNew)
	}
}

// accept trusts the system clock: it makes now the new anchor, and clears any jump.
func (g *Guard) accept(now reading) {
	g.unsaved = g.unsaved || g.state.Jump != nil
	g.state.Anchor = now
	g.state.Jump = nil
	g.state.DowntimeUnknown = false
}
