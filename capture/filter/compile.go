package filter

import (
	"fmt"

	"golang.org/x/net/bpf"

	"fengsui/capture/packet"
)

// Target describes the frames on which a program will run. A program is a filter expression in tcpdump syntax, compiled
// to classic BPF.
type Target struct {
	Link packet.LinkType
	// Metadata is set if the program runs in the kernel, which provides the outermost VLAN tag and the packet's
	// direction as metadata.
	Metadata bool
	// SnapLen is the value that the program returns for an accepted packet. Zero means 262144.
	SnapLen uint32
}

// framing is the link-layer framing: the way in which a frame identifies its network protocol.
type framing uint8

const (
	framingEther framing = iota // 16-bit Ethernet type at typeOffset
	framingRaw                  // by the version nibble
	framingIP4                  // always IPv4
	framingIP6                  // always IPv6
	framingNull                 // BSD's address family
	framingPPP                  // 16-bit PPP protocol at typeOffset
	framingMPLS                 // by the version nibble after the labels
	framingNone                 // a link type without known network protocols
)

// frameLayout holds the header offsets in a packet. The keywords vlan, mpls and pppoes change it for the rest of the
// expression.
type frameLayout struct {
	framing         framing
	typeOffset      int // offset of the field that identifies the protocol
	netOffset       int // offset of the network header
	hasMAC          bool
	metadataTagUsed bool // the VLAN tag in the kernel's metadata has been tested
}

// builder translates the syntax tree of an expression into a tree of conditions on packet bytes.
type builder struct {
	expr       *Expr
	target     Target
	layout     frameLayout
	slotsInUse int // number of BPF scratch memory slots in use
}

// linkLayouts holds the initial layout of each link type. It is read-only.
var linkLayouts = map[packet.LinkType]frameLayout{
	packet.LinkEthernet: {framing: framingEther, typeOffset: 12, netOffset: 14, hasMAC: true},
	packet.LinkSLL:      {framing: framingEther, typeOffset: 14, netOffset: 16},
	packet.LinkSLL2:     {framing: framingEther, typeOffset: 0, netOffset: 20},
	packet.LinkCHDLC:    {framing: framingEther, typeOffset: 2, netOffset: 4},
	packet.LinkRaw:      {framing: framingRaw},
	packet.LinkRawAlt:   {framing: framingRaw},
	packet.LinkRawBSD:   {framing: framingRaw},
	packet.LinkIPv4:     {framing: framingIP4},
	packet.LinkIPv6:     {framing: framingIP6},
	packet.LinkNull:     {framing: framingNull, netOffset: 4},
	packet.LinkLoop:     {framing: framingNull, netOffset: 4},
	packet.LinkPPP:      {framing: framingPPP, typeOffset: 2, netOffset: 4},
	packet.LinkPPPHDLC:  {framing: framingPPP, typeOffset: 2, netOffset: 4},
}

// Compile makes a program for one link type. The error is an *Error.
func (e *Expr) Compile(t Target) (*Program, error) {
	if t.SnapLen == 0 {
		t.SnapLen = 256 << 10
	}
	b := &builder{expr: e, target: t}
	layout, ok := linkLayouts[t.Link]
	if !ok {
		return nil, &Error{e.text, 0, fmt.Sprintf("no filters for link type %s", t.Link)}
	}
	b.layout = layout
	root := always()
	if e.root != nil {
		var err error
		root, err = b.build(e.root)
		if err != nil {
			return nil, err
		}
	}
	// The emitter turns the conditions into steps, which jump to labels. labelSteps maps each label to its step. The
	// labels that accept and reject are predefined, and have no step, which -1 marks.
	em := &emitter{labelSteps: []int{-1, -1}}
	const acceptLabel, rejectLabel = 0, 1
	em.emit(root, acceptLabel, rejectLabel)
	code := em.assemble(t.SnapLen)
	if code == nil {
		return nil, &Error{e.text, 0, fmt.Sprintf("needs more than %d instructions", programMax)}
	}
	return newProgram(code)
}

func (b *builder) fail(n *node, format string, args ...any) error {
	return &Error{b.expr.text, n.offset, fmt.Sprintf(format, args...)}
}

