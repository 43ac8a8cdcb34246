package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/pieces"
)

// fileTransfer is the file data that one handle transfers in one direction. The data arrives in pieces, one for each
// read or write, possibly out of order.
type fileTransfer struct {
	tx   *Transaction
	file *pieces.File
	dir  flow.Direction
}

// beginPiece starts a piece of n bytes at the given file offset. The caller then passes the bytes to write. SMB marks
// an append with the largest possible offset; such a piece continues at the next expected byte.
func (t *fileTransfer) beginPiece(offset uint64, n int) {
	// name is the SMB operation, which prefixes the names of the anomalies.
	name := "write"
	if t.dir == flow.ToClient {
		name = "read"
	}
	// Pieces that arrive early wait in a queue. TooMany and TooLarge mean that it has too many pieces or bytes.
	switch t.file.Begin(offset, n) {
	case pieces.Overlap:
		t.tx.Anomaly("file_overlap")
	case pieces.TooMany:
		t.tx.Anomaly(name + "_queue_cnt_exceeded")
	case pieces.TooLarge:
		t.tx.Anomaly(name + "_queue_size_exceeded")
	}
}

// write receives the next bytes of the current piece. If the file has grown, it marks the transaction as begun and due
// for inspection.
func (t *fileTransfer) write(b []byte) {
	if t.file.Write(b) {
		t.tx.advance(t.dir, Begun)
	}
}

// markLost records that n bytes of the current piece are missing.
func (t *fileTransfer) markLost(n int) { t.file.Lost(n) }

// finishPiece ends the current piece. Pieces that arrived early and were buffered are then added to the file, if this
// piece closed the gap before them.
func (t *fileTransfer) finishPiece() {
	if t.file.Finish() {
		t.tx.advance(t.dir, Begun)
	}
}

// close ends the file. complete is false if the end of the file was not seen.
func (t *fileTransfer) close(complete bool) {
	t.file.Close(complete)
	t.tx.end(t.dir)
	t.tx.end(t.dir.Other())
}

// transferFor returns a handle's file transfer in a direction. It creates the transfer on first use, for the request r,
// which reads or writes at offset.
func (p *Parser) transferFor(c *proto.Context, h *handle, dir flow.Direction, r *request, offset uint64) *fileTransfer {
	transfer := h.transfers[dir]
	if transfer == nil {
		t := p.begin(c, r)
		t.Name = h.name
		t.treeShare = h.share
		t.Pipe = h.isPipe
		t.Handle = h.id
		t.HasHandle = h.hasID
		t.Size = h.size
		transfer = &fileTransfer{tx: t, file: pieces.New(c.NewFile(dir, h.name), &p.pool), dir: dir}
		t.files[dir] = append(t.files[dir], transfer.file.F)
		if dir == flow.ToServer && offset == h.size && h.size > 0 {
			// The write appends to an existing file. Start there, so that the appended data alone is inspected as the
			// file.
			transfer.file.Next = offset
		}
		h.transfers[dir] = transfer
	}
	return transfer
}

// close ends the handle's file transfers.
func (h *handle) close(complete bool) {
	for _, transfer := range h.transfers {
		if transfer != nil {
			transfer.close(complete)
		}
	}
	h.transfers = [2]*fileTransfer{}
}
