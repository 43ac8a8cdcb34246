package snmp

import (
	"encoding/hex"
	"net/netip"
	"strconv"

	"fengsui/capture/proto/ber"
	"fengsui/capture/proto/wire"
)

// PDU types: the context tags of RFC 3416 3 and RFC 1157 4.1.6.
const (
	GetRequest = iota
	GetNextRequest
	Response
	SetRequest
	TrapV1
	GetBulkRequest
	InformRequest
	TrapV2
	Report
	pduCount
)

const (
	versionOne    = 0 // version numbers as they are encoded on the wire
	versionTwoC   = 1
	versionThree  = 3
	modelUSM      = 3
	flagPrivacy   = 2
	bindingsMax   = 64
	valueBytesMax = 256
	nameBytesMax  = 256
)

// Value types of RFC 2578.
const (
	typeIPAddress  = 0x40
	typeCounter32  = 0x41
	typeGauge32    = 0x42
	typeTimeTicks  = 0x43
	typeOpaque     = 0x44
	typeCounter64  = 0x46
	noSuchObject   = 0x80
	noSuchInstance = 0x81
	endOfView      = 0x82
)

// Binding is one variable with its value as text.
type Binding struct{ OID, Value string }

// Message is a parsed SNMP datagram. ErrorAt is the error-index of a response, which numbers the binding that caused
// the error.
type Message struct {
	Version   uint8  // 1, 2 (2c), 3
	Community []byte // versions 1 and 2c
	User      []byte // version 3
	EngineID  []byte // version 3
	Context   []byte // version 3
	Model     int64  // security model of version 3
	Encrypted bool
	HasPDU    bool
	PDU       uint8
	RequestID int64
	Error     int64 // error-status of a response
	ErrorAt   int64
	TrapType  int64 // generic-trap of version 1
	TrapOID   string
	TrapFrom  netip.Addr
	Bindings  []Binding
	Cut       bool // Bindings was truncated to bindingsMax
}

// parseHeader parses the outer sequence and the version. ok is false if b is not an SNMP message.
func parseHeader(b []byte) (r ber.Reader, version int64, ok bool) {
	e, size, err := ber.Head(b)
	if err != nil || e.ID != ber.Sequence || size != len(b) {
		return r, 0, false
	}
	r = ber.NewReader(b[e.Header:])
	v, err := r.Expect(ber.Integer)
	if err != nil {
		return r, 0, false
	}
	version, ok = v.Int()
	return r, version, ok && (version == versionOne || version == versionTwoC || version == versionThree)
}

// parse reads a datagram.
func (m *Message) parse(b []byte) bool {
	r, version, ok := parseHeader(b)
	if !ok {
		return false
	}
	if version == versionThree {
		m.Version = 3
		return m.parseV3(&r)
	}
	m.Version = uint8(version) + 1 // versions 1 and 2c are 0 and 1 on the wire
	c, err := r.Expect(ber.OctetString)
	if err != nil {
		return false
	}
	// Keep returns a copy that is truncated to the limit.
	m.Community, _ = wire.Keep(c.Body, nameBytesMax)
	return m.parsePDU(&r)
}

// parseV3 reads the rest of a message of version 3 (RFC 3412 6).
func (m *Message) parseV3(r *ber.Reader) bool {
	global, err := r.Expect(ber.Sequence)
	if err != nil {
		return false
	}
	in := global.Inside()
	var flags ber.Element
	// The header fields are msgID, msgMaxSize, msgFlags and msgSecurityModel.
	for i := range 4 {
		e, err := in.Next()
		if err != nil {
			return false
		}
		switch i {
		case 2:
			flags = e
		case 3:
			m.Model, _ = e.Int()
		}
	}
	m.Encrypted = len(flags.Body) == 1 && flags.Body[0]&flagPrivacy != 0
	security, err := r.Expect(ber.OctetString)
	if err != nil {
		return false
	}
	if m.Model == modelUSM && !m.parseUSM(security.Body) {
		return false
	}
	// An encrypted PDU is an octet string. It cannot be parsed, so the message is valid if the PDU is present at all.
	if m.Encrypted || r.Peek() == ber.OctetString {
		m.Encrypted = true
		return r.More()
	}
	scoped, err := r.Expect(ber.Sequence)
	if err != nil {
		return false
	}
	in = scoped.Inside()
	engine, err := in.Expect(ber.OctetString)
	if err != nil {
		return false
	}
	if len(m.EngineID) == 0 {
		m.EngineID, _ = wire.Keep(engine.Body, nameBytesMax)
	}
	name, err := in.Expect(ber.OctetString)
	if err != nil {
		return false
	}
	m.Context, _ = wire.Keep(name.Body, nameBytesMax)
	return m.parsePDU(&in)
}

