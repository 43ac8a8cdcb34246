package clockguard

import (
	"fmt"
	"time"

	"fengsui/node/infra/beijing"
)

// Reasons for which a clock is not trusted. A jump is a difference between the system clock and the time that the
// monotonic clock predicts. While the clock is not trusted, data is not deleted by its age on that clock.
const (
	ReasonJumpedAhead   = "jumped_ahead"
	ReasonJumpedBack    = "jumped_back"
	ReasonLongDowntime  = "long_downtime"
	ReasonAheadOfParent = "ahead_of_parent"
)

// ClockStatus compares the system clock with the time that was expected.
type ClockStatus struct {
	Trusted  bool      `json:"trusted" doc:"false while deletion by age is paused"`
	Reason   string    `json:"reason,omitempty" enum:"jumped_ahead,jumped_back,long_downtime,ahead_of_parent"`
	System   time.Time `json:"system_time"`
	Expected time.Time `json:"expected_time"`
	Parent   time.Time `json:"parent_time,omitzero" doc:"known only at the site's leader"`
}

// Problem explains in one sentence why the clock is not trusted, or returns "".
func (s ClockStatus) Problem() string {
	system := beijing.Format(s.System, time.DateTime)
	expected := beijing.Format(s.Expected, time.DateTime)
	switch s.Reason {
	case ReasonJumpedAhead, ReasonJumpedBack:
		return fmt.Sprintf("deletion by age is paused: the clock has jumped to %s, and %s was expected; correct the clock, or run: fengsui clock confirm",
			system, expected)
	case ReasonLongDowntime:
		return fmt.Sprintf("deletion by age is paused: the clock says %s, and would say %s if the machine had not been off; correct the clock, or run: fengsui clock confirm",
			system, expected)
	case ReasonAheadOfParent:
		return fmt.Sprintf("deletion by age is paused: the clock says %s, and the parent's says %s; correct the clock, or run: fengsui clock confirm",
			system, expected)
	}
	return ""
}

// Status returns the present state of the clock.
func (g *Guard) Status() ClockStatus {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.observe() // reads the clocks, and records any jump
	// Anchor is the last trusted time. Advancing it by the monotonic uptime gives the time that the clock should show.
	status := ClockStatus{System: now.Time, Expected: g.state.Anchor.advanceTo(now.Uptime)}
	if !g.parent.Time.IsZero() {
		status.Parent = g.parent.advanceTo(now.Uptime)
	}
	switch jump := g.state.Jump; {
	case jump != nil && jump.Offset < 0:
		status.Reason = ReasonJumpedBack
	// After a reboot, a clock that jumped ahead cannot be told apart from a machine that was off for a long time.
	case jump != nil && g.state.DowntimeUnknown:
		status.Reason = ReasonLongDowntime
	case jump != nil:
		status.Reason = ReasonJumpedAhead
	case g.isAheadOfParent(now):
		status.Reason = ReasonAheadOfParent
		status.Expected = status.Parent
	default:
		status.Trusted = true
	}
	return status
}

// Confirm accepts the system clock at an operator's request. It fails if the clock no longer shows the time that the
// operator saw.
func (g *Guard) Confirm(shown time.Time) error {
	g.mu.Lock()
	now := g.observe()
	if now.Time.Sub(shown).Abs() > Tolerance {
		g.mu.Unlock()
		return &MismatchError{System: now.Time, Given: shown}
	}
	g.acceptJump(now, "an operator")
	if !g.parent.Time.IsZero() {
		g.state.AcceptedParentLead = now.Time.Sub(g.parent.advanceTo(now.Uptime))
	}
	g.mu.Unlock()
	return g.Save()
}

// MismatchError is returned by Confirm if the given time does not match the system clock.
type MismatchError struct {
	System, Given time.Time
}

func (e *MismatchError) Error() string {
	return fmt.Sprintf("this node's clock says %s, not %s", beijing.Format(e.System, time.DateTime),
		beijing.Format(e.Given, time.DateTime))
}

// CompareWithPeer accepts a jump of the system clock as correct if another machine's trusted clock shows the same time.
func (g *Guard) CompareWithPeer(name string, peerTime time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.observe()
	if now.Time.Sub(peerTime).Abs() <= Tolerance {
		g.acceptJump(now, name)
	}
}

// CompareWithParent is like CompareWithPeer, but for the parent site. It also remembers the parent's time, so that no
// data is deleted before it has expired by the parent's clock too.
func (g *Guard) CompareWithParent(parentTime time.Time) {
	g.CompareWithPeer("the parent site", parentTime)
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.observe()
	g.parent = reading{Time: parentTime, Uptime: now.Uptime}
	if now.Time.Sub(parentTime).Abs() <= Tolerance {
		g.state.AcceptedParentLead = 0
	}
}

// acceptJump trusts the system clock again if it has jumped. by names the party that confirmed the time, for the log.
func (g *Guard) acceptJump(now reading, by string) {
	if g.state.Jump == nil {
		return
	}
	g.log.Warn("the jump of the system clock is confirmed, and deletion by age goes on", "by", by,
		"system_time", now.Time)
	g.accept(now)
}

// isAheadOfParent reports whether this clock leads the parent site's by more than Tolerance, beyond any lead that an
// operator has accepted.
func (g *Guard) isAheadOfParent(now reading) bool {
	if g.parent.Time.IsZero() {
		return false
	}
	lead := now.Time.Sub(g.parent.advanceTo(now.Uptime))
	return lead > max(g.state.AcceptedParentLead, 0)+Tolerance
}
