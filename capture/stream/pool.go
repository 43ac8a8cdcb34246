package stream

import (
	"math/bits"

	"fengsui/capture/internal/bufferpool"
)

// Buffers come in size classes, the powers of two from 128 bytes to 2 MiB. A class is numbered by its exponent. A
// bounded number of buffers of each class is kept for reuse.
const (
	classMin          = 7
	classMax          = 21
	freeBytesPerClass = 256 << 10 // bytes kept free per size, but at least 4 buffers
)

// pool allocates reassembly buffers. used is the number of bytes handed out, peak is its highest value so far, and max
// is its limit.
type pool struct {
	free [classMax - classMin + 1][][]byte
	// released holds the buffers returned during the current packet. Slices of them stay valid until the next packet.
	released [][]byte
	scratch  []segment // reused by window.insertOutOfOrder, which stores out-of-order segments
	used     int64
	peak     int64
	max      int64
}

// get returns an empty buffer with capacity for n bytes, or nil if n exceeds the largest size or the memory limit is
// reached.
func (p *pool) get(n int) []byte {
	c := max(bits.Len(uint(n-1)), classMin)
	if n <= 1 {
		c = classMin
	}
	if c > classMax {
		return nil
	}
	size := int64(1) << c
	if p.used+size > p.max {
		return nil
	}
	p.used += size
	p.peak = max(p.peak, p.used)
	list := &p.free[c-classMin]
	if k := len(*list); k > 0 {
		buf := (*list)[k-1]
		(*list)[k-1] = nil
		*list = (*list)[:k-1]
		return buf
	}
	return bufferpool.Get(int(size))
}

func (p *pool) put(buf []byte) {
	if buf == nil {
		return
	}
	p.used -= int64(cap(buf))
	p.released = append(p.released, buf)
}

// recycle makes the released buffers available again. It is called between packets.
func (p *pool) recycle() {
	for i, buf := range p.released {
		p.released[i] = nil
		c := bits.Len(uint(cap(buf) - 1))
		list := &p.free[c-classMin]
		if len(*list) < max(4, freeBytesPerClass>>c) {
			*list = append(*list, buf[:0])
		} else {
			bufferpool.Put(buf)
		}
	}
	p.released = p.released[:0]
}
