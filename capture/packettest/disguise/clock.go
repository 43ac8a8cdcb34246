package disguise

import (
	"fmt"
	"time"
)

// timestampScripts returns evasion cases with TCP timestamps. Each seg is one TCP segment, whose timestampDelta is an
// offset from the session's timestamp clock. That clock starts at 100,000, and advances by one with each segment.
//
// Attack is the request that must be detected, and attackPart(from, to) is the segment with Attack[from:to]. Harmless
// is an innocent request of the same length. In the cases whose names end in "-decoy", Harmless is sent first, for the
// same sequence numbers as Attack.
func timestampScripts() []script {
	var list []script
	// add adds a case that sends its request as the given segments. requestScript supplies the handshake, the response
	// and the close, and needs no name here.
	add := func(name string, segments ...seg) {
		list = append(list, script{"ts-" + name, func(sb *sessionBuilder) {
			sb.useTimestamps = true
			requestScript("", func(sb *sessionBuilder) { sb.send(toServer, segments...) }).run(sb)
		}})
	}
	attack := seg{data: Attack}
	add("plain", attack)
	add("old-decoy", seg{data: Harmless, timestampDelta: -50_000}, attack)
	add("old", seg{data: Attack, timestampDelta: -50_000})
	add("little-old", seg{data: Attack, timestampDelta: -2})
	add("little-old-decoy", seg{data: Harmless, timestampDelta: -2}, attack)
	// This offset cancels the clock's value after the handshake, to bring the timestamp down to zero.
	add("zero-decoy", seg{data: Harmless, timestampDelta: -100_003}, attack)
	add("future-decoy", seg{data: Harmless, timestampDelta: 1 << 30}, attack)
	add("future-ack", seg{timestampDelta: 1 << 30}, attack)
	// The low TTL stands for a segment that is captured but never reaches the server.
	add("future-ack-lost", seg{timestampDelta: 1 << 30, ttl: 2}, attack)
	add("future-keepalive", seg{offset: -1, timestampDelta: 1 << 30}, attack)
	add("future-out-of-order", seg{offset: 40, data: Attack[40:], timestampDelta: 1 << 30}, attackPart(0, 40))
	add("ack-old", seg{timestampDelta: -50_000}, attack)
	add("rst-old", seg{flags: rst, timestampDelta: -50_000}, attack)
	add("fin-old", seg{flags: fin | ack, timestampDelta: -50_000}, attack)
	add("missing-some", attackPart(0, 10), seg{offset: 10, data: Attack[10:30], noTS: true},
		attackPart(30, len(Attack)))
	add("missing-decoy", seg{data: Harmless, noTS: true}, attack)
	add("missing-all", seg{data: Attack, noTS: true})
	add("wrong-checksum-future", seg{timestampDelta: 1 << 30, badTCPChecksum: true}, attack)
	// tsOption returns two NOPs and a timestamp option whose value has v as its top byte.
	tsOption := func(v byte) []byte { return []byte{1, 1, 8, 10, v, 0, 0, 9, 0, 0, 0, 0} }
	// The first three cases send timestamp options although the handshake did not negotiate them. The last case sends
	// the option twice in one segment.
	list = append(list, segmentScript("ts-not-negotiated-once", seg{data: Attack[:9], opts: tsOption(9)},
		attackPart(9, len(Attack))),
		segmentScript("ts-not-negotiated-falls", seg{data: Attack[:9], opts: tsOption(9)},
			seg{offset: 9, data: Attack[9:], opts: tsOption(1)}),
		segmentScript("ts-not-negotiated-falls-decoy", seg{opts: tsOption(9)}, seg{data: Harmless, opts: tsOption(1)},
			attack),
		script{"ts-twice", func(sb *sessionBuilder) {
			sb.useTimestamps = true
			requestScript("", func(sb *sessionBuilder) {
				sb.send(toServer, seg{data: Attack, opts: tsOption(0)})
			}).run(sb)
		}})
	// Start the clock just before it wraps around, just before its sign bit is set, and at zero.
	for _, startClock := range []uint32{0xffffffff - 2, 0xffffffff - 4, 0x7ffffffd, 0} {
		list = append(list, script{
			fmt.Sprintf("ts-from-%x", startClock),
			func(sb *sessionBuilder) {
				sb.useTimestamps = true
				sb.tcpTimestamp = startClock
				sb.exchange(Attack)
			},
		})
	}
	return list
}

// clockJumpScripts returns captures in which time jumps backward or forward.
func clockJumpScripts() []script {
	var list []script
	addJump := func(name string, d time.Duration) {
		for _, timestamps := range []bool{false, true} {
			suffix := ""
			if timestamps {
				suffix = "-ts"
			}
			list = append(list,
				script{"clock-" + name + "-mid" + suffix, func(sb *sessionBuilder) {
					sb.useTimestamps = timestamps
					requestScript("", func(sb *sessionBuilder) {
						sb.send(toServer, attackPart(0, 9))
						sb.wait(d)
						sb.send(toServer, attackPart(9, len(Attack)))
					}).run(sb)
				}},
				script{"clock-" + name + "-request" + suffix, func(sb *sessionBuilder) {
					sb.useTimestamps = timestamps
					sb.handshake()
					sb.wait(d)
					sb.sendRequest(Attack)
					sb.sendResponse()
					sb.close()
				}},
				script{"clock-" + name + "-answer" + suffix, func(sb *sessionBuilder) {
					sb.useTimestamps = timestamps
					sb.handshake()
					sb.sendRequest(Attack)
					sb.wait(d)
					sb.sendResponse()
					sb.close()
				}},
				script{"clock-" + name + "-handshake" + suffix, func(sb *sessionBuilder) {
					sb.useTimestamps = timestamps
					sb.syn()
					sb.wait(d)
					sb.synAck()
					sb.send(toServer, seg{})
					sb.sendRequest(Attack)
					sb.sendResponse()
					sb.close()
				}},
				script{"clock-" + name + "-between" + suffix, func(sb *sessionBuilder) {
					sb.useTimestamps = timestamps
					sb.exchange(Harmless)
					sb.wait(d)
					// The argument is the client's initial sequence number in the new connection.
					sb.reconnect(900_000)
					sb.exchange(Attack)
				}},
				script{"clock-" + name + "-there-and-back" + suffix, func(sb *sessionBuilder) {
					sb.useTimestamps = timestamps
					requestScript("", func(sb *sessionBuilder) {
						sb.send(toServer, attackPart(0, 9))
						sb.wait(d)
						sb.send(toServer, attackPart(9, 12))
						sb.wait(-d)
						sb.send(toServer, attackPart(12, len(Attack)))
					}).run(sb)
				}},
			)
		}
	}
	for _, jump := range []struct {
		name     string
		duration time.Duration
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
		addJump(jump.name, jump.duration)
	}
	return list
}
