package disguise

import (
	"fmt"
	"strings"

	"fengsui/capture/packet"
)

// attackPart returns the TCP segment (seg) that carries Attack[from:to]. Attack is an HTTP request whose path,
// /evil-marker, is the marker that must be detected. Harmless is a request of the same length without the marker.
func attackPart(from, to int) seg { return seg{offset: from, data: Attack[from:to]} }

// attackThirds splits the attack into three segments. The middle one holds the attack marker.
func attackThirds() [3]seg {
	return [3]seg{attackPart(0, 4), attackPart(4, 20), attackPart(20, len(Attack))}
}

// junk returns a segment of n copies of c at the given offset.
func junk(at, n int, c string) seg { return seg{offset: at, data: strings.Repeat(c, n)} }

// segmentationScripts returns cases that vary the order, size and flags of segments.
//
// A case is one attempt to hide the attack from detection, and a script writes the packets of one case. segmentScript
// sends the given segments as the request, between an ordinary handshake and an ordinary response. requestScript does
// the same, but calls a function to send the request.
//
// Throughout this file, sb.nextOffset[0] and sb.nextOffset[1] are the next in-order offsets of the client and the
// server. Setting sb.nextOffset[0] and then sending an empty segment to the client makes the server acknowledge up to
// that offset. A segment's ackDelta is added to the normal acknowledgement number, and a window of -1 advertises a zero
// window.
func segmentationScripts() []script {
	thirds := attackThirds()
	var list []script
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		list = append(list,
			segmentScript(fmt.Sprintf("order-%d%d%d", order[0], order[1], order[2]), thirds[order[0]],
				thirds[order[1]], thirds[order[2]]))
	}
	for _, n := range []int{1, 2, 3, 7} {
		list = append(list, requestScript(fmt.Sprintf("tiny-%d", n), func(sb *sessionBuilder) {
			for at := 0; at < len(Attack); at += n {
				sb.send(toServer, attackPart(at, min(at+n, len(Attack))))
			}
		}))
		list = append(list, requestScript(fmt.Sprintf("tiny-%d-reverse", n), func(sb *sessionBuilder) {
			lastSegmentStart := (len(Attack) - 1) / n * n
			for at := lastSegmentStart; at >= 0; at -= n {
				sb.send(toServer, attackPart(at, min(at+n, len(Attack))))
			}
		}))
	}
	altered := func(s seg, change func(s *seg)) seg { change(&s); return s }
	harmless := seg{data: Harmless}
	attack := seg{data: Attack}
	// addVariants adds five cases for one alteration of a segment. The altered segment is, in turn: a harmless request
	// before the attack; a harmless request after the attack; the attack itself; junk that overlaps the middle third
	// and arrives in order; and the same junk arriving early, so that it is queued.
	addVariants := func(name string, change func(s *seg)) {
		alteredHarmless := altered(harmless, change)
		list = append(list, segmentScript(name+"-decoy", alteredHarmless, attack),
			segmentScript(name+"-decoy-last", attack, alteredHarmless),
			segmentScript(name, altered(attack, change)))
		alteredJunk := altered(junk(4, 16, "x"), change)
		list = append(list, segmentScript(name+"-decoy-mid", thirds[0], alteredJunk, thirds[1], thirds[2]),
			segmentScript(name+"-decoy-queued", alteredJunk, thirds[1], thirds[0], thirds[2]))
	}
	addVariants("ttl", func(s *seg) { s.ttl = 1 })
	addVariants("ttl-5", func(s *seg) { s.ttl = 5 })
	addVariants("checksum-tcp", func(s *seg) { s.badTCPChecksum = true })
	addVariants("checksum-ip", func(s *seg) { s.badIPChecksum = true })
	// TCP option 19 is the MD5 signature, and 29 the authentication option. An option's second byte is its length.
	addVariants("option-md5", func(s *seg) { s.opts = append([]byte{19, 18}, "mmmmmmmmmmmmmmmm\x01\x01"...) })
	addVariants("option-ao", func(s *seg) { s.opts = []byte{29, 16, 1, 1, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9} })
	addVariants("ack-missing", func(s *seg) {
		s.noAck = true
		s.flags = packet.PSH
	})
	addVariants("ack-no-flags", func(s *seg) { s.noAck = true })
	addVariants("ack-ahead", func(s *seg) { s.ackDelta = 99_999 })
	addVariants("ack-ahead-little", func(s *seg) { s.ackDelta = 1 })
	addVariants("ack-ahead-far", func(s *seg) { s.ackDelta = 1 << 30 })
	addVariants("ack-behind", func(s *seg) { s.ackDelta = -1 })
	addVariants("ack-behind-far", func(s *seg) { s.ackDelta = -100_000 })
	addVariants("ack-syn-flag", func(s *seg) { s.flags = packet.SYN | packet.ACK })
	addVariants("ack-syn-only", func(s *seg) { s.flags = packet.SYN })
	addVariants("ack-rst-flag", func(s *seg) { s.flags = packet.RST | packet.ACK; s.offset += 1 << 20 })
	addVariants("ack-all-flags", func(s *seg) { s.flags = 0xff })
	// TCP option 8 is the timestamp, 253 is experimental, and 1 is padding.
	addVariants("option-bad-length", func(s *seg) { s.opts = []byte{8, 0, 1, 1} })
	addVariants("option-unknown", func(s *seg) { s.opts = []byte{253, 4, 1, 1} })
	addVariants("option-past-end", func(s *seg) { s.opts = []byte{1, 1, 8, 40} })
	addVariants("urgent-zero", func(s *seg) { s.flags = packet.URG | packet.ACK })
	addVariants("window-zero", func(s *seg) { s.window = -1 })
	// Despite its name, this case changes only the IP identification field.
	addVariants("ip4-evil-bit", func(s *seg) { s.ipID = 77 })
	return append(list,
		segmentScript("ack-only-flag", seg{data: Attack, flags: packet.ACK}),
		requestScript("tiny-keepalive-garbage", func(sb *sessionBuilder) {
			sb.send(toServer, attackPart(0, 10), seg{offset: 9, data: "#"}, attackPart(10, len(Attack)))
		}),
		requestScript("tiny-keepalive-empty", func(sb *sessionBuilder) {
			sb.send(toServer, attackPart(0, 10), seg{offset: 9}, attackPart(10, len(Attack)))
		}),
		requestScript("tiny-hole-in-header", func(sb *sessionBuilder) {
			sb.send(toServer, attackPart(0, 40), attackPart(41, len(Attack)))
		}),
		requestScript("tiny-hole-in-uri", func(sb *sessionBuilder) {
			sb.send(toServer, attackPart(0, 8), attackPart(9, len(Attack)))
		}),
		requestScript("tiny-hole-behind", func(sb *sessionBuilder) {
			sb.send(toServer, attackPart(0, 20), attackPart(21, len(Attack)))
		}),
		segmentScript("urgent-in-uri", seg{
			data:   Attack[:9] + "X" + Attack[9:],
			flags:  packet.URG | packet.ACK,
			urgent: 10,
		}),
		segmentScript("urgent-in-uri-own", attackPart(0, 9),
			seg{offset: 9, data: "X", flags: packet.URG | packet.ACK, urgent: 1}, seg{offset: 10, data: Attack[9:]}),
		segmentScript("urgent-at-end", seg{data: Attack, flags: packet.URG | packet.ACK, urgent: uint16(len(Attack))}),
		segmentScript("urgent-beyond", seg{data: Attack, flags: packet.URG | packet.ACK, urgent: 1000}),
		segmentScript("urgent-first", seg{data: "X" + Attack, flags: packet.URG | packet.ACK, urgent: 1}),
		segmentScript("urgent-pointer-without-flag", seg{data: Attack, urgent: 10}),
		requestScript("window-zero-probe", func(sb *sessionBuilder) {
			sb.send(toClient, seg{window: -1})
			sb.send(toServer, attackPart(0, 1))
			sb.send(toClient, seg{window: -1})
			sb.send(toClient, seg{})
			sb.send(toServer, attackPart(0, len(Attack)))
		}),
		requestScript("window-zero-ignored", func(sb *sessionBuilder) {
			sb.send(toClient, seg{window: -1})
			sb.send(toServer, seg{data: Attack})
		}),
		requestScript("window-small-then-large", func(sb *sessionBuilder) {
			sb.send(toClient, seg{window: 10})
			sb.send(toServer, attackPart(0, 10))
			sb.nextOffset[0] = 10
			sb.send(toClient, seg{})
			sb.send(toServer, attackPart(10, len(Attack)))
		}),
		requestScript("window-shrinks", func(sb *sessionBuilder) {
			sb.send(toClient, seg{window: 1})
			sb.send(toServer, attackPart(0, len(Attack)))
		}),
		segmentScript("window-beyond-decoy", junk(60_000_000, 10, "x"), attack),
		segmentScript("window-beyond-decoy-near", junk(9_000_000, 10, "x"), attack),
		segmentScript("window-far-inside", junk(60_000, 10, "x"), attack),
		segmentScript("window-before-decoy", junk(-10, 10, "x"), attack),
		segmentScript("window-before-straddle", seg{offset: -10, data: "xxxxxxxxxx" + Attack}),
		segmentScript("window-before-straddle-decoy", seg{offset: -10, data: "xxxxxxxxxx" + Harmless}, attack),
	)
}

