package disguise

import (
	"fmt"
	"strings"

	"fengsui/capture/packet"
)

// attackPart returns the segment that carries Attack[from:to].
func attackPart(from, to int) seg { return seg{at: from, data: Attack[from:to]} }

// attackThirds splits the attack into three segments. The middle one holds the attack marker.
func attackThirds() [3]seg {
	return [3]seg{attackPart(0, 4), attackPart(4, 20), attackPart(20, len(Attack))}
}

func junk(at, n int, c string) seg { return seg{at: at, data: strings.Repeat(c, n)} }

// segmentationScripts returns cases that vary the order, size and flags of segments.
func segmentationScripts() []script {
	three := attackThirds()
	var list []script
	for _, o := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		list = append(list,
			segmentScript(fmt.Sprintf("order-%d%d%d", o[0], o[1], o[2]), three[o[0]], three[o[1]], three[o[2]]))
	}
	for _, n := range []int{1, 2, 3, 7} {
		list = append(list, requestScript(fmt.Sprintf("tiny-%d", n), func(p *sessionBuilder) {
			for at := 0; at < len(Attack); at += n {
				p.send(toServer, attackPart(at, min(at+n, len(Attack))))
			}
		}))
		list = append(list, requestScript(fmt.Sprintf("tiny-%d-reverse", n), func(p *sessionBuilder) {
			for at := (len(Attack) - 1) / n * n; at >= 0; at -= n {
				p.send(toServer, attackPart(at, min(at+n, len(Attack))))
			}
		}))
	}
	with := func(s seg, change func(s *seg)) seg { change(&s); return s }
	harmless := seg{data: Harmless}
	attack := seg{data: Attack}
	decoy := func(name string, change func(s *seg)) {
		d := with(harmless, change)
		list = append(list, segmentScript(name+"-decoy", d, attack), segmentScript(name+"-decoy-last", attack, d),
			segmentScript(name, with(attack, change)))
		m := with(junk(4, 16, "x"), change)
		list = append(list, segmentScript(name+"-decoy-mid", three[0], m, three[1], three[2]),
			segmentScript(name+"-decoy-queued", m, three[1], three[0], three[2]))
	}
	decoy("ttl", func(s *seg) { s.ttl = 1 })
	decoy("ttl-5", func(s *seg) { s.ttl = 5 })
	decoy("checksum-tcp", func(s *seg) { s.badSum = true })
	decoy("checksum-ip", func(s *seg) { s.badIP = true })
	decoy("option-md5", func(s *seg) { s.opts = append([]byte{19, 18}, "mmmmmmmmmmmmmmmm\x01\x01"...) })
	decoy("option-ao", func(s *seg) { s.opts = []byte{29, 16, 1, 1, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9} })
	decoy("ack-missing", func(s *seg) { s.noAck, s.flags = true, packet.PSH })
	decoy("ack-no-flags", func(s *seg) { s.noAck = true })
	decoy("ack-ahead", func(s *seg) { s.ack = 99_999 })
	decoy("ack-ahead-little", func(s *seg) { s.ack = 1 })
	decoy("ack-ahead-far", func(s *seg) { s.ack = 1 << 30 })
	decoy("ack-behind", func(s *seg) { s.ack = -1 })
	decoy("ack-behind-far", func(s *seg) { s.ack = -100_000 })
	decoy("ack-syn-flag", func(s *seg) { s.flags = packet.SYN | packet.ACK })
	decoy("ack-syn-only", func(s *seg) { s.flags = packet.SYN })
	decoy("ack-rst-flag", func(s *seg) { s.flags = packet.RST | packet.ACK; s.at += 1 << 20 })
	decoy("ack-all-flags", func(s *seg) { s.flags = 0xff })
	decoy("option-bad-length", func(s *seg) { s.opts = []byte{8, 0, 1, 1} })
	decoy("option-unknown", func(s *seg) { s.opts = []byte{253, 4, 1, 1} })
	decoy("option-past-end", func(s *seg) { s.opts = []byte{1, 1, 8, 40} })
	decoy("urgent-zero", func(s *seg) { s.flags = packet.URG | packet.ACK })
	decoy("window-zero", func(s *seg) { s.window = -1 })
	decoy("ip4-evil-bit", func(s *seg) { s.id = 77 })
	return append(list,
		segmentScript("ack-only-flag", seg{data: Attack, flags: packet.ACK}),
		requestScript("tiny-keepalive-garbage", func(p *sessionBuilder) {
			p.send(toServer, attackPart(0, 10), seg{at: 9, data: "#"}, attackPart(10, len(Attack)))
		}),
		requestScript("tiny-keepalive-empty", func(p *sessionBuilder) {
			p.send(toServer, attackPart(0, 10), seg{at: 9}, attackPart(10, len(Attack)))
		}),
		requestScript("tiny-hole-in-header", func(p *sessionBuilder) {
			p.send(toServer, attackPart(0, 40), attackPart(41, len(Attack)))
		}),
		requestScript("tiny-hole-in-uri", func(p *sessionBuilder) {
			p.send(toServer, attackPart(0, 8), attackPart(9, len(Attack)))
		}),
		requestScript("tiny-hole-behind", func(p *sessionBuilder) {
			p.send(toServer, attackPart(0, 20), attackPart(21, len(Attack)))
		}),
		segmentScript("urgent-in-uri", seg{
			data:   Attack[:9] + "X" + Attack[9:],
			flags:  packet.URG | packet.ACK,
			urgent: 10,
		}),
		segmentScript("urgent-in-uri-own", attackPart(0, 9),
			seg{at: 9, data: "X", flags: packet.URG | packet.ACK, urgent: 1}, seg{at: 10, data: Attack[9:]}),
		segmentScript("urgent-at-end", seg{data: Attack, flags: packet.URG | packet.ACK, urgent: uint16(len(Attack))}),
		segmentScript("urgent-beyond", seg{data: Attack, flags: packet.URG | packet.ACK, urgent: 1000}),
		segmentScript("urgent-first", seg{data: "X" + Attack, flags: packet.URG | packet.ACK, urgent: 1}),
		segmentScript("urgent-pointer-without-flag", seg{data: Attack, urgent: 10}),
		requestScript("window-zero-probe", func(p *sessionBuilder) {
			p.send(toClient, seg{window: -1})
			p.send(toServer, attackPart(0, 1))
			p.send(toClient, seg{window: -1})
			p.send(toClient, seg{})
			p.send(toServer, attackPart(0, len(Attack)))
		}),
		requestScript("window-zero-ignored", func(p *sessionBuilder) {
			p.send(toClient, seg{window: -1})
			p.send(toServer, seg{data: Attack})
		}),
		requestScript("window-small-then-large", func(p *sessionBuilder) {
			p.send(toClient, seg{window: 10})
			p.send(toServer, attackPart(0, 10))
			p.next[0] = 10
			p.send(toClient, seg{})
			p.send(toServer, attackPart(10, len(Attack)))
		}),
		requestScript("window-shrinks", func(p *sessionBuilder) {
			p.send(toClient, seg{window: 1})
			p.send(toServer, attackPart(0, len(Attack)))
		}),
		segmentScript("window-beyond-decoy", junk(60_000_000, 10, "x"), attack),
		segmentScript("window-beyond-decoy-near", junk(9_000_000, 10, "x"), attack),
		segmentScript("window-far-inside", junk(60_000, 10, "x"), attack),
		segmentScript("window-before-decoy", junk(-10, 10, "x"), attack),
		segmentScript("window-before-straddle", seg{at: -10, data: "xxxxxxxxxx" + Attack}),
		segmentScript("window-before-straddle-decoy", seg{at: -10, data: "xxxxxxxxxx" + Harmless}, attack),
	)
}

