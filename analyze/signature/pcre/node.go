package pcre

// kind is the type of a syntax tree node. In the comments below, /m is the multi-line flag.
type kind uint8

const (
	kindEmpty kind = iota
	kindSet        // matches one byte that is in node.set
	kindConcat
	kindAlternate
	kindRepeat
	kindGroup // matches subs[0]; index is the capture number, or 0 if it does not capture
	kindAtomic
	kindLook // look-ahead or look-behind, possibly negated
	kindBackref
	kindTextBegin    // \A, or ^ without /m
	kindBeginLine    // ^ with /m
	kindEnd          // \z, or $ with PCRE's DOLLAR_ENDONLY flag
	kindEndOrFinalLF // \Z, or $ without /m: at the end, or before a final line feed
	kindEndLine      // $ with /m
	kindWord         // \b
	kindNotWord      // \B
	kindSearchStart  // \G
	kindKeep         // \K
	kindConditional  // (?(condition)yes|no); see node
)

// repeatForm is the backtracking behaviour of a repeat.
type repeatForm uint8

const (
	greedy repeatForm = iota
	lazy
	possessive
)

// noMax is the upper bound of an unbounded repeat.
const noMax = -1

// node is a node of the syntax tree, and subs are its children. min, max and form describe a repeat. In a
// kindConditional node, subs[0] applies if the condition holds, and subs[1] otherwise. The condition is that the
// capture group numbered index has matched or, if index is 0, the look-around in subs[2].
type node struct {
	kind     kind
	set      *byteSet
	subs     []*node
	min, max int
	form     repeatForm
	index    int  // capture or back reference number
	behind   bool // a look-around that looks behind, not ahead
	negated  bool // a negative look-around
	fold     bool // a back reference that ignores case
}

// unboundedWidth stands for a width without limit.
const unboundedWidth = 1 << 20

// width returns the minimum and maximum number of bytes that n consumes.
func (n *node) width() (low, high int) {
	switch n.kind {
	case kindSet:
		return 1, 1
	case kindConcat:
		for _, sub := range n.subs {
			l, h := sub.width()
			low, high = low+l, high+h
		}
	case kindAlternate:
		low = unboundedWidth
		for _, sub := range n.subs {
			l, h := sub.width()
			low = min(low, l)
			high = max(high, h)
		}
	case kindGroup, kindAtomic:
		return n.subs[0].width()
	case kindRepeat:
		l, h := n.subs[0].width()
		low = l * n.min
		high = h * n.max
		if n.max == noMax && h > 0 {
			high = unboundedWidth
		}
	case kindBackref, kindConditional:
		high = unboundedWidth
	}
	return min(low, unboundedWidth), min(high, unboundedWidth)
}

// byteSet is a set of byte values.
type byteSet [4]uint64

func (s *byteSet) add(c byte) { s[c>>6] |= 1 << (c & 63) }

func (s *byteSet) has(c byte) bool { return s[c>>6]&(1<<(c&63)) != 0 }

func (s *byteSet) addRange(lo, hi byte) {
	for c := int(lo); c <= int(hi); c++ {
		s.add(byte(c))
	}
}

func (s *byteSet) addSet(set *byteSet) {
	for i := range s {
		s[i] |= set[i]
	}
}

// intersects reports whether the sets have a byte in common.
func (s *byteSet) intersects(set *byteSet) bool {
	return s[0]&set[0]|s[1]&set[1]|s[2]&set[2]|s[3]&set[3] != 0
}

func (s *byteSet) negate() {
	for i := range s {
		s[i] = ^s[i]
	}
}

// fold adds the other case of every ASCII letter in s.
func (s *byteSet) fold() {
	for c := byte('a'); c <= 'z'; c++ {
		if s.has(c) || s.has(c-0x20) {
			s.add(c)
			s.add(c - 0x20)
		}
	}
}

func allBytes() byteSet { return byteSet{^uint64(0), ^uint64(0), ^uint64(0), ^uint64(0)} }

// single returns the byte of s, and reports whether it is the only one.
func (s *byteSet) single() (byte, bool) {
	found, n := byte(0), 0
	for c := 0; c < 256; c++ {
		if s.has(byte(c)) {
			found = byte(c)
			n++
			if n > 1 {
				return 0, false
			}
		}
	}
	return found, n == 1
}

func digits() *byteSet {
	var s byteSet
	s.addRange('0', '9')
	return &s
}

func wordBytes() *byteSet {
	s := digits()
	s.addRange('a', 'z')
	s.addRange('A', 'Z')
	s.add('_')
	return s
}

func spaces() *byteSet {
	var s byteSet
	s.addRange('\t', '\r')
	s.add(' ')
	return &s
}

func horizontalSpaces() *byteSet {
	var s byteSet
	s.add('\t')
	s.add(' ')
	s.add(0xa0)
	return &s
}

func verticalSpaces() *byteSet {
	var s byteSet
	s.addRange('\n', '\r')
	s.add(0x85)
	return &s
}

// escapeClass returns the set for the letter c of an escape: \d, \w, \s, \h, \v or one of their negations.
func escapeClass(c byte) (*byteSet, bool) {
	var s *byteSet
	switch c | 0x20 {
	case 'd':
		s = digits()
	case 'w':
		s = wordBytes()
	case 's':
		s = spaces()
	case 'h':
		s = horizontalSpaces()
	case 'v':
		s = verticalSpaces()
	default:
		return nil, false
	}
	// An upper-case letter negates the class.
	if c < 'a' {
		s.negate()
	}
	return s, true
}
