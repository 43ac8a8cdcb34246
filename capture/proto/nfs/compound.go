package nfs

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Operations of version 4 (RFC 7530 16, RFC 8881 18).
const (
	opAccess       = 3
	opClose        = 4
	opCommit       = 5
	opCreate       = 6
	opDelegReturn  = 8
	opGetAttr      = 9
	opGetFH        = 10
	opLink         = 11
	opLock         = 12
	opLockTest     = 13
	opUnlock       = 14
	opLookup       = 15
	opLookupParent = 16
	opNotVerify    = 17
	opOpen         = 18
	opOpenAttr     = 19
	opOpenConfirm  = 20
	opDowngrade    = 21
	opPutFH        = 22
	opPutPublic    = 23
	opPutRoot      = 24
	opRead         = 25
	opReadDir      = 26
	opReadLink     = 27
	opRemove       = 28
	opRename       = 29
	opRenew        = 30
	opRestoreFH    = 31
	opSaveFH       = 32
	opSecInfo      = 33
	opSetAttr      = 34
	opSetClientID  = 35
	opConfirmID    = 36
	opVerify       = 37
	opWrite        = 38
	opReleaseOwner = 39
	opDestroySess  = 44
	opFreeState    = 45
	opSecNoName    = 52
	opSequence     = 53
	opDestroyID    = 57
	opReclaimDone  = 58

	stateIDBytes = 16
)

// parseCompoundCall parses the operations of a COMPOUND call (RFC 7530 15.2), which follow its tag and minor version.
// It stops at an operation whose arguments it does not know.
func (p *Parser) parseCompoundCall(c *proto.Context, rpc *call, r *reader) {
	r.opaque(nameMax) // tag
	r.skip(4)         // minor version
	opCount := r.u32()
	var currentHandle []byte
	var ops []uint32
	collected := &Transaction{} // collects fields until it is clear that the call has no read or write
	hasFileData := false
	canContinue := true
	for i := uint32(0); canContinue && i < opCount && !r.failed; i++ {
		op := r.u32()
		if r.failed {
			break
		}
		if len(ops) < opsMax {
			ops = append(ops, op)
		}
		switch op {
		case opPutFH:
			currentHandle = r.opaque(handleMax)
		case opPutRoot, opPutPublic, opLookupParent, opRestoreFH:
			currentHandle = nil
		case opRead:
			r.skip(stateIDBytes)
			if fileOffset := r.u64(); len(rpc.reads) < opsMax {
				rpc.reads = append(rpc.reads, readPosition{handle: bytes.Clone(currentHandle), offset: fileOffset})
			}
			r.skip(4) // count
			hasFileData = true
		case opWrite:
			r.skip(stateIDBytes)
			fileOffset := r.u64()
			r.skip(4) // stability
			dataStart, dataLen := r.locateData()
			if !r.failed {
				hasFileData = true
				xfer := p.transferFor(c, rpc, flow.ToServer, currentHandle, opWrite)
				// writeFileData returns false if the data extends beyond the buffered bytes. The later operations then
				// lie beyond them too.
				canContinue = p.writeFileData(flow.ToServer, xfer, r, fileOffset, dataStart, dataLen)
			}
		case opClose:
			r.skip(4 + stateIDBytes) // sequence number, state ID
			p.closeTransfer(currentHandle, flow.ToServer)
			p.closeTransfer(currentHandle, flow.ToClient)
			collected.Name = p.nameOf(currentHandle)
		default:
			// After an unknown operation, the start of the next one cannot be found.
			canContinue = r.readOpArgs(op, collected, rpc)
		}
		if collected.Handle == nil && currentHandle != nil {
			collected.Handle = bytes.Clone(currentHandle)
		}
	}
	// Reads and writes belong to the transaction of their file, so such a call gets none of its own.
	if hasFileData {
		return
	}
	rpc.tx = p.begin(c, rpc)
	rpc.tx.Operations = ops
	rpc.tx.Name = collected.Name
	rpc.tx.NewName = collected.NewName
	rpc.tx.Handle = collected.Handle
	if rpc.tx.Name == nil {
		rpc.tx.Name = p.nameOf(collected.Handle)
	}
}