// overlapScripts returns cases that send two versions of the same bytes.
func overlapScripts() []script {
	three := attackThirds()
	places := []struct {
		name   string
		at, to int
	}{
		{"same", 4, 20},
		{"before", 2, 14},
		{"after", 10, 26},
		{"inside", 8, 14},
		{"cover", 2, 26},
		{"start", 4, 12},
		{"end", 12, 20},
		{"longer", 4, 26},
		{"earlier", 2, 20},
	}
	var list []script
	for _, o := range places {
		bad := junk(o.at, o.to-o.at, "x")
		equal := attackPart(o.at, o.to)
		name := "overlap-" + o.name
		list = append(list,
			segmentScript(name+"-decoy-first-direct", three[0], bad, three[1], three[2]),
			segmentScript(name+"-decoy-last-direct", three[0], three[1], bad, three[2]),
			segmentScript(name+"-decoy-first-queued", bad, three[1], three[0], three[2]),
			segmentScript(name+"-decoy-last-queued", three[1], bad, three[0], three[2]),
			segmentScript(name+"-equal", three[0], equal, three[1], three[2]),
			segmentScript(name+"-equal-queued", equal, three[1], three[0], three[2]),
			segmentScript(name+"-decoy-all-queued", three[2], bad, three[1], three[0]),
		)
	}
	versions := []seg{junk(4, 16, "y"), junk(4, 16, "z")}
	list = append(list,
		segmentScript("overlap-three-1", three[1], versions[0], versions[1], three[0], three[2]),
		segmentScript("overlap-three-2", versions[0], three[1], versions[1], three[0], three[2]),
		segmentScript("overlap-three-3", versions[0], versions[1], three[1], three[0], three[2]),
		segmentScript("overlap-whole-decoy-request", seg{data: Attack}, seg{data: Harmless}),
		segmentScript("overlap-grows", attackPart(0, 4), attackPart(0, 10), attackPart(0, 30),
			attackPart(0, len(Attack))),
		segmentScript("overlap-grows-decoy", attackPart(0, 4), seg{data: "GET /good-"}, attackPart(0, len(Attack))),
		segmentScript("overlap-staircase", seg{at: 8, data: "xxxx"}, seg{at: 6, data: "yyyy"}, attackPart(4, 20),
			attackPart(0, 4), attackPart(20, len(Attack))),
	)
	single := func(name string, before bool) script {
		return requestScript(name, func(p *sessionBuilder) {
			if !before {
				p.send(toServer, attackPart(4, len(Attack)))
			}
			for at := 5; at < 16; at++ {
				p.send(toServer, junk(at, 1, "x"))
			}
			if before {
				p.send(toServer, attackPart(4, len(Attack)))
			}
			p.send(toServer, attackPart(0, 4))
		})
	}
	again := func(name string, first, second string, acked bool) script {
		return requestScript(name, func(p *sessionBuilder) {
			p.send(toServer, seg{data: first})
			if acked {
				p.next[0] = len(first)
				p.send(toClient, seg{})
			}
			p.send(toServer, seg{data: second})
		})
	}
	return append(list,
		single("overlap-one-byte-decoys", true), single("overlap-one-byte-decoys-after", false),
		again("retransmit-same", Attack, Attack, false), again("retransmit-same-ack", Attack, Attack, true),
		again("retransmit-changed-before", Harmless, Attack, false),
		again("retransmit-changed-before-ack", Harmless, Attack, true),
		again("retransmit-changed-after", Attack, Harmless, false),
		again("retransmit-changed-after-ack", Attack, Harmless, true),
		again("retransmit-longer", Attack[:30], Attack, false),
		again("retransmit-longer-ack", Attack[:30], Attack, true),
		again("retransmit-shorter", Attack, Attack[:30], false),
		again("retransmit-changed-longer-ack", Harmless[:30], Attack, true),
	)
}

