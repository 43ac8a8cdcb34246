package disguise

import (
	"fmt"
	"time"

	"fengsui/capture/packet"
)

const (
	syn = packet.SYN
	ack = packet.ACK
	fin = packet.FIN
	rst = packet.RST
)

// teardownScripts returns cases with FINs and RSTs that hosts ignore, and some that they accept.
//
// A script writes the packets of one case, which is one attempt to evade detection. In all scripts, Attack is the
// request that must be detected, and Harmless is a request that must raise no alert.
//
// A seg is one TCP segment. Its offset counts from the first byte after the SYN, so the SYN itself is at -1. Without
// flags, it is sent with ACK, so the empty seg is a bare ACK. Its ackDelta is added to the correct acknowledgement
// number.
//
// segmentScript and requestScript supply a normal handshake, response and close. The former sends the request as the
// given segments, and the latter calls the given function to send it.
func teardownScripts() []script {
	var list []script
	// addBeforeAndMid adds two cases: one sends s before the request, and the other in the middle of it.
	addBeforeAndMid := func(name string, s seg) {
		list = append(list, segmentScript(name, s, seg{data: Attack}))
		mid := s
		mid.offset += 10
		list = append(list, segmentScript(name+"-mid", attackPart(0, 10), mid, attackPart(10, len(Attack))))
	}
	for _, f := range []struct {
		name  string
		flags uint8
	}{{"rst", rst}, {"rst-ack", rst | ack}, {"fin", fin | ack}} {
		addBeforeAndMid(f.name+"-exact", seg{flags: f.flags})
		addBeforeAndMid(f.name+"-in-window", seg{offset: 5000, flags: f.flags})
		addBeforeAndMid(f.name+"-in-window-little", seg{offset: 1, flags: f.flags})
		addBeforeAndMid(f.name+"-after-window", seg{offset: 1 << 30, flags: f.flags})
		addBeforeAndMid(f.name+"-before-window", seg{offset: -1, flags: f.flags})
		addBeforeAndMid(f.name+"-far-before", seg{offset: -100_000, flags: f.flags})
		addBeforeAndMid(f.name+"-bad-checksum", seg{flags: f.flags, badTCPChecksum: true})
		addBeforeAndMid(f.name+"-bad-ip-checksum", seg{flags: f.flags, badIPChecksum: true})
		// With a TTL of 2, the segment expires before it reaches the server.
		addBeforeAndMid(f.name+"-lost", seg{flags: f.flags, ttl: 2})
		// Option 19 is an 18-byte TCP MD5 signature. Two NOP options pad it.
		addBeforeAndMid(f.name+"-md5", seg{flags: f.flags, opts: append([]byte{19, 18}, "mmmmmmmmmmmmmmmm\x01\x01"...)})
		addBeforeAndMid(f.name+"-ack-ahead", seg{flags: f.flags, ackDelta: 100_000})
		list = append(list, requestScript(f.name+"-server-exact", func(sb *sessionBuilder) {
			sb.send(toClient, seg{flags: f.flags})
			sb.send(toServer, seg{data: Attack})
		}), requestScript(f.name+"-server-in-window", func(sb *sessionBuilder) {
			sb.send(toClient, seg{offset: 5000, flags: f.flags})
			sb.send(toServer, seg{data: Attack})
		}), script{f.name + "-before-synack", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toServer, seg{flags: f.flags, offset: 7})
			sb.synAck()
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}}, script{f.name + "-before-synack-exact", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toServer, seg{flags: f.flags})
			sb.synAck()
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}}, script{f.name + "-after-synack", func(sb *sessionBuilder) {
			sb.syn()
			sb.synAck()
			sb.send(toServer, seg{flags: f.flags, offset: 100})
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}}, script{f.name + "-server-before-synack", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toClient, seg{flags: f.flags, offset: 5})
			sb.synAck()
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}})
	}
	return append(list,
		segmentScript("fin-with-request", seg{data: Attack, flags: fin | ack}),
		segmentScript("fin-christmas", seg{data: Attack, flags: fin | ack | packet.PSH | packet.URG}),
		segmentScript("fin-no-ack", seg{flags: fin, noAck: true}, seg{data: Attack}),
		segmentScript("fin-before-data", attackPart(20, len(Attack)), seg{offset: len(Attack), flags: fin | ack},
			attackPart(0, 20)),
		requestScript("fin-then-data-next", func(sb *sessionBuilder) {
			sb.send(toServer, seg{flags: fin | ack}, seg{offset: 1, data: Attack})
			// The FIN has used one sequence number, so advance the client's offset by one.
			sb.markReceived(1)
		}),
		segmentScript("fin-early-data", attackPart(0, 10), seg{offset: 10, flags: fin | ack},
			attackPart(10, len(Attack))),
	)
}

