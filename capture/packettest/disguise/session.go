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
func teardownScripts() []script {
	var list []script
	both := func(name string, s seg) {
		list = append(list, segmentScript(name, s, seg{data: Attack}))
		mid := s
		mid.at += 10
		list = append(list, segmentScript(name+"-mid", attackPart(0, 10), mid, attackPart(10, len(Attack))))
	}
	for _, f := range []struct {
		name  string
		flags uint8
	}{{"rst", rst}, {"rst-ack", rst | ack}, {"fin", fin | ack}} {
		both(f.name+"-exact", seg{flags: f.flags})
		both(f.name+"-in-window", seg{at: 5000, flags: f.flags})
		both(f.name+"-in-window-little", seg{at: 1, flags: f.flags})
		both(f.name+"-after-window", seg{at: 1 << 30, flags: f.flags})
		both(f.name+"-before-window", seg{at: -1, flags: f.flags})
		both(f.name+"-far-before", seg{at: -100_000, flags: f.flags})
		both(f.name+"-bad-checksum", seg{flags: f.flags, badSum: true})
		both(f.name+"-bad-ip-checksum", seg{flags: f.flags, badIP: true})
		both(f.name+"-lost", seg{flags: f.flags, ttl: 2})
		both(f.name+"-md5", seg{flags: f.flags, opts: append([]byte{19, 18}, "mmmmmmmmmmmmmmmm\x01\x01"...)})
		both(f.name+"-ack-ahead", seg{flags: f.flags, ack: 100_000})
		list = append(list, requestScript(f.name+"-server-exact", func(p *sessionBuilder) {
			p.send(toClient, seg{flags: f.flags})
			p.send(toServer, seg{data: Attack})
		}), requestScript(f.name+"-server-in-window", func(p *sessionBuilder) {
			p.send(toClient, seg{at: 5000, flags: f.flags})
			p.send(toServer, seg{data: Attack})
		}), script{f.name + "-before-synack", func(p *sessionBuilder) {
			p.syn()
			p.send(toServer, seg{flags: f.flags, at: 7})
			p.synAck()
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}}, script{f.name + "-before-synack-exact", func(p *sessionBuilder) {
			p.syn()
			p.send(toServer, seg{flags: f.flags})
			p.synAck()
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}}, script{f.name + "-after-synack", func(p *sessionBuilder) {
			p.syn()
			p.synAck()
			p.send(toServer, seg{flags: f.flags, at: 100})
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}}, script{f.name + "-server-before-synack", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{flags: f.flags, at: 5})
			p.synAck()
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}})
	}
	return append(list,
		segmentScript("fin-with-request", seg{data: Attack, flags: fin | ack}),
		segmentScript("fin-christmas", seg{data: Attack, flags: fin | ack | packet.PSH | packet.URG}),
		segmentScript("fin-no-ack", seg{flags: fin, noAck: true}, seg{data: Attack}),
		segmentScript("fin-before-data", attackPart(20, len(Attack)), seg{at: len(Attack), flags: fin | ack},
			attackPart(0, 20)),
		requestScript("fin-then-data-next", func(p *sessionBuilder) {
			p.send(toServer, seg{flags: fin | ack}, seg{at: 1, data: Attack})
			p.markReceived(1)
		}),
		segmentScript("fin-early-data", attackPart(0, 10), seg{at: 10, flags: fin | ack}, attackPart(10, len(Attack))),
	)
}

// handshakeScript returns a script in which only the handshake is special.
func handshakeScript(name string, run func(p *sessionBuilder)) script {
	return script{name, func(p *sessionBuilder) { run(p); p.sendRequest(Attack); p.sendResponse(); p.close() }}
}