// urgentDataScripts returns cases with urgent bytes, which applications do not read inline.
func urgentDataScripts() []script {
	urg := func(at int, data string, pointer int) seg {
		return seg{at: at, data: data, flags: packet.URG | packet.ACK | packet.PSH, urgent: uint16(pointer)}
	}
	with := func(n int) string { return Attack[:n] + "X" + Attack[n:] }
	list := []script{
		segmentScript("urgent-second-segment", attackPart(0, 9), urg(9, "X"+Attack[9:], 1)),
		segmentScript("urgent-end-of-first", urg(0, Attack[:9]+"X", 10), seg{at: 10, data: Attack[9:]}),
		segmentScript("urgent-pointer-ahead", urg(0, Attack[:9], 10), seg{at: 9, data: "X" + Attack[9:]}),
		segmentScript("urgent-pointer-ahead-flag-again", urg(0, Attack[:9], 10), urg(9, "X"+Attack[9:], 1)),
		segmentScript("urgent-two", urg(0, Attack[:9]+"X", 10), urg(10, Attack[9:12]+"Y", 4),
			seg{at: 14, data: Attack[12:]}),
		segmentScript("urgent-out-of-order", seg{at: 10, data: Attack[9:]}, urg(0, Attack[:9]+"X", 10)),
		segmentScript("urgent-twice", urg(0, with(9), 10), urg(0, with(9), 10)),
		segmentScript("urgent-then-plain", urg(0, with(9), 10), seg{data: with(9)}),
		segmentScript("urgent-one-byte-segments", attackPart(0, 9), urg(9, "X", 1), attackPart(9, 9),
			seg{at: 10, data: Attack[9:]}),
		segmentScript("urgent-in-header", urg(0, with(40), 41)),
		segmentScript("urgent-of-attack", urg(0, Attack, 9)),
		segmentScript("urgent-fin", seg{data: with(9), flags: packet.URG | packet.ACK | packet.FIN, urgent: 10}),
	}
	for _, n := range []int{2, 3, 11, 64, 66, 67} {
		list = append(list, segmentScript(fmt.Sprintf("urgent-whole-pointer-%d", n), urg(0, Attack, n)))
	}
	return append(list, // a byte of the attack is urgent until the next urgent pointer arrives
		segmentScript("urgent-two-at-once", urg(0, Attack[:20], 10), urg(20, "X"+Attack[20:], 1)),
		segmentScript("urgent-two-behind-hole", urg(8, Attack[8:20], 2), urg(20, "X"+Attack[20:], 1), attackPart(0, 8)))
}

