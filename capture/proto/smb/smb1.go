package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Commands of SMB 1 ([MS-CIFS] 2.2.2.1). Throughout this file, a 1 in a name stands for SMB 1.
const (
	cmd1Open                 = 0x02
	cmd1Create               = 0x03
	cmd1Close                = 0x04
	cmd1Delete               = 0x06
	cmd1Rename               = 0x07
	cmd1Read                 = 0x0a
	cmd1Write                = 0x0b
	cmd1CreateNew            = 0x0f
	cmd1LockingAndX          = 0x24
	cmd1Transaction          = 0x25
	cmd1TransactionSecondary = 0x26
	cmd1Echo                 = 0x2b
	cmd1WriteClose           = 0x2c
	cmd1OpenAndX             = 0x2d
	cmd1ReadAndX             = 0x2e
	cmd1WriteAndX            = 0x2f
	cmd1Trans2               = 0x32
	cmd1Trans2Secondary      = 0x33
	cmd1TreeConnect          = 0x70
	cmd1TreeDisconnect       = 0x71
	cmd1Negotiate            = 0x72
	cmd1SessionSetup         = 0x73
	cmd1Logoff               = 0x74
	cmd1TreeAndX             = 0x75
	cmd1NTTransact           = 0xa0
	cmd1NTTransactSecondary  = 0xa1
	cmd1NTCreate             = 0xa2
	cmd1NTCancel             = 0xa4
	cmd1NTRename             = 0xa5
	noAndX                   = 0xff
	noTree                   = 0xffff
)

const (
	header1Bytes = 32
	chainMax     = 16 // commands of an AndX chain

	flag1Response   = 0x80
	flag1Unicode    = 0x8000 // in flags2
	flag1NTStatus   = 0x4000
	flag1Extended   = 0x0800
	dosClassSuccess = 0
)

// header1 is the header of a message of SMB 1 ([MS-CIFS] 2.2.3.1).
type header1 struct {
	command              uint8
	status               uint32
	isDOSStatus          bool
	flags                uint8
	flags2               uint16
	tree, user           uint16
	process, multiplexID uint16
}

func readHeader1(b []byte) header1 {
	h := header1{
		command: b[4], status: le.Uint32(b[5:]), flags: b[9], flags2: le.Uint16(b[10:]),
		tree: le.Uint16(b[24:]), process: le.Uint16(b[26:]), user: le.Uint16(b[28:]), multiplexID: le.Uint16(b[30:]),
	}
	h.isDOSStatus = h.flags2&flag1NTStatus == 0
	return h
}

// matchID returns the value by which a response is matched to its request.
func (h *header1) matchID() uint64 { return uint64(h.process)<<16 | uint64(h.multiplexID) }

func (h *header1) isUnicode() bool { return h.flags2&flag1Unicode != 0 }

// succeeded reports whether a response's status is a success, or an error that still comes with data.
func (h *header1) succeeded() bool {
	if h.isDOSStatus {
		return h.status&0xff == dosClassSuccess || h.status == 0x00ea0001 // ERRDOS, more data
	}
	return isSuccess(h.status)
}

// block is one command of a message: its parameter words and bytes.
type block struct {
	command     uint8
	words       []byte
	bytes       []byte
	bytesOffset int // offset of bytes in the message
}

// blockAt parses the parameter words and bytes at an offset of a message. The layout is a 1-byte word count, the 2-byte
// words, a 2-byte byte count, and the bytes.
func blockAt(msg []byte, at int, command uint8) (blk block, ok bool) {
	if at >= len(msg) {
		return blk, false
	}
	n := 2 * int(msg[at])
	if at+1+n+2 > len(msg) {
		return blk, false
	}
	blk = block{command: command, words: msg[at+1 : at+1+n], bytesOffset: at + 1 + n + 2}
	count := int(le.Uint16(msg[at+1+n:]))
	blk.bytes = msg[blk.bytesOffset:min(len(msg), blk.bytesOffset+count)]
	return blk, true
}

// isAndX reports whether a command is an AndX command, whose first words name the next command chained in the same
// message.
func isAndX(command uint8) bool {
	switch command {
	case cmd1LockingAndX, cmd1OpenAndX, cmd1ReadAndX, cmd1WriteAndX, cmd1SessionSetup, cmd1Logoff, cmd1TreeAndX,
		cmd1NTCreate:
		return true
	}
	return false
}

