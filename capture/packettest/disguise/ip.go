package disguise

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"fengsui/capture/packettest"
)

// frag is one fragment of an IP packet: the bytes [from, to) of its payload.
type frag struct {
	from, to   int
	junk       byte // repeated instead of the true bytes
	ttl        uint8
	more       int8 // overrides the more-fragments flag: -1 clears it, 1 sets it
	otherProto bool // labelled as UDP instead of TCP
	options    bool
	wait       time.Duration // delay before the fragment
}

func (sb *sessionBuilder) sendFragments(ip []byte, id uint16, list ...frag) {
	v6 := ip[0]>>4 == 6
	header := 20
	if v6 {
		header = 40
	}
	body := ip[header:]
	for _, f := range list {
		sb.wait(f.wait)
		b := bytes.Clone(body[min(f.from, len(body)):min(f.to, len(body))])
		if f.junk != 0 {
			b = bytes.Repeat([]byte{f.junk}, f.to-f.from)
		}
		more := f.to < len(body) && f.more == 0 || f.more > 0
		proto := uint8(6)
		if f.otherProto {
			proto = 17
		}
		if v6 {
			off := uint16(f.from)
			if more {
				off |= 1
			}
			h := binary.BigEndian.AppendUint16([]byte{proto, 0}, off)
			h = binary.BigEndian.AppendUint32(h, uint32(id))
			q := packettest.IP6(sb.addr[0].Addr(), sb.addr[1].Addr(), 44, append(h, b...))
			if f.ttl != 0 {
				q[7] = f.ttl
			}
			sb.c.Add(sb.frame(q))
			continue
		}
		off := uint16(f.from / 8)
		if more {
			off |= 0x2000
		}
		h := packettest.IP4{Src: sb.addr[0].Addr(), Dst: sb.addr[1].Addr(), Proto: proto, ID: id, Frag: off, TTL: f.ttl}
		if f.options {
			h.Options = []byte{1, 1, 1, 1}
		}
		sb.c.Add(sb.frame(h.Packet(b)))
	}
}

// fragmentScript sends the attack's packet in the given fragments. The middle fragment holds the attack marker.
func fragmentScript(name string, list ...frag) script {
	return requestScript(name, func(p *sessionBuilder) {
		p.sendFragments(p.ipPacket(toServer, seg{data: Attack}), 99, list...)
	})
}

const packetEnd = 20 + len(Attack) // length of the IP payload that carries the attack

