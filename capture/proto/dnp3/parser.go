package dnp3

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

const (
	maxFragmentBytes = 16 << 10
	waitingMax       = 64

	// These are the bits of a segment's header byte, which mark the last and the first segment of a fragment and give
	// the segment's sequence number.
	transportFinal        = 0x80
	transportFirst        = 0x40
	transportSequenceMask = 0x3f
	appSequenceMask       = 0x0f
)

// directionState is the reassembly state of one direction. DNP3 has three layers. A link frame carries one transport
// segment, and consecutive segments form an application fragment, which is a request or a response. Requests come from
// the master, and responses from the outstation.
type directionState struct {
	resyncing    bool   // bytes are skipped until a frame begins
	inFragment   bool   // a fragment has begun
	nextSequence uint8  // sequence number of the next segment
	fragment     []byte // the bytes reassembled so far
	truncated    bool
	badCRC       bool // a checksum in the fragment is wrong
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	dirs     [2]directionState
	userData []byte         // user data of the current frame, without checksums
	waiting  []*Transaction // requests without a response, oldest first
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser { return &Parser{} }

// Recognise is the proto.Recogniser. It accepts a link frame with a valid header checksum.
func Recognise(p *proto.Probe) proto.Match {
	// frameSize returns -1 if the data does not begin a frame, and 0 if more bytes are needed.
	switch n := frameSize(p.Data); {
	case n < 0:
		return proto.No
	case n == 0:
		return proto.Maybe
	}
	if !hasValidHeaderCRC(p.Data) {
		return proto.No
	}
	// The master is normally the client. If the frame's direction bit disagrees, report the flow as reversed, unless
	// its server already has DNP3's port, 20000.
	sentByMaster := p.Data[3]&fromMaster != 0
	sentByClient := p.Dir == flow.ToServer
	if sentByMaster != sentByClient && p.ServerPort != 20000 {
		return proto.Reversed
	}
	return proto.Yes
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	state := &p.dirs[dir]
	consumed := 0
	for consumed < len(b) {
		rest := b[consumed:]
		if state.resyncing {
			n := findFrameStart(rest)
			consumed += n
			// Wait for more data unless a whole link header was found.
			state.resyncing = n == len(rest) || len(b)-consumed < linkHeaderBytes
			if state.resyncing {
				return consumed, proto.Continue
			}
			continue
		}
		n := frameSize(rest)
		switch {
		case n < 0:
			c.Malformed++
			p.raiseAnomaly(c, dir, "len_too_small")
			state.resyncing = true
			consumed++ // not a frame: skip a byte and resynchronize
			continue
		// The frame is incomplete.
		case n == 0 || n > len(rest):
			return consumed, proto.Continue
		}
		p.parseFrame(c, dir, rest[:n])
		consumed += n
	}
	return consumed, proto.Continue
}

// findFrameStart returns the first offset at which a frame can begin, or len(b).
func findFrameStart(b []byte) int {
	for i := 0; i < len(b); i++ {
		n := bytes.IndexByte(b[i:], firstStartByte)
		if n < 0 {
			return len(b)
		}
		i += n
		// Accept a header with a valid checksum, or one that is incomplete but valid so far.
		rest := b[i:]
		validSoFar := len(rest) < linkHeaderBytes && frameSize(rest) == 0
		if validSoFar || hasValidHeaderCRC(rest) {
			return i
		}
	}
	return len(b)
}

// parseFrame parses one complete link frame.
func (p *Parser) parseFrame(c *proto.Context, dir flow.Direction, b []byte) {
	state := &p.dirs[dir]
	data, valid := appendUserData(b, p.userData[:0])
	p.userData = data
	if !valid {
		c.Malformed++
		name := "bad_transport_crc"
		if !hasValidHeaderCRC(b) {
			name = "bad_link_crc"
		}
		p.raiseAnomaly(c, dir, name)
		state.badCRC = true
	}
	if len(data) == 0 {
		return // a link-layer frame without user data
	}
	transportHeader := data[0]
	if transportHeader&transportFirst != 0 {
		*state = directionState{inFragment: true, fragment: state.fragment[:0], badCRC: !valid}
	} else if !state.inFragment || transportHeader&transportSequenceMask != state.nextSequence {
		state.inFragment = false
		return // the start of the fragment is missing
	}
	state.nextSequence = (transportHeader + 1) & transportSequenceMask
	segment := data[1:]
	free := maxFragmentBytes - len(state.fragment)
	state.truncated = state.truncated || len(segment) > free
	state.fragment = append(state.fragment, segment[:min(free, len(segment))]...)
	if transportHeader&transportFinal != 0 {
		state.inFragment = false
		// The link header has the source address at byte 6, and the destination at byte 4.
		p.parseFragment(c, dir, binary.LittleEndian.Uint16(b[6:]), binary.LittleEndian.Uint16(b[4:]))
		// A message is complete, so ask for pattern matching of the raw stream up to here.
		c.Flush[dir] = true
	}
}

// raiseAnomaly creates a transaction that only carries an anomaly. OneSide and Only restrict the transaction to the
// direction dir, so it does not wait for a response.
func (p *Parser) raiseAnomaly(c *proto.Context, dir flow.Direction, anomaly string) {
	t := &Transaction{}
	t.SetOneSide(dir)
	c.Begin(t)
	t.Anomaly(anomaly)
	t.finish(dir)
}

// parseFragment parses a complete application fragment.
func (p *Parser) parseFragment(c *proto.Context, dir flow.Direction, source, destination uint16) {
	state := &p.dirs[dir]
	// Cut means that the fragment exceeded maxFragmentBytes and was truncated.
	f := Fragment{Seen: true, Cut: state.truncated}
	// A fragment begins with a control byte and a function code.
	if len(state.fragment) < 2 {
		c.Malformed++
		p.raiseAnomaly(c, dir, "len_too_small")
		return
	}
	f.Data = append([]byte(nil), state.fragment...)
	f.Sequence = f.Data[0] & appSequenceMask
	f.Function = f.Data[1]
	body := f.Data[2:]
	lacksIndications := false
	if dir == flow.ToClient {
		// A response has two bytes of internal indications (the outstation's status flags) before its objects.
		lacksIndications = len(body) < 2
		if !lacksIndications {
			f.Indications = binary.LittleEndian.Uint16(body)
			body = body[2:]
		}
	}
	var objectsOutcome outcome
	f.Objects, objectsOutcome = parseObjects(body, carriesData(f.Function))
	t := p.assignFragment(c, dir, &f)
	if dir == flow.ToServer {
		t.Master = source
		t.Outstation = destination
	} else {
		t.Master = destination
		t.Outstation = source
	}
	// Incomplete objects are no fault of the sender if this parser truncated the fragment.
	objectsIncomplete := objectsOutcome == objectsTruncated && !f.Cut
	switch {
	case lacksIndications, objectsIncomplete:
		c.Malformed++
		t.Anomaly("len_too_small")
	case objectsOutcome == objectsUnknown:
		t.Anomaly("unknown_object")
	}
	if dir == flow.ToClient && t.Side[flow.ToServer].Seen && f.Function != funcUnsolicited {
		p.removeWaiting(t)
	}
	t.finish(dir)
}

// assignFragment stores a fragment in its transaction, and returns that transaction. A response joins the waiting
// request with the same sequence number. Any other fragment begins a new transaction.
func (p *Parser) assignFragment(c *proto.Context, dir flow.Direction, f *Fragment) *Transaction {
	if dir == flow.ToClient && f.Function != funcUnsolicited {
		for _, t := range p.waiting {
			if t.Side[flow.ToServer].Sequence == f.Sequence && !t.done[dir] {
				t.Side[dir] = *f
				return t
			}
		}
	}
	t := &Transaction{}
	t.Side[dir] = *f
	c.Begin(t)
	switch {
	case dir == flow.ToClient || !expectsResponse(f.Function):
		t.SetOneSide(dir)
	default:
		if len(p.waiting) >= waitingMax {
			p.waiting[0].Anomaly("flooded")
			p.waiting[0].finish(flow.ToClient)
			p.waiting = append(p.waiting[:0], p.waiting[1:]...)
		}
		p.waiting = append(p.waiting, t)
	}
	return t
}

// expectsResponse reports whether an outstation answers a request with this function code.
func expectsResponse(function uint8) bool {
	const freezeNoAck, freezeClearNoAck, freezeAtTimeNoAck = 8, 10, 12
	switch function {
	case funcConfirm, funcDirectNoAck, freezeNoAck, freezeClearNoAck, freezeAtTimeNoAck:
		return false
	}
	return true
}

// removeWaiting stops waiting for a response to t. A response may consist of several fragments, but the transaction
// needs only the first one.
func (p *Parser) removeWaiting(t *Transaction) {
	for i, w := range p.waiting {
		if w == t {
			p.waiting = append(p.waiting[:i], p.waiting[i+1:]...)
			return
		}
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, _ int64) proto.Verdict {
	p.dirs[dir] = directionState{resyncing: true}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		for _, t := range p.waiting {
			t.finish(dir)
		}
		p.waiting = nil
	}
}