// parseMessage1 parses one SMB 1 message, with all its chained commands, and returns the number of bytes consumed. Zero
// means that more bytes are needed.
func (p *Parser) parseMessage1(c *proto.Context, dir flow.Direction, b []byte) int {
	side := &p.sides[dir]
	// side.left is the size of the whole message. Only its first maxBufferedBytes are parsed.
	size := side.left
	buffered := min(size, maxBufferedBytes)
	if len(b) < buffered {
		return 0
	}
	msg := b[:buffered]
	if buffered < header1Bytes {
		c.Malformed++
		p.reportMalformed(c, dir)
	} else {
		hdr := readHeader1(msg)
		response := hdr.flags&flag1Response != 0
		switch {
		case !response && dir == flow.ToClient, response && dir == flow.ToServer:
			// a LOCKING_ANDX request from the server is legitimate: it breaks an opportunistic lock
			isOplockBreak := dir == flow.ToClient && hdr.command == cmd1LockingAndX
			if !isOplockBreak {
				p.reportWrongDirection(c, dir, 1 /* version */, uint16(hdr.command), hdr.matchID())
			}
		case response:
			p.parseResponses1(c, &hdr, msg)
		default:
			p.parseRequests1(c, &hdr, msg)
		}
	}
	// The rest of the message is too long to buffer, so skip it. To do that, switch the side to bulk mode, which
	// consumes bytes without buffering them. Bulk mode reads side.pad bytes of padding, side.data bytes of file
	// content, and side.tail bytes that it discards. Here the whole rest is the tail.
	if buffered < size {
		side.left -= buffered
		side.atFirstMessage = false // the parser is past the start of the NetBIOS session packet
		side.inBulk = true
		side.pad = 0
		side.data = 0
		side.tail = size - buffered
		side.transfer = nil
		return buffered
	}
	return side.consume(size)
}

// walkChain calls handleBlock for each command of a message, until handleBlock returns false. first is the code of the
// first command. walkChain itself returns false only if a command is truncated.
func walkChain(msg []byte, first uint8, handleBlock func(blk block) bool) bool {
	at, command := header1Bytes, first
	for range chainMax {
		blk, ok := blockAt(msg, at, command)
		if !ok {
			return false
		}
		if !handleBlock(blk) {
			return true
		}
		// The words of an AndX command begin with the next command, a reserved byte and that command's offset.
		hasNext := isAndX(command) && len(blk.words) >= 4 && blk.words[0] != noAndX
		if !hasNext {
			return true
		}
		next := int(le.Uint16(blk.words[2:]))
		if next <= at { // a chain only goes forward
			return true
		}
		at = next
		command = blk.words[0]
	}
	return true
}

// parseRequests1 reads the requests of a message.
func (p *Parser) parseRequests1(c *proto.Context, hdr *header1, msg []byte) {
	var opened *handle // opened is the handle that an earlier command of the chain opened.
	complete := walkChain(msg, hdr.command, func(blk block) bool {
		r := &request{
			version:   1,
			command:   uint16(blk.command),
			matchID:   hdr.matchID(),
			messageID: uint64(hdr.multiplexID),
			session:   uint64(hdr.user),
		}
		if hdr.tree != noTree {
			r.tree = uint32(hdr.tree)
		}
		r.handle = opened
		switch blk.command {
		case cmd1WriteAndX, cmd1Write, cmd1WriteClose:
			p.parseWrite1(c, r, blk, msg)
		case cmd1ReadAndX, cmd1Read:
			p.parseReadRequest1(r, blk)
		case cmd1Transaction:
			p.parsePipeRequest1(c, r, blk, msg)
		case cmd1Trans2:
			p.parseTrans2(c, r, hdr, blk, msg)
		// These commands get no response of their own. Ignore them, and stop walking the chain.
		case cmd1NTCancel, cmd1TransactionSecondary:
			return false
		case cmd1LockingAndX:
			// A lock request gets no transaction. It is recorded only so that its response can be matched.
			p.addPending(r)
		default:
			r.tx = p.begin(c, r)
			// For an open request, this sets r.handle to the new handle.
			p.parseRequestFields1(r, hdr, blk, msg)
			r.tx.advance(flow.ToServer, Done)
			// A secondary request has no response of its own.
			if blk.command == cmd1Trans2Secondary || blk.command == cmd1NTTransactSecondary {
				r.tx.end(flow.ToClient)
				return false
			}
			p.addPending(r)
			if r.handle != nil {
				opened = r.handle
			}
		}
		return true
	})
	if !complete {
		c.Malformed++
		p.reportMalformed(c, flow.ToServer)
	}
}

