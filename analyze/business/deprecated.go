package business

import (
	"net/netip"

	"fengsui/capture/event"
)

// Records is the earlier name of [Act.RowsOrOne].
//
// Deprecated: Use [Act.RowsOrOne].
func (a *Act) Records() int64 {
	return a.RowsOrOne()
}

// Server is the earlier name of [ServerOf].
//
// Deprecated: Use [ServerOf].
func Server(e *event.Event) netip.AddrPort {
	return ServerOf(e)
}

// Answered is the earlier name of [PortAnswered].
//
// Deprecated: Use [PortAnswered].
func Answered(e *event.Event) bool {
	return PortAnswered(e)
}
