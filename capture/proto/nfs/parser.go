package nfs

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/pieces"
)

// RPC message types, reply states and credentials (RFC 5531 9).
const (
	rpcCall         = 0
	rpcReply        = 1
	rpcVersion      = 2
	authSys         = 1
	lastFragmentBit = 1 << 31
	callBytes       = 40 // size of a call with empty credentials
	credsMax        = 400
	machineMax      = 255
	replyDenied     = 1
)

const (
	nfsPort = 2049

	// minMessageBytes is the size of the six words with which a call begins. No shorter message is recognised.
	minMessageBytes = 24
)

// directionState is the record framing state of one direction.
type directionState struct {
	// Over TCP, a message is sent as a record of one or more fragments. Each fragment begins with a mark of markBytes
	// bytes, which holds its length and lastFragmentBit.
	remaining     int       // bytes of the current fragment still to come
	skipLeft      int       // how many of the remaining bytes to skip
	fileDataLeft  int       // how many of the remaining bytes are file content, which is written to transfer
	transfer      *transfer // the file that is being read or written by the current message
	fragments     []byte    // earlier fragments of the record
	moreFragments bool      // the fragment is not the record's last
	outOfSync     bool      // the record boundaries are lost; resync searches for the next record
}

// call is an RPC call that awaits its reply.
type call struct {
	xid, version, procedure uint32
	tx                      *Transaction
	names                   [][]byte // names from lookups, creates and opens, in order
	reads                   []readPosition
}

// readPosition is the file and offset at which a read begins.
type readPosition struct {
	handle []byte
	offset uint64
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	datagram     bool
	dirs         [2]directionState
	pendingCalls []*call
	handles      []namedHandle
	transfers    []*transfer
	pool         pieces.Pool
	creds        credentials
}

type credentials struct {
	known    bool
	uid, gid uint32
	machine  []byte
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow.
func New(datagram bool) proto.Parser { return &Parser{datagram: datagram} }

// Recognise implements proto.Recogniser. It matches an RPC call to the NFS program, or an RPC reply on port 2049. It
// returns proto.Reversed for a match that shows the flow's client and server to be swapped.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if !p.Datagram {
		// Over TCP, a message starts with a record mark: the last-fragment bit, which must be set here, and the length.
		if len(b) >= 1 && b[0]&0x80 == 0 {
			return proto.No
		}
		if len(b) < markBytes+minMessageBytes {
			if p.Port(nfsPort) {
				return proto.Maybe
			}
			return proto.No
		}
		if n := binary.BigEndian.Uint32(b) &^ lastFragmentBit; n < minMessageBytes || n > recordMax {
			return proto.No
		}
		b = b[markBytes:]
	}
	if len(b) < minMessageBytes {
		return proto.No
	}
	kind := binary.BigEndian.Uint32(b[4:])
	switch {
	case kind == rpcCall && isCall(b):
		if p.Dir == flow.ToClient {
			return proto.Reversed
		}
		return proto.Yes
	case kind == rpcReply && p.Port(nfsPort) && binary.BigEndian.Uint32(b[8:]) <= replyDenied:
		if p.Dir == flow.ToServer {
			return proto.Reversed
		}
		return proto.Yes
	}
	return proto.No
}

// isCall reports whether b begins with an NFS call. A call starts with six 32-bit words (24 bytes): transaction ID,
// message type, RPC version, program, program version and procedure.
func isCall(b []byte) bool {
	if len(b) < minMessageBytes {
		return false
	}
	version := binary.BigEndian.Uint32(b[16:])
	return binary.BigEndian.Uint32(b[4:]) == rpcCall && binary.BigEndian.Uint32(b[8:]) == rpcVersion &&
		binary.BigEndian.Uint32(b[12:]) == nfsProgram &&
		version >= 2 && version <= 4
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	state := &p.dirs[dir]
	if p.datagram {
		// A frame is a byte range that signatures can inspect. The 0 is the size of the record mark, which a datagram
		// does not have.
		markRPCFrames(c, dir == flow.ToClient, b, 0, len(b))
		p.handleMessage(c, dir, b)
		p.abandonFileData(state)
		return len(b), proto.Continue
	}
	consumed := 0
	for consumed < len(b) {
		n := p.step(c, dir, b[consumed:])
		if n == 0 {
			break
		}
		consumed += n
	}
	return consumed, proto.Continue
}

