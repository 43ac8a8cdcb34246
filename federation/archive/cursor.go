package archive

import "encoding/binary"

// cursor decodes fields from untrusted bytes. After the first missing field, failed is set and reads return zero
// values.
type cursor struct {
	b      []byte
	failed bool
}

func (c *cursor) take(n int) []byte {
	if c.failed || n < 0 || n > len(c.b) {
		c.failed = true
		return nil
	}
	p := c.b[:n:n]
	c.b = c.b[n:]
	return p
}

func (c *cursor) u8() uint8 {
	if p := c.take(1); p != nil {
		return p[0]
	}
	return 0
}

func (c *cursor) u32() uint32 {
	if p := c.take(4); p != nil {
		return binary.BigEndian.Uint32(p)
	}
	return 0
}

func (c *cursor) u64() uint64 {
	if p := c.take(8); p != nil {
		return binary.BigEndian.Uint64(p)
	}
	return 0
}

func (c *cursor) i64() int64 { return int64(c.u64()) }

func (c *cursor) hash() (h [32]byte) {
	copy(h[:], c.take(len(h)))
	return h
}

func (c *cursor) uvarint() uint64 {
	v, n := binary.Uvarint(c.b)
	if n <= 0 {
		c.failed = true
		return 0
	}
	c.take(n)
	return v
}

func (c *cursor) varint() int64 {
	v, n := binary.Varint(c.b)
	if n <= 0 {
		c.failed = true
		return 0
	}
	c.take(n)
	return v
}

// count reads the number of entries that follow, each at least entryBytes long. It rejects a number that exceeds
// maxCount or cannot fit in the remaining input.
func (c *cursor) count(entryBytes, maxCount int) int {
	n := int64(c.u32())
	if n > int64(maxCount) || n*int64(entryBytes) > int64(len(c.b)) {
		c.failed = true
		return 0
	}
	return int(n)
}
