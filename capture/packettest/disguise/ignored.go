package disguise

import "fengsui/capture/packet"

// ignoredSegmentScripts returns cases with segments that hosts drop, or that never arrive, and that carry a timestamp,
// an urgent byte or a FIN. Each case sends the HTTP request Attack, which a sensor must detect despite such a segment.
//
// Each seg is one TCP segment. Its timestampDelta and ackDelta are added to the correct timestamp and acknowledgement
// number, and a ttl of 2 makes it expire before it reaches the server.
func ignoredSegmentScripts() []script {
	const future = 1 << 30
	// Offset 9 lies inside the marker that rules search for. Harmless is a request of the same length without it.
	firstPart := attackPart(0, 9)
	rest := attackPart(9, len(Attack))
	// afterFirstHalf sends the first part of the request, lets the server acknowledge it, and then sends list. The
	// second argument selects whether the session uses TCP timestamps.
	afterFirstHalf := func(name string, timestamps bool, list ...seg) script {
		return script{"ignored-" + name, func(sb *sessionBuilder) {
			sb.useTimestamps = timestamps
			sb.handshake()
			sb.sendRequest(firstPart.data)
			sb.send(toClient, seg{})
			sb.send(toServer, list...)
			// The server has now received the whole request. Index 0 is the client's stream offset.
			sb.nextOffset[0] = len(Attack)
			sb.sendResponse()
			sb.close()
		}}
	}
	urgent := seg{offset: 9, data: "x", flags: packet.URG | packet.ACK, urgent: 1}
	altered := func(s seg, change func(s *seg)) seg { change(&s); return s }
	return []script{
		afterFirstHalf("stamp-ack-ahead", true, seg{offset: 9, timestampDelta: future, ackDelta: 1000}, rest),
		afterFirstHalf("stamp-ack-ahead-data", true, seg{offset: 9, data: "x", timestampDelta: future, ackDelta: 1000},
			rest),
		afterFirstHalf("stamp-ack-behind", true, seg{offset: 9, timestampDelta: future, ackDelta: -200_000}, rest),
		afterFirstHalf("stamp-ack-behind-decoy", true, seg{offset: 9, timestampDelta: future, ackDelta: -200_000},
			seg{offset: 9, data: Harmless[9:]}, altered(rest, func(s *seg) { s.timestampDelta = future })),
		afterFirstHalf("stamp-ack-behind-hole", true, attackPart(40, 50),
			seg{offset: 9, data: "x", timestampDelta: future, ackDelta: -200_000}, rest),
		afterFirstHalf("urgent-ack-ahead", false, altered(urgent, func(s *seg) { s.ackDelta = 1000 }), rest),
		afterFirstHalf("urgent-ttl", false, altered(urgent, func(s *seg) { s.ttl = 2 }), rest),
		afterFirstHalf("urgent-checksum-ip", false, altered(urgent, func(s *seg) { s.badIPChecksum = true }), rest),
		afterFirstHalf("fin-ack-ahead", false, seg{offset: 9, flags: packet.FIN | packet.ACK, ackDelta: 1000}, rest),
		afterFirstHalf("fin-ack-behind", false, seg{offset: 9, flags: packet.FIN | packet.ACK, ackDelta: -200_000},
			rest),
	}
}
