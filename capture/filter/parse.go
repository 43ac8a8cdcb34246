package filter

import (
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
)

const nestingMax = 64

// Expr is a parsed capture filter, in the expression language of tcpdump (pcap-filter).
type Expr struct {
	text string
	root *node // nil matches every packet
}

// String returns the expression as it was given.
func (e *Expr) String() string { return e.text }

type nodeKind uint8

const (
	nodeAnd nodeKind = iota
	nodeOr
	nodeNot
	nodePrimitive // qualifiers and a value: tcp port 80
	nodeWord      // a keyword, with or without a number: vlan 5, broadcast, less 100
	nodeRelation  // a comparison of two arithmetic expressions: tcp[13] & 2 != 0
)

// node is one part of an expression. offset is its position in the text. The other fields depend on kind. "and" and
// "or" have the operands left and right, and "not" has only left. A primitive has quals and operand. A keyword has
// word, and may have an operand. A relation compares lhs with rhs by the operator op.
type node struct {
	kind        nodeKind
	offset      int
	left, right *node

	quals      qualifiers
	operand    value
	word       string
	hasOperand bool // operand is given (nodeWord)

	op       string
	lhs, rhs *arith
}

// qualifiers are the words before a value: in "tcp src port 80", proto is "tcp", dir is "src" and kind is "port".
type qualifiers struct{ proto, dir, kind string }

// value is the operand of a primitive.
type value struct {
	text     string
	offset   int
	lo, hi   uint32 // a number, or a range of ports
	isNumber bool
	addr     netip.Addr
	bits     int // prefix length of a network
	mac      [6]byte
}

// arith is an arithmetic expression: a constant, the packet's length, a load, or an operator applied to left and right.
// A load, such as tcp[13:1], reads size bytes from the header of proto, at the index that left gives.
type arith struct {
	textOffset int
	// "" for a constant, "len" for the length, "[" for a load, "neg" for a negation, or a binary operator
	op          string
	constant    uint32
	proto       string
	size        uint32
	left, right *arith
}

// The keywords of the language. The maps are read-only.
var (
	protoWords = map[string]bool{
		"ether": true, "link": true, "ip": true, "ip6": true, "arp": true,
		"rarp": true, "tcp": true, "udp": true, "sctp": true, "icmp": true,
		"icmp6": true, "igmp": true, "igrp": true, "pim": true, "vrrp": true, "carp": true, "ah": true, "esp": true,
		"aarp": true, "atalk": true, "decnet": true, "sca": true,
		"lat": true, "mopdl": true, "moprc": true, "loopback": true,
	}
	kindWords       = map[string]bool{"host": true, "net": true, "port": true, "portrange": true, "proto": true}
	standaloneWords = map[string]bool{
		"vlan":      true,
		"mpls":      true,
		"pppoed":    true,
		"pppoes":    true,
		"broadcast": true,
		"multicast": true,
		"less":      true,
		"greater":   true,
		"inbound":   true,
		"outbound":  true,
	}
	unsupportedWords = map[string]string{
		"gateway":    "gateway needs a look-up of the gateway's link address",
		"protochain": "protochain needs a loop, which no kernel runs",
		"wlan":       "IEEE 802.11 frames are not read",
		"type":       "IEEE 802.11 frames are not read",
		"subtype":    "IEEE 802.11 frames are not read",
		"ra":         "IEEE 802.11 frames are not read",
		"ta":         "IEEE 802.11 frames are not read",
		"fddi":       "FDDI is not read",
		"tr":         "Token Ring is not read",
		"geneve":     "tunnels are looked into by the decoder; capture them by udp port 6081",
		"vxlan":      "tunnels are looked into by the decoder; capture them by udp port 4789",
		"stp":        "LLC protocols are not told apart",
		"iso":        "LLC protocols are not told apart",
		"clnp":       "LLC protocols are not told apart",
		"ipx":        "LLC protocols are not told apart",
		"netbeui":    "LLC protocols are not told apart",
		"llc":        "LLC protocols are not told apart",
		"ifname":     "this belongs to PF",
		"rset":       "this belongs to PF",
		"action":     "this belongs to PF",
		"on":         "this belongs to PF",
	}
)