// parseRequestFields1 copies the fields of an SMB 1 request into its transaction. Offsets into the parameter words are
// those of [MS-CIFS] 2.2.4. In the older commands, a format byte precedes each string, and the "+1" in their offsets
// skips it.
func (p *Parser) parseRequestFields1(r *request, hdr *header1, blk block, msg []byte) {
	t := r.tx
	// A tree is a connected share. findTree takes a session and a tree ID, and SMB 1 trees are all stored under session
	// 0.
	if tr := p.findTree(0, r.tree); tr != nil {
		t.treeShare = tr.name
	}
	switch blk.command {
	case cmd1Negotiate:
		p.recordNegotiation(t, 1 /* version */)
		p.dialects = nil
		for b := blk.bytes; len(b) > 0 && len(p.dialects) < dialectsMax; {
			s, next := readCString(b, 1, false /* wide */)
			// Each dialect is the format byte 2 and a NUL-terminated string.
			unterminated := next == len(b) && b[len(b)-1] != 0
			if b[0] != 2 || unterminated {
				t.Anomaly("negotiate_malformed_dialects")
				break
			}
			p.dialects = append(p.dialects, string(s))
			b = b[next:]
		}
		t.Dialects = p.dialects
	case cmd1SessionSetup:
		p.parseSessionSetup1(t, hdr, blk, msg)
	case cmd1TreeAndX:
		if len(blk.words) < 8 {
			return
		}
		at := blk.bytesOffset + int(le.Uint16(blk.words[6:])) // after the password
		if at > len(msg) {
			t.Anomaly("malformed_data")
			return
		}
		t.Share, at = readCString(msg, at, hdr.isUnicode())
		t.Service[flow.ToServer], _ = readCString(msg, at, false /* wide */)
		t.Pipe = isIPC(t.Share)
		r.share = t.Share
	case cmd1TreeConnect:
		share, next := readCString(msg, blk.bytesOffset+1, hdr.isUnicode())
		_, next = readCString(msg, next+1, hdr.isUnicode()) // skip the password
		t.Share = share
		t.Pipe = isIPC(share)
		r.share = share
		t.Service[flow.ToServer], _ = readCString(msg, next+1, hdr.isUnicode())
	case cmd1NTCreate:
		if len(blk.words) < 48 {
			return
		}
		at := blk.bytesOffset
		// n is the length of the file name in bytes.
		n := int(le.Uint16(blk.words[5:]))
		if hdr.isUnicode() {
			at += at & 1 // UTF-16 strings begin at even offsets
		}
		t.Name = decodeString(clampedSlice(msg, at, n), hdr.isUnicode())
		t.Disposition = le.Uint32(blk.words[35:])
		// Access holds the CreateOptions field, not the access mask.
		t.Access = le.Uint32(blk.words[39:])
		t.Delete = t.Access&optionDeleteOnClose != 0
		t.Directory = t.Access&optionDirectory != 0
		p.newHandle1(r)
	case cmd1OpenAndX:
		t.Name, _ = readCString(msg, blk.bytesOffset, hdr.isUnicode())
		p.newHandle1(r)
	case cmd1Open, cmd1Create, cmd1CreateNew:
		t.Name, _ = readCString(msg, blk.bytesOffset+1, hdr.isUnicode())
		p.newHandle1(r)
	case cmd1Close:
		if len(blk.words) >= 2 && r.handle == nil {
			r.handle = p.findHandle(handleID1(blk.words))
		}
		p.copyHandleInfo(t, r.handle)
	case cmd1Delete:
		t.Name, _ = readCString(msg, blk.bytesOffset+1, hdr.isUnicode())
		t.Delete = true
	case cmd1Rename, cmd1NTRename:
		var next int
		t.Name, next = readCString(msg, blk.bytesOffset+1, hdr.isUnicode())
		t.NewName, _ = readCString(msg, next+1, hdr.isUnicode())
	case cmd1NTTransact:
		if len(blk.words) >= 38 {
			t.Function = uint32(le.Uint16(blk.words[36:]))
			t.HasFunction = true
		}
	}
}

// newHandle1 creates the handle for an open request.
func (p *Parser) newHandle1(r *request) {
	r.handle = &handle{name: r.tx.Name}
	if tr := p.findTree(0, r.tree); tr != nil {
		r.handle.share = tr.name
		r.handle.isPipe = tr.isPipe
		r.tx.Pipe = tr.isPipe
	}
}

// handleID1 converts the 2-byte SMB 1 file ID at the start of words to a 16-byte handle ID, the form that SMB 2 uses.
func handleID1(words []byte) (id [16]byte) {
	// The 1 in the last byte keeps the ID from being all zeros, even if the file ID is 0.
	id[0], id[1], id[15] = words[0], words[1], 1
	return id
}

