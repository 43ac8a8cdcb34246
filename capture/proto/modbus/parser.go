package modbus

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/wire"
)

const (
	headerBytes        = 7 // transaction ID (2 bytes), protocol ID (2), length (2), unit ID (1)
	messageMax         = 260
	maxPendingRequests = 512
	lengthCountsFrom   = 6 // the length field counts the bytes from this offset on
	unitOffset         = 6
	wellKnownPort      = 502
)

// exchangeKey matches a response to its request.
type exchangeKey struct {
	transactionID uint16
	unit          uint8
}

// Parser parses one flow. It implements proto.Parser.
type Parser struct {
	frames       wire.Frames // splits both directions of the stream into messages
	waiting      map[exchangeKey]*Transaction
	requestQueue []*Transaction // oldest first; an answered request is removed when it reaches the front
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser for one flow. It ignores its argument, which is true for a flow of datagrams.
func New(bool) proto.Parser {
	return &Parser{
		waiting: map[exchangeKey]*Transaction{},
		frames:  wire.Frames{Max: messageMax, Size: messageSize, Sync: isMessageStart},
	}
}

// messageSize returns the length of the message at the start of b. It returns 0 if b is too short, and -1 if the header
// is invalid.
func messageSize(_ flow.Direction, b []byte) int64 {
	if len(b) < headerBytes {
		return 0
	}
	n := int64(binary.BigEndian.Uint16(b[4:]))
	// The length must cover at least the unit ID and the function code.
	if n < 2 || n > messageMax-lengthCountsFrom {
		return -1
	}
	return lengthCountsFrom + n
}

// isMessageStart reports whether b begins with a complete message that has protocol identifier 0 and a publicly defined
// (Assigned) function code. It is used to resynchronize after a gap.
func isMessageStart(dir flow.Direction, b []byte) bool {
	n := messageSize(dir, b)
	return n > 0 && n <= int64(len(b)) && binary.BigEndian.Uint16(b[2:]) == 0 &&
		CategoryOf(b[headerBytes]&^exceptionBit) == Assigned
}

// Recognise is the proto.Recogniser of Modbus. It matches one or more complete messages with a defined function.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	// The protocol identifier (bytes 2 and 3) and the high byte of the length must be zero.
	for i := 2; i <= 4 && i < len(b); i++ {
		if b[i] != 0 {
			return proto.No
		}
	}
	firstSize := messageSize(p.Dir, b)
	switch {
	case firstSize < 0:
		return proto.No
	case firstSize == 0 || firstSize > int64(len(b)):
		// Wait for the rest of an incomplete message only on the Modbus port. Port reports whether either end of the
		// flow uses the given port.
		if p.Port(wellKnownPort) {
			return proto.Maybe
		}
		return proto.No
	}
	code := b[headerBytes]
	exceptionFromClient := p.Dir == flow.ToServer && code&exceptionBit != 0
	if exceptionFromClient || CategoryOf(code&^exceptionBit) != Assigned {
		return proto.No
	}
	// Any further messages must have valid headers too.
	for rest := b[firstSize:]; len(rest) > 0; {
		nextSize := messageSize(p.Dir, rest)
		otherProtocolID := nextSize > 0 && binary.BigEndian.Uint16(rest[2:]) != 0
		if nextSize < 0 || otherProtocolID {
			return proto.No
		}
		if nextSize == 0 || nextSize > int64(len(rest)) {
			break
		}
		rest = rest[nextSize:]
	}
	var request Request
	request.Function = b[headerBytes]
	if !p.Port(wellKnownPort) {
		// On other ports, require a fully valid request, because an LDAP message with a long length field can look
		// like a Modbus header.
		if p.Dir == flow.ToClient {
			return proto.No
		}
		if anomaly := request.parse(b[headerBytes+1 : firstSize]); anomaly != "" {
			return proto.No
		}
	}
	return proto.Yes
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	consumed := 0
	for {
		// ok is false if the next header has an invalid length. f.Bytes is nil if the next message is still incomplete.
		// f.Taken is the number of bytes consumed in either case.
		f, ok := p.frames.Next(dir, b[consumed:])
		consumed += f.Taken
		if !ok {
			c.Malformed++
			t := p.begin(c, binary.BigEndian.Uint16(b[consumed:]), b[consumed+unitOffset])
			t.Anomaly("invalid_length")
			p.finishOneSided(t, dir)
			return len(b), proto.Fail
		}
		if f.Bytes == nil {
			return consumed, proto.Continue
		}
		p.parseMessage(c, dir, f.Bytes)
		// The message is complete, so ask for pattern matching of the stream up to here.
		c.Flush[dir] = true
	}
}

