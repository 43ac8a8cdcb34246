package prefilter

import "encoding/binary"

// Cache lets prefilter tables share the passes that they have in common. A pass is the lookup structure with which one
// sweep over a buffer finds a group of patterns. Tables for different ports differ in few patterns, so sharing saves
// build time and space in the CPU cache.
//
// Passes are cached by the IDs and bounds of their patterns, so a pattern ID must refer to the same text in all tables
// of a Cache. The zero value is ready to use. It is not safe for concurrent use.
type Cache struct {
	passes map[string]pass
	key    []byte
}

// pass returns the pass that s describes, building it unless it is cached. A nil Cache always builds it.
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