// commonFragmentScripts returns the fragmentation cases that IPv4 and IPv6 share.
func commonFragmentScripts(v string) []script {
	three := [3]frag{{from: 0, to: 24}, {from: 24, to: 40}, {from: 40, to: packetEnd}}
	var list []script
	for _, o := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		list = append(list, fragmentScript(fmt.Sprintf("%s-order-%d%d%d", v, o[0], o[1], o[2]), three[o[0]],
			three[o[1]], three[o[2]]))
	}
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
		bad := frag{from: o.from, to: o.to, junk: 'x', more: 1}
		equal := frag{from: o.from, to: o.to}
		name := v + "-overlap-" + o.name
		list = append(list,
			fragmentScript(name+"-decoy-first", three[0], bad, three[1], three[2]),
			fragmentScript(name+"-decoy-last", three[0], three[1], bad, three[2]),
			fragmentScript(name+"-equal", three[0], equal, three[1], three[2]),
			fragmentScript(name+"-decoy-before-all", bad, three[0], three[1], three[2]),
			fragmentScript(name+"-decoy-after-last", three[2], three[1], bad, three[0]),
		)
	}
	decoy := frag{from: 24, to: 40, junk: 'x', more: 1}
	ttl := decoy
	other := decoy
	late := three[1]
	ttl.ttl, other.otherProto = 2, true
	late.wait = 20 * time.Second
	later := three[1]
	later.wait = 65 * time.Second
	return append(list,
		fragmentScript(v+"-ttl-decoy-first", three[0], ttl, three[1], three[2]),
		fragmentScript(v+"-ttl-decoy-last", three[0], three[1], ttl, three[2]),
		fragmentScript(v+"-other-protocol", three[0], other, three[1], three[2]),
		fragmentScript(v+"-late-20s", three[0], late, three[2]),
		fragmentScript(v+"-late-65s", three[0], later, three[2]),
		fragmentScript(v+"-twice", three[0], three[0], three[1], three[1], three[2], three[2]),
		fragmentScript(v+"-missing-first", three[1], three[2]),
		fragmentScript(v+"-missing-last", three[0], three[1]), fragmentScript(v+"-last-twice-longer", three[0],
			frag{from: 40, to: packetEnd + 8, junk: 'x', more: -1}, three[1], three[2]),
		fragmentScript(v+"-last-twice-shorter", three[0], frag{from: 40, to: 48, junk: 'x', more: -1}, three[1],
			three[2]),
		fragmentScript(v+"-last-decoy", three[0], three[1], three[2],
			frag{from: 40, to: packetEnd, junk: 'x', more: -1}),
		fragmentScript(v+"-far-fragment", frag{from: 65_000, to: 65_008, junk: 'x', more: 1}, three[0], three[1],
			three[2]),
		fragmentScript(v+"-too-far-fragment", frag{from: 65_528, to: 65_600, junk: 'x', more: -1}, three[0], three[1],
			three[2]),
		fragmentScript(v+"-empty-last", three[0], three[1], frag{from: packetEnd, to: packetEnd, more: -1}, three[2]),
		fragmentScript(v+"-empty-first", frag{from: 0, to: 0, more: 1}, three[0], three[1], three[2]),
		fragmentScript(v+"-odd-length", frag{from: 0, to: 24}, frag{from: 24, to: 45}, frag{from: 40, to: packetEnd}),
		fragmentScript(v+"-tiny-first", frag{from: 0, to: 8}, frag{from: 8, to: packetEnd}),
		requestScript(v+"-tiny", func(p *sessionBuilder) {
			var list []frag
			for at := 0; at < packetEnd; at += 8 {
				list = append(list, frag{from: at, to: min(at+8, packetEnd)})
			}
			p.sendFragments(p.ipPacket(toServer, seg{data: Attack}), 99, list...)
		}),
		requestScript(v+"-unfinished-then-whole", func(p *sessionBuilder) {
			p.sendFragments(p.ipPacket(toServer, seg{data: Harmless}), 99, three[0], three[1])
			p.send(toServer, seg{data: Attack})
		}),
		requestScript(v+"-id-again", func(p *sessionBuilder) {
			p.sendFragments(p.ipPacket(toServer, seg{data: Harmless}), 99, three[0], three[2])
			p.sendFragments(p.ipPacket(toServer, seg{data: Attack}), 99, three[:]...)
		}),
		requestScript(v+"-id-again-after-65s", func(p *sessionBuilder) {
			p.sendFragments(p.ipPacket(toServer, seg{data: Harmless}), 99, three[0], three[2])
			p.wait(65 * time.Second)
			p.sendFragments(p.ipPacket(toServer, seg{data: Attack}), 99, three[:]...)
		}),
		requestScript(v+"-whole-of-same-id-between", func(p *sessionBuilder) {
			q := p.ipPacket(toServer, seg{data: Attack})
			p.sendFragments(q, 99, three[0])
			p.send(toServer, seg{at: 5000, id: 99})
			p.sendFragments(q, 99, three[1], three[2])
		}),
		script{v + "-syn", func(p *sessionBuilder) {
			q := p.ipPacket(toServer, seg{at: -1, flags: syn, opts: synOptions[:]})
			p.sendFragments(q, 98, frag{from: 0, to: 16}, frag{from: 16, to: 28})
			p.synAck()
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}},
	)
}

