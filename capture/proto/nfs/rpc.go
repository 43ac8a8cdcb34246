package nfs

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// begin starts a transaction for a call.
func (p *Parser) begin(c *proto.Context, rpc *call) *Transaction {
	t := &Transaction{
		XID:       rpc.xid,
		Version:   rpc.version,
		Procedure: rpc.procedure,
		HasUser:   p.creds.known,
		UID:       p.creds.uid,
		GID:       p.creds.gid,
		Machine:   p.creds.machine,
	}
	c.Begin(t)
	return t
}

// findCall returns the pending call with the given transaction ID, or nil.
func (p *Parser) findCall(xid uint32) *call {
	for i := len(p.pendingCalls) - 1; i >= 0; i-- {
		if p.pendingCalls[i].xid == xid {
			return p.pendingCalls[i]
		}
	}
	return nil
}

// addPending stores a call until its reply arrives. At the limit, it abandons the oldest call.
func (p *Parser) addPending(rpc *call) {
	if len(p.pendingCalls) >= pendingMax {
		if t := p.pendingCalls[0].tx; t != nil {
			t.Anomaly("too_many_transactions")
			// end advances a direction to Done, unless it is there already.
			t.end(flow.ToServer)
			t.end(flow.ToClient)
		}
		p.pendingCalls = append(p.pendingCalls[:0], p.pendingCalls[1:]...)
	}
	p.pendingCalls = append(p.pendingCalls, rpc)
}

// parseCall parses a call, starting after its message type.
func (p *Parser) parseCall(c *proto.Context, r *reader, xid uint32) {
	protocolVersion, program := r.u32(), r.u32()
	if r.failed || protocolVersion != rpcVersion || program != nfsProgram {
		return
	}
	rpc := &call{xid: xid, version: r.u32(), procedure: r.u32()}
	credsStart := r.pos
	p.parseCredentials(r)
	// A frame is a named range of the message that detection rules can match against.
	c.Frames.Mark("rpc.creds", r.b, credsStart, r.pos-credsStart)
	r.skip(4)          // flavour of the verifier
	r.opaque(credsMax) // body of the verifier
	// Ignore an unknown version and a retransmitted call, and report a malformed one.
	if r.failed || rpc.version < 2 || rpc.version > 4 || p.findCall(xid) != nil {
		if r.failed {
			c.Malformed++
			p.reportMalformed(c, flow.ToServer)
		}
		return
	}
	const isReply = false
	// r may hold only the beginning of a long message, so also pass remaining, the size of the current RPC fragment.
	markNFSFrames(c, isReply, rpc.version, r, p.dirs[flow.ToServer].remaining)
	p.addPending(rpc)
	switch {
	// Version 4 has two procedures: NULL (0) and COMPOUND (1).
	case rpc.version == 4 && rpc.procedure == 1:
		p.parseCompoundCall(c, rpc, r)
	case rpc.version == 4:
		rpc.tx = p.begin(c, rpc)
		rpc.tx.Operations = []uint32{0} // NULL
	case rpc.version == 3:
		p.parseCallV3(c, rpc, r)
	default:
		p.parseCallV2(c, rpc, r)
	}
	if rpc.tx != nil {
		if r.failed {
			rpc.tx.Anomaly("malformed_data")
		}
		rpc.tx.advance(flow.ToServer, Done)
	}
}

// parseCredentials parses the caller's credentials (RFC 5531 14).
func (p *Parser) parseCredentials(r *reader) {
	flavour := r.u32()
	b := r.opaque(credsMax)
	if flavour != authSys || r.failed {
		p.creds.known = false
		return
	}
	body := &reader{b: b}
	body.skip(4) // stamp
	machine := body.opaque(machineMax)
	uid, gid := body.u32(), body.u32()
	if body.failed {
		return
	}
	if !bytes.Equal(machine, p.creds.machine) {
		p.creds.machine = bytes.Clone(machine)
	}
	p.creds.known = true
	p.creds.uid = uid
	p.creds.gid = gid
}

// beginWithHandle begins the transaction of a call that carries no file data.
func (p *Parser) beginWithHandle(c *proto.Context, rpc *call, handle []byte) *Transaction {
	rpc.tx = p.begin(c, rpc)
	rpc.tx.Operations = []uint32{rpc.procedure}
	rpc.tx.Handle = bytes.Clone(handle)
	return rpc.tx
}

