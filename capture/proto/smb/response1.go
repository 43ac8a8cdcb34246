package smb

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// parseResponses1 parses the chained responses of an SMB 1 message. In this file, the suffix or argument 1 stands for
// SMB version 1.
func (p *Parser) parseResponses1(c *proto.Context, hdr *header1, msg []byte) {
	matchedRequest := false
	notTruncated := walkChain(msg, hdr.command, func(blk block) bool {
		// Find the SMB 1 request, and remove it from the pending list.
		r := p.findPending(1, hdr.matchID(), uint16(blk.command), false /* keep */)
		if r == nil {
			return false
		}
		matchedRequest = true
		// Some requests, such as locks, have no transaction. A negotiate, session setup, tree connect or open always
		// has one.
		if r.tx != nil {
			r.tx.Status = hdr.status
			r.tx.DOSStatus = hdr.isDOSStatus && hdr.status != 0
			r.tx.Answered = true
			if hdr.user != 0 {
				r.tx.Session = uint64(hdr.user)
			}
			if hdr.tree != 0 && hdr.tree != noTree {
				r.tx.Tree = uint32(hdr.tree)
			}
		}
		p.parseResponse1(c, r, hdr, blk, msg)
		p.completeResponse(r, coarseStatus1(hdr))
		return true
	})
	if !notTruncated && !matchedRequest {
		// The message is truncated before its first command ends. An error response may be shorter than the
		// corresponding success response, so still complete the request with the status in the header.
		if r := p.findPending(1, hdr.matchID(), uint16(hdr.command), false /* keep */); r != nil && r.tx != nil {
			r.tx.Status = hdr.status
			r.tx.DOSStatus = hdr.isDOSStatus && hdr.status != 0
			r.tx.Answered = true
			p.completeResponse(r, coarseStatus1(hdr))
		}
	}
}

// coarseStatus1 maps an SMB 1 status to the NT status for success or for generic failure.
func coarseStatus1(hdr *header1) uint32 {
	const (
		statusSuccess      = 0
		statusUnsuccessful = 0xc0000001
	)
	if hdr.succeeded() {
		return statusSuccess
	}
	return statusUnsuccessful
}

// parseResponse1 parses one response of a chain. A command's block consists of 2-byte parameter words followed by data
// bytes. blk.words holds the words as bytes, so its length and all offsets into it count bytes. The layouts are those
// of [MS-CIFS] 2.2.4.
func (p *Parser) parseResponse1(c *proto.Context, r *request, hdr *header1, blk block, msg []byte) {
	t, words := r.tx, blk.words
	switch blk.command {
	case cmd1Negotiate:
		p.parseNegotiateResponse1(t, hdr, blk)
	case cmd1SessionSetup:
		// With extended security there are four words (8 bytes), and the last is the length of a security token. The
		// token precedes the names of the operating system (System) and the LAN manager (Manager). Without extended
		// security there are three words (6 bytes) and no token.
		at := blk.bytesOffset
		if len(words) >= 8 {
			n := int(le.Uint16(words[6:]))
			p.parseSecurityToken(t, clampedSlice(msg, at, n), flow.ToClient)
			at += n
		}
		if len(words) >= 6 {
			t.System[flow.ToClient], at = readCString(msg, at, hdr.isUnicode())
			t.Manager[flow.ToClient], _ = readCString(msg, at, hdr.isUnicode())
		}
	case cmd1TreeAndX, cmd1TreeConnect:
		if !hdr.succeeded() {
			return
		}
		if blk.command == cmd1TreeAndX {
			t.Service[flow.ToClient], _ = readCString(msg, blk.bytesOffset, false /* wide */)
			t.ShareType = serviceType(t.Service[flow.ToClient])
		}
		// The tree ID is in the header, except that the older TREE_CONNECT returns it in its second word.
		id := uint32(hdr.tree)
		if blk.command == cmd1TreeConnect && len(words) >= 4 {
			id = uint32(le.Uint16(words[2:]))
		}
		t.Tree = id
		// SMB 1 trees are stored under session 0.
		p.addTree(0, id, r.share, t.Pipe || t.ShareType == "PIPE")
	case cmd1NTCreate, cmd1OpenAndX, cmd1Open, cmd1Create, cmd1CreateNew:
		if !hdr.succeeded() {
			if r.handle != nil {
				// End the handle's file transfers, and mark their files as incomplete.
				r.handle.close(false /* complete */)
			}
			return
		}
		p.parseOpenResponse1(r, blk)
	case cmd1Close:
		// A handle that has received its file ID is registered under that ID, and must be removed there too.
		if r.handle != nil && r.handle.hasID {
			p.closeHandle(r.handle.id)
		} else if r.handle != nil {
			r.handle.close(true /* complete */)
		}
	case cmd1ReadAndX, cmd1Read:
		if hdr.succeeded() {
			p.parseReadResponse1(c, r, hdr, blk, msg)
		}
	case cmd1Transaction:
		if hdr.succeeded() {
			p.parsePipeResponse1(c, r, blk, msg)
		}
	}
}

