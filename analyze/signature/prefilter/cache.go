package prefilter

import "encoding/binary"

// Cache lets tables share the passes they have in common: tables for different ports differ in few patterns. That saves building them, and room in the
// processor's cache. In all tables of a Cache an identifier must stand for one text. The zero value is ready; it is not safe for concurrent use.
type Cache struct {
	passes map[string]pass
	key    []byte
}

// pass gives the pass of a step, built unless it is known. A nil Cache knows none.
func (c *Cache) pass(s step) pass {
	if c == nil {
		return buildPass(s)
	}
	c.key = append(c.key[:0], byte(s.window), byte(s.stride))
	for _, p := range s.patterns {
		c.key = binary.AppendUvarint(c.key, uint64(p.id))
		c.key = binary.AppendUvarint(c.key, uint64(p.from))
		c.key = binary.AppendUvarint(c.key, uint64(p.to))
	}
	p, ok := c.passes[string(c.key)]
	if !ok {
		if c.passes == nil {
			c.passes = map[string]pass{}
		}
		p = buildPass(s)
		c.passes[string(c.key)] = p
	}
	return p
}
