package journal

import (
	"encoding/binary"
	"fmt"
)

// reader decodes fields from a byte slice. The first field that does not fit sets err, and all later fields read as
// zero, so callers check for an error only once.
type reader struct {
	b     []byte
	off   int
	err   error
	names map[string]string // interned strings, shared between records
	last  string
}

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("at byte %d: %w", r.off, fmt.Errorf(format, args...))
	}
}

func (r *reader) take(n int, field string) []byte {
	if r.err != nil {
		return nil
	}
	if n < 0 || len(r.b)-r.off < n {
		r.fail("%s: %d bytes wanted, %d are left", field, n, len(r.b)-r.off)
		return nil
	}
	v := r.b[r.off : r.off+n : r.off+n]
	r.off += n
	return v
}

func (r *reader) u8(field string) uint8 {
	if v := r.take(1, field); v != nil {
		return v[0]
	}
	return 0
}

func (r *reader) u16(field string) uint16 {
	if v := r.take(2, field); v != nil {
		return binary.BigEndian.Uint16(v)
	}
	return 0
}

func (r *reader) u32(field string) uint32 {
	if v := r.take(4, field); v != nil {
		return binary.BigEndian.Uint32(v)
	}
	return 0
}

func (r *reader) u64(field string) uint64 {
	if v := r.take(8, field); v != nil {
		return binary.BigEndian.Uint64(v)
	}
	return 0
}

func (r *reader) hash(field string) (h Hash) {
	copy(h[:], r.take(len(h), field))
	return h
}

// str8 reads a length byte and a string of that length.
func (r *reader) str8(field string) string {
	return string(r.take(int(r.u8(field)), field))
}

// internedString reads a string of n bytes, reusing an equal string that was read before.
func (r *reader) internedString(n int) string {
	b := r.take(n, "text")
	if string(b) == r.last {
		return r.last
	}
	s, ok := r.names[string(b)]
	if !ok {
		s = string(b)
	}
	if r.last != "" { // most readers see only one string and need no map
		if r.names == nil {
			r.names = map[string]string{}
		}
		r.names[r.last] = r.last
	}
	r.last = s
	return s
}

// end returns the first error, or an error if any bytes remain unread.
func (r *reader) end() error {
	if r.err == nil && r.off != len(r.b) {
		r.fail("%d bytes are left over", len(r.b)-r.off)
	}
	return r.err
}

func appendStr8(b []byte, s string) []byte {
	return append(append(b, byte(len(s))), s...)
}