// addName records the name that an operation looks up, opens or creates, so that the reply can link it to a file
// handle.
func (c *call) addName(name []byte) {
	if len(c.names) < opsMax {
		c.names = append(c.names, name)
	}
}

// readOpArgs reads the arguments of an operation that carries no file data. It keeps only file names, and skips the
// other fields by their XDR sizes (RFC 7530 16, RFC 8881 18). It returns false for an unknown operation.
func (r *reader) readOpArgs(op uint32, t *Transaction, rpc *call) bool {
	switch op {
	case opGetFH, opReadLink, opSaveFH:
		// These operations have no arguments.
	case opAccess, opOpenAttr, opSecNoName, opReclaimDone:
		r.skip(4) // a single flag or mask
	case opCommit:
		r.skip(12) // offset, count
	case opRenew, opDestroyID:
		r.skip(8) // client ID
	case opDelegReturn, opDestroySess, opFreeState, opConfirmID:
		r.skip(stateIDBytes) // state ID, or other identifiers of the same total size
	case opOpenConfirm:
		r.skip(stateIDBytes + 4) // state ID, sequence number
	case opDowngrade:
		r.skip(stateIDBytes + 12) // state ID, sequence number, share modes
	case opSequence:
		r.skip(stateIDBytes + 16) // session ID, sequence number, two slot IDs, cache flag
	case opGetAttr:
		r.skipBitmap()
	case opVerify, opNotVerify:
		r.skipAttributes()
	case opSetAttr:
		r.skip(stateIDBytes)
		r.skipAttributes()
	case opLookup:
		t.Name = r.readName()
		rpc.addName(t.Name)
	case opRemove, opSecInfo:
		t.Name = r.readName()
	case opLink:
		t.NewName = r.readName()
	case opRename:
		t.Name, t.NewName = r.readName(), r.readName()
	case opCreate:
		switch r.u32() {
		case 3, 4: // block and character devices, with their numbers
			r.skip(8)
		case 5: // a symbolic link, with its target
			r.opaque(bufferedMax)
		}
		t.Name = r.readName()
		rpc.addName(t.Name)
		r.skipAttributes()
	case opOpen:
		t.Name = r.readOpenArgs()
		rpc.addName(t.Name)
	case opReadDir:
		r.skip(24) // cookie, verifier, two counts
		r.skipBitmap()
	case opLock:
		r.skip(24) // lock type, reclaim flag, offset, length
		if newOwner := r.u32() == 1; newOwner {
			r.skip(4 + stateIDBytes + 4 + 8) // open sequence number, state ID, lock sequence number, client ID
			r.opaque(nameMax)                // owner
		} else {
			r.skip(stateIDBytes + 4) // state ID, sequence number
		}
	case opLockTest:
		r.skip(28)        // lock type, offset, length, client ID
		r.opaque(nameMax) // owner
	case opUnlock:
		r.skip(8 + stateIDBytes + 16) // lock type, sequence number, state ID, offset, length
	case opSetClientID:
		r.skip(8)         // verifier
		r.opaque(nameMax) // client identifier
		r.skip(4)         // callback program
		r.opaque(nameMax) // callback network
		r.opaque(nameMax) // callback address
		r.skip(4)         // callback identifier
	case opReleaseOwner:
		r.skip(8)         // client ID
		r.opaque(nameMax) // owner
	default:
		return false
	}
	return true
}

// readOpenArgs reads the arguments of OPEN (RFC 7530 16.16.1) and returns the file name, or nil if the file is given by
// a handle.
func (r *reader) readOpenArgs() []byte {
	r.skip(12 + 8)    // sequence number, share modes, client ID
	r.opaque(nameMax) // owner
	if creates := r.u32() == 1; creates {
		switch createMode := r.u32(); createMode {
		case 0, 1: // UNCHECKED4, GUARDED4
			r.skipAttributes()
		case 2: // EXCLUSIVE4
			r.skip(8) // verifier
		case 3: // EXCLUSIVE4_1
			r.skip(8) // verifier
			r.skipAttributes()
		}
	}
	switch claim := r.u32(); claim {
	case 0, 3: // CLAIM_NULL, CLAIM_DELEGATE_PREV
		return r.readName()
	case 1: // CLAIM_PREVIOUS
		r.skip(4) // delegation type
	case 2: // CLAIM_DELEGATE_CUR
		r.skip(stateIDBytes)
		return r.readName()
	case 5: // CLAIM_DELEG_CUR_FH
		r.skip(stateIDBytes)
	}
	return nil
}

