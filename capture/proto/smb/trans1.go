package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Pipe functions of a transaction ([MS-CIFS] 2.2.5) and subcommands of TRANSACTION2 (2.2.6).
const (
	pipeWriteRaw            = 0x31
	pipeTransact            = 0x26
	trans2SetPath           = 0x06
	trans2SetFile           = 0x08
	levelDispose            = 0x0102                  // sets a file's disposition, which can mark it for deletion
	levelDisposePassthrough = 1000 + classDisposition // a pass-through level is an information class plus 1000
	levelRename             = 1000 + classRename
	transFixed              = 28 // size in bytes of a request's parameter words, up to its setup words
	transRespFixed          = 20 // the same size for a response
)

// parsePipeRequest1 parses an SMB 1 transaction request on a pipe. blk holds the command's parameter words, and msg is
// the whole message, to which the offsets in those words refer. r is recorded as awaiting its response.
func (p *Parser) parsePipeRequest1(c *proto.Context, r *request, blk block, msg []byte) {
	p.addPending(r)
	words := blk.words
	// Byte 26 is the number of setup words. For a pipe they are the function and the file ID.
	if len(words) < transFixed+4 || words[26] < 2 {
		return
	}
	function := le.Uint16(words[28:])
	if function != pipeTransact && function != pipeWriteRaw {
		return
	}
	r.handle = p.findOrAddHandle(r, handleID1(words[30:]))
	dataLength := int(le.Uint16(words[22:]))
	dataOffset := int(le.Uint16(words[24:]))
	data := clampedSlice(msg, dataOffset, dataLength)
	// If the data is DCE/RPC, t describes the last call in it. t is a transaction in the parser's sense, the unit that
	// rules inspect, and is unrelated to the SMB command of that name.
	if t, ok := p.feedRPC(c, r.handle, flow.ToServer, r, data); ok {
		r.handle.isPipe = true
		r.tx = t
	}
}

// parsePipeResponse1 parses an SMB 1 transaction response on a pipe.
func (p *Parser) parsePipeResponse1(c *proto.Context, r *request, blk block, msg []byte) {
	words := blk.words
	if r.handle == nil || r.handle.rpc == nil || len(words) < transRespFixed {
		return
	}
	dataLength := int(le.Uint16(words[12:]))
	dataOffset := int(le.Uint16(words[14:]))
	p.feedRPC(c, r.handle, flow.ToClient, r, clampedSlice(msg, dataOffset, dataLength))
}

// parseTrans2 reads renames and deletions through set-path-info and set-file-info.
func (p *Parser) parseTrans2(c *proto.Context, r *request, hdr *header1, blk block, msg []byte) {
	defer p.addPending(r)
	words := blk.words
	// Byte 26 is the number of setup words. The first setup word is the subcommand.
	if len(words) < transFixed+2 || words[26] < 1 {
		return
	}
	subcommand := le.Uint16(words[28:])
	// The parameter and data sections are each given by a count and an offset ([MS-CIFS] 2.2.4.46.1).
	params := clampedSlice(msg, int(le.Uint16(words[20:])), int(le.Uint16(words[18:])))
	data := clampedSlice(msg, int(le.Uint16(words[24:])), int(le.Uint16(words[22:])))
	var level uint16
	var name []byte
	switch {
	case subcommand == trans2SetPath && len(params) >= 6:
		// The parameters are the information level, four reserved bytes and the file name.
		level = le.Uint16(params)
		name, _ = readCString(params, 6, hdr.isUnicode())
	case subcommand == trans2SetFile && len(params) >= 4:
		// The parameters are the file ID and the information level.
		level = le.Uint16(params[2:])
		r.handle = p.findHandle(handleID1(params))
	default:
		return
	}
	const (
		deleteFlag    = 1  // in the first data byte of a disposition
		newNameOffset = 12 // in the data of a rename
	)
	isDisposition := level == levelDispose || level == levelDisposePassthrough
	switch {
	case isDisposition && len(data) >= 1 && data[0]&deleteFlag != 0:
		r.tx = p.begin(c, r)
		r.tx.Delete = true
	case level == levelRename && len(data) >= newNameOffset:
		r.tx = p.begin(c, r)
		// The mask keeps the length a small, non-negative int on every platform.
		newNameLength := int(le.Uint32(data[8:]) & low24Bits)
		r.tx.NewName = decodeString(clampedSlice(data, newNameOffset, newNameLength), hdr.isUnicode())
	default:
		return
	}
	r.tx.Name = name
	r.tx.Function = uint32(subcommand)
	r.tx.HasFunction = true
	p.copyHandleInfo(r.tx, r.handle)
	r.tx.advance(flow.ToServer, Done)
}
