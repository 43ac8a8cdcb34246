package uplink

import "time"

// Timing, all in one place.
const (
	// pauseMin and pauseMax bound the pause between rounds of dialling. The pause doubles with each round and is
	// jittered between half of it and all of it, so that the children of a parent that comes back do not all knock at
	// once. A round's last handshake packet leaves about 0.6 s before its end, so the longest gap between packets, and
	// with it the longest wait after a line comes back, is about pauseMax + 0.6 s.
	pauseMin = 100 * time.Millisecond
	pauseMax = time.Second
	// dialStagger is the head start an address has over the next one in a round.
	dialStagger = 400 * time.Millisecond
	// roundTimeout bounds a round after its last address has been tried.
	roundTimeout = 3 * time.Second
	// pollInterval is how often a standing connection and the parent's description are looked at.
	pollInterval = 200 * time.Millisecond
	// addrsMax bounds the addresses of a parent that are used.
	addrsMax = 16
)
