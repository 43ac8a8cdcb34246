package smb

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Commands of SMB 2 ([MS-SMB2] 2.2.1.2).
const (
	cmd2Negotiate      = 0
	cmd2SessionSetup   = 1
	cmd2TreeConnect    = 3
	cmd2TreeDisconnect = 4
	cmd2Create         = 5
	cmd2Close          = 6
	cmd2Read           = 8
	cmd2Write          = 9
	cmd2Ioctl          = 11
	cmd2Cancel         = 12
	cmd2QueryInfo      = 16
	cmd2SetInfo        = 17
	cmd2OplockBreak    = 18

	cmdTransform = 0xfd // internal code for encrypted or compressed messages
)

const (
	header2Bytes = 64
	// The sizes of a write request and of a read response without their file data.
	writeRequest2Bytes = header2Bytes + 48
	readResponse2Bytes = header2Bytes + 16

	flag2Response = 1
	flag2Async    = 2
	flag2Related  = 4

	statusPending = 0x00000103
)

// relatedHandle is the file ID with which a later command of a compound refers to the preceding create. It is
// read-only.
var relatedHandle = [16]byte{255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255}

// header2 is the header of a message of SMB 2 ([MS-SMB2] 2.2.1).
type header2 struct {
	status, flags, nextOffset uint32
	command                   uint16
	id                        uint64
	tree                      uint32
	session                   uint64
}

func readHeader2(b []byte) header2 {
	h := header2{
		status: le.Uint32(b[8:]), command: le.Uint16(b[12:]), flags: le.Uint32(b[16:]), nextOffset: le.Uint32(b[20:]),
		id: le.Uint64(b[24:]), session: le.Uint64(b[40:]),
	}
	if h.flags&flag2Async == 0 {
		h.tree = le.Uint32(b[36:])
	}
	return h
}

// parseMessage2 reads one message of SMB 2. It returns the number of bytes of b that it consumed, or 0 if it needs more
// data.
func (p *Parser) parseMessage2(c *proto.Context, dir flow.Direction, b []byte) int {
	side := &p.sides[dir]
	// side.left counts the remaining bytes of the record, a NetBIOS session packet that holds one or more messages. A
	// remainder that is too short for a header is skipped.
	if side.left < header2Bytes {
		if side.atFirstMessage {
			c.Malformed++
			p.reportMalformed(c, dir)
		}
		// skip marks the remainder to be discarded, and consumeBulk discards as much of it as b holds.
		side.skip(side.left)
		return side.consumeBulk(b)
	}
	if len(b) < header2Bytes {
		return 0
	}
	hdr := readHeader2(b)
	size := side.left
	// In a compound, several messages share one record, and nextOffset is the offset of the following message. An
	// invalid offset is ignored, so the message extends to the end of the record. The anomaly is reported only once
	// enough of the message has arrived to parse it, rather than on every call that waits for more data.
	if hdr.nextOffset >= header2Bytes && int64(hdr.nextOffset) <= int64(side.left) {
		size = int(hdr.nextOffset)
	} else if hdr.nextOffset != 0 && len(b) >= min(size, maxBufferedBytes) {
		p.reportAnomaly(c, dir, "record_overflow")
	}
	// Mark the whole message, its header and its data as frames that rules can match on.
	c.Frames.Record("smb2.pdu", "smb2.hdr", "smb2.data", b, header2Bytes, size)
	response := hdr.flags&flag2Response != 0
	switch {
	// The data of a large write or read is streamed to its file instead of being buffered.
	case dir == flow.ToServer && !response && hdr.command == cmd2Write && size >= writeRequest2Bytes+minStreamedBytes:
		if len(b) < writeRequest2Bytes {
			return 0
		}
		if n := p.streamWrite(c, side, &hdr, b, size); n > 0 {
			return n
		}
	case dir == flow.ToClient && response && hdr.command == cmd2Read && size >= readResponse2Bytes+minStreamedBytes:
		if len(b) < readResponse2Bytes {
			return 0
		}
		if n := p.streamRead(c, side, &hdr, b, size); n > 0 {
			return n
		}
	}
	buffered := min(size, maxBufferedBytes)
	if len(b) < buffered {
		return 0
	}
	if side.atFirstMessage {
		// A new record starts a new compound, so its first request cannot refer to an earlier one.
		p.lastHandleRequest = nil
	}
	msg := b[:buffered]
	switch {
	case !response && dir == flow.ToServer:
		p.parseRequest2(c, &hdr, msg)
	case response && dir == flow.ToClient:
		p.parseResponse2(c, &hdr, msg)
	default:
		p.reportWrongDirection(c, dir, 2 /* version */, hdr.command, hdr.id)
	}
	// Skip the part of the message that was too long to buffer.
	if buffered < size {
		side.left -= buffered
		side.atFirstMessage = false
		side.skip(size - buffered)
		return buffered
	}
	return side.consume(size)
}