// parseNegotiateResponse1 parses a negotiate response ([MS-CIFS] 2.2.4.52.2, [MS-SMB] 2.2.4.5.2).
func (p *Parser) parseNegotiateResponse1(t *Transaction, hdr *header1, blk block) {
	if len(blk.words) < 2 {
		return
	}
	// The server answers with an index into the client's dialects, or 0xffff if it accepts none.
	dialectIndex := int(le.Uint16(blk.words))
	if dialectIndex < len(p.dialects) {
		p.dialect = p.dialects[dialectIndex]
		t.Dialect = p.dialect
	} else if dialectIndex != 0xffff && len(p.dialects) > 0 {
		t.Anomaly("negotiate_malformed_dialects")
	}
	// In the response with extended security, which has 17 words (34 bytes), the data begins with the server's GUID.
	if len(blk.words) == 34 && len(blk.bytes) >= 16 && hdr.flags2&flag1Extended != 0 {
		t.ServerGUID = bigEndianGUID(blk.bytes)
		t.HasServer = true
	}
}

// serviceType names the kind of share a service string stands for ([MS-CIFS] 2.2.4.55.1).
func serviceType(s []byte) string {
	switch {
	case bytes.Equal(s, []byte("IPC")):
		return "PIPE"
	case bytes.HasPrefix(s, []byte("A:")):
		return "FILE"
	case bytes.HasPrefix(s, []byte("LPT")):
		return "PRINT"
	}
	return ""
}

// parseOpenResponse1 reads the file ID, size and times from the response to an open or create, and registers the
// handle. Each command has its own layout of parameter words ([MS-CIFS] 2.2.4).
func (p *Parser) parseOpenResponse1(r *request, blk block) {
	t, words := r.tx, blk.words
	if r.handle == nil {
		return
	}
	switch {
	case blk.command == cmd1NTCreate && len(words) >= 68:
		// NT_CREATE_ANDX has the file ID at byte 5, four 8-byte times from byte 11, and the file size at byte 55.
		t.Times = Times{
			Created: unixTime(le.Uint64(words[11:])), Accessed: unixTime(le.Uint64(words[19:])),
			Modified: unixTime(le.Uint64(words[27:])), Changed: unixTime(le.Uint64(words[35:])),
		}
		t.Size = le.Uint64(words[55:])
		t.Handle = handleID1(words[5:])
	case blk.command == cmd1OpenAndX && len(words) >= 16:
		// OPEN_ANDX has the file ID at byte 4, and the file size at byte 12.
		t.Size = uint64(le.Uint32(words[12:]))
		t.Handle = handleID1(words[4:])
	case blk.command != cmd1NTCreate && blk.command != cmd1OpenAndX && len(words) >= 2:
		// The older commands begin with the file ID. Of these, only OPEN also has the file size, at byte 8.
		t.Handle = handleID1(words)
		if blk.command == cmd1Open && len(words) >= 12 {
			t.Size = uint64(le.Uint32(words[8:]))
		}
	default:
		return
	}
	t.HasHandle = true
	r.handle.size = t.Size
	p.registerHandle(r.handle, t.Handle)
}

// parseReadResponse1 passes the data of a read response to its file or pipe.
func (p *Parser) parseReadResponse1(c *proto.Context, r *request, hdr *header1, blk block, msg []byte) {
	var dataOffset, dataLength int
	words := blk.words
	switch {
	case blk.command == cmd1ReadAndX && len(words) >= 24:
		lengthLow := int(le.Uint16(words[10:]))
		lengthHigh := int(le.Uint16(words[14:]))
		dataLength = lengthHigh<<16 | lengthLow
		dataOffset = int(le.Uint16(words[12:]))
	case blk.command == cmd1Read && len(words) >= 2:
		dataLength = int(le.Uint16(words))
		dataOffset = blk.bytesOffset + 3 // after a format byte and a 2-byte length
	}
	if r.handle == nil || dataLength == 0 {
		return
	}
	data := clampedSlice(msg, dataOffset, dataLength)
	// The handle is a pipe that carries DCE/RPC. feedRPC returns the transaction of the call that the data belongs to.
	// The first data for a call marks it as answered.
	if r.handle.rpc != nil {
		if t, ok := p.feedRPC(c, r.handle, flow.ToClient, r, data); ok && t != nil && !t.Answered {
			t.Status = hdr.status
			t.Answered = true
		}
		return
	}
	transfer := p.beginRead(c, r, dataLength, hdr.status)
	transfer.write(data)
	if len(data) < dataLength {
		transfer.markLost(dataLength - len(data))
	}
	transfer.finishPiece() // a piece is the file content that one message carries
}
