package enip

import (
	"encoding/binary"
	"fmt"
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/wire"
)

// Progress of one side.
const (
	NotStarted = iota
	Done
)

const (
	port          = 44818
	unansweredMax = 64
)

// Anomalies lists the app-layer events that the parser raises. It is read-only.
var Anomalies = []string{"too_many_transactions", "invalid_pdu"}

// Transaction is a message and the other side's next message with the same command.
type Transaction struct {
	proto.State
	PDUs     [2]*PDU // by direction; nil if that side sent no message
	finished bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "enip" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	if t.finished || t.PDUs[dir] != nil {
		return Done
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.Progress(dir) == Done }

// CommandNames maps commands to their names in the rule language. It is read-only.
var CommandNames = map[uint16]string{
	CommandNOP:               "nop",
	CommandListServices:      "list_services",
	CommandListIdentity:      "list_identity",
	CommandListInterfaces:    "list_interfaces",
	CommandRegisterSession:   "register_session",
	CommandUnregisterSession: "unregister_session",
	CommandSendRRData:        "send_rr_data",
	CommandSendUnitData:      "send_unit_data",
	CommandIndicateStatus:    "indicate_status",
	CommandCancel:            "cancel",
}

// StatusNames maps encapsulation status codes (CIP specification, volume 2, table 2-3.3) to their names in the rule
// language. It is read-only.
var StatusNames = map[uint32]string{
	0:    "success",
	1:    "invalid_cmd",
	2:    "no_resources",
	3:    "incorrect_data",
	0x64: "invalid_session",
	0x65: "invalid_length",
	0x69: "unsupported_protocol_rev",
	0x6a: "encap_header_error",
}

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	var services, classes, instances, attributes, statuses []int64
	var symbols []string
	isFirstPDU := true
	for _, p := range t.PDUs {
		if p == nil {
			continue
		}
		if isFirstPDU {
			name := CommandNames[p.Command]
			if name == "" {
				name = strconv.Itoa(int(p.Command))
			}
			e.Str(event.ENIPCommand, name)
		}
		isFirstPDU = false
		p.addToEvent(e)
		for i := range p.CIP {
			m := &p.CIP[i]
			// Of a CIP response, only the status is recorded. A request gives the service and the objects that it
			// addresses.
			if m.Answer {
				statuses = append(statuses, int64(m.Status))
				continue
			}
			services = append(services, int64(m.Service))
			classes = appendInt64s(classes, m.Classes)
			instances = appendInt64s(instances, m.Instances)
			attributes = appendInt64s(attributes, m.Attributes)
			symbols = append(symbols, m.Symbols...)
		}
	}
	e.Ints(event.ENIPCipService, services)
	e.Ints(event.ENIPCipClass, classes)
	e.Ints(event.ENIPCipInstance, instances)
	e.Ints(event.ENIPCipAttribute, attributes)
	e.Strs(event.ENIPCipSymbol, symbols)
	e.Ints(event.ENIPCipStatus, statuses)
}

func appendInt64s(to []int64, from []uint32) []int64 {
	for _, n := range from {
		to = append(to, int64(n))
	}
	return to
}

func (p *PDU) addToEvent(e *event.Event) {
	if p.Session != 0 {
		e.Uint(event.ENIPSession, uint64(p.Session))
	}
	if p.Status != 0 {
		name := StatusNames[p.Status]
		if name == "" {
			name = strconv.FormatUint(uint64(p.Status), 10)
		}
		e.Str(event.ENIPStatus, name)
	}
	if p.HasVersion {
		e.Uint(event.ENIPProtocolVersion, uint64(p.Version))
	}
	e.Bytes(event.ENIPServiceName, p.ServiceName)
	if d := p.Identity; d != nil {
		e.Bytes(event.ENIPIdentityProductName, d.Name)
		e.Uint(event.ENIPIdentityVendorID, uint64(d.Vendor))
		e.Uint(event.ENIPIdentityDeviceType, uint64(d.DeviceType))
		e.Uint(event.ENIPIdentityProductCode, uint64(d.ProductCode))
		// The low byte is the major revision, and the high byte the minor one.
		e.Str(event.ENIPIdentityRevision, fmt.Sprintf("%d.%d", d.Revision&0xff, d.Revision>>8))
		e.Uint(event.ENIPIdentitySerial, uint64(d.Serial))
		e.Uint(event.ENIPIdentityState, uint64(d.State))
	}
}

