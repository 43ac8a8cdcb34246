package source

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"fengsui/capture/packet"
)

// Frame is one captured frame. It and its Data are valid only until emit returns.
type Frame struct {
	Time    time.Time
	Data    []byte          // captured bytes; empty with OrigLen 0 when the frame only tells the time
	OrigLen int             // length on the wire, >= len(Data)
	Link    packet.LinkType // what Data begins with
	Iface   string          // interface or file it came from
	Number  uint64          // position in its source, from 1
	// Sound tells that the kernel vouches for the transport checksum: it was verified on arrival, or the packet comes from this machine, or was merged
	// from several, and its checksum is left to the card.
	Sound bool
}

// Source delivers frames in order. Run calls emit from its own goroutine, one frame at a time, until the input ends
// (nil), ctx is cancelled (nil), emit fails (that error) or reading fails. Run is called once.
type Source interface {
	Run(ctx context.Context, emit func(*Frame) error) error
	Counters() Counters
}

// Counters says what a source has done so far. Safe to read while Run runs.
type Counters struct {
	Frames      uint64 // delivered
	Filtered    uint64 // frames of files that the filter refused (a live filter works in the kernel, which does not count)
	Bytes       uint64 // delivered, captured length
	KernelDrops uint64 // lost before we could read them (live)
	Outages     uint64 // times the interface went away or lost its carrier
	Truncated   uint64 // frames that the file cut off in the middle; everything before them was delivered
	Invalid     uint64 // pcapng blocks or records that were skipped as malformed
}

// Errors that programs tell apart. Messages name file, offset and what to do.
var (
	ErrFormat   = errors.New("not a capture file")
	ErrLinkType = errors.New("unsupported link type")
	ErrRights   = errors.New("no right to capture")
	ErrPlatform = errors.New("not available on this system")
)

// counts is the shared form of Counters. Frames and bytes are counted in plain fields by the goroutine of Run and
// published every publishIntervalFrames frames: an atomic addition for each frame would be a tenth of reading it.
type counts struct {
	frames, bytes, filtered, drops, outages, truncated, invalid atomic.Uint64

	read        uint64 // frames read, whether delivered or not
	localFrames uint64
	localBytes  uint64
}

const publishIntervalFrames = 64

func (c *counts) load() Counters {
	return Counters{
		Frames: c.frames.Load(), Bytes: c.bytes.Load(), Filtered: c.filtered.Load(), KernelDrops: c.drops.Load(), Outages: c.outages.Load(),
		Truncated: c.truncated.Load(), Invalid: c.invalid.Load(),
	}
}

// delivered counts a frame of n bytes and returns its number.
func (c *counts) delivered(n int) uint64 {
	c.localFrames++
	c.localBytes += uint64(n)
	if c.localFrames%publishIntervalFrames == 0 {
		c.publish()
	}
	return c.localFrames
}

// publish shows what has been counted to other goroutines.
func (c *counts) publish() {
	c.frames.Store(c.localFrames)
	c.bytes.Store(c.localBytes)
}