// parseSessionSetup1 reads both forms of a session setup ([MS-CIFS] 2.2.4.53, [MS-SMB] 2.2.4.6).
func (p *Parser) parseSessionSetup1(t *Transaction, hdr *header1, blk block, msg []byte) {
	var at int
	// The size of the parameter words tells the two forms apart.
	switch len(blk.words) {
	case 24: // with extended security, the bytes begin with a security token of n bytes
		n := int(le.Uint16(blk.words[14:]))
		p.parseSecurityToken(t, clampedSlice(msg, blk.bytesOffset, n), flow.ToServer)
		at = blk.bytesOffset + n
	case 26:
		// Without extended security, the names follow two password fields.
		at = blk.bytesOffset + int(le.Uint16(blk.words[14:])) + int(le.Uint16(blk.words[16:]))
		n := &NTLM{}
		n.User, at = readCString(msg, at, hdr.isUnicode())
		n.Domain, at = readCString(msg, at, hdr.isUnicode())
		if len(n.User) > 0 || len(n.Domain) > 0 {
			t.NTLM = n
		}
	default:
		return
	}
	// These are the NativeOS and NativeLanMan strings.
	t.System[flow.ToServer], at = readCString(msg, at, hdr.isUnicode())
	t.Manager[flow.ToServer], _ = readCString(msg, at, hdr.isUnicode())
}

// parseWrite1 parses the three kinds of write request. Each has its own layout of parameter words ([MS-CIFS] 2.2.4).
// offset is the position in the file, and dataOffset is the position of the data in the message.
func (p *Parser) parseWrite1(c *proto.Context, r *request, blk block, msg []byte) {
	var offset uint64
	var dataOffset, n int
	words := blk.words
	switch {
	case blk.command == cmd1WriteAndX && len(words) >= 24:
		offset = uint64(le.Uint32(words[6:]))
		lengthLow := int(le.Uint16(words[20:]))
		lengthHigh := int(le.Uint16(words[18:]))
		n = lengthHigh<<16 | lengthLow
		dataOffset = int(le.Uint16(words[22:]))
		if len(words) >= 28 {
			offset |= uint64(le.Uint32(words[24:])) << 32
		}
		words = words[4:] // skip the AndX words, so that the file ID comes first
	case blk.command == cmd1Write && len(words) >= 10:
		n = int(le.Uint16(words[2:]))
		offset = uint64(le.Uint32(words[4:]))
		dataOffset = blk.bytesOffset + 3 // after a format byte and a 2-byte length
	case blk.command == cmd1WriteClose && len(words) >= 12:
		n = int(le.Uint16(words[2:]))
		offset = uint64(le.Uint32(words[4:]))
		dataOffset = blk.bytesOffset + 1 // after a padding byte
	default:
		return
	}
	if r.handle == nil {
		r.handle = p.findOrAddHandle(r, handleID1(words))
	}
	data := clampedSlice(msg, dataOffset, n)
	// Try to parse the data as an RPC call if the handle is a named pipe. If the request that opened the handle was not
	// captured, the handle may be a pipe too.
	openNotSeen := r.handle.name == nil && r.handle.share == nil
	if r.handle.isPipe || openNotSeen {
		if t, ok := p.feedRPC(c, r.handle, flow.ToServer, r, data); ok {
			r.handle.isPipe = true
			r.tx = t
			p.addPending(r)
			return
		}
	}
	if n > 0 {
		transfer := p.beginWrite(c, r, r.handle, offset, n)
		transfer.write(data)
		if len(data) < n {
			transfer.markLost(n - len(data))
			transfer.tx.Anomaly("malformed_data")
		}
		transfer.finishPiece() // a piece is the file content that one message carries
	}
	p.addPending(r)
	if blk.command == cmd1WriteClose && r.handle.hasID {
		p.closeHandle(r.handle.id)
	}
}

// parseReadRequest1 records the handle and offset of a read request.
func (p *Parser) parseReadRequest1(r *request, blk block) {
	words := blk.words
	switch {
	case blk.command == cmd1ReadAndX && len(words) >= 20:
		r.offset = uint64(le.Uint32(words[6:]))
		if len(words) >= 24 {
			r.offset |= uint64(le.Uint32(words[20:])) << 32
		}
		words = words[4:] // skip the AndX words, so that the file ID comes first
	case blk.command == cmd1Read && len(words) >= 10:
		r.offset = uint64(le.Uint32(words[4:]))
	default:
		return
	}
	if r.handle == nil {
		r.handle = p.findOrAddHandle(r, handleID1(words))
	}
	p.addPending(r)
}

// bigEndianGUID converts the server GUID at the start of b from wire byte order to the big-endian order of its text
// form.
func bigEndianGUID(b []byte) (g [16]byte) {
	copy(g[:], b[:16])
	return canonicalGUID(g[:])
}
