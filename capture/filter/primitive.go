package filter

import (
	"fmt"
	"net/netip"
	"strings"
)

// parsePrimitive parses one test of a tcpdump-style filter: qualifiers and a value (tcp dst port 80), a protocol alone
// (tcp), or a keyword (vlan).
func (p *parser) parsePrimitive() (*node, error) {
	t := p.peek()
	if t.kind == tokWord {
		if reason := unsupportedWords[t.text]; reason != "" {
			return nil, p.fail(t, reason)
		}
		if standaloneWords[t.text] {
			return p.parseKeyword()
		}
	}
	q, given := p.parseQualifiers()
	next := p.peek()
	if !given {
		if t.kind == tokEnd {
			return nil, p.fail(t, "the expression ends where a test should stand")
		}
		if t.kind == tokOp {
			return nil, p.fail(t, fmt.Sprintf("%q stands where a test should", t.text))
		}
		// A bare value inherits the qualifiers of the previous test, as 443 does in "port 80 or 443".
		q = p.lastQualifiers
		if q == (qualifiers{}) {
			q.kind = "host" // a bare value, with no earlier qualifiers to carry over
		}
		return p.parseValue(q)
	}
	// Only a protocol was given. It stands alone, or before broadcast or multicast.
	if q.dir == "" && q.kind == "" {
		switch {
		case next.kind == tokWord && (next.text == "broadcast" || next.text == "multicast"):
			p.pos++
			return &node{kind: nodeWord, offset: t.at, word: next.text, quals: q}, nil
		case next.kind == tokWord && unsupportedWords[next.text] != "":
			return nil, p.fail(next, unsupportedWords[next.text])
		}
		p.lastQualifiers = qualifiers{}
		return &node{kind: nodeWord, offset: t.at, word: "proto", quals: q}, nil
	}
	if q.kind == "" {
		q.kind = "host"
	}
	p.lastQualifiers = q
	if p.isOp("(") {
		return p.parseValueList(q)
	}
	return p.parseValue(q)
}

// parseQualifiers reads proto, direction and kind, as far as they are given.
func (p *parser) parseQualifiers() (q qualifiers, given bool) {
	if t := p.peek(); t.kind == tokWord && protoWords[t.text] {
		q.proto = t.text
		given = true
		p.pos++
	}
	if p.isWord("src") || p.isWord("dst") {
		q.dir = p.next().text
		given = true
		// "src or dst" and "src and dst" are one direction; "src or host x" is not.
		beforeConnective := p.pos
		kind, hasConnective := p.parseConnective()
		oppositeFollows := (p.isWord("src") || p.isWord("dst")) && p.peek().text != q.dir
		if hasConnective && oppositeFollows {
			p.pos++
			q.dir = map[nodeKind]string{nodeAnd: "both", nodeOr: "either"}[kind]
		} else {
			p.pos = beforeConnective
		}
	}
	if t := p.peek(); t.kind == tokWord && kindWords[t.text] {
		q.kind = t.text
		given = true
		p.pos++
	}
	return q, given
}

// parseValueList parses the values that share the qualifiers q, such as (80 or 443). It calls itself for each element,
// so it also accepts a single value or a negated element.
func (p *parser) parseValueList(q qualifiers) (*node, error) {
	if err := p.enterNested(); err != nil {
		return nil, err
	}
	defer func() { p.depth-- }()
	if !p.isOp("(") {
		if t := p.peek(); p.isWord("not") || p.isOp("!") {
			p.pos++
			x, err := p.parseValueList(q)
			return &node{kind: nodeNot, offset: t.at, left: x}, err
		}
		return p.parseValue(q)
	}
	p.pos++
	left, err := p.parseValueList(q)
	for err == nil {
		at := p.peek().at
		kind, ok := p.parseConnective()
		if !ok {
			break
		}
		var right *node
		right, err = p.parseValueList(q)
		left = &node{kind: kind, offset: at, left: left, right: right}
	}
	if err != nil {
		return nil, err
	}
	if !p.isOp(")") {
		return nil, p.fail(p.peek(), "a closing parenthesis is missing")
	}
	p.pos++
	return left, nil
}

// parseKeyword parses a standalone keyword, such as vlan, and its number if there is one.
func (p *parser) parseKeyword() (*node, error) {
	t := p.next()
	n := &node{kind: nodeWord, offset: t.at, word: t.text}
	limit, numberRequired := uint64(0), false
	switch t.text {
	case "vlan":
		limit = 4095
	case "mpls":
		limit = 1<<20 - 1
	case "pppoes":
		limit = 0xffff
	case "less", "greater":
		limit, numberRequired = 1<<32-1, true
	default:
		return n, nil
	}
	next := p.peek()
	if next.kind == tokWord && next.text[0] >= '0' && next.text[0] <= '9' {
		k, ok := parseNumber(next.text, limit)
		if !ok {
			return nil, p.fail(next, fmt.Sprintf("%s takes a number up to %d", t.text, limit))
		}
		p.pos++
		// lo holds an operand that is a single number.
		n.operand = value{lo: k, isNumber: true}
		n.hasOperand = true
	} else if numberRequired {
		return nil, p.fail(next, t.text+" needs a length in bytes")
	}
	return n, nil
}

