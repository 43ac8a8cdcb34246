package nfs

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/pieces"
)

// namedHandle is a file handle with the name it was found under.
type namedHandle struct{ handle, name []byte }

// transfer is what one handle carries in one direction.
type transfer struct {
	tx        *Transaction
	assembler *pieces.File
	dir       flow.Direction
	handle    []byte
}

func (t *transfer) write(b []byte) {
	if t.assembler.Write(b) {
		t.tx.advance(t.dir, Begun)
	}
}

func (t *transfer) lost(n int) { t.assembler.Lost(n) }

func (t *transfer) finish() {
	if t.assembler.Finish() {
		t.tx.advance(t.dir, Begun)
	}
}

func (t *transfer) close(complete bool) {
	t.assembler.Close(complete)
	t.tx.end(t.dir)
	t.tx.end(t.dir.Other())
}

// nameOf returns what a handle is called, nil when that is not known.
func (p *Parser) nameOf(handle []byte) []byte {
	for i := len(p.handles) - 1; i >= 0; i-- {
		if bytes.Equal(p.handles[i].handle, handle) {
			return p.handles[i].name
		}
	}
	return nil
}

// call a handle by a name; the oldest is forgotten beyond the limit.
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

// transferFor returns what a handle carries in a direction, begun when this is its first byte.
func (p *Parser) transferFor(c *proto.Context, k *call, dir flow.Direction, handle []byte, operation uint32) *transfer {
	for _, w := range p.files {
		if w.dir == dir && bytes.Equal(w.handle, handle) {
			return w
		}
	}
	if len(p.files) >= filesMax {
		p.detachTransfer(p.files[0])
		p.files[0].close(false)
		p.files = append(p.files[:0], p.files[1:]...)
	}
	t := p.begin(c, k)
	t.Operations = []uint32{operation}
	t.Name, t.Handle = p.nameOf(handle), bytes.Clone(handle)
	w := &transfer{tx: t, assembler: pieces.New(c.NewFile(dir, t.Name), &p.pool), dir: dir, handle: t.Handle}
	t.files[dir] = append(t.files[dir], w.assembler.F)
	p.files = append(p.files, w)
	return w
}

// detachTransfer makes sure that nothing more is written to a content that ends.
func (p *Parser) detachTransfer(w *transfer) {
	for d := range p.dirs {
		if h := &p.dirs[d]; h.transfer == w {
			h.transfer, h.skip, h.data = nil, h.remaining, 0
		}
	}
}

// closeTransfer ends what a handle carries in a direction.
func (p *Parser) closeTransfer(handle []byte, dir flow.Direction) {
	for i, w := range p.files {
		if w.dir == dir && bytes.Equal(w.handle, handle) {
			p.detachTransfer(w)
			w.close(true)
			p.files = append(p.files[:i], p.files[i+1:]...)
			return
		}
	}
}

// writeFileData gives the n data bytes of a message that begin at a place to a file; false when they go on beyond what is there,
// and the rest is taken as it comes.
func (p *Parser) writeFileData(dir flow.Direction, w *transfer, r *reader, offset uint64, at, n int) bool {
	w.assembler.Begin(offset, n)
	have := min(n, len(r.b)-at)
	w.write(r.b[at : at+have])
	if have < n {
		p.dirs[dir].data, p.dirs[dir].transfer = n-have, w
		return false
	}
	w.finish()
	r.pos = min(len(r.b), at+(n+3)&^3)
	return true
}