// parseUSM reads the security parameters of the user-based model (RFC 3414 2.4).
func (m *Message) parseUSM(b []byte) bool {
	r := ber.NewReader(b)
	s, err := r.Expect(ber.Sequence)
	if err != nil {
		return false
	}
	in := s.Inside()
	engine, err := in.Expect(ber.OctetString)
	if err != nil {
		return false
	}
	m.EngineID, _ = wire.Keep(engine.Body, nameBytesMax)
	for range 2 { // skip the engine's boot count and time
		if _, err := in.Expect(ber.Integer); err != nil {
			return false
		}
	}
	user, err := in.Expect(ber.OctetString)
	if err != nil {
		return false
	}
	m.User, _ = wire.Keep(user.Body, nameBytesMax)
	return true
}

// parsePDU reads one of the PDUs.
func (m *Message) parsePDU(r *ber.Reader) bool {
	e, err := r.Next()
	if err != nil || e.ID < ber.Explicit(0) || e.ID >= ber.Explicit(pduCount) {
		return false
	}
	m.HasPDU = true
	m.PDU = e.ID - ber.Explicit(0) // the context tag is the PDU type
	in := e.Inside()
	if m.PDU == TrapV1 {
		return m.parseTrapV1(&in)
	}
	for i, p := range [...]*int64{&m.RequestID, &m.Error, &m.ErrorAt} {
		x, err := in.Expect(ber.Integer)
		if err != nil {
			return false
		}
		n, _ := x.Int()
		// Always keep the request ID. In GetBulk, the two error fields hold non-repeaters and max-repetitions instead,
		// and are ignored.
		if i == 0 || m.PDU != GetBulkRequest {
			*p = n
		}
	}
	return m.parseBindings(&in)
}

// parseTrapV1 reads the trap of version 1 (RFC 1157 4.1.6).
func (m *Message) parseTrapV1(r *ber.Reader) bool {
	oid, err := r.Expect(ber.OID)
	if err != nil {
		return false
	}
	m.TrapOID = oid.OID()
	from, err := r.Next()
	if err != nil {
		return false
	}
	m.TrapFrom, _ = netip.AddrFromSlice(from.Body)
	generic, err := r.Expect(ber.Integer)
	if err != nil {
		return false
	}
	m.TrapType, _ = generic.Int()
	for range 2 { // skip the specific trap number and the time stamp
		if _, err := r.Next(); err != nil {
			return false
		}
	}
	return m.parseBindings(r)
}

func (m *Message) parseBindings(r *ber.Reader) bool {
	list, err := r.Expect(ber.Sequence)
	if err != nil {
		return false
	}
	in := list.Inside()
	for in.More() {
		pair, err := in.Expect(ber.Sequence)
		if err != nil {
			return false
		}
		if len(m.Bindings) >= bindingsMax {
			m.Cut = true
			return true
		}
		fields := pair.Inside()
		name, err := fields.Expect(ber.OID)
		if err != nil {
			return false
		}
		value, err := fields.Next()
		if err != nil {
			return false
		}
		m.Bindings = append(m.Bindings, Binding{name.OID(), formatValue(&value)})
	}
	return true
}

// formatValue returns a value in human-readable form.
func formatValue(e *ber.Element) string {
	switch e.ID {
	case ber.Integer:
		n, _ := e.Int()
		return strconv.FormatInt(n, 10)
	case typeCounter32, typeGauge32, typeTimeTicks, typeCounter64:
		n, _ := e.Uint()
		return strconv.FormatUint(n, 10)
	case ber.OID:
		return e.OID()
	case ber.OctetString:
		b := e.Body[:min(len(e.Body), valueBytesMax)]
		for _, c := range b {
			isControl := c < ' ' || c == 0x7f
			if isControl && c != '\t' && c != '\r' && c != '\n' {
				return hex.EncodeToString(b)
			}
		}
		return string(b)
	case typeIPAddress:
		a, _ := netip.AddrFromSlice(e.Body)
		return a.String()
	case noSuchObject:
		return "noSuchObject"
	case noSuchInstance:
		return "noSuchInstance"
	case endOfView:
		return "endOfMibView"
	case ber.Null:
		return ""
	}
	return hex.EncodeToString(e.Body[:min(len(e.Body), valueBytesMax)])
}
