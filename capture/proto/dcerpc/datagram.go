package dcerpc

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Connectionless PDUs (C706 12.5.1).
const (
	datagramBytes  = 80
	datagramMajor  = 4
	flagDGLast     = 0x02
	flagDGFragment = 0x04
)

// isPlausibleDatagram reports whether b looks like a connectionless PDU. It checks the version (byte 0), the type (1),
// the reserved flags (2), the data representation (4 to 6) and the body length (74).
func isPlausibleDatagram(b []byte) bool {
	const reservedFlags = 0x81
	if len(b) < datagramBytes || b[0] != datagramMajor || b[1] > CancelAck || b[2]&reservedFlags != 0 {
		return false
	}
	if !isValidRepresentation(b[4], b[5]) || b[6] != 0 {
		return false
	}
	order, _ := byteOrder(b[4])
	bodyLen := int(order.Uint16(b[74:]))
	if authType := b[78]; authType != 0 {
		return bodyLen <= len(b)-datagramBytes // an authentication trailer may follow the body
	}
	return bodyLen == len(b)-datagramBytes
}

// parseDatagram parses one connectionless PDU. The header fields that it reads are at these offsets: object UUID (8),
// interface UUID (24), activity UUID (40), interface version (60), sequence number (64), operation number (68), body
// length (74), fragment number (76) and authentication type (78).
func (p *Parser) parseDatagram(c *proto.Context, dir flow.Direction, b []byte) {
	if !isPlausibleDatagram(b) {
		c.Malformed++
		return
	}
	order, littleEndian := byteOrder(b[4])
	kind, flags := b[1], b[2]
	if kind != Request && kind != Response && kind != Fault && kind != Reject {
		return
	}
	activity := readUUID(b[40:], littleEndian)
	sequence := order.Uint32(b[64:])
	if p.isAnswered(activity, sequence) {
		return // a retransmission
	}
	var t *Transaction
	for _, candidate := range p.open {
		if candidate.Call.Activity == activity && candidate.Call.Sequence == sequence {
			t = candidate
		}
	}
	if t != nil && t.Call.Sides[dir].Done {
		return
	}
	if t == nil {
		t = p.beginDatagramCall(c, activity, sequence)
		call := t.Call
		call.Opnum = order.Uint16(b[68:])
		call.Object = readUUID(b[8:], littleEndian)
		call.HasObject = call.Object != UUID{}
		version := order.Uint32(b[60:])
		call.Interfaces = []Interface{
			{
				UUID:   readUUID(b[24:], littleEndian),
				Major:  uint16(version),
				Minor:  uint16(version >> 16),
				Result: Accepted,
			},
		}
		// The call begins with a response, so its request was not captured. Mark the request side as ended.
		if dir == flow.ToClient {
			t.end(flow.ToServer)
		}
	}
	side := &t.Call.Sides[dir]
	side.Seen = true
	side.Kind = kind
	side.Little = littleEndian
	side.AuthType = b[78]
	fragment := order.Uint16(b[76:])
	unfragmented := flags&flagDGFragment == 0
	// First and Done record that the side's first and last fragments have been seen.
	side.First = side.First || unfragmented || fragment == 0
	side.Done = unfragmented || flags&flagDGLast != 0
	side.Fragments++
	bodyLen := int(order.Uint16(b[74:]))
	body := b[datagramBytes : datagramBytes+bodyLen]
	if (kind == Fault || kind == Reject) && len(body) >= 4 {
		t.Call.Status = order.Uint32(body)
	}
	// The body is stub data, the call's marshalled arguments or results. stubBytes counts the bytes stored for all open
	// calls, so that their total can be limited.
	side.appendStub(body, &p.association.stubBytes)
	// Touch marks the side as changed, so that it is inspected again.
	t.Touch(dir)
	// The response is complete. Release the call, and remember its key so that retransmissions are recognized.
	if dir == flow.ToClient && side.Done {
		t.end(flow.ToServer)
		p.association.stubBytes -= t.Call.storedStubBytes()
		p.removeOpen(t)
		if len(p.answered) >= callsMax {
			p.answered = append(p.answered[:0], p.answered[1:]...)
		}
		p.answered = append(p.answered, datagramCallKey{activity, sequence})
	}
}

// datagramCallKey identifies a connectionless call.
type datagramCallKey struct {
	activity UUID
	sequence uint32
}

// isAnswered reports whether the given call is among the last callsMax calls that were answered completely.
func (p *Parser) isAnswered(activity UUID, sequence uint32) bool {
	for _, x := range p.answered {
		if x.activity == activity && x.sequence == sequence {
			return true
		}
	}
	return false
}

// beginDatagramCall begins a connectionless call and adds it to the open transactions.
func (p *Parser) beginDatagramCall(c *proto.Context, activity UUID, sequence uint32) *Transaction {
	t := &Transaction{
		Call: &Call{ID: sequence, Version: datagramMajor, Activity: activity, Sequence: sequence},
		UDP:  true,
	}
	c.Begin(t)
	p.addOpen(t)
	return t
}
