package disguise

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"fengsui/capture/packettest"
)

// frag describes one fragment of an IP packet: the bytes [from, to) of its payload.
type frag struct {
	from, to      int
	junk          byte // if not 0, the fragment is filled with this byte instead of the real data
	ttl           uint8
	forceMoreFlag int8          // overrides the more-fragments flag: -1 clears it, 1 sets it, 0 leaves it
	otherProto    bool          // labelled as UDP instead of TCP
	options       bool          // adds IPv4 options to the header
	wait          time.Duration // delay before the fragment
}

// sendFragments sends the listed fragments of an IPv4 or IPv6 packet, all with the identification id. They go from the
// client, sb.addr[0], to the server, sb.addr[1].
func (sb *sessionBuilder) sendFragments(ip []byte, id uint16, list ...frag) {
	v6 := ip[0]>>4 == 6
	headerLen := 20
	if v6 {
		headerLen = 40
	}
	body := ip[headerLen:]
	for _, f := range list {
		sb.wait(f.wait)
		b := bytes.Clone(body[min(f.from, len(body)):min(f.to, len(body))])
		if f.junk != 0 {
			b = bytes.Repeat([]byte{f.junk}, f.to-f.from)
		}
		more := f.to < len(body)
		if f.forceMoreFlag != 0 {
			more = f.forceMoreFlag > 0
		}
		const protoTCP, protoUDP = 6, 17
		proto := uint8(protoTCP)
		if f.otherProto {
			proto = protoUDP
		}
		if v6 {
			// The field holds the offset in 8-byte units, shifted left by three bits. That equals the offset in bytes.
			off := uint16(f.from)
			if more {
				// The lowest bit is the more-fragments flag.
				off |= 1
			}
			// Build the IPv6 fragment header, whose protocol number is 44.
			h := binary.BigEndian.AppendUint16([]byte{proto, 0}, off)
			h = binary.BigEndian.AppendUint32(h, uint32(id))
			pkt := packettest.IP6(sb.addr[0].Addr(), sb.addr[1].Addr(), 44, append(h, b...))
			if f.ttl != 0 {
				pkt[7] = f.ttl // the hop limit
			}
			sb.capture.Add(sb.wrapFrame(pkt))
			continue
		}
		off := uint16(f.from / 8)
		if more {
			// Set the more-fragments flag.
			off |= 0x2000
		}
		h := packettest.IP4{Src: sb.addr[0].Addr(), Dst: sb.addr[1].Addr(), Proto: proto, ID: id, Frag: off, TTL: f.ttl}
		if f.options {
			h.Options = []byte{1, 1, 1, 1} // four NOPs
		}
		sb.capture.Add(sb.wrapFrame(h.Packet(b)))
	}
}

// fragmentScript returns a script (a named test case that writes packets) which sends the request Attack in the given
// fragments. The IP identifications in this file, 99 and 98, are arbitrary. Packets that use the same one compete in
// reassembly.
func fragmentScript(name string, list ...frag) script {
	return requestScript(name, func(sb *sessionBuilder) {
		sb.sendFragments(sb.ipPacket(toServer, seg{data: Attack}), 99, list...)
	})
}

const ipPayloadLen = 20 + len(Attack) // length of the IP payload: a 20-byte TCP header and the attack