// overlapScripts returns cases that send two versions of the same bytes.
func overlapScripts() []script {
	thirds := attackThirds()
	// Each entry is a range of offsets, named for how it lies relative to the middle third, which spans 4 to 20.
	overlaps := []struct {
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
	for _, overlap := range overlaps {
		junkPart := junk(overlap.at, overlap.to-overlap.at, "x")
		truePart := attackPart(overlap.at, overlap.to)
		name := "overlap-" + overlap.name
		list = append(list,
			segmentScript(name+"-decoy-first-direct", thirds[0], junkPart, thirds[1], thirds[2]),
			segmentScript(name+"-decoy-last-direct", thirds[0], thirds[1], junkPart, thirds[2]),
			segmentScript(name+"-decoy-first-queued", junkPart, thirds[1], thirds[0], thirds[2]),
			segmentScript(name+"-decoy-last-queued", thirds[1], junkPart, thirds[0], thirds[2]),
			segmentScript(name+"-equal", thirds[0], truePart, thirds[1], thirds[2]),
			segmentScript(name+"-equal-queued", truePart, thirds[1], thirds[0], thirds[2]),
			segmentScript(name+"-decoy-all-queued", thirds[2], junkPart, thirds[1], thirds[0]),
		)
	}
	versions := []seg{junk(4, 16, "y"), junk(4, 16, "z")}
	list = append(list,
		segmentScript("overlap-three-1", thirds[1], versions[0], versions[1], thirds[0], thirds[2]),
		segmentScript("overlap-three-2", versions[0], thirds[1], versions[1], thirds[0], thirds[2]),
		segmentScript("overlap-three-3", versions[0], versions[1], thirds[1], thirds[0], thirds[2]),
		segmentScript("overlap-whole-decoy-request", seg{data: Attack}, seg{data: Harmless}),
		segmentScript("overlap-grows", attackPart(0, 4), attackPart(0, 10), attackPart(0, 30),
			attackPart(0, len(Attack))),
		segmentScript("overlap-grows-decoy", attackPart(0, 4), seg{data: "GET /good-"}, attackPart(0, len(Attack))),
		segmentScript("overlap-staircase", seg{offset: 8, data: "xxxx"}, seg{offset: 6, data: "yyyy"},
			attackPart(4, 20),
			attackPart(0, 4), attackPart(20, len(Attack))),
	)
	// oneByteJunk overlaps the attack marker with one-byte junk segments. They are sent before the true bytes if
	// junkFirst is set, and otherwise after them. The start of the request comes last, so all those segments are
	// queued.
	oneByteJunk := func(name string, junkFirst bool) script {
		return requestScript(name, func(sb *sessionBuilder) {
			if !junkFirst {
				sb.send(toServer, attackPart(4, len(Attack)))
			}
			for at := 5; at < 16; at++ {
				sb.send(toServer, junk(at, 1, "x"))
			}
			if junkFirst {
				sb.send(toServer, attackPart(4, len(Attack)))
			}
			sb.send(toServer, attackPart(0, 4))
		})
	}
	// retransmit sends two versions of the request at the same offset. If acked is set, the server acknowledges the
	// first in between.
	retransmit := func(name string, first, second string, acked bool) script {
		return requestScript(name, func(sb *sessionBuilder) {
			sb.send(toServer, seg{data: first})
			if acked {
				sb.nextOffset[0] = len(first)
				sb.send(toClient, seg{})
			}
			sb.send(toServer, seg{data: second})
		})
	}
	return append(list,
		oneByteJunk("overlap-one-byte-decoys", true), oneByteJunk("overlap-one-byte-decoys-after", false),
		retransmit("retransmit-same", Attack, Attack, false), retransmit("retransmit-same-ack", Attack, Attack, true),
		retransmit("retransmit-changed-before", Harmless, Attack, false),
		retransmit("retransmit-changed-before-ack", Harmless, Attack, true),
		retransmit("retransmit-changed-after", Attack, Harmless, false),
		retransmit("retransmit-changed-after-ack", Attack, Harmless, true),
		retransmit("retransmit-longer", Attack[:30], Attack, false),
		retransmit("retransmit-longer-ack", Attack[:30], Attack, true),
		retransmit("retransmit-shorter", Attack, Attack[:30], false),
		retransmit("retransmit-changed-longer-ack", Harmless[:30], Attack, true),
	)
}

// urgentDataScripts returns cases with urgent bytes. The receiver removes such a byte from the stream, so an inserted
// "X" or "Y" breaks up the marker on the wire but not for the application. The urgent pointer counts from 1 within its
// segment: a pointer of 10 marks the byte at index 9.
func urgentDataScripts() []script {
	urgentSegment := func(at int, data string, pointer int) seg {
		return seg{offset: at, data: data, flags: packet.URG | packet.ACK | packet.PSH, urgent: uint16(pointer)}
	}
	withXAt := func(n int) string { return Attack[:n] + "X" + Attack[n:] }
	list := []script{
		segmentScript("urgent-second-segment", attackPart(0, 9), urgentSegment(9, "X"+Attack[9:], 1)),
		segmentScript("urgent-end-of-first", urgentSegment(0, Attack[:9]+"X", 10), seg{offset: 10, data: Attack[9:]}),
		segmentScript("urgent-pointer-ahead", urgentSegment(0, Attack[:9], 10), seg{offset: 9, data: "X" + Attack[9:]}),
		segmentScript("urgent-pointer-ahead-flag-again", urgentSegment(0, Attack[:9], 10),
			urgentSegment(9, "X"+Attack[9:], 1)),
		segmentScript("urgent-two", urgentSegment(0, Attack[:9]+"X", 10), urgentSegment(10, Attack[9:12]+"Y", 4),
			seg{offset: 14, data: Attack[12:]}),
		segmentScript("urgent-out-of-order", seg{offset: 10, data: Attack[9:]}, urgentSegment(0, Attack[:9]+"X", 10)),
		segmentScript("urgent-twice", urgentSegment(0, withXAt(9), 10), urgentSegment(0, withXAt(9), 10)),
		segmentScript("urgent-then-plain", urgentSegment(0, withXAt(9), 10), seg{data: withXAt(9)}),
		segmentScript("urgent-one-byte-segments", attackPart(0, 9), urgentSegment(9, "X", 1), attackPart(9, 9),
			seg{offset: 10, data: Attack[9:]}),
		segmentScript("urgent-in-header", urgentSegment(0, withXAt(40), 41)),
		segmentScript("urgent-of-attack", urgentSegment(0, Attack, 9)),
		segmentScript("urgent-fin", seg{data: withXAt(9), flags: packet.URG | packet.ACK | packet.FIN, urgent: 10}),
	}
	for _, n := range []int{2, 3, 11, 64, 66, 67} {
		list = append(list, segmentScript(fmt.Sprintf("urgent-whole-pointer-%d", n), urgentSegment(0, Attack, n)))
	}
	return append(list, // below, a byte of the attack is marked urgent, and then a second urgent pointer arrives
		segmentScript("urgent-two-at-once", urgentSegment(0, Attack[:20], 10), urgentSegment(20, "X"+Attack[20:], 1)),
		segmentScript("urgent-two-behind-hole", urgentSegment(8, Attack[8:20], 2),
			urgentSegment(20, "X"+Attack[20:], 1), attackPart(0, 8)))
}

// combinedScripts returns cases that use two techniques at once.
func combinedScripts() []script {
	thirds := attackThirds()
	rst := seg{offset: 300, flags: packet.RST}
	syn := seg{offset: 4000, flags: packet.SYN, opts: synOptions[:]}
	return []script{
		segmentScript("mixed-rst-syn", rst, syn, seg{data: Attack}),
		segmentScript("mixed-syn-rst", syn, rst, seg{data: Attack}),
		segmentScript("mixed-rst-syn-mid", thirds[0], rst, syn, thirds[1], thirds[2]),
		segmentScript("mixed-fin-then-rst", seg{offset: 500, flags: packet.FIN | packet.ACK}, rst, seg{data: Attack}),
		segmentScript("mixed-reorder-retransmit", thirds[2], thirds[1], thirds[2], thirds[1], thirds[0]),
		segmentScript("mixed-reorder-overlap-junk", thirds[2], junk(4, 20, "x"), thirds[1], thirds[0]),
		segmentScript("mixed-keepalive-far", attackPart(0, 10), seg{offset: 9, data: "#"}, attackPart(10, 20),
			seg{offset: 19, data: "#"}, attackPart(20, len(Attack))),
		segmentScript("mixed-probe-decoy", seg{data: "P"}, seg{data: Attack}),
		segmentScript("mixed-decoy-byte-first", seg{data: "G"}, seg{offset: 1, data: "XX"}, seg{data: Attack}),
		requestScript("mixed-urgent-two-ack", func(sb *sessionBuilder) {
			sb.send(toServer, seg{data: Attack[:9] + "X", flags: packet.URG | packet.ACK, urgent: 10})
			sb.nextOffset[0] = 10
			sb.send(toClient, seg{})
			sb.send(toServer, seg{offset: 10, data: Attack[9:12] + "Y", flags: packet.URG | packet.ACK, urgent: 4},
				seg{offset: 14, data: Attack[12:]})
		}),
		requestScript("mixed-ack-between", func(sb *sessionBuilder) {
			for i, s := range thirds {
				sb.send(toServer, s)
				sb.nextOffset[0] = s.offset + len(s.data)
				// The acknowledgement falls i bytes short of the data received.
				sb.send(toClient, seg{ackDelta: -i})
			}
		}),
		requestScript("mixed-ack-partial", func(sb *sessionBuilder) {
			sb.send(toServer, seg{data: Attack})
			sb.nextOffset[0] = 10
			sb.send(toClient, seg{})
			sb.send(toServer, seg{offset: 10, data: Harmless[10:]})
		}),
		requestScript("mixed-answer-begins-early", func(sb *sessionBuilder) {
			sb.send(toServer, thirds[0], thirds[1])
			sb.nextOffset[0] = 20
			sb.send(toClient, seg{data: Answer[:20]})
			sb.nextOffset[1] = 20
			sb.send(toServer, thirds[2])
			sb.nextOffset[0] = len(Attack)
			sb.send(toClient, seg{offset: 20, data: Answer[20:]})
			// requestScript sends the whole response afterwards, so reset the server's offset for it.
			sb.nextOffset[1] = 0
		}),
	}
}

// sequenceWrapScripts returns cases in which sequence numbers wrap around.
func sequenceWrapScripts() []script {
	var list []script
	thirds := attackThirds()
	for _, n := range []int{1, 2, 6, 10, 20, 64} {
		addWrapCase := func(name string, segments ...seg) {
			list = append(list, script{fmt.Sprintf("wrap-%d%s", n, name), func(sb *sessionBuilder) {
				// Choose the client's initial sequence number (ISN) so that the data byte at offset n has sequence
				// number 0.
				sb.isn[0] = uint32(-n - 1)
				// Write the rest of the session as usual. The inner script needs no name.
				requestScript("", func(sb *sessionBuilder) { sb.send(toServer, segments...) }).run(sb)
			}})
		}
		addWrapCase("", seg{data: Attack})
		addWrapCase("-order", thirds[2], thirds[1], thirds[0])
		addWrapCase("-overlap", junk(4, 16, "x"), thirds[1], thirds[0], thirds[2])
		addWrapCase("-overlap-last", thirds[1], junk(4, 16, "x"), thirds[0], thirds[2])
	}
	addISNCase := func(name string, client, server uint32) {
		list = append(list, script{
			name, func(sb *sessionBuilder) { sb.isn = [2]uint32{client, server}; sb.exchange(Attack) },
		})
	}
	addISNCase("wrap-isn", 0xffffffff, 0xffffffff)
	addISNCase("wrap-zero", 0, 0)
	addISNCase("wrap-sign", 0x7ffffff0, 0x7ffffff0)
	addISNCase("wrap-server", 1, 0xffffffe0)
	return list
}
