package scenario

import (
	"time"

	"fengsui/capture/event"
)

// How far an event may be dated after its arrival. One from next year would age all that is remembered.
const (
	aheadMax    = 24 * time.Hour // a capture whose zone is set wrongly
	logAheadMax = time.Minute
)

// setEvent gives the sighting an event and its time.
func (v *eventView) setEvent(e *event.Event) {
	v.Event, v.at, v.arrived = e, e.When(), time.Time{}
	if e.Ingest == 0 { // read from a file, without a node
		return
	}
	came, ahead := time.Unix(0, e.Ingest).UTC(), aheadMax
	if e.Class != event.ClassTraffic || e.Find(event.Sender) != nil {
		v.arrived, ahead = came, logAheadMax
	}
	if e.Time == 0 || v.at.Sub(came) > ahead {
		v.at = came
	}
}

// isLog tells that the event's time is a sender's claim.
func (v *eventView) isLog() bool { return !v.arrived.IsZero() }

// earliest is the event's time, but not after its arrival.
func (v *eventView) earliest() time.Time {
	if v.isLog() && v.arrived.Before(v.at) {
		return v.arrived
	}
	return v.at
}

// lateMax is how far behind a key's newest event one may be dated without making its gauge start again.
func (st *step) lateMax() time.Duration {
	switch st.gauge {
	case "habit": // never goes back
		return 1<<63 - 1
	case "volume":
		return 24 * time.Hour
	}
	return lateMax
}

// trackFor returns where an event of t's key counts, and sets that track's clock; called with mu held. A log never turns the clock of a key back: one that
// is dated long before the newest counts apart, where it empties no gauge.
func (as *activeStep) trackFor(t *keyState, s *eventView) *keyState {
	switch {
	case !s.isLog() || !s.at.Before(t.seen):
		t.seen = s.at
	case t.seen.Sub(s.at) > as.step.lateMax():
		if as.backdated.Add(1); t.older == nil {
			t.older = &keyState{gauge: gauges[as.table.gauge].make()}
		}
		t = t.older
		t.seen = s.at
	}
	s.newest = t.seen
	return t
}

// isFollowedAt tells whether an event at that time follows the passage soon enough.
func (c *completion) isFollowedAt(at time.Time, within time.Duration) bool {
	return c != nil && !at.Before(c.from) && at.Sub(c.at) <= within
}
