// Package application recognises the protocols of chat programs, push services and cameras, which no parser reads.
//
// A flow counts only if both sides speak the protocol, and the lengths in their messages agree with what they sent.
// Names, ports and headers play no part. An attacker can still imitate a whole protocol, so the result explains traffic
// but does not prove it harmless.
//
// Concurrency: a State belongs to the goroutine of its flow.
package application

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

// maxMessages is how many packets with data are read in each flow.
const maxMessages = 8

// format describes the messages of one protocol.
type format struct {
	name string
	kind packet.Kind
	// match reports whether data, sent in direction dir, begins with a well-formed message. id is the part that an
	// answer repeats, or 0 if the protocol has none.
	match func(data []byte, dir flow.Direction) (id uint32, ok bool)
}

// formats is read-only.
var formats = []format{
	{"wechat", packet.KindTCP, matchMMTLS},
	{"wechat", packet.KindTCP, matchMars},
	{"qq", packet.KindUDP, matchOICQ},
	{"qq", packet.KindTCP, matchOICQOverTCP},
	{"qq", packet.KindTCP, matchSSO},
	{"qq", packet.KindTCP, matchHighway},
	{"mipush", packet.KindTCP, matchMiPush},
	{"mqtt", packet.KindTCP, matchMQTT},
	{"pppp", packet.KindUDP, matchPPPP},
	{"stun", packet.KindUDP, matchSTUN},
	{"stun", packet.KindTCP, matchSTUN},
}

// State is what is remembered of one flow. The zero value is that of a new flow.
type State struct {
	requestID   uint32
	format      uint8 // 1 + the index in formats of the client's latest well-formed message, or 0
	messages    uint8
	isConfirmed bool // the server has answered in the same format
}

// Name returns the flow's application, or "" if it is not known.
func (s *State) Name() string {
	if !s.isConfirmed {
		return ""
	}
	return formats[s.format-1].name
}

// AddPacket examines a packet after the parsers have seen it.
func (s *State) AddPacket(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if s.messages == maxMessages || len(p.Payload) == 0 || p.Kind != f.Kind {
		return
	}
	followsConnect := f.Tunnelled && f.App == flow.AppHTTP
	if !f.App.Known() || f.App == flow.AppMQTT || followsConnect {
		s.addMessage(p.Kind, p.Payload, dir)
	}
}

func (s *State) addMessage(kind packet.Kind, data []byte, dir flow.Direction) {
	s.messages++
	if dir == flow.ToServer {
		for i, candidate := range formats {
			if candidate.kind != kind {
				continue
			}
			if id, ok := candidate.match(data, dir); ok {
				s.format, s.requestID = uint8(i+1), id //nolint:gosec // there are few formats
				return
			}
		}
		return
	}
	if s.format == 0 {
		return
	}
	if id, ok := formats[s.format-1].match(data, dir); ok && id == s.requestID {
		s.isConfirmed = true
		s.messages = maxMessages
	}
}

// IdentifyTransaction returns the application whose messages are the bodies of an HTTP exchange, or "".
func IdentifyTransaction(tx proto.Transaction) string {
	exchange, ok := tx.(*http.Transaction)
	if !ok {
		return ""
	}
	_, isRequest := matchMMTLS(exchange.Request.Body.Data, flow.ToServer)
	_, isAnswer := matchMMTLS(exchange.Response.Body.Data, flow.ToClient)
	if isRequest && isAnswer {
		return "wechat"
	}
	return ""
}
