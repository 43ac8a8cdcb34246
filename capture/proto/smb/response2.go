package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// NT status codes that the parser uses ([MS-ERREF] 2.3).
const (
	statusMoreProcessing = 0xc0000016
	statusBufferOverflow = 0x80000005
)

// isSuccess reports whether a status is a success, or a warning that carries data. The top two bits of a status are its
// severity, which is 0 for success.
func isSuccess(status uint32) bool { return status>>30 == 0 || status == statusBufferOverflow }

// parseResponse2 parses an SMB 2 response. Throughout this file, message is the whole response including its header,
// and body is the part after the header. Field offsets are those of the response structures in [MS-SMB2] 2.2.
func (p *Parser) parseResponse2(c *proto.Context, hdr *header2, message []byte) {
	// An interim response leaves its request in the pending list. The first argument of findPending is the SMB version.
	// r.tx is the request's transaction, which holds the details of the request and its response. It may be nil.
	if hdr.status == statusPending && hdr.flags&flag2Async != 0 {
		if r := p.findPending(2, hdr.id, hdr.command, true /* keep */); r != nil && r.tx != nil && !r.tx.Answered {
			r.tx.Status = hdr.status
			r.tx.Answered = true
		}
		return // the final response follows
	}
	r := p.findPending(2, hdr.id, hdr.command, false /* keep */)
	if r == nil && hdr.command == cmd2Negotiate {
		r = p.takeSMB1Negotiate() // the negotiation began with SMB 1
	}
	if r == nil {
		p.parseOrphanResponse2(c, hdr, message)
		return
	}
	body := message[header2Bytes:]
	t := r.tx
	if t != nil {
		recordResponse2(t, hdr)
	}
	switch hdr.command {
	case cmd2Negotiate:
		p.parseNegotiateResponse2(t, body, message)
	case cmd2SessionSetup:
		if len(body) >= 8 {
			tokenOffset := int(le.Uint16(body[4:]))
			tokenLength := int(le.Uint16(body[6:]))
			p.parseSecurityToken(t, clampedSlice(message, tokenOffset, tokenLength), flow.ToClient)
		}
	case cmd2TreeConnect:
		if isSuccess(hdr.status) && len(body) >= 4 {
			t.ShareType = shareType(body[2])
			const shareTypePipe = 2
			p.addTree(hdr.session, hdr.tree, r.share, body[2] == shareTypePipe || t.Pipe)
		}
	case cmd2Create:
		p.parseCreateResponse2(r, hdr, body)
	case cmd2Close:
		p.parseCloseResponse2(r)
	case cmd2Read:
		p.parseReadResponse2(c, r, hdr, message)
	case cmd2Ioctl:
		// r.handle is the open file that the request names. If it is a named pipe, rpc decodes its DCE/RPC traffic.
		if r.handle != nil && r.handle.rpc != nil && isSuccess(hdr.status) && len(body) >= 40 {
			// The mask keeps each value a small, non-negative int on every platform.
			outputOffset := int(le.Uint32(body[32:]) & low24Bits)
			outputLength := int(le.Uint32(body[36:]) & low24Bits)
			p.feedRPC(c, r.handle, flow.ToClient, r, clampedSlice(message, outputOffset, outputLength))
		}
	case cmd2SetInfo:
		if t != nil && t.NewName != nil && r.handle != nil && isSuccess(hdr.status) {
			r.handle.name = t.NewName
		}
	}
	p.completeResponse(r, hdr.status)
}

// recordResponse2 copies the status, session and tree of an SMB 2 response into its transaction.
func recordResponse2(t *Transaction, hdr *header2) {
	t.Status = hdr.status
	t.Answered = true
	if hdr.session != 0 {
		t.Session = hdr.session
	}
	// An asynchronous header has no tree ID, and an ID of all ones is only a placeholder.
	if hdr.tree != 0 && hdr.flags&flag2Async == 0 && hdr.tree != 0xffffffff {
		t.Tree = hdr.tree
	}
}

// completeResponse marks the response side of a request's transaction as done. There are two exceptions. A transaction
// with a file transfer stays open. A transaction with a call on a named pipe stays open too, unless the command failed,
// which ends both of its sides.
func (p *Parser) completeResponse(r *request, status uint32) {
	t := r.tx
	// files holds the file transfers of the two directions, and call is the DCE/RPC call on a named pipe.
	if t == nil || t.files[0] != nil || t.files[1] != nil {
		return
	}
	if t.call == nil {
		t.advance(flow.ToClient, Done)
		return
	}
	if !isSuccess(status) { // the pipe will not answer
		t.end(flow.ToServer)
		t.end(flow.ToClient)
		p.removeCall(t)
	}
}