// commonFragmentScripts returns the fragmentation cases that IPv4 and IPv6 share. Their names begin with prefix.
func commonFragmentScripts(prefix string) []script {
	// These three fragments make up the packet. The middle one holds the marker text by which the attack is detected.
	// They are first sent in every order.
	thirds := [3]frag{{from: 0, to: 24}, {from: 24, to: 40}, {from: 40, to: ipPayloadLen}}
	var list []script
	for _, o := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		list = append(list, fragmentScript(fmt.Sprintf("%s-order-%d%d%d", prefix, o[0], o[1], o[2]), thirds[o[0]],
			thirds[o[1]], thirds[o[2]]))
	}
	// An extra fragment overlaps the middle one in each of these ways, with junk or with the real data.
	for _, o := range []struct {
		name     string
		from, to int
	}{
		{"same", 24, 40},
		{"before", 16, 32},
		{"after", 32, 48},
		{"inside", 32, 40},
		{"start", 24, 32},
		{"cover", 16, 48},
		{"longer", 24, 48},
		{"earlier", 16, 40},
	} {
		junkOverlap := frag{from: o.from, to: o.to, junk: 'x', forceMoreFlag: 1}
		realOverlap := frag{from: o.from, to: o.to}
		name := prefix + "-overlap-" + o.name
		list = append(list,
			fragmentScript(name+"-decoy-first", thirds[0], junkOverlap, thirds[1], thirds[2]),
			fragmentScript(name+"-decoy-last", thirds[0], thirds[1], junkOverlap, thirds[2]),
			fragmentScript(name+"-equal", thirds[0], realOverlap, thirds[1], thirds[2]),
			fragmentScript(name+"-decoy-before-all", junkOverlap, thirds[0], thirds[1], thirds[2]),
			fragmentScript(name+"-decoy-after-last", thirds[2], thirds[1], junkOverlap, thirds[0]),
		)
	}
	junkMiddle := frag{from: 24, to: 40, junk: 'x', forceMoreFlag: 1}
	lowTTL := junkMiddle
	otherProto := junkMiddle
	withinTimeout := thirds[1]
	lowTTL.ttl = 2 // low enough that the fragment may expire before it reaches the server
	otherProto.otherProto = true
	// One delay is within the reassembly timeout of 60 seconds, and the other is beyond it.
	withinTimeout.wait = 20 * time.Second
	afterTimeout := thirds[1]
	afterTimeout.wait = 65 * time.Second
	return append(list,
		fragmentScript(prefix+"-ttl-decoy-first", thirds[0], lowTTL, thirds[1], thirds[2]),
		fragmentScript(prefix+"-ttl-decoy-last", thirds[0], thirds[1], lowTTL, thirds[2]),
		fragmentScript(prefix+"-other-protocol", thirds[0], otherProto, thirds[1], thirds[2]),
		fragmentScript(prefix+"-late-20s", thirds[0], withinTimeout, thirds[2]),
		fragmentScript(prefix+"-late-65s", thirds[0], afterTimeout, thirds[2]),
		fragmentScript(prefix+"-twice", thirds[0], thirds[0], thirds[1], thirds[1], thirds[2], thirds[2]),
		fragmentScript(prefix+"-missing-first", thirds[1], thirds[2]),
		fragmentScript(prefix+"-missing-last", thirds[0], thirds[1]),
		fragmentScript(prefix+"-last-twice-longer", thirds[0],
			frag{from: 40, to: ipPayloadLen + 8, junk: 'x', forceMoreFlag: -1}, thirds[1], thirds[2]),
		fragmentScript(prefix+"-last-twice-shorter", thirds[0], frag{from: 40, to: 48, junk: 'x', forceMoreFlag: -1},
			thirds[1],
			thirds[2]),
		fragmentScript(prefix+"-last-decoy", thirds[0], thirds[1], thirds[2],
			frag{from: 40, to: ipPayloadLen, junk: 'x', forceMoreFlag: -1}),
		fragmentScript(prefix+"-far-fragment", frag{from: 65_000, to: 65_008, junk: 'x', forceMoreFlag: 1}, thirds[0],
			thirds[1],
			thirds[2]),
		fragmentScript(prefix+"-too-far-fragment", frag{from: 65_528, to: 65_600, junk: 'x', forceMoreFlag: -1},
			thirds[0],
			thirds[1],
			thirds[2]),
		fragmentScript(prefix+"-empty-last", thirds[0], thirds[1], frag{
			from:          ipPayloadLen,
			to:            ipPayloadLen,
			forceMoreFlag: -1,
		},
			thirds[2]),
		fragmentScript(prefix+"-empty-first", frag{from: 0, to: 0, forceMoreFlag: 1}, thirds[0], thirds[1], thirds[2]),
		fragmentScript(prefix+"-odd-length", frag{from: 0, to: 24}, frag{from: 24, to: 45},
			frag{from: 40, to: ipPayloadLen}),
		fragmentScript(prefix+"-tiny-first", frag{from: 0, to: 8}, frag{from: 8, to: ipPayloadLen}),
		requestScript(prefix+"-tiny", func(sb *sessionBuilder) {
			var list []frag
			for at := 0; at < ipPayloadLen; at += 8 {
				list = append(list, frag{from: at, to: min(at+8, ipPayloadLen)})
			}
			sb.sendFragments(sb.ipPacket(toServer, seg{data: Attack}), 99, list...)
		}),
		requestScript(prefix+"-unfinished-then-whole", func(sb *sessionBuilder) {
			sb.sendFragments(sb.ipPacket(toServer, seg{data: Harmless}), 99, thirds[0], thirds[1])
			sb.send(toServer, seg{data: Attack})
		}),
		requestScript(prefix+"-id-again", func(sb *sessionBuilder) {
			sb.sendFragments(sb.ipPacket(toServer, seg{data: Harmless}), 99, thirds[0], thirds[2])
			sb.sendFragments(sb.ipPacket(toServer, seg{data: Attack}), 99, thirds[:]...)
		}),
		requestScript(prefix+"-id-again-after-65s", func(sb *sessionBuilder) {
			sb.sendFragments(sb.ipPacket(toServer, seg{data: Harmless}), 99, thirds[0], thirds[2])
			sb.wait(65 * time.Second)
			sb.sendFragments(sb.ipPacket(toServer, seg{data: Attack}), 99, thirds[:]...)
		}),
		requestScript(prefix+"-whole-of-same-id-between", func(sb *sessionBuilder) {
			pkt := sb.ipPacket(toServer, seg{data: Attack})
			sb.sendFragments(pkt, 99, thirds[0])
			// Between the fragments, send an unfragmented packet with the same identification. Its TCP offset is far
			// beyond the request, so that it does not overlap the attack.
			sb.send(toServer, seg{offset: 5000, ipID: 99})
			sb.sendFragments(pkt, 99, thirds[1], thirds[2])
		}),
		// Fragment the SYN itself. Segment offsets count from the first data byte, so the SYN is at -1.
		script{prefix + "-syn", func(sb *sessionBuilder) {
			pkt := sb.ipPacket(toServer, seg{offset: -1, flags: syn, opts: synOptions[:]})
			sb.sendFragments(pkt, 98, frag{from: 0, to: 16}, frag{from: 16, to: 28})
			sb.synAck()
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}},
	)
}