// combinedScripts returns cases that use two techniques at once.
func combinedScripts() []script {
	three := attackThirds()
	far := func(s seg, n int) seg { s.at += n; return s }
	rst := seg{at: 300, flags: packet.RST}
	syn := seg{at: 4000, flags: packet.SYN, opts: synOptions[:]}
	return []script{
		segmentScript("mixed-rst-syn", rst, syn, seg{data: Attack}),
		segmentScript("mixed-syn-rst", syn, rst, seg{data: Attack}),
		segmentScript("mixed-rst-syn-mid", three[0], rst, syn, three[1], three[2]),
		segmentScript("mixed-fin-then-rst", seg{at: 500, flags: packet.FIN | packet.ACK}, rst, seg{data: Attack}),
		segmentScript("mixed-reorder-retransmit", three[2], three[1], three[2], three[1], three[0]),
		segmentScript("mixed-reorder-overlap-junk", three[2], far(junk(4, 20, "x"), 0), three[1], three[0]),
		segmentScript("mixed-keepalive-far", attackPart(0, 10), seg{at: 9, data: "#"}, attackPart(10, 20),
			seg{at: 19, data: "#"}, attackPart(20, len(Attack))),
		segmentScript("mixed-probe-decoy", seg{data: "P"}, seg{data: Attack}),
		segmentScript("mixed-decoy-byte-first", seg{data: "G"}, seg{at: 1, data: "XX"}, seg{data: Attack}),
		requestScript("mixed-urgent-two-ack", func(p *sessionBuilder) {
			p.send(toServer, seg{data: Attack[:9] + "X", flags: packet.URG | packet.ACK, urgent: 10})
			p.next[0] = 10
			p.send(toClient, seg{})
			p.send(toServer, seg{at: 10, data: Attack[9:12] + "Y", flags: packet.URG | packet.ACK, urgent: 4},
				seg{at: 14, data: Attack[12:]})
		}),
		requestScript("mixed-ack-between", func(p *sessionBuilder) {
			for i, s := range three {
				p.send(toServer, s)
				p.next[0] = s.at + len(s.data)
				p.send(toClient, seg{ack: -i})
			}
		}),
		requestScript("mixed-ack-partial", func(p *sessionBuilder) {
			p.send(toServer, seg{data: Attack})
			p.next[0] = 10
			p.send(toClient, seg{})
			p.send(toServer, seg{at: 10, data: Harmless[10:]})
		}),
		requestScript("mixed-answer-begins-early", func(p *sessionBuilder) {
			p.send(toServer, three[0], three[1])
			p.next[0] = 20
			p.send(toClient, seg{data: Answer[:20]})
			p.next[1] = 20
			p.send(toServer, three[2])
			p.next[0] = len(Attack)
			p.send(toClient, seg{at: 20, data: Answer[20:]})
			p.next[1] = 0
		}),
	}
}

// sequenceWrapScripts returns cases in which sequence numbers wrap around.
func sequenceWrapScripts() []script {
	var list []script
	three := attackThirds()
	for _, n := range []int{1, 2, 6, 10, 20, 64} {
		wrapped := func(name string, order ...seg) {
			list = append(list, script{fmt.Sprintf("wrap-%d%s", n, name), func(p *sessionBuilder) {
				p.isn[0] = uint32(-n - 1)
				requestScript("", func(p *sessionBuilder) { p.send(toServer, order...) }).run(p)
			}})
		}
		wrapped("", seg{data: Attack})
		wrapped("-order", three[2], three[1], three[0])
		wrapped("-overlap", junk(4, 16, "x"), three[1], three[0], three[2])
		wrapped("-overlap-last", three[1], junk(4, 16, "x"), three[0], three[2])
	}
	isn := func(name string, client, server uint32) {
		list = append(list, script{
			name, func(p *sessionBuilder) { p.isn = [2]uint32{client, server}; p.exchange(Attack) },
		})
	}
	isn("wrap-isn", 0xffffffff, 0xffffffff)
	isn("wrap-zero", 0, 0)
	isn("wrap-sign", 0x7ffffff0, 0x7ffffff0)
	isn("wrap-server", 1, 0xffffffe0)
	return list
}
