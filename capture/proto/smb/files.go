package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/pieces"
)

// content is the file data that one handle transfers in one direction.
type content struct {
	tx   *Transaction
	file *pieces.File
	dir  flow.Direction
}

// beginPiece announces n bytes at the given offset, which write then receives. An append to the file has the largest
// offset.
func (c *content) beginPiece(offset uint64, n int) {
	name := "write"
	if c.dir == flow.ToClient {
		name = "read"
	}
	switch c.file.Begin(offset, n) {
	case pieces.Overlap:
		c.tx.Anomaly("file_overlap")
	case pieces.TooMany:
		c.tx.Anomaly(name + "_queue_cnt_exceeded")
	case pieces.TooLarge:
		c.tx.Anomaly(name + "_queue_size_exceeded")
	}
}

// write receives the next bytes of the current piece.
func (c *content) write(b []byte) {
	if c.file.Write(b) {
		c.tx.advance(c.dir, Begun)
	}
}

// markLost records that n bytes of the current piece are missing.
func (c *content) markLost(n int) { c.file.Lost(n) }

// finishPiece ends the current piece, and writes the buffered pieces that were waiting for it.
func (c *content) finishPiece() {
	if c.file.Finish() {
		c.tx.advance(c.dir, Begun)
	}
}

// close ends the file.
func (c *content) close(complete bool) {
	c.file.Close(complete)
	c.tx.end(c.dir)
	c.tx.end(c.dir.Other())
}

// transferFor returns a handle's file transfer in a direction, and creates it at the first byte.
func (p *Parser) transferFor(c *proto.Context, h *handle, dir flow.Direction, r *request, offset uint64) *content {
	w := h.content[dir]
	if w == nil {
		t := p.begin(c, r)
		t.Name = h.name
		t.share = h.share
		t.Pipe = h.pipe
		t.Handle = h.id
		t.HasHandle = h.hasID
		t.Size = h.size
		w = &content{tx: t, file: pieces.New(c.NewFile(dir, h.name), &p.pool), dir: dir}
		t.files[dir] = append(t.files[dir], w.file.F)
		if dir == flow.ToServer && offset == h.size && h.size > 0 {
			w.file.Next = offset // an append: only the appended data is seen as the file
		}
		h.content[dir] = w
	}
	return w
}

// close ends the handle's file transfers.
func (h *handle) close(complete bool) {
	for _, w := range h.content {
		if w != nil {
			w.close(complete)
		}
	}
	h.content = [2]*content{}
}