// parseValue parses the operand of a primitive.
func (p *parser) parseValue(q qualifiers) (*node, error) {
	t := p.next()
	if t.kind == tokEnd {
		return nil, p.fail(t, fmt.Sprintf("%s needs a value", q.kind))
	}
	if t.kind == tokOp {
		return nil, p.fail(t, fmt.Sprintf("%s needs a value, not %q", q.kind, t.text))
	}
	n := &node{kind: nodePrimitive, offset: t.at, quals: q, operand: value{text: t.text, offset: t.at}}
	var reason string
	switch {
	case q.kind == "port" || q.kind == "portrange":
		reason = n.operand.parsePorts(q.kind == "portrange")
	case q.kind == "proto":
		reason = n.operand.parseProtocol(q.proto)
	case q.proto == "ether" || q.proto == "link":
		reason = n.operand.parseMAC()
	case q.kind == "net":
		reason = p.parseNetwork(&n.operand)
	default:
		if a, err := netip.ParseAddr(t.text); err == nil && a.Zone() == "" {
			n.operand.addr = a.Unmap()
			n.operand.bits = a.Unmap().BitLen()
		} else if t.kind == tokWord && (protoWords[t.text] || kindWords[t.text] || standaloneWords[t.text]) {
			reason = fmt.Sprintf("%q stands where an address should", t.text)
		} else {
			reason = fmt.Sprintf("%q is no address; names are not looked up", t.text)
		}
	}
	if reason != "" {
		return nil, p.fail(t, reason)
	}
	return n, nil
}

// parsePorts sets v.lo and v.hi from a port or a range. Like the other operand parsers, it returns the reason for a
// failure, or "" on success.
func (v *value) parsePorts(isRange bool) string {
	lo := v.text
	hi := v.text
	cut := false
	if isRange {
		lo, hi, cut = strings.Cut(v.text, "-")
		if !cut {
			hi = lo
		}
	}
	for i, text := range []string{lo, hi} {
		n, ok := parseNumber(text, 65535)
		if !ok {
			n, ok = services[text]
			if !ok {
				return fmt.Sprintf("%q is no port (0 to 65535) and no service known here", text)
			}
		}
		if i == 0 {
			v.lo = n
		} else {
			v.hi = n
		}
	}
	if v.lo > v.hi {
		v.lo, v.hi = v.hi, v.lo
	}
	return ""
}

func (v *value) parseProtocol(outerProto string) string {
	table := ipProtocols
	limit := uint64(255)
	description := "an IP protocol"
	if outerProto == "ether" || outerProto == "link" {
		table = etherTypes
		limit = 0xffff
		description = "an Ethernet type"
	}
	if n, ok := parseNumber(v.text, limit); ok {
		v.lo = n
		return ""
	}
	n, ok := table[v.text]
	if !ok {
		return fmt.Sprintf("%q is not %s", v.text, description)
	}
	v.lo = n
	return ""
}

// parseMAC reads a MAC address: aa:bb:cc:dd:ee:ff, also with dashes or dots, or aabb.ccdd.eeff.
func (v *value) parseMAC() string {
	text := v.text
	parts := strings.FieldsFunc(text, func(r rune) bool { return r == ':' || r == '-' || r == '.' })
	threeGroupsOfFour := len(parts) == 3 && len(parts[0]) == 4 && len(parts[1]) == 4 && len(parts[2]) == 4
	if threeGroupsOfFour && len(text) == len("aabb.ccdd.eeff") {
		parts = []string{parts[0][:2], parts[0][2:], parts[1][:2], parts[1][2:], parts[2][:2], parts[2][2:]}
	}
	if len(parts) != 6 {
		return fmt.Sprintf("%q is no hardware address; write such as 02:00:00:00:00:01", v.text)
	}
	for i, s := range parts {
		n, ok := parseNumber("0x"+s, 255)
		if !ok || len(s) > 2 {
			return fmt.Sprintf("%q is no hardware address; write such as 02:00:00:00:00:01", v.text)
		}
		v.mac[i] = byte(n)
	}
	return ""
}

// parseNetwork reads 10.0.0.0/8, 10.0.0.0 mask 255.0.0.0, 192.168 (which means /16), 2001:db8::/32.
func (p *parser) parseNetwork(v *value) string {
	text := v.text
	// Set the default prefix length. A shortened IPv4 address implies 8 bits for each number, and is padded with zeros.
	if !strings.Contains(text, ":") {
		if n := strings.Count(text, "."); n < 3 {
			v.bits = 8 * (n + 1)
			text += strings.Repeat(".0", 3-n)
		} else {
			v.bits = 32
		}
	} else {
		v.bits = 128
	}
	a, err := netip.ParseAddr(text)
	if err != nil || a.Zone() != "" {
		return fmt.Sprintf("%q is no network; names are not looked up", v.text)
	}
	v.addr = a
	switch {
	case p.isOp("/"):
		p.pos++
		n, ok := parseNumber(p.next().text, uint64(a.BitLen()))
		if !ok {
			return fmt.Sprintf("the prefix length of %s is 0 to %d", v.text, a.BitLen())
		}
		v.bits = int(n)
	case p.isWord("mask"):
		p.pos++
		m, err := netip.ParseAddr(p.next().text)
		if err != nil || !m.Is4() || !a.Is4() {
			return "mask takes an IPv4 mask such as 255.255.0.0"
		}
		b := m.As4()
		mask := uint32(b[0])<<24 | uint32(b[1])<<16 | uint32(b[2])<<8 | uint32(b[3])
		bits := 0
		// The prefix length is the number of leading ones. No other bit may be set.
		for mask&0x80000000 != 0 {
			mask <<= 1
			bits++
		}
		if mask != 0 {
			return "a mask with holes is not supported; write the network as address/length"
		}
		v.bits = bits
	}
	if netip.PrefixFrom(a, v.bits).Masked().Addr() != a {
		return fmt.Sprintf("%s/%d has bits set behind its prefix", a, v.bits)
	}
	return ""
}