// parseCompoundReply parses the results of a COMPOUND call, which follow its tag. It stops at a failed operation, and
// at a result whose layout it does not know.
func (p *Parser) parseCompoundReply(c *proto.Context, rpc *call, r *reader) {
	r.opaque(nameMax)
	resultCount := r.u32()
	names, reads := rpc.names, rpc.reads
	var name []byte
	for i := uint32(0); i < resultCount && !r.failed; i++ {
		op, status := r.u32(), r.u32()
		switch op {
		// parseCompoundCall recorded one name for each of these operations, in order. Take the next name, so that a
		// later GETFH result can link it to the file's handle.
		case opLookup, opOpen, opCreate:
			if len(names) > 0 {
				name = names[0]
				names = names[1:]
			}
		}
		if status != 0 {
			return
		}
		switch op {
		case opGetFH:
			if h := r.opaque(handleMax); !r.failed {
				p.setName(h, name)
			}
		case opRead:
			eof := r.u32() != 0
			if len(reads) == 0 || !p.handleReadData(c, rpc, r, reads[0], opRead, eof) {
				return
			}
			reads = reads[1:]
		default:
			if !r.skipOpResult(op) {
				return
			}
		}
	}
}

// skipOpResult skips the result of an operation. It returns false if the layout is unknown.
func (r *reader) skipOpResult(op uint32) bool {
	const changeInfoBytes = 20
	switch op {
	case opPutFH, opPutRoot, opPutPublic, opLookup, opLookupParent, opRestoreFH, opSaveFH, opDelegReturn, opRenew,
		opVerify, opNotVerify, opFreeState, opLockTest,
		opOpenAttr, opReleaseOwner, opDestroySess, opDestroyID, opReclaimDone, opConfirmID:
		// These results consist only of the status.
	case opAccess, opCommit:
		r.skip(8) // two access masks, or a verifier
	case opClose, opOpenConfirm, opDowngrade, opLock, opUnlock, opSetClientID:
		r.skip(stateIDBytes) // state ID, or a client ID and a verifier
	case opCreate:
		r.skip(changeInfoBytes)
		r.skipBitmap()
	case opGetAttr:
		r.skipAttributes()
	case opLink, opRemove:
		r.skip(changeInfoBytes)
	case opRename:
		r.skip(2 * changeInfoBytes)
	case opSetAttr:
		r.skipBitmap()
	case opReadLink:
		r.opaque(bufferedMax)
	case opWrite:
		r.skip(stateIDBytes) // count, stability and verifier, which together have the size of a state ID
	case opSequence:
		r.skip(stateIDBytes + 20) // session ID, sequence number, three slot IDs, flags
	case opOpen:
		r.skip(stateIDBytes + changeInfoBytes + 4) // the last field holds the result flags
		r.skipBitmap()
		r.skipDelegation()
	default:
		return false
	}
	return true
}

// skipDelegation skips the delegation in the result of OPEN (RFC 7530 16.16.2, RFC 8881 18.16.2). Its type is 1 for a
// read delegation, 2 for a write delegation, and 3 for none with a reason.
func (r *reader) skipDelegation() {
	switch r.u32() {
	case 1:
		r.skip(stateIDBytes + 4 + 12) // state ID, recall flag, fixed part of an access control entry
		r.opaque(nameMax)             // the entry's principal
	case 2:
		r.skip(stateIDBytes + 4 + 12 + 12) // the same, with a space limit before the entry
		r.opaque(nameMax)
	case 3:
		// The reasons "contention" and "resource" are followed by a flag.
		if reason := r.u32(); reason == 1 || reason == 2 {
			r.skip(4)
		}
	}
}