// handshakeScript returns a script in which only the handshake is special.
func handshakeScript(name string, run func(sb *sessionBuilder)) script {
	return script{name, func(sb *sessionBuilder) { run(sb); sb.sendRequest(Attack); sb.sendResponse(); sb.close() }}
}

func unusualHandshakeScripts() []script {
	return []script{
		handshakeScript("plain", func(sb *sessionBuilder) { sb.handshake() }),
		handshakeScript("open-ecn", func(sb *sessionBuilder) {
			// The client sets both ECN flags, CWR (0x80) and ECE (0x40). The server answers with ECE.
			sb.send(toServer, seg{offset: -1, flags: syn | 0xc0, opts: synOptions[:]})
			sb.send(toClient, seg{offset: -1, flags: syn | ack | 0x40, opts: synOptions[:]})
			sb.send(toServer, seg{})
		}),
		handshakeScript("open-syn-push-urg", func(sb *sessionBuilder) {
			sb.send(toServer, seg{offset: -1, flags: syn | packet.PSH | packet.URG, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("open-syn-fin", func(sb *sessionBuilder) {
			sb.send(toServer, seg{offset: -1, flags: syn | fin, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("open-syn-rst", func(sb *sessionBuilder) {
			sb.send(toServer, seg{offset: -1, flags: syn | rst, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("open-no-third", func(sb *sessionBuilder) { sb.syn(); sb.synAck() }),
		handshakeScript("open-split-handshake", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toClient, seg{offset: -1})
			sb.send(toClient, seg{offset: -1, flags: syn, opts: synOptions[:]})
			sb.send(toServer, seg{offset: -1, flags: syn | ack, opts: synOptions[:]})
			sb.send(toClient, seg{})
		}),
		handshakeScript("open-split-handshake-3", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toClient, seg{offset: -1, flags: syn, opts: synOptions[:]})
			sb.send(toServer, seg{offset: -1, flags: syn | ack, opts: synOptions[:]})
			sb.send(toClient, seg{})
		}),
		handshakeScript("open-simultaneous", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toClient, seg{offset: -1, flags: syn, opts: synOptions[:]})
			sb.send(toServer, seg{offset: -1, flags: syn | ack, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("synack-twice", func(sb *sessionBuilder) {
			sb.syn()
			sb.synAck()
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("synack-late", func(sb *sessionBuilder) { sb.handshake(); sb.synAck() }),
		handshakeScript("synack-other-last", func(sb *sessionBuilder) {
			sb.syn()
			sb.synAck()
			sb.send(toClient, seg{offset: 77_000, flags: syn | ack, opts: synOptions[:]})
			sb.send(toServer, seg{})
		}),
		handshakeScript("synack-other-first", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toClient, seg{offset: 77_000, flags: syn | ack, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("synack-wrong-ack-first", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toClient, seg{offset: -1, flags: syn | ack, ackDelta: 500, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
		}),
		handshakeScript("synack-wrong-ack-last", func(sb *sessionBuilder) {
			sb.syn()
			sb.synAck()
			sb.send(toClient, seg{offset: -1, flags: syn | ack, ackDelta: 500, opts: synOptions[:]})
			sb.send(toServer, seg{})
		}),
		handshakeScript("open-third-wrong-ack", func(sb *sessionBuilder) {
			sb.syn()
			sb.synAck()
			sb.send(toServer, seg{ackDelta: 900}, seg{})
		}),
		handshakeScript("open-third-wrong-seq", func(sb *sessionBuilder) {
			sb.syn()
			sb.synAck()
			sb.send(toServer, seg{offset: 900}, seg{})
		}),
	}
}

// synDataScripts returns cases with data in the SYN, which the server accepts only with TCP Fast Open.
func synDataScripts() []script {
	return []script{
		{"syn-data", func(sb *sessionBuilder) {
			sb.send(toServer, seg{offset: -1, data: Attack, flags: syn, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}},
		{"syn-data-decoy", func(sb *sessionBuilder) {
			sb.send(toServer, seg{offset: -1, data: Harmless, flags: syn, opts: synOptions[:]})
			sb.synAck()
			sb.send(toServer, seg{})
			sb.sendRequest(Attack)
			sb.sendResponse()
			sb.close()
		}},
		{"syn-data-taken", func(sb *sessionBuilder) {
			sb.send(toServer, seg{
				offset: -1,
				data:   Attack,
				flags:  syn,
				// Option 34 is a Fast Open cookie.
				opts: append([]byte{34, 10, 1, 2, 3, 4, 5, 6, 7, 8, 1, 1}, synOptions[:]...),
			})
			sb.markReceived(len(Attack))
			sb.synAck()
			sb.send(toServer, seg{offset: len(Attack)})
			sb.sendResponse()
			sb.close()
		}},
	}
}

// repeatedSYNScripts returns cases with a second SYN at each stage of the handshake.
func repeatedSYNScripts() []script {
	var list []script
	for _, when := range []struct {
		name          string
		before, after func(sb *sessionBuilder)
	}{
		{
			"before-ack",
			func(sb *sessionBuilder) { sb.syn() },
			func(sb *sessionBuilder) { sb.synAck(); sb.send(toServer, seg{}) },
		},
		{
			"after-synack",
			func(sb *sessionBuilder) { sb.syn(); sb.synAck() },
			func(sb *sessionBuilder) { sb.send(toServer, seg{}) },
		},
		{"established", func(sb *sessionBuilder) { sb.handshake() }, func(*sessionBuilder) {}},
	} {
		for _, s := range []struct {
			name string
			seg  seg
		}{
			{"", seg{offset: -1, flags: syn}},
			{"-other-isn", seg{offset: 7_000_000, flags: syn}},
			{"-in-window", seg{offset: 100, flags: syn}},
			{"-bad-checksum", seg{offset: 7_000_000, flags: syn, badTCPChecksum: true}},
			{"-lost", seg{offset: 7_000_000, flags: syn, ttl: 2}},
			{"-lower-isn", seg{offset: -900, flags: syn}},
			{"-syn-ack", seg{offset: 7_000_000, flags: syn | ack}},
		} {
			s.seg.opts = synOptions[:]
			list = append(list, handshakeScript("syn-again-"+when.name+s.name, func(sb *sessionBuilder) {
				when.before(sb)
				sb.send(toServer, s.seg)
				when.after(sb)
			}))
		}
	}
	return list
}

// portReuseScripts returns cases with two connections on the same ports, and the attack in the second one.
func portReuseScripts() []script {
	// These are the ways in which the first connection ends. sb.nextOffset holds each side's next in-order offset. Here
	// and in sb.isn, index 0 is the client and index 1 the server.
	ends := []struct {
		name string
		run  func(sb *sessionBuilder)
	}{
		{"fin", func(sb *sessionBuilder) { sb.close() }},
		{"half", func(sb *sessionBuilder) { sb.send(toServer, seg{offset: sb.nextOffset[0], flags: fin | ack}) }},
		{
			"half-server",
			func(sb *sessionBuilder) { sb.send(toClient, seg{offset: sb.nextOffset[1], flags: fin | ack}) },
		},
		{"none", func(*sessionBuilder) {}},
		{"rst", func(sb *sessionBuilder) { sb.send(toServer, seg{offset: sb.nextOffset[0], flags: rst}) }},
		{"rst-server", func(sb *sessionBuilder) { sb.send(toClient, seg{offset: sb.nextOffset[1], flags: rst | ack}) }},
		{"rst-out", func(sb *sessionBuilder) { sb.send(toServer, seg{offset: 1_000_000 - 1, flags: rst}) }},
	}
	var list []script
	for _, ending := range ends {
		// isn is the client's initial sequence number in the second connection. In the first connection it is 1000.
		// 1067 is the number that follows the first connection's SYN, 65-byte request and FIN.
		for _, second := range []struct {
			name string
			isn  uint32
		}{{"higher", 900_000}, {"lower", 5}, {"same", 1000}, {"next", 1067}} {
			list = append(list, script{"reuse-" + ending.name + "-" + second.name, func(sb *sessionBuilder) {
				sb.handshake()
				sb.sendRequest(Harmless)
				sb.sendResponse()
				ending.run(sb)
				sb.reconnect(second.isn)
				sb.exchange(Attack)
			}})
		}
		for _, seconds := range []time.Duration{30, 120, 700, 4000} {
			list = append(list,
				script{fmt.Sprintf("reuse-%s-after-%ds", ending.name, seconds), func(sb *sessionBuilder) {
					sb.handshake()
					sb.sendRequest(Harmless)
					sb.sendResponse()
					ending.run(sb)
					sb.wait(seconds * time.Second)
					sb.reconnect(900_000)
					sb.exchange(Attack)
				}})
		}
	}
	// In this case the server has forgotten the first connection.
	list = append(list, script{"reuse-none-new-server", func(sb *sessionBuilder) {
		sb.handshake()
		sb.sendRequest(Harmless)
		sb.sendResponse()
		sb.reconnect(5)
		sb.isn[1] = 77_000_000
		sb.exchange(Attack)
	}})
	return append(list, script{
		"reuse-evil-first",
		func(sb *sessionBuilder) { sb.exchange(Attack); sb.reconnect(900_000); sb.exchange(Attack) },
	},
		script{
			"reuse-syn-only-first",
			func(sb *sessionBuilder) { sb.syn(); sb.reconnect(900_000); sb.exchange(Attack) },
		},
		script{"reuse-refused-first", func(sb *sessionBuilder) {
			sb.syn()
			// The offset gives the sequence number 0, as in the RST of a closed port.
			sb.send(toClient, seg{offset: -int(sb.isn[1]) - 1, flags: rst | ack})
			sb.reconnect(900_000)
			sb.exchange(Attack)
		}})
}
