package proto

import (
	"fengsui/capture/flow"
)

// Show is the earlier name of [Framer.Deliver].
//
// Deprecated: Use [Framer.Deliver].
func (fr *Framer) Show(dir flow.Direction, deliver func(*Frame)) (lost uint64) {
	return fr.Deliver(dir, deliver)
}