// build generates conditions in source order, because vlan, mpls and pppoes change the layout for later tests.
func (b *builder) build(n *node) (*cond, error) {
	switch n.kind {
	case nodeAnd, nodeOr:
		l, err := b.build(n.left)
		if err != nil {
			return nil, err
		}
		r, err := b.build(n.right)
		if err != nil {
			return nil, err
		}
		if n.kind == nodeAnd {
			return allOf(l, r), nil
		}
		return anyOf(l, r), nil
	case nodeNot:
		x, err := b.build(n.left)
		if err != nil {
			return nil, err
		}
		return not(x), nil
	case nodeRelation:
		return b.buildRelation(n)
	case nodeWord:
		return b.buildKeyword(n)
	}
	// The node is a value with qualifiers. In "tcp src port 80", proto is "tcp", dir is "src" and kind is "port".
	// A numeric value is in n.operand.lo.
	switch {
	case n.quals.kind == "port" || n.quals.kind == "portrange":
		return b.matchPort(n)
	case n.quals.kind == "proto":
		return b.matchProtoNumber(n)
	case n.quals.proto == "ether" || n.quals.proto == "link":
		return b.matchMAC(n)
	}
	return b.matchHost(n)
}

// matchEtherType tests which network protocol a packet carries, by Ethernet type. For framings without an Ethernet
// type, it translates IPv4 and IPv6 to the IP version, the address family or the PPP protocol. The arguments of
// matchBytes are an offset, a size, a mask and the value that the masked bytes must have.
func (b *builder) matchEtherType(etherType uint32) *cond {
	layout := &b.layout
	// versionByte has the IP version in its upper half. It is 0 if the protocol is not IP.
	versionByte := map[uint32]uint32{typeIP: 4 << 4, typeIP6: 6 << 4}[etherType]
	switch layout.framing {
	case framingEther:
		return matchBytes(layout.typeOffset, 2, 0xffff, etherType)
	case framingRaw:
		if versionByte != 0 {
			return matchBytes(layout.netOffset, 1, 0xf0, versionByte)
		}
	case framingMPLS:
		if versionByte != 0 {
			// The previous label must have the bottom-of-stack bit set. That is the lowest bit of the third of its four
			// bytes.
			return allOf(matchBytes(layout.netOffset-2, 1, 1, 1), matchBytes(layout.netOffset, 1, 0xf0, versionByte))
		}
	case framingIP4, framingIP6:
		bothIPv4 := etherType == typeIP && layout.framing == framingIP4
		bothIPv6 := etherType == typeIP6 && layout.framing == framingIP6
		if bothIPv4 || bothIPv6 {
			return always()
		}
	case framingNull:
		switch etherType { // the family is in the capturing host's byte order, so test both orders
		case typeIP:
			return anyOf(matchBytes(0, 4, 0xffffffff, 2), matchBytes(0, 4, 0xffffffff, 2<<24))
		case typeIP6:
			var list []*cond
			// These are the values of AF_INET6 on different operating systems. AF_INET is 2 on all of them.
			for _, family := range []uint32{10, 24, 28, 30} {
				list = append(list, matchBytes(0, 4, 0xffffffff, family), matchBytes(0, 4, 0xffffffff, family<<24))
			}
			return anyOf(list...)
		}
	case framingPPP:
		pppProtocols := map[uint32]uint32{typeIP: 0x21, typeIP6: 0x57, typeMPLS: 0x281}
		if p, ok := pppProtocols[etherType]; ok {
			return matchBytes(layout.typeOffset, 2, 0xffff, p)
		}
	}
	return never()
}

// Ethernet types.
const (
	typeIP     = 0x0800
	typeARP    = 0x0806
	typeRARP   = 0x8035
	typeIP6    = 0x86dd
	typeMPLS   = 0x8847
	typePPPoED = 0x8863 // PPPoE discovery
	typePPPoES = 0x8864 // PPPoE session
)

// matchIPv4Proto tests the protocol, which is at offset 9 of the IPv4 header.
func (b *builder) matchIPv4Proto(proto uint32) *cond {
	return allOf(b.matchEtherType(typeIP), matchBytes(b.layout.netOffset+9, 1, 0xff, proto))
}

