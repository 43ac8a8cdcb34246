package scenario

import (
	"time"

	"fengsui/capture/event"
)

// These limit how far after its arrival an event may be dated. Without them, an event dated next year would make all of
// the scenarios' state expire.
const (
	maxTrafficAhead = 24 * time.Hour // allows for a capture with a wrong time zone
	maxLogAhead     = time.Minute
)

// setEvent sets the event and its effective time, v.at. An event that has no time, or is dated too far ahead, takes its
// arrival time (e.Ingest).
//
// v.arrived is set only for a log. v.redated means that v.at is the time that the log claims, while the event is stored
// under its arrival time. e.When always returns the stored time.
func (v *eventView) setEvent(e *event.Event) {
	v.Event, v.at, v.arrived = e, e.When(), time.Time{}
	v.redated = false
	v.hasSigns = false
	v.hasDomainText = false
	v.hasResolved = false
	v.hasDirection = false // discards the cached traffic direction of the previous event
	if e.Ingest == 0 {     // read from a file, without a node
		return
	}
	ingested := time.Unix(0, e.Ingest).UTC()
	ahead := maxTrafficAhead
	// A traffic event with a sender was received as a log from another device, so it is treated as a log.
	if e.Class != event.ClassTraffic || e.Find(event.Sender) != nil {
		v.arrived = ingested
		ahead = maxLogAhead
	}
	if e.Time == 0 || v.at.Sub(ingested) > ahead {
		v.at = ingested
	}
	// A node stores a log that is older than the retention period under its arrival time, and keeps the original time
	// in TimeClaimed. Use the original time for Windows events. Otherwise the years of an imported log would pass in
	// seconds, and all its mistyped passwords would look like one burst.
	if claimed := e.Find(event.TimeClaimed); claimed != nil && claimed.Type() == event.TypeTime {
		written := time.UnixMicro(int64(claimed.Number())).UTC()
		if written.Before(v.at) && e.Find(event.WinlogEventID) != nil {
			v.at = written
			v.redated = true
		}
	}
}

// alertTime returns the time of an alert about the event, which is the time under which the event can be found.
func (v *eventView) alertTime() time.Time {
	if v.redated {
		return v.When()
	}
	return v.at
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

// maxLateness returns how much older than a key's newest event another event may be without resetting the key's gauge.
// A step of a scenario tracks events by key, such as an address or an account, and keeps one gauge (an accumulated
// measurement) for each key. A gauge takes a larger step back in time to mean that a clock was changed.
func (st *step) maxLateness() time.Duration {
	switch st.gauge {
	case "habit": // a "habit" gauge is a baseline of usual values, and a late event never resets it
		return 1<<63 - 1
	case "volume": // a "volume" gauge keeps hourly totals, and accepts a late event for any of the previous 24 hours
		return 24 * time.Hour
	}
	return maxEventDelay
}

// stateForEvent returns the state in which the event is counted, and updates its lastSeen, the time of its newest
// event. It copies that time to view.newest, where gauges read it. It must be called with mu held.
//
// The result is normally state itself. A log never moves state.lastSeen backward. A log that is dated more than
// maxLateness before state.lastSeen is counted in state.backdatedState instead, so that it cannot reset the key's
// gauge.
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

// isFollowedAt reports whether an event at the given time may continue a scenario after the step that c records as
// completed. The event must not precede the completing event (c.triggeredAt). The parameter within limits how long
// it may follow c.keyLastSeen, the time of the key's newest event at completion.
func (c *completion) isFollowedAt(at time.Time, within time.Duration) bool {
	return c != nil && !at.Before(c.triggeredAt) && at.Sub(c.keyLastSeen) <= within
}
