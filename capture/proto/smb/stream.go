package smb

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// NetBIOS session packet types (RFC 1002 4.3.1).
const (
	nbssMessage   = 0x00
	nbssRequest   = 0x81
	nbssPositive  = 0x82
	nbssNegative  = 0x83
	nbssRetarget  = 0x84
	nbssKeepAlive = 0x85
)

// transformHeaderBytes is the size of the header of an encrypted message (MS-SMB2 2.2.41).
const transformHeaderBytes = 52

// The byte before "SMB" at the start of a message identifies its protocol.
const (
	protocolCompressed = 0xfc
	protocolEncrypted  = 0xfd
	protocolSMB2       = 0xfe
	protocolSMB1       = 0xff
)

// sideState is the framing state of one direction. A record is one NetBIOS session packet, which holds one or more SMB
// messages.
type sideState struct {
	left int // bytes of the record still to come
	// inBulk is set while the rest of the record is streamed instead of parsed. That rest consists of three runs, in
	// this order: pad bytes of padding, data bytes of file content, and tail bytes to discard. The file content is
	// written to transfer, or skipped if transfer is nil. left includes all three counts.
	inBulk          bool
	pad, data, tail int
	transfer        *fileTransfer
	needsResync     bool // the next record has to be searched for
	atFirstMessage  bool // the record's first message has not been consumed yet
}

// Frames lists the names of the frames that the parser marks. A frame is a named range of the stream that rules can
// inspect: a whole unit (pdu), its header or its data. Frames is read-only.
var Frames = []string{
	"nbss.pdu", "nbss.hdr", "nbss.data", "smb1.pdu", "smb1.hdr", "smb1.data",
	"smb2.pdu", "smb2.hdr", "smb2.data", "smb3.pdu", "smb3.hdr", "smb3.data",
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.sides[dir]
	done := 0
	for done < len(b) {
		n := 0
		switch rest := b[done:]; {
		case side.inBulk:
			n = side.consumeBulk(rest)
		case side.left > 0:
			n = p.parseMessage(c, dir, rest)
		case side.needsResync:
			n = side.resync(rest)
			// resync also returns 0 if a record starts right here. Only the flag shows that more bytes are needed.
			if n == 0 && side.needsResync {
				return done, proto.Continue
			}
			done += n
			continue
		default:
			n = p.parseSessionHeader(c, side, rest)
		}
		if n == 0 {
			break
		}
		done += n
	}
	return done, proto.Continue
}

// parseSessionHeader parses a NetBIOS session header: a packet type and a 3-byte big-endian length. It returns the
// number of bytes consumed.
func (p *Parser) parseSessionHeader(c *proto.Context, side *sideState, b []byte) int {
	if len(b) < nbssBytes {
		return 0
	}
	n := int(b[1])<<16 | int(b[2])<<8 | int(b[3])
	switch b[0] {
	case nbssMessage, nbssRequest, nbssPositive, nbssNegative, nbssRetarget, nbssKeepAlive:
	default:
		c.Malformed++
		side.needsResync = true
		return 1
	}
	c.Frames.Record("nbss.pdu", "nbss.hdr", "nbss.data", b, nbssBytes, nbssBytes+n)
	side.left = n
	side.atFirstMessage = true
	if b[0] != nbssMessage {
		side.skip(n)
	}
	return nbssBytes
}

// skip discards the remaining n bytes of the record.
func (s *sideState) skip(n int) {
	if n > 0 {
		s.inBulk = true
		s.pad = 0
		s.data = 0
		s.tail = n
		s.transfer = nil
	}
}

// resync searches for a record and returns the number of bytes before it. A result of 0 with needsResync still set
// means that more bytes are needed.
func (s *sideState) resync(b []byte) int {
	for at := 0; ; at++ {
		i := bytes.Index(b[at:], []byte("SMB"))
		if i < 0 {
			// Keep the last bytes, which may begin a session header and protocol ID that are not complete yet.
			return max(0, len(b)-(resyncWindow-1))
		}
		at += i
		start := at - 1 - nbssBytes
		// The protocol byte must be valid, and must follow the header of a session message.
		if start < 0 || b[at-1] < protocolCompressed || b[start] != nbssMessage {
			continue
		}
		// The record must be long enough for the shortest SMB header.
		length := int(b[start+1])<<16 | int(b[start+2])<<8 | int(b[start+3])
		if length >= header1Bytes {
			s.needsResync = false
			return start
		}
	}
}

// parseMessage reads one message of the record; 0 means that more bytes are needed.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) int {
	side := &p.sides[dir]
	if len(b) < min(4, side.left) {
		return 0
	}
	if side.left < 4 || b[1] != 'S' || b[2] != 'M' || b[3] != 'B' {
		// Only a bad first message is malformed. Arbitrary bytes may follow a message within a record.
		if side.atFirstMessage {
			c.Malformed++
			p.reportMalformed(c, dir)
		}
		side.skip(side.left)
		return side.consumeBulk(b)
	}
	switch b[0] {
	case protocolSMB2:
		return p.parseMessage2(c, dir, b)
	case protocolSMB1:
		c.Frames.Record("smb1.pdu", "smb1.hdr", "smb1.data", b, header1Bytes, side.left)
		return p.parseMessage1(c, dir, b)
	case protocolEncrypted:
		c.Frames.Record("smb3.pdu", "smb3.hdr", "smb3.data", b, transformHeaderBytes, side.left)
		p.reportOpaque(c, dir, true /* encrypted */)
	case protocolCompressed:
		p.reportOpaque(c, dir, false /* encrypted */)
	default:
		c.Malformed++
		p.reportMalformed(c, dir)
	}
	side.skip(side.left)
	return side.consumeBulk(b)
}