// matchIPv6Proto tests the next header, which is at offset 6 of the IPv6 header. If that is a fragment header (44), it
// also tests the next header there, at offset 40.
func (b *builder) matchIPv6Proto(proto uint32) *cond {
	netOffset := b.layout.netOffset
	return allOf(b.matchEtherType(typeIP6), anyOf(matchBytes(netOffset+6, 1, 0xff, proto),
		allOf(matchBytes(netOffset+6, 1, 0xff, 44), matchBytes(netOffset+40, 1, 0xff, proto))))
}

// matchProtoName tests for a protocol that is named without a value: tcp, ip6, arp.
func (b *builder) matchProtoName(word string) (*cond, bool) {
	switch word {
	case "tcp", "udp", "sctp", "pim", "ah", "esp":
		p := ipProtocols[word]
		return anyOf(b.matchIPv4Proto(p), b.matchIPv6Proto(p)), true
	case "icmp", "igmp", "igrp", "vrrp", "carp":
		return b.matchIPv4Proto(ipProtocols[word]), true
	case "icmp6":
		return b.matchIPv6Proto(ipProtocols[word]), true
	case "ether", "link":
		return nil, false
	}
	return b.matchEtherType(etherTypes[word]), true
}

// buildKeyword builds the condition for a keyword such as vlan or less. The word "proto" stands for a bare protocol
// name.
func (b *builder) buildKeyword(n *node) (*cond, error) {
	layout := &b.layout
	switch n.word {
	case "proto":
		c, ok := b.matchProtoName(n.quals.proto)
		if !ok {
			return nil, b.fail(n, "%s needs host, src, dst, proto, broadcast or multicast", n.quals.proto)
		}
		return c, nil
	case "less":
		return not(&cond{
			load: []bpf.Instruction{bpf.LoadExtension{Num: bpf.ExtLen}},
			jump: bpf.JumpGreaterThan,
			val:  n.operand.lo,
		}), nil
	case "greater":
		return &cond{
			load: []bpf.Instruction{bpf.LoadExtension{Num: bpf.ExtLen}},
			jump: bpf.JumpGreaterOrEqual,
			val:  n.operand.lo,
		}, nil
	case "inbound", "outbound":
		if !b.target.Metadata {
			return nil, b.fail(n, "a file does not tell %s packets from others", n.word)
		}
		// 4 is the kernel's PACKET_OUTGOING.
		c := &cond{load: []bpf.Instruction{bpf.LoadExtension{Num: bpf.ExtType}}, jump: bpf.JumpEqual, val: 4}
		if n.word == "inbound" {
			c = not(c)
		}
		return c, nil
	case "broadcast", "multicast":
		return b.matchBroadcastOrMulticast(n)
	case "vlan":
		return b.matchVLAN(n)
	case "mpls":
		return b.matchMPLS(n)
	}
	// Only pppoed and pppoes remain.
	if layout.framing != framingEther {
		return nil, b.fail(n, "%s has no meaning on this link type", n.word)
	}
	if n.word == "pppoed" {
		return b.matchEtherType(typePPPoED), nil
	}
	c := b.matchEtherType(typePPPoES)
	if n.hasOperand {
		// The operand is the session ID, at offset 2 of the PPPoE header.
		c = allOf(c, matchBytes(layout.netOffset+2, 2, 0xffff, n.operand.lo))
	}
	// Later tests apply to the PPP payload, after the 6-byte PPPoE header and the 2-byte PPP protocol.
	*layout = frameLayout{framing: framingPPP, typeOffset: layout.netOffset + 6, netOffset: layout.netOffset + 8}
	return c, nil
}

