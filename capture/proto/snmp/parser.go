package snmp

import (
	"encoding/hex"
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/ber"
)

// These are the values of Progress. An SNMP message arrives whole, so it is always Done.
const (
	NotStarted = iota
	Done
)

// Anomalies lists the app-layer events that the parser raises. It is read-only.
var Anomalies = []string{"malformed_data", "unknown_security_model", "version_mismatch"}

// Transaction is one message.
type Transaction struct {
	proto.State
	Message
	Readable bool // the message was parsed completely
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "snmp" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// pduNames is indexed by PDU type and never written.
var pduNames = [pduCount]string{
	"get_request", "get_next_request", "response", "set_request",
	"trap_v1", "get_bulk_request", "inform_request", "trap_v2", "report",
}

// errorNames is indexed by error-status (RFC 3416 3) and never written.
var errorNames = [...]string{
	"noError", "tooBig", "noSuchName", "badValue", "readOnly",
	"genErr", "noAccess", "wrongType", "wrongLength", "wrongEncoding", "wrongValue",
	"noCreation", "inconsistentValue", "resourceUnavailable", "commitFailed",
	"undoFailed", "authorizationError", "notWritable", "inconsistentName",
}

// trapNames is indexed by generic-trap (RFC 1157 4.1.6) and never written.
var trapNames = [...]string{
	"coldStart", "warmStart", "linkDown", "linkUp", "authenticationFailure", "egpNeighborLoss", "enterpriseSpecific",
}

// nameOf returns list[n], or n in decimal if the list has no such element.
func nameOf(list []string, n int64) string {
	if n >= 0 && n < int64(len(list)) {
		return list[n]
	}
	return strconv.FormatInt(n, 10)
}

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	// Version is 1, 2 (for 2c) or 3. It is 0 if not even the version could be parsed.
	if t.Version == 0 {
		return
	}
	e.Uint(event.SNMPVersion, uint64(t.Version))
	e.Bytes(event.SNMPCommunity, t.Community)
	e.Bytes(event.SNMPUSM, t.User)
	e.Str(event.SNMPEngineID, hex.EncodeToString(t.EngineID))
	e.Bytes(event.SNMPContextName, t.Context)
	if t.Version == 3 {
		e.Bool(event.SNMPEncrypted, t.Encrypted)
	}
	if !t.HasPDU {
		return
	}
	e.Str(event.SNMPPDUType, pduNames[t.PDU])
	if t.PDU == TrapV1 {
		e.Str(event.SNMPTrapType, nameOf(trapNames[:], t.TrapType))
		e.Str(event.SNMPTrapOid, t.TrapOID)
		e.Addr(event.SNMPTrapAddress, t.TrapFrom)
	} else {
		e.Int(event.SNMPRequestID, t.RequestID)
	}
	if t.PDU == Response {
		outcome := "success"
		if t.Error != 0 {
			outcome = "failure"
			e.Str(event.SNMPError, nameOf(errorNames[:], t.Error))
			e.Int(event.SNMPErrorIndex, t.ErrorAt)
		}
		e.Str(event.EventOutcome, outcome)
	}
	names := make([]string, len(t.Bindings))
	values := make([]string, len(t.Bindings))
	hasValues := false
	for i, b := range t.Bindings {
		names[i] = b.OID
		values[i] = b.Value
		hasValues = hasValues || b.Value != ""
	}
	e.Strs(event.SNMPVars, names)
	if hasValues {
		e.Strs(event.SNMPValues, values)
	}
	login.Attempt{Result: t.loginResult(), User: t.User}.Report(e)
}

// Recognise implements proto.Recogniser. It reports whether a datagram begins like an SNMP message.
func Recognise(p *proto.Probe) proto.Match {
	if !p.Datagram || len(p.Data) == 0 || p.Data[0] != ber.Sequence {
		return proto.No
	}
	r, version, ok := parseHeader(p.Data)
	if !ok {
		return proto.No
	}
	// Version 3 continues with a sequence of header fields, and the older versions with a community and a PDU.
	if version == versionThree {
		if r.Peek() == ber.Sequence {
			return proto.Yes
		}
	} else if r.Peek() == ber.OctetString && hasCommunityAndPDU(r) {
		return proto.Yes
	}
	return proto.No
}

// hasCommunityAndPDU reports whether r continues with a community and a PDU.
func hasCommunityAndPDU(r ber.Reader) bool {
	if _, err := r.Next(); err != nil {
		return false
	}
	// A PDU's tag is the context-specific tag whose number is the PDU type.
	return r.Peek() >= ber.Explicit(0) && r.Peek() < ber.Explicit(pduCount)
}

// Parser reads one flow. It implements proto.Parser. firstVersion is the first SNMP version that was seen in the flow,
// or 0 until then.
type Parser struct{ firstVersion uint8 }

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser { return &Parser{} }

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	t := &Transaction{}
	t.SetOneSide(dir)
	t.Readable = t.parse(b)
	if !t.Readable {
		c.Malformed++
		t.Anomaly("malformed_data")
	}
	// Only the user-based security model (USM) is known. Model is 0 if it was not parsed.
	if t.Version == 3 && t.Model != 0 && t.Model != modelUSM {
		t.Anomaly("unknown_security_model")
	}
	if p.firstVersion == 0 {
		p.firstVersion = t.Version
	} else if t.Version != 0 && t.Version != p.firstVersion {
		t.Anomaly("version_mismatch")
	}
	c.Begin(t)
	t.Touch(dir) // marks this direction for inspection
	return len(b), proto.Continue
}

// Gap implements proto.Parser.
func (p *Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict {
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