// consume ends a message of n bytes, and returns n.
func (s *sideState) consume(n int) int {
	s.left -= n
	s.atFirstMessage = false
	return n
}

// reportMalformed creates a transaction for a record that could not be parsed.
func (p *Parser) reportMalformed(c *proto.Context, dir flow.Direction) {
	p.reportAnomaly(c, dir, "malformed_data")
}

// reportAnomaly makes a transaction that only carries an anomaly.
func (p *Parser) reportAnomaly(c *proto.Context, dir flow.Direction, anomaly string) {
	t := &Transaction{Version: 1, Dialect: p.dialect}
	// Only an SMB 2 negotiation sets maxRead.
	if p.maxRead > 0 {
		t.Version = 2
	}
	t.SetOneSide(dir)
	t.Anomaly(anomaly)
	c.Begin(t)
	t.advance(dir, Done)
	t.progress[dir.Other()] = Done
}

// reportOpaque records, once per flow, that messages are encrypted or compressed.
func (p *Parser) reportOpaque(c *proto.Context, dir flow.Direction, encrypted bool) {
	if p.opaqueTx != nil {
		p.opaqueTx.Encrypted = p.opaqueTx.Encrypted || encrypted
		return
	}
	t := &Transaction{Version: 2, Command: cmdTransform, Dialect: p.dialect, Encrypted: encrypted}
	p.opaqueTx = t
	c.Begin(t)
	t.advance(dir, Done)
	t.progress[dir.Other()] = Done
}

// consumeBulk writes or skips bytes of file data, and returns their number.
func (s *sideState) consumeBulk(b []byte) int {
	done := 0
	for len(b) > done && s.inBulk {
		rest := b[done:]
		n := 0
		switch {
		case s.pad > 0:
			n = min(s.pad, len(rest))
			s.pad -= n
		case s.data > 0:
			n = min(s.data, len(rest))
			if s.transfer != nil {
				s.transfer.write(rest[:n])
			}
			s.data -= n
			s.finishPieceIfDone()
		case s.tail > 0:
			n = min(s.tail, len(rest))
			s.tail -= n
		}
		s.left -= n
		done += n
		s.inBulk = s.pad+s.data+s.tail > 0
	}
	return done
}

// finishPieceIfDone ends the current piece of a file once all its bytes have arrived. A piece is the file content that
// one read or write message carries.
func (s *sideState) finishPieceIfDone() {
	if s.data > 0 || s.transfer == nil {
		return
	}
	s.transfer.finishPiece()
	s.transfer = nil
}

// Gap implements proto.Parser.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	side := &p.sides[dir]
	// If the unconsumed bytes begin a record, its header shows whether the gap ends inside that record.
	if !side.inBulk && side.left == 0 && !side.needsResync && len(rest) >= nbssBytes {
		p.parseSessionHeader(c, side, rest)
		rest = rest[nbssBytes:]
	}
	missing := int64(len(rest)) + n
	if side.left == 0 || missing > int64(side.left) { // the next bytes start in the middle of a record
		if side.inBulk && side.transfer != nil {
			side.transfer.markLost(side.data)
			side.transfer.finishPiece()
		}
		*side = sideState{needsResync: true}
		p.dropRPCFragments(dir)
		return proto.Continue
	}
	// The gap lies inside the current record. Deduct it from the padding, the data and the tail, in that order.
	toSkip := int(missing)
	if !side.inBulk {
		side.skip(side.left)
	}
	skipped := min(side.pad, toSkip)
	side.pad = side.pad - skipped
	toSkip = toSkip - skipped
	side.left = side.left - skipped
	skipped = min(side.data, toSkip)
	if skipped > 0 {
		if side.transfer != nil {
			side.transfer.markLost(skipped)
		}
		side.data = side.data - skipped
		toSkip = toSkip - skipped
		side.left = side.left - skipped
		side.finishPieceIfDone()
	}
	skipped = min(side.tail, toSkip)
	side.tail = side.tail - skipped
	side.left = side.left - skipped
	side.inBulk = side.pad+side.data+side.tail > 0
	p.dropRPCFragments(dir)
	return proto.Continue
}

// dropRPCFragments drops the incomplete DCE/RPC fragments of all named pipes, in one direction.
func (p *Parser) dropRPCFragments(dir flow.Direction) {
	for _, h := range p.handles {
		if h.rpc != nil {
			h.rpc.Lost(dir)
		}
	}
}

// End implements proto.Parser. It closes the file transfers that are still open as incomplete, because the end of their
// files was not seen.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	side := &p.sides[dir]
	if side.inBulk && side.transfer != nil {
		side.transfer.markLost(side.data)
		side.transfer.finishPiece()
		side.transfer = nil
	}
	for _, r := range p.pending {
		// A handle has no ID while the request that opens it is unanswered.
		if r.handle != nil && !r.handle.hasID {
			r.handle.close(false /* complete */)
		}
		// End the request's transaction here only if it carries no file in either direction.
		if r.tx != nil && r.tx.files[0] == nil && r.tx.files[1] == nil {
			r.tx.end(dir)
		}
	}
	for _, h := range p.handles {
		if transfer := h.transfers[dir]; transfer != nil {
			transfer.close(false /* complete */)
			h.transfers[dir] = nil
		}
	}
	// These are the RPC calls on pipes that still await a response.
	for _, t := range p.calls {
		t.end(dir)
	}
}