// matchVLAN tests a VLAN tag, and shifts the layout past it for later tests.
func (b *builder) matchVLAN(n *node) (*cond, error) {
	layout := &b.layout
	// A tag needs an Ethernet type, in an Ethernet header or directly before the network header.
	canCarryTag := layout.hasMAC || layout.typeOffset+2 == layout.netOffset
	if layout.framing != framingEther || !canCarryTag {
		return nil, b.fail(n, "vlan has no meaning on this link type")
	}
	// The kernel moves the outermost tag from the frame into metadata. Test it there, and leave the offsets unchanged.
	// The VLAN ID is the low 12 bits of a tag.
	if b.target.Metadata && !layout.metadataTagUsed {
		layout.metadataTagUsed = true
		c := &cond{
			load: []bpf.Instruction{bpf.LoadExtension{Num: bpf.ExtVLANTagPresent}},
			jump: bpf.JumpNotEqual,
			val:  0,
		}
		if n.hasOperand {
			c = allOf(c, &cond{
				load: []bpf.Instruction{
					bpf.LoadExtension{Num: bpf.ExtVLANTag}, bpf.ALUOpConstant{Op: bpf.ALUOpAnd, Val: 0xfff},
				},
				jump: bpf.JumpEqual,
				val:  n.operand.lo,
			})
		}
		return c, nil
	}
	// These are the Ethernet types of 802.1Q, 802.1ad and legacy QinQ tags.
	c := anyOf(b.matchEtherType(0x8100), b.matchEtherType(0x88a8), b.matchEtherType(0x9100))
	if n.hasOperand {
		c = allOf(c, matchBytes(layout.netOffset, 2, 0xfff, n.operand.lo))
	}
	layout.typeOffset += 4
	layout.netOffset += 4
	return c, nil
}

// matchMPLS tests an MPLS label, and shifts the layout past it for later tests.
func (b *builder) matchMPLS(n *node) (*cond, error) {
	layout := &b.layout
	var c *cond
	switch layout.framing {
	case framingEther, framingPPP:
		c = b.matchEtherType(typeMPLS)
	case framingMPLS:
		// The previous label's bottom-of-stack bit is clear, so another label follows.
		c = matchBytes(layout.netOffset-2, 1, 1, 0)
	default:
		return nil, b.fail(n, "mpls has no meaning on this link type")
	}
	if n.hasOperand {
		// The label's value is in the top 20 of its 32 bits.
		c = allOf(c, matchBytes(layout.netOffset, 4, 0xfffff000, n.operand.lo<<12))
	}
	layout.framing = framingMPLS
	layout.netOffset += 4
	return c, nil
}

func (b *builder) matchBroadcastOrMulticast(n *node) (*cond, error) {
	isMulticast := n.word == "multicast"
	netOffset := b.layout.netOffset
	switch n.quals.proto {
	case "", "ether", "link":
		if !b.layout.hasMAC {
			return nil, b.fail(n, "%s has no meaning on this link type", n.word)
		}
		if isMulticast {
			// Test the group bit of the destination MAC address.
			return matchBytes(0, 1, 1, 1), nil
		}
		// All six bytes of the destination MAC address are 0xff. They are tested as four bytes and two.
		return allOf(matchBytes(2, 4, 0xffffffff, 0xffffffff), matchBytes(0, 2, 0xffff, 0xffff)), nil
	case "ip":
		if isMulticast {
			// The first byte of the destination address, at offset 16, is at least 224.
			return allOf(b.matchEtherType(typeIP), &cond{
				load: []bpf.Instruction{bpf.LoadAbsolute{Off: uint32(netOffset + 16), Size: 1}},
				jump: bpf.JumpGreaterOrEqual,
				val:  224,
			}), nil
		}
		return nil, b.fail(n, "ip broadcast needs the mask of the network; write such as dst host 10.0.255.255")
	case "ip6":
		if isMulticast {
			// The first byte of the destination address, at offset 24, is 255.
			return allOf(b.matchEtherType(typeIP6), matchBytes(netOffset+24, 1, 0xff, 255)), nil
		}
	}
	return nil, b.fail(n, "%s %s has no meaning", n.quals.proto, n.word)
}

// matchProtoNumber handles "ip proto 6", "ether proto 0x0800" and "proto 17".
func (b *builder) matchProtoNumber(n *node) (*cond, error) {
	if n.quals.dir != "" {
		return nil, b.fail(n, "a protocol has no direction")
	}
	switch n.quals.proto {
	case "":
		return anyOf(b.matchIPv4Proto(n.operand.lo), b.matchIPv6Proto(n.operand.lo)), nil
	case "ip":
		return b.matchIPv4Proto(n.operand.lo), nil
	case "ip6":
		return b.matchIPv6Proto(n.operand.lo), nil
	case "ether", "link":
		return b.matchEtherType(n.operand.lo), nil
	}
	return nil, b.fail(n, "%s carries no protocols to choose from", n.quals.proto)
}
