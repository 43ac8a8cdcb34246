package stream

// Config configures session tracking. A limit of zero selects the default.
type Config struct {
	Depth       int64 // bytes reassembled for one direction; default 1 MiB, -1 means no limit
	DirBytesMax int   // bytes stored for one direction at a time; default 1 MiB
	SegmentsMax int   // segments out of order for one direction; default 512
	BytesMax    int64 // bytes stored for all sessions; default 256 MiB
	// LookBack is how many bytes of the previous raw chunk the next one repeats, so that patterns match across chunks.
	// The default is 512, and -1 means none.
	LookBack    int
	Midstream   bool // pick up sessions whose handshake was not seen
	AsyncOneway bool // follow sessions of which one direction is seen
	// Raw keeps the bytes for pattern matching too (see Assembler.Raw). Otherwise they are kept only for the parser.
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
