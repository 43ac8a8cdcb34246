package nfs

import "encoding/binary"

// reader reads XDR (RFC 4506). Its bytes may be only the beginning of a message. failed is set after a read past the
// end or an invalid length.
type reader struct {
	b      []byte
	pos    int
	failed bool
}

func (r *reader) readBytes(n int) []byte {
	if r.failed || n < 0 || n > len(r.b)-r.pos {
		r.failed = true
		return nil
	}
	b := r.b[r.pos : r.pos+n]
	r.pos += n
	return b
}

func (r *reader) u32() uint32 {
	b := r.readBytes(4)
	if b == nil {
		return 0
	}
	return binary.BigEndian.Uint32(b)
}

func (r *reader) u64() uint64 {
	b := r.readBytes(8)
	if b == nil {
		return 0
	}
	return binary.BigEndian.Uint64(b)
}

func (r *reader) skip(n int) { r.readBytes(n) }

// opaque reads variable-length data of at most limit bytes, and its padding.
func (r *reader) opaque(limit int) []byte {
	n := r.u32()
	if n > uint32(limit) {
		r.failed = true
		return nil
	}
	b := r.readBytes(int(n))
	r.skip(int(-n & 3))
	return b
}

// locateData reads the length of file data, and returns the data's start index and length. The data may extend beyond
// the reader's bytes.
func (r *reader) locateData() (at, n int) {
	length := r.u32()
	if length > recordMax {
		r.failed = true
		return 0, 0
	}
	return r.pos, int(length)
}

// skipBitmap skips a bitmap, which is a counted list of words.
func (r *reader) skipBitmap() {
	n := r.u32()
	if n > 16 {
		r.failed = true
		return
	}
	r.skip(4 * int(n))
}

// skipAttributes skips version 4 attributes: a bitmap and opaque data.
func (r *reader) skipAttributes() {
	r.skipBitmap()
	r.opaque(bufferedMax)
}