// Recognise is the proto.Recogniser.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if len(b) >= 2 && !isKnownCommand(binary.LittleEndian.Uint16(b)) {
		return proto.No
	}
	if len(b) < headerBytes {
		// Port reports whether either end of the flow uses the port.
		if p.Port(port) && !p.Datagram && len(b) > 0 {
			return proto.Maybe
		}
		return proto.No
	}
	if !isPlausibleHeader(b) {
		return proto.No
	}
	le := binary.LittleEndian
	dataLen := int(le.Uint16(b[2:]))
	if p.Datagram && len(b) != headerBytes+dataLen {
		return proto.No
	}
	if p.Port(port) {
		return proto.Yes
	}
	// On other ports, accept only a register session request with session 0, status 0 and protocol version 1.
	if le.Uint16(b) != CommandRegisterSession || dataLen != 4 || len(b) != headerBytes+dataLen {
		return proto.No
	}
	session, status, version := le.Uint32(b[4:]), le.Uint32(b[8:]), le.Uint32(b[headerBytes:])
	if session == 0 && status == 0 && version == 1 {
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	datagram   bool
	frames     wire.Frames
	unanswered []*Transaction // transactions that have a message from only one side, oldest first
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser. Over TCP, frames cuts the stream into messages, and after a gap it resumes at a plausible header.
func New(datagram bool) proto.Parser {
	return &Parser{
		datagram: datagram,
		frames: wire.Frames{Max: headerBytes + dataMax, Size: messageSize, Sync: func(_ flow.Direction, b []byte) bool {
			return isPlausibleHeader(b)
		}},
	}
}

// messageSize returns the size of the message that begins with b. It returns 0 if more bytes are needed, and -1 if the
// header is invalid.
func messageSize(_ flow.Direction, b []byte) int64 {
	if len(b) < 4 {
		return 0
	}
	n := int64(binary.LittleEndian.Uint16(b[2:]))
	if n > dataMax || !isKnownCommand(binary.LittleEndian.Uint16(b)) {
		return -1
	}
	return headerBytes + n
}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.datagram {
		p.parseMessage(c, dir, b)
		return len(b), proto.Continue
	}
	consumed := 0
	for {
		frame, ok := p.frames.Next(dir, b[consumed:])
		consumed += frame.Taken
		if !ok {
			p.raiseInvalidPDU(c, dir, &PDU{})
			return len(b), proto.Fail
		}
		if frame.Bytes == nil {
			return consumed, proto.Continue
		}
		p.parseMessage(c, dir, frame.Bytes)
		// A message is complete, so ask for the raw stream up to here to be matched against the rules.
		c.Flush[dir] = true
	}
}

// raiseInvalidPDU creates a transaction with the invalid_pdu anomaly for a message that cannot be parsed.
func (p *Parser) raiseInvalidPDU(c *proto.Context, dir flow.Direction, pdu *PDU) {
	c.Malformed++
	t := &Transaction{finished: true}
	t.PDUs[dir] = pdu
	t.SetOneSide(dir)
	t.Anomaly("invalid_pdu")
	c.Begin(t)
	// Touch records that a side has advanced, so that it is inspected again.
	t.Touch(dir)
}

// parseMessage adds a message to the waiting transaction with the same command and sender context from the other side,
// or else begins a new transaction.
func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, b []byte) {
	m := &PDU{}
	if !m.parse(b) {
		p.raiseInvalidPDU(c, dir, m)
		return
	}
	for i, t := range p.unanswered {
		if other := t.PDUs[dir.Other()]; other != nil && other.Command == m.Command && other.Context == m.Context {
			p.unanswered = append(p.unanswered[:i], p.unanswered[i+1:]...)
			t.PDUs[dir] = m
			p.finish(t)
			return
		}
	}
	t := &Transaction{}
	t.PDUs[dir] = m
	c.Begin(t)
	t.Touch(dir)
	if m.Command == CommandNOP || m.Command == CommandUnregisterSession || m.Status != 0 {
		p.finish(t) // these commands have no response, and a message with an error status is itself a response
		return
	}
	if len(p.unanswered) >= unansweredMax {
		p.unanswered[0].Anomaly("too_many_transactions")
		p.finish(p.unanswered[0])
		p.unanswered = append(p.unanswered[:0], p.unanswered[1:]...)
	}
	p.unanswered = append(p.unanswered, t)
}

// finish marks both sides of t as complete.
func (p *Parser) finish(t *Transaction) {
	t.finished = true
	t.TouchBoth()
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	p.frames.Gap(dir, rest, n)
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) {
	// Once the server's side has ended, no more responses can arrive.
	if dir == flow.ToClient {
		for _, t := range p.unanswered {
			p.finish(t)
		}
		p.unanswered = nil
	}
}