// readName reads and copies a file name.
func (r *reader) readName() []byte { return bytes.Clone(r.opaque(nameMax)) }

// parseCallV3 parses the arguments of a version 3 call. A handle is the server's opaque identifier of a file or
// directory.
//
// Reads and writes get no transaction of their own. All reads, or all writes, of one file share the transaction of a
// transfer (see transferFor). A read only remembers its position here, because the data comes with the reply.
func (p *Parser) parseCallV3(c *proto.Context, rpc *call, r *reader) {
	if rpc.procedure == 0 { // NULL takes no handle
		p.beginWithHandle(c, rpc, nil)
		return
	}
	handle := r.opaque(handleMax)
	switch rpc.procedure {
	case v3Read:
		rpc.reads = []readPosition{{bytes.Clone(handle), r.u64()}}
		return
	case v3Write:
		offset := r.u64()
		r.skip(8) // count, stability
		// locateData reads only the length of the file data. The data itself may extend beyond the bytes in r.
		if dataStart, dataLen := r.locateData(); !r.failed {
			xfer := p.transferFor(c, rpc, flow.ToServer, handle, v3Write)
			p.writeFileData(flow.ToServer, xfer, r, offset, dataStart, dataLen)
			return
		}
		// A malformed write gets an ordinary transaction below.
	}
	t := p.beginWithHandle(c, rpc, handle)
	switch rpc.procedure {
	case v3Lookup, v3Create, v3Mkdir, v3Symlink, v3Mknod, v3Remove, v3Rmdir:
		t.Name = r.readName()
		// Except for a removal, the reply returns a handle. Keep the name, so that it can be linked to that handle.
		if rpc.procedure != v3Remove && rpc.procedure != v3Rmdir {
			rpc.names = [][]byte{t.Name}
		}
	case v3Rename:
		t.Name = r.readName()
		r.opaque(handleMax) // skip the handle of the target directory
		t.NewName = r.readName()
	case v3Link:
		t.Name = p.nameOf(handle)
		r.opaque(handleMax) // skip the handle of the target directory
		t.NewName = r.readName()
	case v3Commit:
		t.Name = p.nameOf(handle)
		p.closeTransfer(handle, flow.ToServer)
	default:
		t.Name = p.nameOf(handle)
	}
}

// parseCallV2 parses the arguments of a version 2 call, whose handles have 32 octets. It treats reads and writes as
// parseCallV3 does.
func (p *Parser) parseCallV2(c *proto.Context, rpc *call, r *reader) {
	const handleBytes = 32
	// NULL, ROOT and WRITECACHE take no handle.
	if rpc.procedure == 0 || rpc.procedure == 3 || rpc.procedure == 7 {
		p.beginWithHandle(c, rpc, nil)
		return
	}
	handle := r.readBytes(handleBytes)
	switch rpc.procedure {
	case v2Read:
		rpc.reads = []readPosition{{bytes.Clone(handle), uint64(r.u32())}}
		return
	case v2Write:
		r.skip(4) // unused begin offset
		offset := uint64(r.u32())
		r.skip(4) // unused total count
		if dataStart, dataLen := r.locateData(); !r.failed {
			xfer := p.transferFor(c, rpc, flow.ToServer, handle, v2Write)
			p.writeFileData(flow.ToServer, xfer, r, offset, dataStart, dataLen)
			return
		}
		// A malformed write gets an ordinary transaction below.
	}
	t := p.beginWithHandle(c, rpc, handle)
	switch rpc.procedure {
	case v2Lookup, v2Create, v2Mkdir, v2Symlink, v2Remove, v2Rmdir:
		t.Name = r.readName()
		if rpc.procedure == v2Lookup || rpc.procedure == v2Create || rpc.procedure == v2Mkdir {
			rpc.names = [][]byte{t.Name}
		}
	case v2Rename:
		t.Name = r.readName()
		r.skip(handleBytes) // the target directory
		t.NewName = r.readName()
	case v2Link:
		t.Name = p.nameOf(handle)
		r.skip(handleBytes) // the target directory
		t.NewName = r.readName()
	default:
		t.Name = p.nameOf(handle)
	}
}

