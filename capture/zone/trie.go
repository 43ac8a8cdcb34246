package zone

import "net/netip"

// trie finds the longest matching prefix of an address. It has one binary tree for each address family. Nodes refer to
// each other by index. Node 0 is the root, so a child index of 0 means that there is no child.
type trie struct{ v4, v6 []trieNode }

type trieNode struct {
	child [2]int32
	zone  int32 // the number of the network's zone, from 1; 0 if no network ends here
}

// add inserts a network for the zone with the given number, which counts from 1. It returns false if the network
// already belongs to another zone.
func (t *trie) add(p netip.Prefix, zone int) bool {
	nodes := &t.v6
	if p.Addr().Is4() {
		nodes = &t.v4
	}
	if len(*nodes) == 0 {
		*nodes = append(*nodes, trieNode{})
	}
	b := p.Addr().AsSlice()
	at := int32(0)
	for i := range p.Bits() {
		bit := bitAt(b, i)
		next := (*nodes)[at].child[bit]
		if next == 0 {
			next = int32(len(*nodes))
			*nodes = append(*nodes, trieNode{})
			(*nodes)[at].child[bit] = next
		}
		at = next
	}
	n := &(*nodes)[at]
	if n.zone != 0 && n.zone != int32(zone) {
		return false
	}
	n.zone = int32(zone)
	return true
}

// bitAt returns bit i of an address, counting from the most significant bit.
func bitAt(addr []byte, i int) byte { return (addr[i/8] >> (7 - i%8)) & 1 }

// find returns the zone number of the longest prefix that contains a, or 0 if there is none.
func (t *trie) find(a netip.Addr) int {
	if a.Is4In6() {
		a = a.Unmap()
	}
	var found int32
	if a.Is4() {
		if len(t.v4) == 0 {
			return 0
		}
		b := a.As4()
		word := uint32(b[0])<<24 | uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3])
		at := int32(0)
		// Follow the bits of the address from the top. The loop ends, because a network of 32 bits has no children.
		for {
			n := &t.v4[at]
			if n.zone != 0 {
				found = n.zone
			}
			at = n.child[word>>31]
			word <<= 1
			if at == 0 {
				return int(found)
			}
		}
	}
	if len(t.v6) == 0 || !a.IsValid() {
		return 0
	}
	b := a.As16()
	at := int32(0)
	for i := range 128 {
		n := &t.v6[at]
		if n.zone != 0 {
			found = n.zone
		}
		at = n.child[bitAt(b[:], i)]
		if at == 0 {
			return int(found)
		}
	}
	// All 128 bits have matched. The loop has not yet checked this last node.
	if z := t.v6[at].zone; z != 0 {
		found = z
	}
	return int(found)
}