// parseMessage parses one complete message.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) {
	transactionID := binary.BigEndian.Uint16(b)
	unit := b[unitOffset]
	code := b[headerBytes]
	body := b[headerBytes+1:]
	if binary.BigEndian.Uint16(b[2:]) != 0 {
		c.Malformed++
		t := p.begin(c, transactionID, unit)
		t.Request.Function = code
		t.Anomaly("invalid_protocol_id")
		p.finishOneSided(t, dir)
		return
	}
	if dir == flow.ToServer {
		p.handleRequest(c, transactionID, unit, code, body)
		return
	}
	p.handleResponse(c, transactionID, unit, code, body)
}

func (p *Parser) begin(c *proto.Context, transactionID uint16, unit uint8) *Transaction {
	t := &Transaction{Number: transactionID, Unit: unit}
	c.Begin(t)
	return t
}

// finishOneSided ends a transaction that has only one message.
func (p *Parser) finishOneSided(t *Transaction, dir flow.Direction) {
	t.SetOneSide(dir)
	t.finish(dir)
}

func (p *Parser) handleRequest(c *proto.Context, transactionID uint16, unit, code uint8, body []byte) {
	t := p.begin(c, transactionID, unit)
	t.RequestSeen = true
	t.Request.Function = code
	if code == 0 || code&exceptionBit != 0 {
		t.Anomaly("invalid_function_code")
	}
	// Units 248 to 254 are reserved.
	if unit > 247 && unit < 255 {
		t.Anomaly("invalid_unit_identifier")
	}
	if anomaly := t.Request.parse(body); anomaly != "" {
		c.Malformed++
		t.Anomaly(anomaly)
	}
	t.finish(flow.ToServer)
	k := exchangeKey{transactionID, unit}
	// A request that reuses the key of an unanswered one replaces it.
	if old := p.waiting[k]; old != nil {
		p.stopWaiting(old)
	}
	// Drop answered requests from the front of the queue, and the oldest unanswered one if the queue is full.
	for len(p.requestQueue) > 0 {
		oldest := p.requestQueue[0]
		if stillWaiting := !oldest.done[flow.ToClient]; stillWaiting {
			if len(p.requestQueue) < maxPendingRequests {
				break
			}
			t.Anomaly("flooded")
		}
		p.stopWaiting(oldest)
		p.requestQueue = p.requestQueue[1:]
	}
	p.waiting[k] = t
	p.requestQueue = append(p.requestQueue, t)
}

// stopWaiting removes a transaction from the waiting set and completes its response side.
func (p *Parser) stopWaiting(t *Transaction) {
	if k := (exchangeKey{t.Number, t.Unit}); p.waiting[k] == t {
		delete(p.waiting, k)
	}
	if !t.done[flow.ToClient] {
		t.finish(flow.ToClient)
	}
}

func (p *Parser) handleResponse(c *proto.Context, transactionID uint16, unit, code uint8, body []byte) {
	t := p.waiting[exchangeKey{transactionID, unit}]
	if t == nil {
		t = p.begin(c, transactionID, unit)
		t.Request.Function = code &^ exceptionBit
		t.Anomaly("unsolicited_response")
		t.parseResponse(code, body)
		p.finishOneSided(t, flow.ToClient)
		return
	}
	if code&^exceptionBit != t.Request.Function {
		t.Anomaly("invalid_function_code")
	}
	t.parseResponse(code, body)
	p.stopWaiting(t)
}

// parseResponse validates a response and records its exception code.
func (t *Transaction) parseResponse(code uint8, body []byte) {
	t.Answered = true
	if code&exceptionBit != 0 {
		// The defined exception codes are 1 to 8, 10 and 11. A missing or zero code is recorded as 255.
		if len(body) != 1 || body[0] == 0 || body[0] == 9 || body[0] > 11 {
			t.Anomaly("invalid_exception_code")
		}
		t.Exception = 255
		if len(body) > 0 && body[0] != 0 {
			t.Exception = body[0]
		}
		return
	}
	if !t.RequestSeen {
		return
	}
	request := &t.Request
	switch request.Function {
	case ReadCoils, ReadDiscretes:
		// Each coil or discrete input takes one bit, whereas each register takes two bytes.
		t.checkByteCount(body, (int(request.Read.Quantity)+7)/8)
	case ReadHolding, ReadInput, ReadWriteRegisters:
		t.checkByteCount(body, 2*int(request.Read.Quantity))
	case WriteCoil, WriteRegister, WriteCoils, WriteRegisters:
		// The response repeats the address, followed by the value or the quantity.
		if len(body) != 4 {
			t.Anomaly("invalid_length")
		} else if binary.BigEndian.Uint16(body) != request.Write.Address {
			t.Anomaly("value_mismatch")
		}
	}
}

// checkByteCount validates a response that begins with a byte count.
func (t *Transaction) checkByteCount(body []byte, want int) {
	switch {
	case len(body) == 0 || len(body)-1 != int(body[0]):
		t.Anomaly("invalid_length")
	case int(body[0]) != want:
		t.Anomaly("value_mismatch")
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	p.frames.Gap(dir, rest, n)
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	if dir == flow.ToClient {
		for _, t := range p.requestQueue {
			p.stopWaiting(t)
		}
		p.requestQueue = nil
	}
}
