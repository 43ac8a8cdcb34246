package mqtt

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/wire"
)

const (
	waitingMax        = 512     // unfinished exchanges
	pendingPayloadMax = 1 << 20 // payload bytes of unfinished exchanges
	reducedPayloadMax = 1 << 10 // payload bytes per exchange once pendingPayloadMax is reached
)

// Recognise implements proto.Recogniser. It matches a CONNECT from the client, or a CONNACK from the server on an MQTT
// port.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Dir == flow.ToClient {
		if (p.Port(1883) || p.Port(8883)) && isCompleteConnack(b) {
			return proto.Yes
		}
		return proto.No
	}
	// A CONNECT has the type byte 0x10, a length of one to four bytes, and then the protocol name.
	if len(b) > 0 && b[0] != 0x10 {
		return proto.No
	}
	n := packetSize(b)
	// packetSize returns -1 for an invalid length field, and 0 for an incomplete one.
	if n < 0 {
		return proto.No
	}
	if n == 0 {
		return proto.Maybe
	}
	// Find the last byte of the length field. The protocol name follows it, with a two-byte length of its own.
	at := 1
	for b[at]&0x80 != 0 {
		at++
	}
	// The name is "MQTT", or "MQIsdp" in version 3.1. Only the first five letters of the latter are compared.
	const comparedBytes = 7
	rest := b[at+1:]
	if len(rest) < comparedBytes {
		return proto.Maybe
	}
	if bytes.HasPrefix(rest, []byte("\x00\x04MQTT")) ||
		bytes.HasPrefix(rest, []byte("\x00\x06MQIsdp")[:comparedBytes]) {
		return proto.Yes
	}
	return proto.No
}

// isCompleteConnack reports whether b begins with a whole CONNACK: the type byte 0x20, a one-byte length, and flags of
// 0 or 1.
func isCompleteConnack(b []byte) bool {
	if len(b) < 4 || b[0] != 0x20 {
		return false
	}
	length, flags := int(b[1]), b[2]
	return length >= 2 && length < 0x80 && flags <= 1 && length+2 <= len(b)
}