// parseOrphanResponse2 handles a response whose request was not seen.
func (p *Parser) parseOrphanResponse2(c *proto.Context, hdr *header2, message []byte) {
	if hdr.command != cmd2Negotiate && hdr.command != cmd2SessionSetup && hdr.command != cmd2TreeConnect {
		return
	}
	t := &Transaction{
		Version:   2,
		Command:   hdr.command,
		MessageID: hdr.id,
		Session:   hdr.session,
		Tree:      hdr.tree,
		Dialect:   p.dialect,
		Status:    hdr.status,
		Answered:  true,
	}
	c.Begin(t)
	if hdr.command == cmd2Negotiate {
		p.parseNegotiateResponse2(t, message[header2Bytes:], message)
	}
	t.progress[flow.ToServer] = Done
	t.advance(flow.ToClient, Done)
}

// parseNegotiateResponse2 parses a negotiate response ([MS-SMB2] 2.2.4).
func (p *Parser) parseNegotiateResponse2(t *Transaction, body, message []byte) {
	if len(body) < 64 {
		return // an error response
	}
	p.dialect = dialectName2(le.Uint16(body[4:]))
	t.Dialect = p.dialect
	t.ServerGUID = canonicalGUID(body[8:24])
	t.HasServer = true
	t.MaxRead = le.Uint32(body[32:])
	t.MaxWrite = le.Uint32(body[36:])
	p.maxRead = t.MaxRead
	p.maxWrite = t.MaxWrite
	if t.MaxRead > maxIOBytes {
		t.Anomaly("negotiate_max_read_size_too_large")
	}
	if t.MaxWrite > maxIOBytes {
		t.Anomaly("negotiate_max_write_size_too_large")
	}
}

// shareType names the type of a share ([MS-SMB2] 2.2.10).
func shareType(n byte) string {
	switch n {
	case 1:
		return "FILE"
	case 2:
		return "PIPE"
	case 3:
		return "PRINT"
	}
	return ""
}

// parseCreateResponse2 parses a create response ([MS-SMB2] 2.2.14).
func (p *Parser) parseCreateResponse2(r *request, hdr *header2, body []byte) {
	if r.handle == nil {
		return
	}
	if !isSuccess(hdr.status) || len(body) < 80 {
		r.handle.close(false /* complete */)
		return
	}
	t := r.tx
	t.Times = Times{
		Created: unixTime(le.Uint64(body[8:])), Accessed: unixTime(le.Uint64(body[16:])),
		Modified: unixTime(le.Uint64(body[24:])), Changed: unixTime(le.Uint64(body[32:])),
	}
	t.Size = le.Uint64(body[48:])
	t.Handle = [16]byte(body[64:80])
	t.HasHandle = true
	r.handle.size = t.Size
	p.registerHandle(r.handle, t.Handle)
}

// parseCloseResponse2 ends the file transfers of the handle that was closed. If the server had assigned the handle an
// ID, the parser also forgets that ID.
func (p *Parser) parseCloseResponse2(r *request) {
	if r.handle != nil && r.handle.hasID {
		p.closeHandle(r.handle.id)
	} else if r.handle != nil {
		r.handle.close(true /* complete */)
	}
}

// parseReadResponse2 parses a read response whose message was buffered, because it is small or comes from a pipe.
// Larger reads from files are streamed instead.
func (p *Parser) parseReadResponse2(c *proto.Context, r *request, hdr *header2, message []byte) {
	body := message[header2Bytes:]
	if !isSuccess(hdr.status) || len(body) < 16 || r.handle == nil {
		return
	}
	dataOffset := int(body[2])
	dataLength := int(min(le.Uint32(body[4:]), 1<<30)) // the data length, capped so that it fits a 32-bit int
	data := clampedSlice(message, dataOffset, dataLength)
	if r.handle.rpc != nil {
		if t, ok := p.feedRPC(c, r.handle, flow.ToClient, r, data); ok && t != nil && !t.Answered {
			t.Status = hdr.status
			t.Answered = true
		}
		return
	}
	if dataLength == 0 {
		return
	}
	transfer := p.beginRead(c, r, dataLength, hdr.status)
	transfer.write(data)
	if len(data) < dataLength {
		// The response declares more data than it contains. This is reported under the name for oversized reads.
		transfer.markLost(dataLength - len(data))
		transfer.tx.Anomaly("negotiate_max_read_size_too_large")
	}
	transfer.finishPiece() // a piece is the file content that one message carries
}

// unixTime turns a Windows time (100 ns since 1601) into seconds since 1970, 0 for none.
func unixTime(n uint64) int64 {
	const epoch = 11644473600 // seconds from 1601 to 1970
	if n == 0 || n >= 1<<63 {
		return 0
	}
	return int64(n/10_000_000) - epoch
}