// reportWrongDirection raises an anomaly for a message whose response flag contradicts its direction.
func (p *Parser) reportWrongDirection(c *proto.Context, dir flow.Direction, version uint8, command uint16, id uint64) {
	// An oplock break is exempt: the server starts that exchange, so it does not follow the usual order of request and
	// response.
	if version == 2 && command == cmd2OplockBreak {
		return
	}
	t := &Transaction{Version: version, Command: command, MessageID: id, Dialect: p.dialect}
	t.SetOneSide(dir)
	if dir == flow.ToServer {
		t.Anomaly("response_to_server")
	} else {
		t.Anomaly("request_to_client")
	}
	c.Begin(t)
	t.advance(dir, Done)
	t.progress[dir.Other()] = Done
}

// streamWrite starts streaming the data of a write. It returns 0 if the message must be buffered instead.
func (p *Parser) streamWrite(c *proto.Context, side *sideState, hdr *header2, b []byte, size int) int {
	dataOffset := int(le.Uint16(b[header2Bytes+2:])) // position of the data in the message
	dataLen := int64(le.Uint32(b[header2Bytes+4:]))  // length of the data
	fileOffset := le.Uint64(b[header2Bytes+8:])      // position of the data in the file
	if dataOffset < writeRequest2Bytes || int64(dataOffset)+dataLen > int64(size) {
		return 0
	}
	r := p.newRequest2(hdr)
	fileID := b[header2Bytes+16 : header2Bytes+32]
	file := p.requestHandle(r, hdr, fileID)
	if file == nil {
		return 0
	}
	// A write to a named pipe is buffered if the pipe is known to carry DCE/RPC. It is also buffered if it is small
	// enough to be the pipe's first DCE/RPC message. The size limit for security tokens serves as the limit here too.
	if file.isPipe && (file.rpc != nil || int(dataLen) <= maxTokenBytes) {
		return 0
	}
	transfer := p.beginWrite(c, r, file, fileOffset, int(dataLen))
	p.addPending(r)
	pad, tail := dataOffset-writeRequest2Bytes, size-dataOffset-int(dataLen)
	side.beginBulk(transfer, pad, int(dataLen), tail)
	side.consume(writeRequest2Bytes)
	return writeRequest2Bytes
}

// streamRead starts streaming the data of a read response. It returns 0 if the message must be buffered instead.
func (p *Parser) streamRead(c *proto.Context, side *sideState, hdr *header2, b []byte, size int) int {
	dataOffset := int(b[header2Bytes+2])            // position of the data in the message
	dataLen := int64(le.Uint32(b[header2Bytes+4:])) // length of the data
	if dataOffset < readResponse2Bytes || int64(dataOffset)+dataLen > int64(size) {
		return 0
	}
	// Leave the request pending until it is certain that the response is streamed.
	r := p.findPending(2 /* version */, hdr.id, cmd2Read, true /* keep */)
	if r == nil || r.handle == nil {
		return 0
	}
	// Buffer a read from a pipe under the same conditions as a write.
	if r.handle.isPipe && (r.handle.rpc != nil || int(dataLen) <= maxTokenBytes) {
		return 0
	}
	p.findPending(2, hdr.id, cmd2Read, false /* keep */) // removes the request from the pending list
	transfer := p.beginRead(c, r, int(dataLen), hdr.status)
	pad, tail := dataOffset-readResponse2Bytes, size-dataOffset-int(dataLen)
	side.beginBulk(transfer, pad, int(dataLen), tail)
	side.consume(readResponse2Bytes)
	return readResponse2Bytes
}