// exchangeKey identifies an exchange: a packet together with its acknowledgements.
type exchangeKey struct {
	dir  flow.Direction // direction of the first packet
	kind uint8          // type of the first packet
	id   uint16
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	frames         wire.Frames // splits the stream into MQTT packets
	version        uint8
	connackSeen    bool // CONNACK was seen
	connectTx      *Transaction
	waiting        map[exchangeKey]*Transaction
	pendingPayload int
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser {
	return &Parser{waiting: map[exchangeKey]*Transaction{}, frames: wire.Frames{
		Max:  packetMax,
		Size: func(_ flow.Direction, b []byte) int64 { return packetSize(b) },
		Sync: canResync,
	}}
}

// canResync reports whether parsing can resume at b after a gap: b must hold valid packets that end exactly at its end,
// or begin with four of them.
func canResync(_ flow.Direction, b []byte) bool {
	for range 4 {
		n := packetSize(b)
		// Packet type 0 (the high four bits) and QoS 3 (bits 1 and 2 both set) are invalid.
		if n <= 0 || n > int64(len(b)) || b[0]>>4 == 0 || b[0]&6 == 6 {
			return false
		}
		b = b[n:]
		if len(b) == 0 {
			break
		}
	}
	return true
}

// Frames lists the names of the frames that the parser marks. These frames are ranges of the stream that rules can
// inspect, whereas a wire.Frame is one MQTT packet. The list must not be modified.
var Frames = []string{"pdu", "header", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	done := 0
	for {
		// Taken counts the consumed bytes. ok is false for an invalid packet, and Bytes is nil if more data is needed.
		f, ok := p.frames.Next(dir, b[done:])
		done += f.Taken
		if !ok {
			c.Malformed++
			p.emitSingle(c, dir, Message{Type: b[done] >> 4, Flags: b[done] & 15, Dir: dir}, "malformed_traffic")
			return len(b), proto.Fail
		}
		if f.Bytes == nil {
			return done, proto.Continue
		}
		p.handlePacket(c, dir, f)
		// The packet is complete, so ask for pattern matching of the stream up to here.
		c.Flush[dir] = true
	}
}

// handlePacket parses one packet and adds it to its exchange.
func (p *Parser) handlePacket(c *proto.Context, dir flow.Direction, f wire.Frame) {
	b := f.Bytes
	// The first byte holds the packet type in its high four bits, and the flags in its low four bits.
	m := Message{Type: b[0] >> 4, Flags: b[0] & 15, Dir: dir}
	at := 1
	// Find the last byte of the length field, which ends the fixed header.
	for b[at]&0x80 != 0 {
		at++
	}
	// Mark three frames for rules to inspect: the whole packet, its fixed header, and the rest.
	c.Frames.Record("pdu", "header", "data", b, at+1, int(f.Size))
	payloadLimit := packetMax
	if p.pendingPayload+len(b) > pendingPayloadMax {
		payloadLimit = reducedPayloadMax
	}
	// b may hold only the beginning of the packet. f.Size is the full size, and f.Cut reports whether b is truncated.
	missing := f.Size - int64(len(b))
	// parse may change the version, but only a CONNECT is allowed to set it for the flow.
	version := p.version
	ok := m.parse(b[at+1:], f.Cut(), missing, &version, payloadLimit)
	if m.Type == Connect {
		p.version = version
	}
	if !ok {
		c.Malformed++
		p.emitSingle(c, dir, m, "malformed_traffic")
		return
	}
	switch m.Type {
	case Connect:
		p.handleConnect(c, dir, m)
	case Connack:
		p.handleConnack(c, dir, m)
	case Publish:
		p.handlePublish(c, dir, m)
	case Puback, Pubrec, Pubcomp:
		// PUBACK and PUBCOMP end the exchange. A PUBREC is followed by PUBREL and PUBCOMP, so it ends the exchange only
		// if it reports an error.
		reportsError := len(m.Reasons) > 0 && m.Reasons[0] >= 0x80
		final := m.Type != Pubrec || reportsError
		p.handleAck(c, exchangeKey{dir.Other(), Publish, m.ID}, m, final, "missing_publish")
	case Pubrel:
		// PUBREL travels in the same direction as its PUBLISH, and never ends the exchange.
		p.handleAck(c, exchangeKey{dir, Publish, m.ID}, m, false, "missing_publish")
	case Subscribe, Unsubscribe:
		t := p.begin(c, dir, m)
		if m.ID == 0 {
			t.Anomaly("missing_msg_id")
			p.finish(t)
			return
		}
		p.awaitAck(t, exchangeKey{dir, m.Type, m.ID})
	case Suback:
		p.handleAck(c, exchangeKey{dir.Other(), Subscribe, m.ID}, m, true, "missing_subscribe")
	case Unsuback:
		p.handleAck(c, exchangeKey{dir.Other(), Unsubscribe, m.ID}, m, true, "missing_unsubscribe")
	case Unassigned:
		p.emitSingle(c, dir, m, "unassigned_msg_type")
	case Auth:
		// AUTH exists only from MQTT 5 on. Version 0 means that the version is not known yet.
		if p.version != 0 && p.version < 5 {
			p.emitSingle(c, dir, m, "unassigned_msg_type")
			return
		}
		p.emitSingle(c, dir, m, "")
	default:
		p.emitSingle(c, dir, m, "")
	}
}

// begin starts an exchange with its first packet.
func (p *Parser) begin(c *proto.Context, dir flow.Direction, m Message) *Transaction {
	t := &Transaction{Version: p.version}
	// The whole exchange is reported in the direction of its first packet.
	t.SetOneSide(dir)
	t.add(m)
	needsConnection := m.Type != Connect && m.Type != Connack && m.Type != Auth && m.Type != Unassigned
	if needsConnection && !p.connackSeen {
		t.Anomaly("unintroduced_message")
	}
	c.Begin(t)
	// Touch marks the transaction as changed, so that it is inspected.
	t.Touch(dir)
	return t
}

func (p *Parser) finish(t *Transaction) {
	p.pendingPayload -= t.pendingPayload
	t.pendingPayload = 0
	t.done = true
	t.Touch(t.Only)
}

// emitSingle creates and finishes an exchange of one packet.
func (p *Parser) emitSingle(c *proto.Context, dir flow.Direction, m Message, anomaly string) {
	t := p.begin(c, dir, m)
	if anomaly != "" {
		t.Anomaly(anomaly)
	}
	p.finish(t)
}

// awaitAck keeps an exchange open for its acknowledgements. It finishes an earlier exchange with the same identifier.
func (p *Parser) awaitAck(t *Transaction, k exchangeKey) {
	if old := p.waiting[k]; old != nil {
		p.finish(old)
	} else if len(p.waiting) >= waitingMax {
		t.Anomaly("too_many_transactions")
		p.finish(t)
		return
	}
	t.pendingPayload = len(t.Messages[0].Payload)
	p.pendingPayload += t.pendingPayload
	p.waiting[k] = t
}

// handleAck adds an acknowledgement to its exchange, or raises missingAnomaly if there is none. If final is true, the
// acknowledgement ends the exchange.
func (p *Parser) handleAck(c *proto.Context, k exchangeKey, m Message, final bool, missingAnomaly string) {
	t := p.waiting[k]
	if t == nil {
		p.emitSingle(c, m.Dir, m, missingAnomaly)
		return
	}
	t.add(m)
	if m.ID == 0 {
		t.Anomaly("missing_msg_id")
	}
	if final {
		delete(p.waiting, k)
		p.finish(t)
		return
	}
	t.Touch(t.Only)
}

func (p *Parser) handleConnect(c *proto.Context, dir flow.Direction, m Message) {
	t := p.begin(c, dir, m)
	if p.connectTx != nil || p.connackSeen {
		t.Anomaly("double_connect")
	}
	if p.connectTx != nil && !p.connectTx.done {
		p.finish(p.connectTx)
	}
	p.connectTx = t
}

func (p *Parser) handleConnack(c *proto.Context, dir flow.Direction, m Message) {
	p.connackSeen = true
	t := p.connectTx
	if t == nil || t.done {
		p.emitSingle(c, dir, m, "missing_connect")
		return
	}
	t.add(m)
	p.finish(t)
}

func (p *Parser) handlePublish(c *proto.Context, dir flow.Direction, m Message) {
	t := p.begin(c, dir, m)
	switch qos := m.QoS(); {
	case qos == 3:
		t.Anomaly("invalid_qos_level")
		p.finish(t)
	case qos == 0:
		p.finish(t)
	case m.ID == 0:
		t.Anomaly("missing_msg_id")
		p.finish(t)
	default:
		p.awaitAck(t, exchangeKey{dir, Publish, m.ID})
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	p.frames.Gap(dir, rest, n)
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
