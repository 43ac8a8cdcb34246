package stream

import (
	"fengsui/capture/packet"
)

// Direction of the bytes of a stream.
type Direction = packet.Direction

// State is the state of a TCP session. After the handshake, a session has the state of the server's end. For example, a
// FIN from the client leads to CLOSE-WAIT, and a FIN from the server leads to FIN-WAIT-1.
type State uint8

// Session states, in the words of RFC 9293.
const (
	StateNone State = iota
	StateSynSent
	StateSynRecv
	StateEstablished
	StateFinWait1
	StateFinWait2
	StateTimeWait
	StateLastAck
	StateCloseWait
	StateClosing
	StateClosed
)

// stateNames is indexed by State. It is read-only.
var stateNames = [...]string{
	"none", "syn_sent", "syn_recv", "established", "fin_wait1",
	"fin_wait2", "time_wait", "last_ack", "close_wait", "closing", "closed",
}

// String returns the state's name in flow records.
func (s State) String() string {
	if int(s) < len(stateNames) {
		return stateNames[s]
	}
	return "unknown"
}

// Chunk is a piece of one direction of a stream, in order.
type Chunk struct {
	// Data is a contiguous part of the stream. Its last New bytes have not been delivered before. The bytes before them
	// are a look-back, so that a pattern that spans two chunks can be found.
	Data   []byte
	New    int
	Offset uint64 // position of Data[0] in this direction's stream, the first byte after SYN being 0
	Gap    bool   // bytes are missing before Data; there is no look-back then
	Start  bool   // Data[0] is the first byte of the stream
	End    bool   // nothing will follow in this direction
}

// side is the state of the data sent by one end of a session. Its offsets count from the first byte after the SYN. The
// abbreviations are isn for the initial sequence number, wscale for the window scale, and ts for the TCP timestamp.
//
// A packet with a bad IP header, such as a wrong checksum, is normally presumed to be dropped by its receiver. If the
// side's SYN already had such a header, for example because the host offloads checksums, ignoreBadIPHeaders turns that
// presumption off.
//
// The depth limit (Config.Depth) is the number of bytes that are reassembled in one direction. win buffers those bytes.
type side struct {
	isn    uint32
	hasISN bool // isn is set
	// These fill the padding. Every TCP flow has two sides.
	depthReached bool  // the depth limit was reached
	rawDelivered bool  // Assembler.Raw has delivered some of its bytes for pattern matching
	hasUrgent    bool  // urgentOffset is set
	next         int64 // offset after the highest byte seen in this side's packets
	// offset up to which the other side has acknowledged; exceeds next if data was not captured yet
	acked              int64
	limit              int64 // offset up to which the other side allows it to send
	hasLimit           bool
	wscale             uint8
	ttl                uint8 // highest TTL of its packets at the tap
	ignoreBadIPHeaders bool  // its SYN had an IP header that hosts should drop
	hasTS              bool
	ts                 uint32
	hasUnsureTS        bool // unsureTS is set
	// unsureTS is the newest timestamp of a packet whose acknowledgement is too old. Hosts drop such a packet, but some
	// record its timestamp first. The receiver may therefore be using either ts or unsureTS.
	unsureTS     uint32
	fin          int64   // offset of its FIN, -1 when none was seen
	depthAt      int64   // offset of the depth limit
	lostBytes    int64   // bytes missing from the capture
	urgent       []int64 // offsets of urgent bytes that have been taken out of the stream, sorted
	urgentOffset int64   // offset of the urgent byte that the application has not reached yet
	win          window
}

// Opening holds the parameters of a SYN or SYN/ACK. seen is false in the zero value, which means no SYN. badIPHeader
// means that hosts should drop the packet because of its IP header. signed means that it has a TCP signature option.
type Opening struct {
	seen, badIPHeader, hasTS, signed bool
	ttl                              uint8
	wscale                           uint8
	seq, ts                          uint32
}

func synParamsOf(p *packet.Packet) Opening {
	o := &p.TCP.Options
	return Opening{
		seen:        true,
		badIPHeader: p.DroppedByHosts(),
		hasTS:       o.HasTimestamp,
		signed:      o.Signed,
		ttl:         p.TTL,
		wscale:      o.WScale,
		seq:         p.TCP.Seq,
		ts:          o.TSVal,
	}
}

// currentSynParams returns the parameters of the side's own SYN.
func (s *side) currentSynParams() Opening {
	return Opening{
		seen:        true,
		badIPHeader: s.ignoreBadIPHeaders,
		hasTS:       s.hasTS,
		ttl:         s.ttl,
		wscale:      s.wscale,
		seq:         s.isn,
		ts:          s.ts,
	}
}

// synAck records a SYN/ACK when the server has sent several with different sequence or acknowledgement numbers.
type synAck struct {
	Opening
	ack    uint32
	window uint16
}

// Session is the TCP state of one flow. Its zero value is a session of which nothing is known.
type Session struct {
	State     State
	Midstream bool // picked up without its handshake
	Async     bool // only one direction is seen
	Reset     bool // closed by RST
	TFO       bool // the SYN carried data that was acknowledged

	side [2]side // indexed by Direction: client, then server
	// lastTS holds, for each direction, the packet time in nanoseconds at which its TCP timestamp was last recorded.
	lastTS           [2]int64
	synData          int64 // bytes of data in the SYN, until the SYN/ACK shows whether they were accepted
	scaled           bool  // both sides agreed on window scaling
	flushed          bool  // the session has ended, so unacknowledged bytes are delivered too
	noDepthLimit     bool  // set by LiftDepth
	resetBy          Direction
	stateBeforeReset State // state when a RST closed it
	timestamps       bool  // both sides agreed on time stamps
	signed           bool  // its SYN carried a TCP signature option
	altSynAcks       []synAck
	syns             []Opening // SYNs seen before the handshake was complete; the server answers one of them
	pendingSyn       Opening   // a SYN within the session; it starts a new one if the server answers it

	tentative    bool      // followed although part of the handshake is missing; see Config.Repairs
	seenDir      Direction // the side that is seen while a tentative session is Async
	synAckFirst  bool      // its first packet was a SYN/ACK
	scaleOffered bool      // that SYN/ACK offered window scaling
}