// step consumes the next bytes of a direction and returns their number, or 0 if it needs more.
//
// A fragment is consumed in up to four steps: its record mark, then up to bufferedMax bytes that are parsed as a
// message, then the rest of its file content, and finally any other bytes, which are skipped.
func (p *Parser) step(c *proto.Context, dir flow.Direction, b []byte) int {
	state := &p.dirs[dir]
	switch {
	case state.fileDataLeft > 0:
		n := min(state.fileDataLeft, len(b))
		state.transfer.write(b[:n])
		state.fileDataLeft = state.fileDataLeft - n
		state.remaining = state.remaining - n
		if state.fileDataLeft == 0 {
			p.finishPiece(state)
		}
		return n
	case state.skipLeft > 0:
		n := min(state.skipLeft, len(b))
		state.skipLeft = state.skipLeft - n
		state.remaining = state.remaining - n
		return n
	case state.outOfSync:
		return p.resync(state, dir, b)
	case state.remaining > 0:
		buffered := min(state.remaining, bufferedMax)
		if len(b) < buffered {
			return 0
		}
		p.handleFragment(c, dir, b[:buffered])
		state.remaining -= buffered
		if state.fileDataLeft > state.remaining { // more data than the record has
			c.Malformed++
			state.fileDataLeft = state.remaining
		}
		if state.fileDataLeft == 0 {
			p.finishPiece(state)
		}
		return buffered
	}
	if len(b) < markBytes {
		return 0
	}
	mark := binary.BigEndian.Uint32(b)
	n := mark &^ lastFragmentBit
	isEmptyInnerFragment := n == 0 && mark&lastFragmentBit == 0
	if n > recordMax || isEmptyInnerFragment {
		c.Malformed++
		p.reportMalformed(c, dir)
		state.outOfSync = true
		return markBytes
	}
	markRPCFrames(c, dir == flow.ToClient, b, markBytes, int(n))
	state.remaining = int(n)
	state.moreFragments = mark&lastFragmentBit == 0
	return markBytes
}

// handleFragment handles one fragment of a record, or the beginning of one.
func (p *Parser) handleFragment(c *proto.Context, dir flow.Direction, b []byte) {
	state := &p.dirs[dir]
	if !state.moreFragments && len(state.fragments) == 0 {
		p.handleMessage(c, dir, b)
		return
	}
	if free := bufferedMax - len(state.fragments); len(b) > free {
		b = b[:free]
	}
	state.fragments = append(state.fragments, b...)
	if !state.moreFragments {
		p.handleMessage(c, dir, state.fragments)
		p.abandonFileData(state)
		state.fragments = nil
	}
}

// finishPiece ends the piece of a file (the data of one read or write) that is being received, and skips the rest of
// the record.
func (p *Parser) finishPiece(state *directionState) {
	if state.transfer != nil {
		state.transfer.finishPiece()
	}
	state.transfer = nil
	state.skipLeft = state.remaining
}

// abandonFileData marks the outstanding file data of a message as lost, because no more of it will arrive.
func (p *Parser) abandonFileData(state *directionState) {
	if state.fileDataLeft > 0 {
		state.transfer.lost(state.fileDataLeft)
		state.transfer.finishPiece()
		state.fileDataLeft = 0
		state.transfer = nil
	}
}