func unusualHandshakeScripts() []script {
	return []script{
		handshakeScript("plain", func(p *sessionBuilder) { p.handshake() }),
		handshakeScript("open-ecn", func(p *sessionBuilder) {
			p.send(toServer, seg{at: -1, flags: syn | 0xc0, opts: synOptions[:]})
			p.send(toClient, seg{at: -1, flags: syn | ack | 0x40, opts: synOptions[:]})
			p.send(toServer, seg{})
		}),
		handshakeScript("open-syn-push-urg", func(p *sessionBuilder) {
			p.send(toServer, seg{at: -1, flags: syn | packet.PSH | packet.URG, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("open-syn-fin", func(p *sessionBuilder) {
			p.send(toServer, seg{at: -1, flags: syn | fin, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("open-syn-rst", func(p *sessionBuilder) {
			p.send(toServer, seg{at: -1, flags: syn | rst, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("open-no-third", func(p *sessionBuilder) { p.syn(); p.synAck() }),
		handshakeScript("open-split-handshake", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{at: -1})
			p.send(toClient, seg{at: -1, flags: syn, opts: synOptions[:]})
			p.send(toServer, seg{at: -1, flags: syn | ack, opts: synOptions[:]})
			p.send(toClient, seg{})
		}),
		handshakeScript("open-split-handshake-3", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{at: -1, flags: syn, opts: synOptions[:]})
			p.send(toServer, seg{at: -1, flags: syn | ack, opts: synOptions[:]})
			p.send(toClient, seg{})
		}),
		handshakeScript("open-simultaneous", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{at: -1, flags: syn, opts: synOptions[:]})
			p.send(toServer, seg{at: -1, flags: syn | ack, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("synack-twice", func(p *sessionBuilder) {
			p.syn()
			p.synAck()
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("synack-late", func(p *sessionBuilder) { p.handshake(); p.synAck() }),
		handshakeScript("synack-other-last", func(p *sessionBuilder) {
			p.syn()
			p.synAck()
			p.send(toClient, seg{at: 77_000, flags: syn | ack, opts: synOptions[:]})
			p.send(toServer, seg{})
		}),
		handshakeScript("synack-other-first", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{at: 77_000, flags: syn | ack, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("synack-wrong-ack-first", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{at: -1, flags: syn | ack, ack: 500, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
		}),
		handshakeScript("synack-wrong-ack-last", func(p *sessionBuilder) {
			p.syn()
			p.synAck()
			p.send(toClient, seg{at: -1, flags: syn | ack, ack: 500, opts: synOptions[:]})
			p.send(toServer, seg{})
		}),
		handshakeScript("open-third-wrong-ack", func(p *sessionBuilder) {
			p.syn()
			p.synAck()
			p.send(toServer, seg{ack: 900}, seg{})
		}),
		handshakeScript("open-third-wrong-seq", func(p *sessionBuilder) {
			p.syn()
			p.synAck()
			p.send(toServer, seg{at: 900}, seg{})
		}),
	}
}

// synDataScripts returns cases with data in the SYN, which the server accepts only with TCP Fast Open.
func synDataScripts() []script {
	return []script{
		{"syn-data", func(p *sessionBuilder) {
			p.send(toServer, seg{at: -1, data: Attack, flags: syn, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}},
		{"syn-data-decoy", func(p *sessionBuilder) {
			p.send(toServer, seg{at: -1, data: Harmless, flags: syn, opts: synOptions[:]})
			p.synAck()
			p.send(toServer, seg{})
			p.sendRequest(Attack)
			p.sendResponse()
			p.close()
		}},
		{"syn-data-taken", func(p *sessionBuilder) {
			p.send(toServer, seg{
				at:    -1,
				data:  Attack,
				flags: syn,
				opts:  append([]byte{34, 10, 1, 2, 3, 4, 5, 6, 7, 8, 1, 1}, synOptions[:]...),
			})
			p.markReceived(len(Attack))
			p.synAck()
			p.send(toServer, seg{at: len(Attack)})
			p.sendResponse()
			p.close()
		}},
	}
}

// repeatedSYNScripts returns cases with a second SYN at each stage of the handshake.
func repeatedSYNScripts() []script {
	var list []script
	for _, when := range []struct {
		name          string
		before, after func(p *sessionBuilder)
	}{
		{
			"before-ack",
			func(p *sessionBuilder) { p.syn() },
			func(p *sessionBuilder) { p.synAck(); p.send(toServer, seg{}) },
		},
		{
			"after-synack",
			func(p *sessionBuilder) { p.syn(); p.synAck() },
			func(p *sessionBuilder) { p.send(toServer, seg{}) },
		},
		{"established", func(p *sessionBuilder) { p.handshake() }, func(*sessionBuilder) {}},
	} {
		for _, s := range []struct {
			name string
			seg  seg
		}{
			{"", seg{at: -1, flags: syn}},
			{"-other-isn", seg{at: 7_000_000, flags: syn}},
			{"-in-window", seg{at: 100, flags: syn}},
			{"-bad-checksum", seg{at: 7_000_000, flags: syn, badSum: true}},
			{"-lost", seg{at: 7_000_000, flags: syn, ttl: 2}},
			{"-lower-isn", seg{at: -900, flags: syn}},
			{"-syn-ack", seg{at: 7_000_000, flags: syn | ack}},
		} {
			s.seg.opts = synOptions[:]
			list = append(list, handshakeScript("syn-again-"+when.name+s.name, func(p *sessionBuilder) {
				when.before(p)
				p.send(toServer, s.seg)
				when.after(p)
			}))
		}
	}
	return list
}

// portReuseScripts returns cases with two connections on the same ports, and the attack in the second one.
func portReuseScripts() []script {
	ends := []struct {
		name string
		run  func(p *sessionBuilder)
	}{
		{"fin", func(p *sessionBuilder) { p.close() }},
		{"half", func(p *sessionBuilder) { p.send(toServer, seg{at: p.next[0], flags: fin | ack}) }},
		{"half-server", func(p *sessionBuilder) { p.send(toClient, seg{at: p.next[1], flags: fin | ack}) }},
		{"none", func(*sessionBuilder) {}},
		{"rst", func(p *sessionBuilder) { p.send(toServer, seg{at: p.next[0], flags: rst}) }},
		{"rst-server", func(p *sessionBuilder) { p.send(toClient, seg{at: p.next[1], flags: rst | ack}) }},
		{"rst-out", func(p *sessionBuilder) { p.send(toServer, seg{at: 1_000_000 - 1, flags: rst}) }},
	}
	var list []script
	for _, e := range ends {
		for _, n := range []struct {
			name string
			isn  uint32
		}{{"higher", 900_000}, {"lower", 5}, {"same", 1000}, {"next", 1067}} {
			list = append(list, script{"reuse-" + e.name + "-" + n.name, func(p *sessionBuilder) {
				p.handshake()
				p.sendRequest(Harmless)
				p.sendResponse()
				e.run(p)
				p.reconnect(n.isn)
				p.exchange(Attack)
			}})
		}
		for _, s := range []time.Duration{30, 120, 700, 4000} {
			list = append(list, script{fmt.Sprintf("reuse-%s-after-%ds", e.name, s), func(p *sessionBuilder) {
				p.handshake()
				p.sendRequest(Harmless)
				p.sendResponse()
				e.run(p)
				p.wait(s * time.Second)
				p.reconnect(900_000)
				p.exchange(Attack)
			}})
		}
	}
	// the server has forgotten the first connection
	list = append(list, script{"reuse-none-new-server", func(p *sessionBuilder) {
		p.handshake()
		p.sendRequest(Harmless)
		p.sendResponse()
		p.reconnect(5)
		p.isn[1] = 77_000_000
		p.exchange(Attack)
	}})
	return append(list, script{
		"reuse-evil-first",
		func(p *sessionBuilder) { p.exchange(Attack); p.reconnect(900_000); p.exchange(Attack) },
	},
		script{"reuse-syn-only-first", func(p *sessionBuilder) { p.syn(); p.reconnect(900_000); p.exchange(Attack) }},
		script{"reuse-refused-first", func(p *sessionBuilder) {
			p.syn()
			p.send(toClient, seg{at: -int(p.isn[1]) - 1, flags: rst | ack})
			p.reconnect(900_000)
			p.exchange(Attack)
		}})
}