// parseReply parses a reply, starting after its message type.
func (p *Parser) parseReply(c *proto.Context, r *reader, xid uint32) {
	rpc := p.findCall(xid)
	if rpc == nil {
		return // a reply of another RPC program, or to a call that was not seen
	}
	for i, pending := range p.pendingCalls {
		if pending == rpc {
			p.pendingCalls = append(p.pendingCalls[:i], p.pendingCalls[i+1:]...)
			break
		}
	}
	// An accepted reply has a verifier before its RPC status. The NFS status follows later.
	denied := r.u32() != 0
	if !denied {
		r.skip(4)          // flavour of the verifier
		r.opaque(credsMax) // body of the verifier
	}
	status := r.u32()
	if denied || status != 0 {
		if rpc.tx != nil {
			rpc.tx.Answered = true
			rpc.tx.Rejected = true
			rpc.tx.Status = status
			rpc.tx.advance(flow.ToClient, Done)
		}
		return
	}
	if rpc.procedure != 0 { // the NULL procedure has no results
		const isReply = true
		markNFSFrames(c, isReply, rpc.version, r, p.dirs[flow.ToClient].remaining)
		status = r.u32() // the NFS status
		switch rpc.version {
		case 4:
			p.parseCompoundReply(c, rpc, r)
		case 3:
			p.parseReplyV3(c, rpc, r, status)
		default:
			p.parseReplyV2(c, rpc, r, status)
		}
	}
	if rpc.tx != nil {
		rpc.tx.Answered = true
		rpc.tx.Status = status
		rpc.tx.advance(flow.ToClient, Done)
	}
}

// parseReplyV3 parses the version 3 results that return handles or file data.
func (p *Parser) parseReplyV3(c *proto.Context, rpc *call, r *reader, status uint32) {
	switch rpc.procedure {
	case v3Lookup:
		if status == 0 {
			p.setName(r.opaque(handleMax), rpc.names[0])
		}
	case v3Create, v3Mkdir, v3Symlink, v3Mknod:
		if status != 0 {
			return
		}
		if hasHandle := r.u32() == 1; hasHandle {
			p.setName(r.opaque(handleMax), rpc.names[0])
		}
	case v3Read:
		const attributeBytes = 84
		if hasAttributes := r.u32() == 1; hasAttributes {
			r.skip(attributeBytes)
		}
		if status != 0 || len(rpc.reads) == 0 {
			return
		}
		r.skip(4) // count
		eof := r.u32() != 0
		p.handleReadData(c, rpc, r, rpc.reads[0], v3Read, eof)
	}
}

// handleReadData writes the data of a read reply to its file. It returns false if parsing cannot continue after the
// data, because the reply is malformed or the rest of the data has not arrived yet.
func (p *Parser) handleReadData(
	c *proto.Context, rpc *call, r *reader, position readPosition, operation uint32, eof bool,
) bool {
	dataStart, dataLen := r.locateData()
	if r.failed {
		return false
	}
	if dataLen == 0 {
		if eof {
			p.closeTransfer(position.handle, flow.ToClient)
		}
		return true
	}
	xfer := p.transferFor(c, rpc, flow.ToClient, position.handle, operation)
	complete := p.writeFileData(flow.ToClient, xfer, r, position.offset, dataStart, dataLen)
	// Close the file at its end, once every byte up to there has arrived.
	if eof && complete && xfer.assembler.Next >= position.offset+uint64(dataLen) {
		p.closeTransfer(position.handle, flow.ToClient)
	}
	return complete
}

// parseReplyV2 parses the results of a version 2 call.
func (p *Parser) parseReplyV2(c *proto.Context, rpc *call, r *reader, status uint32) {
	if status != 0 {
		return
	}
	switch rpc.procedure {
	case v2Lookup, v2Create, v2Mkdir:
		const handleBytes = 32
		if h := r.readBytes(handleBytes); h != nil {
			p.setName(h, rpc.names[0])
		}
	case v2Read:
		const attributeBytes = 68
		r.skip(attributeBytes)
		if len(rpc.reads) > 0 {
			const eof = false // version 2 does not signal the end of a file
			p.handleReadData(c, rpc, r, rpc.reads[0], v2Read, eof)
		}
	}
}