// resync looks for the beginning of a record. It returns the number of bytes to consume, which are normally the bytes
// before that record.
func (p *Parser) resync(state *directionState, dir flow.Direction, b []byte) int {
	for at := 0; at+markBytes+minMessageBytes <= len(b); at++ {
		m := b[at+markBytes:]
		if b[at]&0x80 == 0 || binary.BigEndian.Uint32(b[at:])&^lastFragmentBit > recordMax {
			continue
		}
		// Resume at an NFS call, or at a reply to a pending call.
		isReply := dir == flow.ToClient && binary.BigEndian.Uint32(m[4:]) == rpcReply
		if isCall(m) || (isReply && p.findCall(binary.BigEndian.Uint32(m)) != nil) {
			state.outOfSync = false
			// Returning 0 would mean that more bytes are needed, so consume the record mark instead.
			if at == 0 {
				return p.startRecord(state, b)
			}
			return at
		}
	}
	// Keep the last bytes, which are too few to test but may begin a record.
	return max(0, len(b)-(markBytes+minMessageBytes-1))
}

// startRecord begins the record whose mark is at the start of b.
func (p *Parser) startRecord(state *directionState, b []byte) int {
	mark := binary.BigEndian.Uint32(b)
	state.remaining = int(mark &^ lastFragmentBit)
	state.moreFragments = false
	return markBytes
}

// handleMessage parses one RPC message, or the beginning of one.
func (p *Parser) handleMessage(c *proto.Context, dir flow.Direction, b []byte) {
	r := &reader{b: b}
	xid, kind := r.u32(), r.u32()
	switch {
	case r.failed, kind > rpcReply:
		c.Malformed++
		p.reportMalformed(c, dir)
	case kind == rpcCall && dir == flow.ToServer:
		p.parseCall(c, r, xid)
	case kind == rpcReply && dir == flow.ToClient:
		p.parseReply(c, r, xid)
	}
	if !p.datagram {
		// The message is complete, so request pattern matching of the raw stream up to here.
		c.Flush[dir] = true
	}
}

// reportMalformed creates a finished transaction that has only the direction dir and the anomaly malformed_data.
func (p *Parser) reportMalformed(c *proto.Context, dir flow.Direction) {
	t := &Transaction{}
	t.SetOneSide(dir)
	t.Anomaly("malformed_data")
	c.Begin(t)
	t.progress[dir.Other()] = Done
	t.advance(dir, Done)
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	state := &p.dirs[dir]
	// rest is the unconsumed input before the gap of n bytes. If it begins with a record mark, read the mark, because
	// the gap may lie within that record.
	if state.remaining == 0 && !state.outOfSync && len(rest) >= markBytes {
		mark := binary.BigEndian.Uint32(rest)
		state.remaining = int(mark &^ lastFragmentBit)
		state.moreFragments = false
		rest = rest[markBytes:]
	}
	missing := n + int64(len(rest))
	state.fragments = nil
	// If the gap extends beyond the current fragment, or the fragment's length is implausible, the framing is lost.
	if missing > int64(state.remaining) || state.remaining > recordMax {
		p.abandonFileData(state)
		*state = directionState{outOfSync: true}
		return proto.Continue
	}
	if state.fileDataLeft > 0 {
		lostData := min(state.fileDataLeft, int(missing))
		state.transfer.lost(lostData)
		state.fileDataLeft -= lostData
	}
	state.remaining -= int(missing)
	if state.fileDataLeft == 0 {
		p.finishPiece(state)
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	p.abandonFileData(&p.dirs[dir])
	for _, rpc := range p.pendingCalls {
		if rpc.tx != nil {
			rpc.tx.end(dir)
		}
	}
	// Close the file transfers of this direction as incomplete, and keep the others.
	stillOpen := p.transfers[:0]
	for _, xfer := range p.transfers {
		if xfer.dir == dir {
			xfer.close(false)
			continue
		}
		stillOpen = append(stillOpen, xfer)
	}
	p.transfers = stillOpen
}
