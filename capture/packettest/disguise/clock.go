package disguise

import (
	"fmt"
	"time"
)

// timestampScripts returns sessions with TCP timestamps.
func timestampScripts() []script {
	var list []script
	add := func(name string, order ...seg) {
		list = append(list, script{"ts-" + name, func(p *sessionBuilder) {
			p.useTimestamps = true
			requestScript("", func(p *sessionBuilder) { p.send(toServer, order...) }).run(p)
		}})
	}
	attack := seg{data: Attack}
	add("plain", attack)
	add("old-decoy", seg{data: Harmless, ts: -50_000}, attack)
	add("old", seg{data: Attack, ts: -50_000})
	add("little-old", seg{data: Attack, ts: -2})
	add("little-old-decoy", seg{data: Harmless, ts: -2}, attack)
	add("zero-decoy", seg{data: Harmless, ts: -100_003}, attack)
	add("future-decoy", seg{data: Harmless, ts: 1 << 30}, attack)
	add("future-ack", seg{ts: 1 << 30}, attack)
	add("future-ack-lost", seg{ts: 1 << 30, ttl: 2}, attack)
	add("future-keepalive", seg{at: -1, ts: 1 << 30}, attack)
	add("future-out-of-order", seg{at: 40, data: Attack[40:], ts: 1 << 30}, attackPart(0, 40))
	add("ack-old", seg{ts: -50_000}, attack)
	add("rst-old", seg{flags: rst, ts: -50_000}, attack)
	add("fin-old", seg{flags: fin | ack, ts: -50_000}, attack)
	add("missing-some", attackPart(0, 10), seg{at: 10, data: Attack[10:30], noTS: true}, attackPart(30, len(Attack)))
	add("missing-decoy", seg{data: Harmless, noTS: true}, attack)
	add("missing-all", seg{data: Attack, noTS: true})
	add("wrong-checksum-future", seg{ts: 1 << 30, badSum: true}, attack)
	stamp := func(v byte) []byte { return []byte{1, 1, 8, 10, v, 0, 0, 9, 0, 0, 0, 0} }
	list = append(list, segmentScript("ts-not-negotiated-once", seg{data: Attack[:9], opts: stamp(9)},
		attackPart(9, len(Attack))),
		segmentScript("ts-not-negotiated-falls", seg{data: Attack[:9], opts: stamp(9)},
			seg{at: 9, data: Attack[9:], opts: stamp(1)}),
		segmentScript("ts-not-negotiated-falls-decoy", seg{opts: stamp(9)}, seg{data: Harmless, opts: stamp(1)},
			attack),
		script{"ts-twice", func(p *sessionBuilder) {
			p.useTimestamps = true
			requestScript("", func(p *sessionBuilder) { p.send(toServer, seg{data: Attack, opts: stamp(0)}) }).run(p)
		}})
	for _, at := range []uint32{0xffffffff - 2, 0xffffffff - 4, 0x7ffffffd, 0} {
		list = append(list, script{
			fmt.Sprintf("ts-from-%x", at),
			func(p *sessionBuilder) { p.useTimestamps, p.clock = true, at; p.exchange(Attack) },
		})
	}
	return list
}

// clockJumpScripts returns captures in which time jumps backward or forward.
func clockJumpScripts() []script {
	var list []script
	jump := func(name string, d time.Duration) {
		for _, s := range []bool{false, true} {
			suffix := ""
			if s {
				suffix = "-ts"
			}
			list = append(list,
				script{"clock-" + name + "-mid" + suffix, func(p *sessionBuilder) {
					p.useTimestamps = s
					requestScript("", func(p *sessionBuilder) {
						p.send(toServer, attackPart(0, 9))
						p.wait(d)
						p.send(toServer, attackPart(9, len(Attack)))
					}).run(p)
				}},
				script{"clock-" + name + "-request" + suffix, func(p *sessionBuilder) {
					p.useTimestamps = s
					p.handshake()
					p.wait(d)
					p.sendRequest(Attack)
					p.sendResponse()
					p.close()
				}},
				script{"clock-" + name + "-answer" + suffix, func(p *sessionBuilder) {
					p.useTimestamps = s
					p.handshake()
					p.sendRequest(Attack)
					p.wait(d)
					p.sendResponse()
					p.close()
				}},
				script{"clock-" + name + "-handshake" + suffix, func(p *sessionBuilder) {
					p.useTimestamps = s
					p.syn()
					p.wait(d)
					p.synAck()
					p.send(toServer, seg{})
					p.sendRequest(Attack)
					p.sendResponse()
					p.close()
				}},
				script{"clock-" + name + "-between" + suffix, func(p *sessionBuilder) {
					p.useTimestamps = s
					p.exchange(Harmless)
					p.wait(d)
					p.reconnect(900_000)
					p.exchange(Attack)
				}},
				script{"clock-" + name + "-there-and-back" + suffix, func(p *sessionBuilder) {
					p.useTimestamps = s
					requestScript("", func(p *sessionBuilder) {
						p.send(toServer, attackPart(0, 9))
						p.wait(d)
						p.send(toServer, attackPart(9, 12))
						p.wait(-d)
						p.send(toServer, attackPart(12, len(Attack)))
					}).run(p)
				}},
			)
		}
	}
	for _, d := range []struct {
		name string
		d    time.Duration
	}{
		{"back-1s", -time.Second},
		{"back-1h", -time.Hour},
		{"back-1y", -365 * 24 * time.Hour},
		{"pause-20s", 20 * time.Second},
		{"pause-70s", 70 * time.Second},
		{"pause-400s", 400 * time.Second},
		{"pause-4000s", 4000 * time.Second},
		{"pause-5y", 5 * 365 * 24 * time.Hour},
	} {
		jump(d.name, d.d)
	}
	return list
}
