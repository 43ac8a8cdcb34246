package scenario

import (
	"time"

	"fengsui/capture/event"
)

// Limits on how far after its arrival an event may be dated. An event from next year would expire all state.
const (
	maxTrafficAhead = 24 * time.Hour // allows for a capture with a wrong time zone
	maxLogAhead     = time.Minute
)

// setEvent sets the event and its effective time. An event that has no time, or is dated too far ahead, takes its
// arrival time.
func (v *eventView) setEvent(e *event.Event) {
	v.Event, v.at, v.arrived = e, e.When(), time.Time{}
	if e.Ingest == 0 { // read from a file, without a node
		return
	}
	ingested := time.Unix(0, e.Ingest).UTC()
	ahead := maxTrafficAhead
	if e.Class != event.ClassTraffic || e.Find(event.Sender) != nil {
		v.arrived = ingested
		ahead = maxLogAhead
	}
	if e.Time == 0 || v.at.Sub(ingested) > ahead {
		v.at = ingested
	}
}

// isLog reports whether the event's time was supplied by a sender, and so is untrusted.
func (v *eventView) isLog() bool { return !v.arrived.IsZero() }

// earliest is the event's time, but not after its arrival.
func (v *eventView) earliest() time.Time {
	if v.isLog() && v.arrived.Before(v.at) {
		return v.arrived
	}
	return v.at
}

// maxLateness returns how far behind a key's newest event an event may be dated without resetting its gauge.
func (st *step) maxLateness() time.Duration {
	switch st.gauge {
	case "habit": // a baseline of usual values is never reset by a late event
		return 1<<63 - 1
	case "volume":
		return 24 * time.Hour
	}
	return maxEventDelay
}

// stateForEvent returns the state in which the event counts, which is state or state.older, and sets its clock. It must be
// called with mu held. A log never turns a key's clock back: one that is dated long before the newest is counted
// separately, so that it cannot reset the key's gauge (its accumulated measurement).
func (as *activeStep) stateForEvent(state *keyState, view *eventView) *keyState {
	switch {
	case !view.isLog() || !view.at.Before(state.lastSeen):
		state.lastSeen = view.at
	case state.lastSeen.Sub(view.at) > as.step.maxLateness():
		as.backdated.Add(1)
		if state.backdatedState == nil {
			state.backdatedState = &keyState{gauge: gauges[as.table.gaugeKind].make()}
		}
		state = state.backdatedState
		state.lastSeen = view.at
	}
	view.newest = state.lastSeen
	return state
}

// isFollowedAt reports whether an event at the given time comes after the completed step, and soon enough.
func (c *completion) isFollowedAt(at time.Time, within time.Duration) bool {
	return c != nil && !at.Before(c.from) && at.Sub(c.at) <= within
}
