package nfs

import "encoding/binary"

// reader reads XDR (RFC 4506). Its bytes may be only the beginning of a message; bad says that more was wanted than there
// is, or that a length made no sense.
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

// opaque reads bytes of a variable length up to limit, with their padding.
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

// locateData reads the length of bulk data and where it begins; its bytes may go on beyond what is there.
func (r *reader) locateData() (at, n int) {
	length := r.u32()
	if length > recordMax {
		r.failed = true
		return 0, 0
	}
	return r.pos, int(length)
}

// list reads a counted list of words and passes over it (a bitmap).
func (r *reader) skipBitmap() {
	n := r.u32()
	if n > 16 {
		r.failed = true
		return
	}
	r.skip(4 * int(n))
}

// skipAttributes passes over attributes of version 4: bitmap and opaque.
func (r *reader) skipAttributes() {
	r.skipBitmap()
	r.opaque(bufferedMax)
}