func ipv4FragmentScripts() []script {
	return append(commonFragmentScripts("frag4"),
		fragmentScript("frag4-options-differ", frag{from: 0, to: 24}, frag{from: 24, to: 40, options: true},
			frag{from: 40, to: packetEnd, options: true}),
		fragmentScript("frag4-options-first", frag{from: 0, to: 24, options: true}, frag{from: 24, to: packetEnd}))
}

// ipv4HeaderScripts returns cases with unusual IPv4 options and header fields.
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
	change := func(name string, f func(ip []byte) []byte) {
		run := func(name string, text string, then bool) {
			list = append(list, requestScript("ip4-"+name, func(p *sessionBuilder) {
				q := f(p.ipPacket(toServer, seg{data: text}))
				binary.BigEndian.PutUint16(q[10:], 0)
				var sum uint32
				for i := 0; i < 20; i += 2 {
					sum += uint32(binary.BigEndian.Uint16(q[i:]))
				}
				binary.BigEndian.PutUint16(q[10:], ^uint16(sum&0xffff+sum>>16))
				p.c.Add(p.frame(q))
				if then {
					p.send(toServer, seg{data: Attack})
				}
			}))
		}
		run(name, Attack, false)
		run(name+"-decoy", Harmless, true)
	}
	change("evil-bit", func(b []byte) []byte { b[6] |= 0x80; return b })
	change("trailer", func(b []byte) []byte { return append(b, "trailing"...) })
	change("cut-short", func(b []byte) []byte { return b[:len(b)-5] })
	change("length-short", func(b []byte) []byte { b[3] -= 5; return b })
	change("length-below-header", func(b []byte) []byte { b[3] = 10; return b })
	change("version-5", func(b []byte) []byte { b[0] = 0x55; return b })
	change("ttl-0", func(b []byte) []byte { b[8] = 0; return b })
	change("tos", func(b []byte) []byte { b[1] = 0xff; return b })
	return list
}

// ipv6ExtensionScripts returns cases with IPv6 extension headers and fragments.
func ipv6ExtensionScripts() []script {
	list := append(commonFragmentScripts("frag6"), requestScript("frag6-atomic", func(p *sessionBuilder) {
		p.sendFragments(p.ipPacket(toServer, seg{data: Attack}), 99, frag{from: 0, to: packetEnd})
	}), requestScript("frag6-atomic-decoy-between", func(p *sessionBuilder) {
		q := p.ipPacket(toServer, seg{data: Attack})
		p.sendFragments(q, 99, frag{from: 0, to: 24})
		p.sendFragments(p.ipPacket(toServer, seg{at: 9000, data: Harmless}), 99, frag{from: 0, to: packetEnd})
		p.sendFragments(q, 99, frag{from: 24, to: packetEnd})
	}))
	padN := []byte{1, 4, 0, 0, 0, 0}
	head := func(next byte, body []byte) []byte { return append([]byte{next, byte((len(body) - 6) / 8)}, body...) }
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
		wrap := func(p *sessionBuilder, text string) {
			q := p.ipPacket(toServer, seg{data: text})
			next, body := byte(6), q[40:]
			for i := len(o.exts) - 1; i >= 0; i-- {
				e := o.exts[i]
				switch e.kind {
				case 59:
				case 51:
					body = append(append([]byte{next, 4}, e.body...), body...)
				default:
					body = append(head(next, e.body), body...)
				}
				next = e.kind
			}
			p.c.Add(p.frame(packettest.IP6(p.addr[0].Addr(), p.addr[1].Addr(), next, body)))
		}
		list = append(list, requestScript("ext6-"+o.name, func(p *sessionBuilder) { wrap(p, Attack) }),
			requestScript("ext6-decoy-"+o.name, func(p *sessionBuilder) {
				wrap(p, Harmless)
				p.send(toServer, seg{data: Attack})
			}))
	}
	return list
}