type parser struct {
	text           string
	toks           []token
	pos            int
	depth          int
	lastQualifiers qualifiers // carried over to bare values: port 80 or 443
}

// Parse parses an expression. The error is an *Error. A blank expression matches every packet.
func Parse(text string) (*Expr, error) {
	toks, err := lex(text)
	if err != nil {
		return nil, err
	}
	p := &parser{text: text, toks: toks}
	e := &Expr{text: text}
	if p.peek().kind == tokEnd {
		return e, nil
	}
	e.root, err = p.parseExpression()
	if err != nil {
		return nil, err
	}
	if t := p.peek(); t.kind != tokEnd {
		return nil, p.fail(t, fmt.Sprintf("%q does not follow here; join tests with and, or", t.text))
	}
	// A trial compilation for Ethernet finds the errors that do not depend on the link type. The others are found by
	// Compile. Metadata assumes that the kernel provides the VLAN tag and the packet's direction.
	const linkEthernet = 1
	if _, err := e.Compile(Target{Link: linkEthernet, Metadata: true}); err != nil {
		return nil, err
	}
	return e, nil
}

func (p *parser) peek() token { return p.toks[p.pos] }

func (p *parser) next() token {
	t := p.toks[p.pos]
	if t.kind != tokEnd {
		p.pos++
	}
	return t
}

func (p *parser) fail(t token, reason string) error { return &Error{p.text, t.at, reason} }

func (p *parser) isOp(text string) bool { t := p.peek(); return t.kind == tokOp && t.text == text }

func (p *parser) isWord(text string) bool { t := p.peek(); return t.kind == tokWord && t.text == text }

// parseConnective consumes an "and" or an "or", and returns its kind.
func (p *parser) parseConnective() (nodeKind, bool) {
	switch {
	case p.isWord("and") || p.isOp("&&"):
		p.pos++
		return nodeAnd, true
	case p.isWord("or") || p.isOp("||"):
		p.pos++
		return nodeOr, true
	}
	return 0, false
}

func (p *parser) enterNested() error {
	p.depth++
	if p.depth > nestingMax {
		return p.fail(p.peek(), fmt.Sprintf("nested deeper than %d", nestingMax))
	}
	return nil
}

// parseExpression parses terms joined by "and" and "or", which have equal precedence and associate to the left.
func (p *parser) parseExpression() (*node, error) {
	if err := p.enterNested(); err != nil {
		return nil, err
	}
	defer func() { p.depth-- }()
	left, err := p.parseTerm()
	for err == nil {
		at := p.peek().at
		kind, ok := p.parseConnective()
		if !ok {
			return left, nil
		}
		var right *node
		right, err = p.parseTerm()
		if err == nil {
			left = &node{kind: kind, offset: at, left: left, right: right}
		}
	}
	return nil, err
}

func (p *parser) parseTerm() (*node, error) {
	t := p.peek()
	if p.isWord("not") || p.isOp("!") {
		p.pos++
		if err := p.enterNested(); err != nil {
			return nil, err
		}
		defer func() { p.depth-- }()
		x, err := p.parseTerm()
		if err != nil {
			return nil, err
		}
		return &node{kind: nodeNot, offset: t.at, left: x}, nil
	}
	if n, ok, err := p.parseRelation(); ok || err != nil {
		return n, err
	}
	if p.isOp("(") {
		p.pos++
		x, err := p.parseExpression()
		if err != nil {
			return nil, err
		}
		if !p.isOp(")") {
			return nil, p.fail(p.peek(), "a closing parenthesis is missing")
		}
		p.pos++
		return x, nil
	}
	return p.parsePrimitive()
}

