package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/pieces"
)

// content is what one handle carries in one direction.
type content struct {
	tx   *Transaction
	file *pieces.File
	dir  flow.Direction
}

// beginPiece says that n bytes of a given offset follow through write. A write at the end of the file has the largest offset.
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

// write takes the next bytes of the piece begun.
func (c *content) write(b []byte) {
	if c.file.Write(b) {
		c.tx.advance(c.dir, Begun)
	}
}

// markLost tells that n bytes of the piece begun are missing.
func (c *content) markLost(n int) { c.file.Lost(n) }

// finishPiece ends the piece begun and writes what had waited for it.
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

// transferFor returns what a handle carries in a direction, begun when this is its first byte.
func (p *Parser) transferFor(c *proto.Context, h *handle, dir flow.Direction, r *request, offset uint64) *content {
	w := h.content[dir]
	if w == nil {
		t := p.begin(c, r)
		t.Name, t.share, t.Pipe = h.name, h.share, h.pipe
		t.Handle, t.HasHandle, t.Size = h.id, h.hasID, h.size
		w = &content{tx: t, file: pieces.New(c.NewFile(dir, h.name), &p.pool), dir: dir}
		t.files[dir] = append(t.files[dir], w.file.F)
		if dir == flow.ToServer && offset == h.size && h.size > 0 {
			w.file.Next = offset // written behind what the file had: that piece is the file we see
		}
		h.content[dir] = w
	}
	return w
}

// close ends what a handle carries.
func (h *handle) close(complete bool) {
	for _, w := range h.content {
		if w != nil {
			w.close(complete)
		}
	}
	h.content = [2]*content{}
}
