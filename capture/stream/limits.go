package stream

// Config configures session tracking. A zero limit takes the default given in its comment.
type Config struct {
	Depth       int64 // bytes reassembled for one direction, 1 MiB; -1 = no limit
	DirBytesMax int   // bytes stored for one direction at a time, 1 MiB
	SegmentsMax int   // segments out of order for one direction, 512
	BytesMax    int64 // bytes stored for all sessions, 256 MiB
	// bytes of the previous raw chunk that the next one repeats, so that patterns match across chunks, 512; -1 = none
	LookBack    int
	Midstream   bool // pick up sessions whose handshake was not seen
	AsyncOneway bool // follow sessions of which one direction is seen
	// keep bytes for pattern matching (see Assembler.Raw); otherwise they are kept only for the parser
	Raw bool

	// Repairs selects the sessions that are followed tentatively although the capture lacks part of their handshake.
	Repairs Repairs
}

func (c *Config) setDefaults() {
	if c.Depth == 0 {
		c.Depth = 1 << 20
	}
	if c.Depth < 0 {
		c.Depth = 1 << 62
	}
	if c.DirBytesMax <= 0 {
		c.DirBytesMax = 1 << 20
	}
	if c.SegmentsMax <= 0 {
		c.SegmentsMax = 512
	}
	if c.BytesMax <= 0 {
		c.BytesMax = 256 << 20
	}
	if c.LookBack == 0 {
		c.LookBack = 512
	}
	if c.LookBack < 0 {
		c.LookBack = 0
	}
}

// urgentMax limits the TCP urgent (out-of-band) bytes that are removed from one direction. Further urgent bytes stay in
// the stream.
const urgentMax = 64

// Stats are an Assembler's counters. Drops are counted in segments, not bytes.
type Stats struct {
	Sessions       uint64
	Segments       uint64 // accepted segments with payload
	OutOfOrder     uint64
	Rejected       uint64 // packets that did not fit their session
	Retransmitted  uint64 // segments that brought nothing new
	DroppedMemory  uint64 // segments dropped because of BytesMax or DirBytesMax
	DroppedOrder   uint64 // segments dropped because of SegmentsMax
	DepthReached   uint64 // directions that reached Config.Depth
	Gaps, GapBytes uint64
	Overlaps       uint64 // overlapping segments whose bytes differ
	Midstream      uint64
	MemoryNow      int64
	MemoryPeak     int64
}