// parseRelation parses an arithmetic comparison. If the input is not one, it restores the position and returns false.
func (p *parser) parseRelation() (*node, bool, error) {
	start, depth, t := p.pos, p.depth, p.peek()
	lhs, err := p.parseBinary(0)
	if err == nil {
		if op := p.peek(); op.kind == tokOp {
			switch op.text {
			case "=", "==", "!=", "<", "<=", ">", ">=":
				p.pos++
				rhs, err := p.parseBinary(0)
				if err != nil {
					return nil, false, err
				}
				return &node{kind: nodeRelation, offset: t.at, op: op.text, lhs: lhs, rhs: rhs}, true, nil
			}
		}
		// No comparison operator follows. A constant or "len" may still be something else, but a load or an operator
		// can only be part of a comparison.
		needsComparison := lhs.op != "" && lhs.op != "len"
		if needsComparison && start != p.pos {
			return nil, false, p.fail(p.peek(), "a comparison is missing: write such as tcp[13] & 2 != 0")
		}
	}
	// Input that starts with "proto[" can only be a comparison, so report its error instead of backtracking.
	startsWithProto := t.kind == tokWord && (protoWords[t.text] || unsupportedWords[t.text] != "")
	bracketFollows := start+1 < len(p.toks) && p.toks[start+1].text == "["
	if err != nil && startsWithProto && bracketFollows {
		return nil, false, err
	}
	p.pos = start
	p.depth = depth
	return nil, false, nil
}

// precedenceLevels lists the binary arithmetic operators from lowest to highest precedence. It is read-only.
var precedenceLevels = [][]string{{"|"}, {"^"}, {"&"}, {"<<", ">>"}, {"+", "-"}, {"*", "/", "%"}}

// parseBinary parses an arithmetic expression whose operators are in precedenceLevels[level:]. Level 0 allows all
// operators.
func (p *parser) parseBinary(level int) (*arith, error) {
	if level == len(precedenceLevels) {
		return p.parseFactor()
	}
	left, err := p.parseBinary(level + 1)
	for err == nil {
		t := p.peek()
		if t.kind != tokOp || !slices.Contains(precedenceLevels[level], t.text) {
			return left, nil
		}
		p.pos++
		var right *arith
		right, err = p.parseBinary(level + 1)
		if err == nil {
			left = &arith{textOffset: t.at, op: t.text, left: left, right: right}
		}
	}
	return nil, err
}

func (p *parser) parseFactor() (*arith, error) {
	if err := p.enterNested(); err != nil {
		return nil, err
	}
	defer func() { p.depth-- }()
	t := p.next()
	switch {
	case t.kind == tokOp && t.text == "(":
		x, err := p.parseBinary(0)
		if err != nil {
			return nil, err
		}
		if !p.isOp(")") {
			return nil, p.fail(p.peek(), "a closing parenthesis is missing")
		}
		p.pos++
		return x, nil
	case t.kind == tokOp && t.text == "-":
		x, err := p.parseFactor()
		if err != nil {
			return nil, err
		}
		return &arith{textOffset: t.at, op: "neg", left: x}, nil
	case t.kind == tokWord && t.text == "len":
		return &arith{textOffset: t.at, op: "len"}, nil
	case t.kind == tokWord && p.isOp("["):
		return p.parseLoad(t)
	case t.kind == tokWord:
		if k, ok := constants[t.text]; ok {
			return &arith{textOffset: t.at, constant: k}, nil
		}
		if k, err := strconv.ParseUint(t.text, 0, 32); err == nil {
			return &arith{textOffset: t.at, constant: uint32(k)}, nil
		}
	}
	return nil, p.fail(t, "a number is missing")
}

// parseLoad reads proto[offset:size].
func (p *parser) parseLoad(t token) (*arith, error) {
	if reason := unsupportedWords[t.text]; reason != "" {
		return nil, p.fail(t, reason)
	}
	if !protoWords[t.text] {
		return nil, p.fail(t, fmt.Sprintf("%q is no protocol with bytes to read", t.text))
	}
	p.pos++
	index, err := p.parseBinary(0)
	if err != nil {
		return nil, err
	}
	load := &arith{textOffset: t.at, op: "[", proto: t.text, size: 1, left: index}
	if p.isOp(":") {
		p.pos++
		sizeToken := p.next()
		switch sizeToken.text {
		case "1", "2", "4":
			load.size = uint32(sizeToken.text[0] - '0')
		default:
			return nil, p.fail(sizeToken, "the size is 1, 2 or 4 bytes")
		}
	}
	if !p.isOp("]") {
		return nil, p.fail(p.peek(), "a closing bracket is missing")
	}
	p.pos++
	return load, nil
}

// parseNumber parses an unsigned number that is at most limit.
func parseNumber(text string, limit uint64) (uint32, bool) {
	n, err := strconv.ParseUint(text, 0, 64)
	return uint32(n), err == nil && n <= min(limit, math.MaxUint32)
}
