package nfs

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/pieces"
)

// namedHandle is a file handle with its file name.
type namedHandle struct{ handle, name []byte }

// transfer is the file content that is transferred for one handle in one direction. The data of each read or write is
// one piece, and assembler puts the pieces together in file order.
type transfer struct {
	tx        *Transaction
	assembler *pieces.File
	dir       flow.Direction
	handle    []byte
}

// write adds bytes to the current piece. If the file has grown, the transaction is marked as begun and as having new
// data.
func (t *transfer) write(b []byte) {
	if t.assembler.Write(b) {
		t.tx.advance(t.dir, Begun)
	}
}

// lost records that the next n bytes of the current piece are missing from the capture.
func (t *transfer) lost(n int) { t.assembler.Lost(n) }

// finishPiece ends the current piece. The file grows if queued pieces follow it directly.
func (t *transfer) finishPiece() {
	if t.assembler.Finish() {
		t.tx.advance(t.dir, Begun)
	}
}

// close ends the file and its transaction. complete is false if the end of the file was not seen.
func (t *transfer) close(complete bool) {
	t.assembler.Close(complete)
	t.tx.end(t.dir)
	t.tx.end(t.dir.Other())
}

// nameOf returns the file name of a handle, or nil if it is unknown.
func (p *Parser) nameOf(handle []byte) []byte {
	for i := len(p.handles) - 1; i >= 0; i-- {
		if bytes.Equal(p.handles[i].handle, handle) {
			return p.handles[i].name
		}
	}
	return nil
}

// setName records the file name of a handle. At the limit, it evicts the oldest entry.
func (p *Parser) setName(handle, name []byte) {
	if len(handle) == 0 || len(name) == 0 {
		return
	}
	for i := range p.handles {
		if bytes.Equal(p.handles[i].handle, handle) {
			p.handles[i].name = name
			return
		}
	}
	if len(p.handles) >= handlesMax {
		p.handles = append(p.handles[:0], p.handles[1:]...)
	}
	p.handles = append(p.handles, namedHandle{bytes.Clone(handle), name})
}

// transferFor returns the transfer for a handle and direction, creating it on first use.
func (p *Parser) transferFor(
	c *proto.Context, rpc *call, dir flow.Direction, handle []byte, operation uint32,
) *transfer {
	for _, xfer := range p.transfers {
		if xfer.dir == dir && bytes.Equal(xfer.handle, handle) {
			return xfer
		}
	}
	// At the limit, end the oldest transfer as incomplete.
	if len(p.transfers) >= filesMax {
		p.detachTransfer(p.transfers[0])
		p.transfers[0].close(false /* complete */)
		p.transfers = append(p.transfers[:0], p.transfers[1:]...)
	}
	t := p.begin(c, rpc)
	t.Operations = []uint32{operation}
	t.Name = p.nameOf(handle)
	t.Handle = bytes.Clone(handle)
	// p.pool counts the queued bytes of all files of the flow. The assembler's F is the file that it writes to.
	created := &transfer{tx: t, assembler: pieces.New(c.NewFile(dir, t.Name), &p.pool), dir: dir, handle: t.Handle}
	t.files[dir] = append(t.files[dir], created.assembler.F)
	p.transfers = append(p.transfers, created)
	return created
}

// detachTransfer ensures that no more data is written to a transfer that is ending. If a direction is streaming data to
// that transfer, it skips the rest of its current RPC fragment instead.
func (p *Parser) detachTransfer(xfer *transfer) {
	for d := range p.dirs {
		if state := &p.dirs[d]; state.transfer == xfer {
			state.transfer = nil
			state.skipLeft = state.remaining
			state.fileDataLeft = 0
		}
	}
}

// closeTransfer completes the transfer for a handle and direction.
func (p *Parser) closeTransfer(handle []byte, dir flow.Direction) {
	for i, xfer := range p.transfers {
		if xfer.dir == dir && bytes.Equal(xfer.handle, handle) {
			p.detachTransfer(xfer)
			xfer.close(true /* complete */)
			p.transfers = append(p.transfers[:i], p.transfers[i+1:]...)
			return
		}
	}
}

// writeFileData writes one piece of a file at fileOffset. The piece has dataLen bytes, and begins at index dataStart of
// the message in r. writeFileData returns false if the piece extends beyond the buffered bytes; the rest is then
// streamed as it arrives.
func (p *Parser) writeFileData(
	dir flow.Direction, xfer *transfer, r *reader, fileOffset uint64, dataStart, dataLen int,
) bool {
	xfer.assembler.Begin(fileOffset, dataLen)
	buffered := min(dataLen, len(r.b)-dataStart)
	xfer.write(r.b[dataStart : dataStart+buffered])
	if buffered < dataLen {
		p.dirs[dir].fileDataLeft = dataLen - buffered
		p.dirs[dir].transfer = xfer
		return false
	}
	xfer.finishPiece()
	// Continue after the data, which XDR pads to a multiple of four bytes.
	r.pos = min(len(r.b), dataStart+(dataLen+3)&^3)
	return true
}