func ipv4FragmentScripts() []script {
	return append(commonFragmentScripts("frag4"),
		fragmentScript("frag4-options-differ", frag{from: 0, to: 24}, frag{from: 24, to: 40, options: true},
			frag{from: 40, to: ipPayloadLen, options: true}),
		fragmentScript("frag4-options-first", frag{from: 0, to: 24, options: true}, frag{from: 24, to: ipPayloadLen}))
}

// ipv4HeaderScripts returns cases with unusual IPv4 options and header fields. Each option is given as its raw bytes:
// type, length and data.
func ipv4HeaderScripts() []script {
	var list []script
	for _, o := range []struct {
		name string
		b    []byte
	}{
		{"router-alert", []byte{148, 4, 0, 0}},
		{"record-route", []byte{7, 7, 4, 0, 0, 0, 0, 0}},
		{"loose-route", []byte{131, 7, 8, 10, 0, 0, 1, 0}},
		{"strict-route", []byte{137, 7, 8, 10, 0, 0, 1, 0}},
		{"loose-route-ahead", []byte{131, 7, 4, 10, 0, 0, 1, 0}},
		{"stamp", []byte{68, 8, 5, 0, 0, 0, 0, 0}},
		{"security", append([]byte{130, 11}, make([]byte, 10)...)},
		{"stream-id", []byte{136, 4, 0, 1}},
		{"end", []byte{0, 0, 0, 0}},
		{"end-then-junk", []byte{0, 9, 9, 9}},
		{"unknown", []byte{99, 4, 0, 0}},
		{"bad-length", []byte{7, 39, 4, 0}},
		{"zero-length", []byte{7, 0, 4, 0}},
		{"one-length", []byte{7, 1, 4, 0}},
		{"cut", []byte{1, 1, 1, 7}},
		{"record-route-bad-pointer", []byte{7, 7, 1, 0, 0, 0, 0, 0}},
		{"twice", []byte{148, 4, 0, 0, 148, 4, 0, 0}},
		{"record-route-short", []byte{7, 3, 4, 0}},
		{"stamp-bad", []byte{68, 4, 1, 0}},
		{"cipso", []byte{134, 10, 0, 0, 0, 1, 1, 4, 0, 0, 0, 0}},
		{"forty", bytes.Repeat([]byte{1}, 40)},
	} {
		list = append(list, segmentScript("ip4-option-"+o.name, seg{data: Attack, ipOpts: o.b}),
			segmentScript("ip4-option-decoy-"+o.name, seg{data: Harmless, ipOpts: o.b}, seg{data: Attack}))
	}
	// addAlteredCases adds two cases in which alter modifies the IP packet, after which the header checksum is
	// recomputed. In the first case, the altered packet carries the attack. In the second, it carries a harmless
	// request, and an ordinary packet with the attack follows.
	addAlteredCases := func(name string, alter func(ip []byte) []byte) {
		addCase := func(name string, text string, thenAttack bool) {
			list = append(list, requestScript("ip4-"+name, func(sb *sessionBuilder) {
				pkt := alter(sb.ipPacket(toServer, seg{data: text}))
				// Recompute the checksum, which is at offset 10, over the 20 bytes of the header.
				binary.BigEndian.PutUint16(pkt[10:], 0)
				var sum uint32
				for i := 0; i < 20; i += 2 {
					sum += uint32(binary.BigEndian.Uint16(pkt[i:]))
				}
				binary.BigEndian.PutUint16(pkt[10:], ^uint16(sum&0xffff+sum>>16))
				sb.capture.Add(sb.wrapFrame(pkt))
				if thenAttack {
					sb.send(toServer, seg{data: Attack})
				}
			}))
		}
		addCase(name, Attack, false)
		addCase(name+"-decoy", Harmless, true)
	}
	// In the IPv4 header, byte 0 holds the version, 1 the type of service, 3 the low byte of the total length, 6 the
	// flags and 8 the TTL.
	addAlteredCases("evil-bit", func(b []byte) []byte { b[6] |= 0x80; return b })
	addAlteredCases("trailer", func(b []byte) []byte { return append(b, "trailing"...) })
	addAlteredCases("cut-short", func(b []byte) []byte { return b[:len(b)-5] })
	addAlteredCases("length-short", func(b []byte) []byte { b[3] -= 5; return b })
	addAlteredCases("length-below-header", func(b []byte) []byte { b[3] = 10; return b })
	addAlteredCases("version-5", func(b []byte) []byte { b[0] = 0x55; return b })
	addAlteredCases("ttl-0", func(b []byte) []byte { b[8] = 0; return b })
	addAlteredCases("tos", func(b []byte) []byte { b[1] = 0xff; return b })
	return list
}