// beginBulk switches to bulk mode, in which the rest of the current message is consumed as it arrives instead of being
// buffered. The rest consists of pad bytes to skip, then data bytes to write to transfer, then tail bytes to skip.
func (s *sideState) beginBulk(transfer *fileTransfer, pad, data, tail int) {
	s.inBulk = true
	s.pad = pad
	s.data = data
	s.tail = tail
	s.transfer = transfer
	s.finishPieceIfDone()
}

// beginWrite prepares the file transfer of a handle for a piece of n bytes at the given file offset. A piece is the
// data of one read or write.
func (p *Parser) beginWrite(c *proto.Context, r *request, file *handle, offset uint64, n int) *fileTransfer {
	transfer := p.transferFor(c, file, flow.ToServer, r, offset)
	r.tx = transfer.tx
	r.handle = file
	overNegotiatedMax := p.maxWrite > 0 && n > int(p.maxWrite)
	if overNegotiatedMax || n > maxIOBytes {
		transfer.tx.Anomaly("write_request_too_large")
	}
	transfer.beginPiece(offset, n)
	return transfer
}

// beginRead prepares a handle's file for n bytes of a response.
func (p *Parser) beginRead(c *proto.Context, r *request, n int, status uint32) *fileTransfer {
	transfer := p.transferFor(c, r.handle, flow.ToClient, r, r.offset)
	transfer.tx.Status = status
	transfer.tx.Answered = true
	overNegotiatedMax := p.maxRead > 0 && n > int(p.maxRead)
	if overNegotiatedMax || n > maxIOBytes {
		transfer.tx.Anomaly("read_response_too_large")
	}
	if transfer.file.IsEmpty() {
		// This is the first read of the file. All its reads share one transaction, and the client's side of that
		// transaction is complete after the first request.
		transfer.tx.progress[flow.ToServer] = Done
	}
	transfer.beginPiece(r.offset, n)
	return transfer
}

// newRequest2 creates the state for an SMB 2 request.
func (p *Parser) newRequest2(hdr *header2) *request {
	r := &request{
		version:   2,
		command:   hdr.command,
		matchID:   hdr.id, // pairs the response with the request; differs from messageID only in SMB 1
		messageID: hdr.id,
		session:   hdr.session,
		tree:      hdr.tree,
	}
	// In a compound, a request with the related flag may give a tree or session ID of all ones. It then uses the ID of
	// the last request in the compound that created or named a handle.
	if hdr.flags&flag2Related != 0 && p.lastHandleRequest != nil {
		r.related = p.lastHandleRequest
		if hdr.tree == 0xffffffff {
			r.tree = p.lastHandleRequest.tree
		}
		if hdr.session == 1<<64-1 {
			r.session = p.lastHandleRequest.session
		}
	}
	return r
}

// requestHandle finds the handle a request names.
func (p *Parser) requestHandle(r *request, hdr *header2, id []byte) *handle {
	if [16]byte(id) == relatedHandle {
		if r.related == nil || hdr.flags&flag2Related == 0 {
			return nil
		}
		return r.related.handle
	}
	return p.findOrAddHandle(r, [16]byte(id))
}

// canonicalGUID converts a GUID from wire byte order to the order of its text form.
func canonicalGUID(b []byte) (g [16]byte) {
	copy(g[:], b)
	binary.BigEndian.PutUint32(g[:], le.Uint32(b))
	binary.BigEndian.PutUint16(g[4:], le.Uint16(b[4:]))
	binary.BigEndian.PutUint16(g[6:], le.Uint16(b[6:]))
	return g
}
