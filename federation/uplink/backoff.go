package uplink

import "time"

// Timing constants and limits.
const (
	// pauseMin and pauseMax bound the pause between rounds of dialling. The pause doubles with each round and is
	// jittered between 50% and 100%, so that the children of a recovering parent do not all reconnect at once. A
	// round's last handshake packet is sent about 0.6 s before the round ends. The longest gap between packets, and so
	// the longest wait after a link comes back, is therefore about pauseMax + 0.6 s.
	pauseMin = 100 * time.Millisecond
	pauseMax = time.Second
	// dialStagger is the delay between dialling one address and the next in a round.
	dialStagger = 400 * time.Millisecond
	// roundTimeout bounds a round after its last address has been tried.
	roundTimeout = 3 * time.Second
	// pollInterval is how often the connection is checked, and Config.Parent while there is no usable one.
	pollInterval = 250 * time.Millisecond
	// parentCheckInterval is how often Config.Parent is checked otherwise.
	parentCheckInterval = time.Second
	// addrsMax is the maximum number of a parent's addresses that are dialled.
	addrsMax = 16
)