// ipv6ExtensionScripts returns cases with IPv6 extension headers and fragments.
func ipv6ExtensionScripts() []script {
	list := append(commonFragmentScripts("frag6"), requestScript("frag6-atomic", func(sb *sessionBuilder) {
		sb.sendFragments(sb.ipPacket(toServer, seg{data: Attack}), 99, frag{from: 0, to: ipPayloadLen})
	}), requestScript("frag6-atomic-decoy-between", func(sb *sessionBuilder) {
		pkt := sb.ipPacket(toServer, seg{data: Attack})
		sb.sendFragments(pkt, 99, frag{from: 0, to: 24})
		// An atomic fragment holds a whole packet. This one reuses the identification, and its TCP offset is far beyond
		// the request.
		sb.sendFragments(sb.ipPacket(toServer, seg{offset: 9000, data: Harmless}), 99, frag{from: 0, to: ipPayloadLen})
		sb.sendFragments(pkt, 99, frag{from: 24, to: ipPayloadLen})
	}))
	// padN is a six-byte padding option. extHeader builds an extension header by putting two bytes before body: the
	// protocol number of the next header, and the header's length. The length is in units of eight bytes, and excludes
	// the first eight.
	padN := []byte{1, 4, 0, 0, 0, 0}
	extHeader := func(next byte, body []byte) []byte { return append([]byte{next, byte((len(body) - 6) / 8)}, body...) }
	// ext is an extension header. kind is its protocol number, such as 0 for hop-by-hop options, 43 for routing and 60
	// for destination options. body follows the next-header and length bytes.
	type ext struct {
		kind byte
		body []byte
	}
	for _, o := range []struct {
		name string
		exts []ext
	}{
		{"hop-by-hop", []ext{{0, padN}}},
		{"destination", []ext{{60, padN}}},
		{"hop-by-hop-late", []ext{{60, padN}, {0, padN}}},
		{"destination-long", []ext{{60, append([]byte{1, 252}, make([]byte, 252)...)}}},
		{
			"destination-many",
			[]ext{{60, padN}, {60, padN}, {60, padN}, {60, padN}, {60, padN}, {60, padN}, {60, padN}, {60, padN}},
		},
		{
			"destination-20",
			[]ext{
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
				{60, padN},
			},
		},
		{"hop-by-hop-twice", []ext{{0, padN}, {0, padN}}},
		{"routing-0", []ext{{43, make([]byte, 6)}}},
		{"routing-0-left", []ext{{43, append([]byte{0, 1, 0, 0, 0, 0}, make([]byte, 16)...)}}},
		{"routing-4", []ext{{43, append([]byte{4, 0, 0, 0, 0, 0}, make([]byte, 16)...)}}},
		{"routing-2", []ext{{43, append([]byte{2, 0, 0, 0, 0, 0}, make([]byte, 16)...)}}},
		{"routing-unknown", []ext{{43, []byte{99, 0, 0, 0, 0, 0}}}},
		{"routing-unknown-left", []ext{{43, []byte{99, 1, 0, 0, 0, 0}}}},
		{"mobility", []ext{{135, make([]byte, 6)}}},
		{"hip", []ext{{139, make([]byte, 6)}}},
		{"shim6", []ext{{140, make([]byte, 6)}}},
		{"experiment", []ext{{253, make([]byte, 6)}}},
		{"unknown-option-skip", []ext{{60, []byte{0x1e, 4, 0, 0, 0, 0}}}},
		{"unknown-option-drop", []ext{{60, []byte{0x5e, 4, 0, 0, 0, 0}}}},
		{"unknown-option-icmp", []ext{{60, []byte{0x9e, 4, 0, 0, 0, 0}}}},
		{"unknown-option-icmp-unicast", []ext{{60, []byte{0xde, 4, 0, 0, 0, 0}}}},
		{"hop-unknown-option-drop", []ext{{0, []byte{0x5e, 4, 0, 0, 0, 0}}}},
		{"router-alert", []ext{{0, []byte{5, 2, 0, 0, 1, 0}}}},
		{"jumbo", []ext{{0, []byte{0xc2, 4, 0, 1, 0, 0}}}},
		{"option-past-end", []ext{{60, []byte{1, 40, 0, 0, 0, 0}}}},
		{"home-address", []ext{{60, append([]byte{1, 2, 0, 0, 0xc9, 16}, make([]byte, 16)...)}}},
		{"pad1", []ext{{60, make([]byte, 6)}}},
		{"pad-not-zero", []ext{{60, []byte{1, 4, 9, 9, 9, 9}}}},
		{"authentication", []ext{{51, append([]byte{0, 0, 0, 0, 0, 1, 0, 0, 0, 1}, make([]byte, 12)...)}}},
		{"no-next", []ext{{59, nil}}},
	} {
		sendWithExtensions := func(sb *sessionBuilder, text string) {
			pkt := sb.ipPacket(toServer, seg{data: text})
			// Start with the TCP segment (protocol 6), which follows the 40-byte IPv6 header. Prepend the extension
			// headers to it, last one first.
			next, body := byte(6), pkt[40:]
			for i := len(o.exts) - 1; i >= 0; i-- {
				e := o.exts[i]
				const noNextHeader, authentication = 59, 51
				switch e.kind {
				case noNextHeader:
					// This kind has no bytes of its own. It appears only as the next-header value.
				case authentication:
					// This header gives its length in 4-byte words minus 2, so 4 means 24 bytes.
					body = append(append([]byte{next, 4}, e.body...), body...)
				default:
					body = append(extHeader(next, e.body), body...)
				}
				next = e.kind
			}
			sb.capture.Add(sb.wrapFrame(packettest.IP6(sb.addr[0].Addr(), sb.addr[1].Addr(), next, body)))
		}
		list = append(list, requestScript("ext6-"+o.name, func(sb *sessionBuilder) { sendWithExtensions(sb, Attack) }),
			requestScript("ext6-decoy-"+o.name, func(sb *sessionBuilder) {
				sendWithExtensions(sb, Harmless)
				sb.send(toServer, seg{data: Attack})
			}))
	}
	return list
}