// Size returns the number of bytes sent in a direction, according to the sequence numbers. It implements the rule
// keyword stream_size.
func (s *Session) Size(dir Direction) uint64 { return uint64(max(0, s.side[dir].next)) }

// GapBytes is how many bytes of a direction were lost.
func (s *Session) GapBytes(dir Direction) uint64 { return uint64(s.side[dir].lostBytes) }

// Held returns the memory that the session's buffers take, in bytes. This includes out-of-order segments.
func (s *Session) Held() int {
	a, b := &s.side[0].win, &s.side[1].win
	return cap(a.data) + a.outOfOrderBytes + cap(b.data) + b.outOfOrderBytes
}

// LiftDepth removes the session's reassembly depth limit, for protocols that carry longer files.
func (s *Session) LiftDepth() { s.noDepthLimit = true }

// DepthReached reports whether reassembly of a direction has stopped at the depth limit.
func (s *Session) DepthReached(dir Direction) bool { return s.side[dir].depthReached }

// Finished reports whether a side's data is acknowledged up to its FIN, or the session has ended.
func (s *Session) Finished(dir Direction) bool {
	sender := &s.side[dir]
	finAcked := sender.fin >= 0 && sender.acked >= sender.fin
	return s.flushed || finAcked
}

// InitialSeq returns the sequence number of the first byte after the SYN.
func (s *Session) InitialSeq(dir Direction) uint32 { return s.side[dir].isn + 1 }

// offset converts a sequence number to the offset nearest to the side's next offset, which resolves wraparound.
func (s *side) offset(seq uint32) int64 {
	// seq-isn-1 is the offset modulo 2^32. Its signed 32-bit distance from ref selects the nearest full offset.
	ref := s.next
	return ref + int64(int32(seq-s.isn-1-uint32(ref)))
}

// streamOffset converts a sequence offset to an offset in the application's stream, which excludes urgent bytes.
func (s *side) streamOffset(off int64) int64 {
	n := int64(0)
	for _, u := range s.urgent {
		if u >= off {
			break
		}
		n++
	}
	return off - n
}

// Assembler follows sessions. It holds the memory all of them share.
type Assembler struct {
	cfg   Config
	pool  pool
	stats Stats
	free  []*Session // released sessions, kept for reuse

	scratch []byte // reused for a copy of data without its urgent bytes
}

// NewAssembler returns an Assembler without sessions.
func NewAssembler(cfg Config) *Assembler {
	cfg.setDefaults()
	return &Assembler{cfg: cfg, pool: pool{max: cfg.BytesMax}}
}

// Stats returns the counters so far.
func (a *Assembler) Stats() Stats {
	s := a.stats
	s.MemoryNow = a.pool.used
	s.MemoryPeak = a.pool.peak
	return s
}

// New returns a fresh session.
func (a *Assembler) New() *Session {
	a.stats.Sessions++
	var s *Session
	if n := len(a.free); n > 0 {
		s = a.free[n-1]
		a.free[n-1] = nil
		a.free = a.free[:n-1]
	} else {
		s = &Session{}
	}
	for i := range s.side {
		s.side[i].fin = -1
		// Bytes are kept for pattern matching only if Config.Raw is set.
		s.side[i].win.rawStopped = !a.cfg.Raw
	}
	return s
}

const maxFreeSessions = 1024

// Release gives a session's memory back; it must not be used afterwards.
func (a *Assembler) Release(s *Session) {
	for i := range s.side {
		s.side[i].win.release(&a.pool)
	}
	if len(a.free) >= maxFreeSessions {
		return
	}
	// Reset the session for reuse, but keep the capacity of its slices. suspect lists the byte ranges that the receiver
	// may not have accepted.
	var emptyWindows [2]window
	var urgent [2][]int64
	for i := range emptyWindows {
		urgent[i] = s.side[i].urgent[:0]
		emptyWindows[i] = window{
			suspect:            s.side[i].win.suspect[:0],
			outOfOrderSegments: s.side[i].win.outOfOrderSegments[:0],
		}
		// Drop an unusually large list of out-of-order segments, so that a free session holds little memory.
		if cap(emptyWindows[i].outOfOrderSegments) > 64 {
			emptyWindows[i].outOfOrderSegments = nil
		}
	}
	*s = Session{altSynAcks: s.altSynAcks[:0], syns: s.syns[:0]}
	s.side[0].win, s.side[1].win = emptyWindows[0], emptyWindows[1]
	s.side[0].urgent, s.side[1].urgent = urgent[0], urgent[1]
	a.free = append(a.free, s)
}

// SwapSides exchanges client and server, for a session that was picked up in the middle the wrong way round.
func (s *Session) SwapSides() {
	s.side[0], s.side[1] = s.side[1], s.side[0]
	s.lastTS[0], s.lastTS[1] = s.lastTS[1], s.lastTS[0]
	s.seenDir = s.seenDir.Other()
}
