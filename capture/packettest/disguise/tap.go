package disguise

import (
	"fmt"
	"strings"
)

// skewedCaptureScripts returns captures in which the two directions are out of sync, and captures with false
// acknowledgements. A script builds one TCP session, in which the client sends the HTTP request Attack and the server
// responds with Answer.
func skewedCaptureScripts() []script {
	// In these scripts, seg describes a TCP segment, and seg{} is a bare ACK. Its offset field is the position in the
	// sender's stream. Its ackDelta field is added to the correct acknowledgement number.
	//
	// sb.nextOffset[0] is the client's next stream offset, and sb.nextOffset[1] is the server's. Advancing an offset
	// makes the other side acknowledge those bytes, without adding a packet. markReceived does this for the client's
	// offset.
	return []script{
		{"order-request-captured-before-synack", func(sb *sessionBuilder) {
			sb.syn()
			sb.send(toServer, seg{}, seg{data: Attack})
			sb.synAck()
			sb.markReceived(len(Attack))
			sb.sendResponse()
			sb.close()
		}},
		{"order-ack-captured-before-request", func(sb *sessionBuilder) {
			sb.handshake()
			sb.markReceived(len(Attack))
			sb.send(toClient, seg{})
			sb.send(toServer, seg{data: Attack})
			sb.sendResponse()
			sb.close()
		}},
		{"order-answer-captured-before-request", func(sb *sessionBuilder) {
			sb.handshake()
			sb.markReceived(len(Attack))
			sb.send(toClient, seg{}, seg{data: Answer})
			sb.send(toServer, seg{data: Attack})
			sb.nextOffset[1] += len(Answer)
			sb.send(toServer, seg{offset: sb.nextOffset[0]})
			sb.close()
		}},
		{"order-ack-captured-before-answer", func(sb *sessionBuilder) {
			sb.handshake()
			sb.sendRequest(Attack)
			sb.nextOffset[1] += len(Answer)
			sb.send(toServer, seg{offset: sb.nextOffset[0]})
			sb.send(toClient, seg{data: Answer})
			sb.close()
		}},
		{"order-fin-captured-before-answer", func(sb *sessionBuilder) {
			sb.handshake()
			sb.sendRequest(Attack)
			sb.send(toClient, seg{offset: len(Answer), flags: fin | ack}, seg{}, seg{data: Answer})
			sb.nextOffset[1] += len(Answer) + 1
			sb.send(toServer, seg{offset: sb.nextOffset[0]}, seg{offset: sb.nextOffset[0], flags: fin | ack})
		}},
		requestScript("ack-server-ahead", func(sb *sessionBuilder) {
			sb.send(toServer, seg{data: Attack})
			sb.send(toClient, seg{ackDelta: 5000})
		}),
		requestScript("ack-client-ahead", func(sb *sessionBuilder) {
			sb.send(toServer, seg{data: Attack}, seg{offset: len(Attack), ackDelta: 5000})
		}),
		requestScript("ack-client-ahead-first", func(sb *sessionBuilder) {
			sb.send(toServer, seg{ackDelta: 5000}, seg{data: Attack})
		}),
		{"ack-server-never", func(sb *sessionBuilder) {
			sb.handshake()
			sb.send(toServer, seg{data: Attack})
			sb.send(toClient, seg{data: Answer})
			sb.nextOffset[1] += len(Answer)
			sb.markReceived(len(Attack))
			sb.send(toServer, seg{offset: sb.nextOffset[0]})
			sb.close()
		}},
	}
}

// captureGapScripts returns captures that miss client data before the attack. In each case, lost is the missing data
// and sent is the data before it. In the "answered" variants, the server responds both before and after the missing
// data. Harmless is an innocent request of the same length as Attack.
func captureGapScripts() []script {
	var list []script
	for _, gap := range []struct {
		name       string
		sent, lost string
	}{
		{"first", "", Harmless},
		{"second", Harmless, Harmless},
		{"half", Harmless + Harmless[:30], Harmless[30:]},
		{"large", Harmless, strings.Repeat(Harmless, 1000)},
		{"byte", Harmless, "x"},
	} {
		for _, answered := range []bool{false, true} {
			name := "hole-before-" + gap.name
			if answered {
				name += "-answered"
			}
			list = append(list, script{name, func(sb *sessionBuilder) {
				sb.handshake()
				if gap.sent != "" {
					sb.sendRequest(gap.sent)
				}
				if answered {
					sb.sendResponse()
				}
				sb.markReceived(len(gap.lost))
				if answered {
					sb.sendResponse()
				}
				sb.sendRequest(Attack)
				sb.sendResponse()
				sb.close()
			}})
		}
	}
	return list
}

// partialCaptureCases returns captures with missing packets. The cases are numbered from firstNumber.
//
// Each capture comes with all four combinations of two sensor options. Midstream follows sessions whose handshake was
// not seen. Async follows sessions of which only one direction is seen.
func partialCaptureCases(firstNumber int) []Case {
	var list []Case
	addFiltered := func(name string, keepFrame func(i int, fromClient bool) bool) {
		for _, options := range []struct {
			name       string
			mid, async bool
		}{{"", false, false}, {"-midstream", true, false}, {"-midstream-async", true, true}, {"-async", false, true}} {
			sb := newSessionBuilder(firstNumber+len(list), false /* v6 */)
			sb.exchange(Attack)
			c := *sb.capture
			c.Frames = nil
			for i, f := range sb.capture.Frames {
				// Byte 26 is the first byte of the source address, and only the client is in 10.0.0.0/8.
				if keepFrame(i, f.Data[26] == 10) {
					c.Frames = append(c.Frames, f)
				}
			}
			list = append(list, Case{
				Name:      name + options.name,
				Number:    sb.number,
				Capture:   &c,
				Midstream: options.mid,
				Async:     options.async,
			})
		}
	}
	// The frames of an exchange are: 0 SYN, 1 SYN/ACK, 2 ACK, 3 request, 4 the server's ACK, 5 response. The "middle"
	// cases start at frame n, the "side" cases have one direction, and the "hole" cases lack one frame.
	for n := 1; n <= 6; n++ {
		addFiltered(fmt.Sprintf("middle-%d", n), func(i int, _ bool) bool { return i >= n })
	}
	addFiltered("side-client", func(_ int, client bool) bool { return client })
	addFiltered("side-server", func(_ int, client bool) bool { return !client })
	addFiltered("side-client-no-syn", func(i int, client bool) bool { return client && i > 0 })
	addFiltered("side-server-no-synack", func(i int, client bool) bool { return !client && i > 1 })
	addFiltered("hole-synack", func(i int, _ bool) bool { return i != 1 })
	addFiltered("hole-third", func(i int, _ bool) bool { return i != 2 })
	addFiltered("hole-server-ack", func(i int, _ bool) bool { return i != 4 })
	addFiltered("hole-request", func(i int, _ bool) bool { return i != 3 })
	addFiltered("hole-answer", func(i int, _ bool) bool { return i != 5 })
	return list
}
