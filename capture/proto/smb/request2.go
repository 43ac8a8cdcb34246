package smb

import (
	"fmt"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// fsctlPipeTransceive is the ioctl code of a pipe transaction ([MS-SMB2] 2.2.31).
const fsctlPipeTransceive = 0x0011c017

// Information classes of a set-info request ([MS-FSCC] 2.4).
const (
	classRename        = 10
	classDisposition   = 13
	classDispositionEx = 64
)

// low24Bits masks a 32-bit length or offset from the wire, so that it is a small, non-negative int on every platform.
const low24Bits = 0xffffff

// parseRequest2 parses an SMB 2 request whose message is complete, or truncated at maxBufferedBytes. Field offsets in
// this file are those of the request structures in [MS-SMB2] 2.2.
func (p *Parser) parseRequest2(c *proto.Context, hdr *header2, b []byte) {
	r := p.newRequest2(hdr)
	body := b[header2Bytes:]
	// The size of each request's fixed part, indexed by command.
	minBodyBytes := [...]int{
		36, 24, 4, 8, 4, // negotiate, session setup, logoff, tree connect, tree disconnect
		56, 24, 24, 48, 48, // create, close, flush, read, write
		48, 56, 4, 4, 32, // lock, ioctl, cancel, echo, query directory
		32, 40, 32, 24, // change notify, query info, set info, oplock break
	}
	if int(hdr.command) >= len(minBodyBytes) || len(body) < minBodyBytes[hdr.command] {
		// Count the unreadable request, and report it in a transaction that expects no response.
		c.Malformed++
		t := p.begin(c, r)
		t.Anomaly("malformed_data")
		t.advance(flow.ToServer, Done)
		t.progress[flow.ToClient] = Done
		return
	}
	switch hdr.command {
	// These get no transaction. A compound is a chain of commands in one message, in which a later command can refer to
	// the handle of an earlier one. The handle of a query is remembered for that purpose.
	case cmd2Cancel, cmd2QueryInfo:
		if hdr.command == cmd2QueryInfo {
			r.handle = p.requestHandle(r, hdr, body[24:40])
			p.lastHandleRequest = r
		}
		return
	case cmd2Read:
		r.handle = p.requestHandle(r, hdr, body[16:32])
		r.offset = le.Uint64(body[8:])
		r.length = le.Uint32(body[4:])
		overNegotiatedMax := p.maxRead > 0 && r.length > p.maxRead
		if overNegotiatedMax || r.length > maxIOBytes {
			r.tx = p.begin(c, r)
			r.tx.Anomaly("read_request_too_large")
			r.tx.advance(flow.ToServer, Done)
		}
	case cmd2Write:
		p.parseWrite2(c, r, hdr, b)
	case cmd2SetInfo:
		// A set-info request gets a transaction only if it is a rename or a deletion.
		if p.parseSetInfo2(c, r, hdr, b) {
			p.fillTransaction2(c, r, hdr, b)
		}
	default:
		if r.tx == nil && hdr.command == cmd2Ioctl {
			p.parseTransceive2(c, r, hdr, b) // if the ioctl carries a DCE/RPC call, r.tx becomes the call's transaction
		}
		p.fillTransaction2(c, r, hdr, b)
	}
	p.lastHandleRequest = r
	p.addPending(r)
}

// fillTransaction2 begins a transaction for r unless it has one already, and copies the request's fields into it. It
// marks the client's side as done, except for a DCE/RPC call, which may continue in later requests.
func (p *Parser) fillTransaction2(c *proto.Context, r *request, hdr *header2, b []byte) {
	if r.tx == nil {
		r.tx = p.begin(c, r)
	}
	p.parseRequestFields2(c, r, hdr, b)
	if r.tx.call == nil {
		r.tx.advance(flow.ToServer, Done)
	}
}

// parseRequestFields2 copies the fields of an SMB 2 request into its transaction.
func (p *Parser) parseRequestFields2(c *proto.Context, r *request, hdr *header2, b []byte) {
	t, body := r.tx, b[header2Bytes:]
	switch hdr.command {
	case cmd2Negotiate:
		// 2 is the SMB version.
		p.recordNegotiation(t, 2)
		t.ClientGUID = canonicalGUID(body[12:28])
		t.HasClient = true
		const dialectsOffset = 36     // start of the list of 2-byte dialect numbers
		n := int(le.Uint16(body[2:])) // number of dialects
		if dialectsOffset+2*n > len(body) || n == 0 {
			t.Anomaly("negotiate_malformed_dialects")
		}
		for i := 0; i < min(n, dialectsMax) && dialectsOffset+2*(i+1) <= len(body); i++ {
			t.Dialects = append(t.Dialects, dialectName2(le.Uint16(body[dialectsOffset+2*i:])))
		}
	case cmd2SessionSetup:
		tokenOffset := int(le.Uint16(body[12:]))
		tokenLength := int(le.Uint16(body[14:]))
		p.parseSecurityToken(t, clampedSlice(b, tokenOffset, tokenLength), flow.ToServer)
	case cmd2TreeConnect:
		pathOffset := int(le.Uint16(body[4:]))
		pathLength := int(le.Uint16(body[6:]))
		t.Share = decodeUTF16(clampedSlice(b, pathOffset, pathLength))
		t.Pipe = isIPC(t.Share)
		r.share = t.Share
	case cmd2TreeDisconnect:
		if tr := p.findTree(r.session, r.tree); tr != nil {
			t.treeShare = tr.name
		}
	case cmd2Create:
		nameOffset := int(le.Uint16(body[44:]))
		nameLength := int(le.Uint16(body[46:]))
		t.Name = decodeUTF16(clampedSlice(b, nameOffset, nameLength))
		// Despite its name, Access holds the request's CreateOptions field.
		t.Access = le.Uint32(body[40:])
		t.Disposition = le.Uint32(body[36:])
		t.Delete = t.Access&optionDeleteOnClose != 0
		t.Directory = t.Access&optionDirectory != 0
		r.handle = p.newHandle(r, t.Name)
		t.treeShare = r.handle.share
		t.Pipe = r.handle.isPipe
	case cmd2Close:
		r.handle = p.requestHandle(r, hdr, body[8:24])
		p.copyHandleInfo(t, r.handle)
		p.parseCloseRequest2(r)
	case cmd2Ioctl:
		t.Function = le.Uint32(body[4:]) // the ioctl code
		t.HasFunction = true
		// The ID relatedHandle stands for the handle of an earlier command in the compound, which is r.related.
		if id := [16]byte(body[8:24]); id != relatedHandle {
			r.handle = p.findHandle(id)
		} else if r.related != nil {
			r.handle = r.related.handle
		}
		p.copyHandleInfo(t, r.handle)
	}
}

// recordNegotiation records a client's negotiation. A second one for the same version is an anomaly.
func (p *Parser) recordNegotiation(t *Transaction, version uint8) {
	// negotiatedVersions is a bit set. The version numbers 1 and 2 are distinct bits, so they serve as their own masks.
	if p.negotiatedVersions&version != 0 {
		t.Anomaly("duplicate_negotiate")
	}
	p.negotiatedVersions |= version
}

// copyHandleInfo copies a handle's name, share and ID into a transaction.
func (p *Parser) copyHandleInfo(t *Transaction, h *handle) {
	if h == nil {
		return
	}
	if t.Name == nil {
		t.Name = h.name
	}
	t.treeShare, t.Handle, t.HasHandle = h.share, h.id, h.hasID
	if h.isPipe {
		t.Pipe = true
	}
}

// parseCloseRequest2 ends the upload of a handle that the client is closing.
func (p *Parser) parseCloseRequest2(r *request) {
	if r.handle == nil {
		return
	}
	if r.handle.hasID {
		// Close only the upload. Earlier reads may still be answered, so the download ends only with the close
		// response.
		if transfer := r.handle.transfers[flow.ToServer]; transfer != nil {
			transfer.close(true /* complete */)
			r.handle.transfers[flow.ToServer] = nil
		}
	}
}

// parseSecurityToken reads a security token of a session setup.
func (p *Parser) parseSecurityToken(t *Transaction, b []byte, dir flow.Direction) {
	n, _, ok := parseNTLM(b)
	if !ok {
		if dir == flow.ToServer {
			t.Anomaly("malformed_ntlmssp_request")
		} else {
			t.Anomaly("malformed_ntlmssp_response")
		}
	}
	if n != nil && t.NTLM == nil {
		t.NTLM = n
	}
	if dir == flow.ToClient && t.challenge == nil {
		t.challenge = parseChallenge(b)
	}
	if dir == flow.ToServer && t.Kerberos == nil {
		t.Kerberos = parseKerberos(b)
	}
}

// parseWrite2 parses a write whose message was buffered, because it is small or goes to a pipe. Larger writes to files
// are streamed instead.
func (p *Parser) parseWrite2(c *proto.Context, r *request, hdr *header2, b []byte) {
	body := b[header2Bytes:]
	dataOffset := int(le.Uint16(body[2:]))
	n := int(min(le.Uint32(body[4:]), 1<<30)) // the data length, capped so that it fits a 32-bit int
	offset := le.Uint64(body[8:])
	r.handle = p.requestHandle(r, hdr, body[16:32])
	if r.handle == nil {
		return
	}
	data := clampedSlice(b, dataOffset, n)
	// A handle whose open was not seen may be a pipe too.
	openNotSeen := r.handle.name == nil && r.handle.share == nil
	if r.handle.isPipe || openNotSeen {
		if t, ok := p.feedRPC(c, r.handle, flow.ToServer, r, data); ok {
			r.handle.isPipe = true
			r.tx = t
			return
		}
	}
	// A transfer reassembles the uploaded file. Each write is one piece of it.
	transfer := p.beginWrite(c, r, r.handle, offset, n)
	transfer.write(data)
	if len(data) < n {
		// The message holds less data than the request announces.
		transfer.markLost(n - len(data))
		transfer.tx.Anomaly("negotiate_max_write_size_too_large")
	}
	transfer.finishPiece()
}

// parseTransceive2 parses a pipe transaction: an ioctl that writes to a named pipe and reads the reply. If it carries a
// DCE/RPC call, parseTransceive2 sets r.tx to the call's transaction and returns true.
func (p *Parser) parseTransceive2(c *proto.Context, r *request, hdr *header2, b []byte) bool {
	body := b[header2Bytes:]
	if le.Uint32(body[4:]) != fsctlPipeTransceive {
		return false
	}
	h := p.requestHandle(r, hdr, body[8:24])
	if h == nil {
		return false
	}
	r.handle = h
	inputOffset := int(le.Uint32(body[24:]) & low24Bits)
	inputLength := int(le.Uint32(body[28:]) & low24Bits)
	t, ok := p.feedRPC(c, h, flow.ToServer, r, clampedSlice(b, inputOffset, inputLength))
	if !ok || t == nil {
		return false
	}
	h.isPipe = true
	r.tx = t
	return true
}

// parseSetInfo2 parses a rename or a deletion, and begins its transaction in r.tx. It returns false for any other
// set-info request.
func (p *Parser) parseSetInfo2(c *proto.Context, r *request, hdr *header2, b []byte) bool {
	body := b[header2Bytes:]
	r.handle = p.requestHandle(r, hdr, body[16:32])
	if body[2] != 1 || r.handle == nil { // info type 1 is SMB2_0_INFO_FILE
		return false
	}
	dataOffset := int(le.Uint16(body[8:]))
	dataLength := int(le.Uint32(body[4:]) & low24Bits)
	data := clampedSlice(b, dataOffset, dataLength)
	infoClass := body[3]
	switch infoClass {
	case classRename:
		const nameOffset = 20
		if len(data) < nameOffset {
			return false
		}
		r.tx = p.begin(c, r)
		nameLength := int(le.Uint32(data[16:]) & low24Bits)
		r.tx.NewName = decodeUTF16(clampedSlice(data, nameOffset, nameLength))
		r.tx.Name = r.handle.name
	case classDisposition, classDispositionEx:
		const deleteFlag = 1
		if len(data) < 1 || data[0]&deleteFlag == 0 {
			return false
		}
		r.tx = p.begin(c, r)
		r.tx.Delete = true
		r.marksForDeletion = true
	default:
		return false
	}
	// For a set-info request, the information class serves as the function code.
	r.tx.Function = uint32(infoClass)
	r.tx.HasFunction = true
	p.copyHandleInfo(r.tx, r.handle)
	return true
}

// dialectName2 names a dialect of SMB 2 and 3 as EVE logs write it.
func dialectName2(n uint16) string {
	switch n {
	case 0x0202:
		return "2.02"
	case 0x0210:
		return "2.10"
	case 0x0222:
		return "2.22"
	case 0x0224:
		return "2.24"
	case 0x02ff:
		return "2.??"
	case 0x0300:
		return "3.00"
	case 0x0302:
		return "3.02"
	case 0x0310:
		return "3.10"
	case 0x0311:
		return "3.11"
	}
	return fmt.Sprintf("unknown_%04x", n)
}
