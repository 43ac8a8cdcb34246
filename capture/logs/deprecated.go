package logs

import (
	"net"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/chinatime"
)

// Taker is the earlier name of [DatagramHandler].
//
// Deprecated: Use [DatagramHandler].
type Taker = DatagramHandler

// Dated is the earlier name of [Sender.RecordTimestamp].
//
// Deprecated: Use [Sender.RecordTimestamp].
func (s *Sender) Dated(at, now time.Time, assumed *time.Location) {
	s.RecordTimestamp(at, now, assumed)
}

// Settle is the earlier name of [AddTimeAndOriginal].
//
// Deprecated: Use [AddTimeAndOriginal].
func Settle(e *event.Event, doc []byte) {
	AddTimeAndOriginal(e, doc)
}

// Waiting is the earlier name of [Frames.Buffered].
//
// Deprecated: Use [Frames.Buffered].
func (f *Frames) Waiting() int {
	return f.Buffered()
}

// Guard is the earlier name of [LimitConnections].
//
// Deprecated: Use [LimitConnections].
func Guard(in Intake, l net.Listener) net.Listener {
	return LimitConnections(in, l)
}

// Took is the earlier name of [Sender.CountLine].
//
// Deprecated: Use [Sender.CountLine].
func (s *Sender) Took(size int, now int64) {
	s.CountLine(size, now)
}

// Dropped is the earlier name of [Sender.CountDropped].
//
// Deprecated: Use [Sender.CountDropped].
func (s *Sender) Dropped(n uint64) {
	s.CountDropped(n)
}

// Unread is the earlier name of [Sender.CountUnparsed].
//
// Deprecated: Use [Sender.CountUnparsed].
func (s *Sender) Unread() {
	s.CountUnparsed()
}

// Ends is the earlier name of [Sender.MarkFinite].
//
// Deprecated: Use [Sender.MarkFinite].
func (s *Sender) Ends() {
	s.MarkFinite()
}

// Heard is the earlier name of [Sender.RecordLookup].
//
// Deprecated: Use [Sender.RecordLookup].
func (s *Sender) Heard(now time.Time) {
	s.RecordLookup(now)
}

// Leave is the earlier name of [Sender.Evict].
//
// Deprecated: Use [Sender.Evict].
func (s *Sender) Leave() SenderStatus {
	return s.Evict()
}

// Left is the earlier name of [Sender.IsEvicted].
//
// Deprecated: Use [Sender.IsEvicted].
func (s *Sender) Left() bool {
	return s.IsEvicted()
}

// Back is the earlier name of [Sender.ClearEvicted].
//
// Deprecated: Use [Sender.ClearEvicted].
func (s *Sender) Back() bool {
	return s.ClearEvicted()
}

// Forget is the earlier name of [Sender.DecayLongestGap].
//
// Deprecated: Use [Sender.DecayLongestGap].
func (s *Sender) Forget() {
	s.DecayLongestGap()
}

// China returns the zone assumed for times that specify none, unless the sender is configured otherwise.
//
// Deprecated: Use [time.FixedZone] with an offset of eight hours.
func China() *time.Location { return fixedZone(chinatime.OffsetSeconds) }
