package enip

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/proto/wire"
)

// Commands of the EtherNet/IP encapsulation protocol (CIP Networks Library, volume 2, table 2-3.2).
const (
	CommandNOP               = 0x00
	CommandListServices      = 0x04
	CommandListIdentity      = 0x63
	CommandListInterfaces    = 0x64
	CommandRegisterSession   = 0x65
	CommandUnregisterSession = 0x66
	CommandSendRRData        = 0x6f
	CommandSendUnitData      = 0x70
	CommandIndicateStatus    = 0x72
	CommandCancel            = 0x73
)

// Items of the common packet format and CIP services whose contents are parsed.
const (
	itemIdentity    = 0x0c
	itemConnected   = 0xb1
	itemUnconnected = 0xb2
	itemServices    = 0x100

	serviceGetList     = 0x03
	serviceSetList     = 0x04
	serviceMultiple    = 0x0a
	serviceUnconnected = 0x52
	classConnections   = 0x06
	responseBit        = 0x80
)

const (
	headerBytes    = 24
	dataMax        = 65511
	cipMax         = 64 // CIP messages parsed in one PDU
	nestingMax     = 4
	listEntriesMax = 64
	itemsMax       = 32
	textMax        = 128
)

// CIP is one explicit message of the Common Industrial Protocol. Answer is set for a response.
type CIP struct {
	Service    uint8 // without the response bit
	Answer     bool
	Classes    []uint32 // from the request path
	Instances  []uint32
	Attributes []uint32 // from the request path, and those that a list service names
	Symbols    []string
	Status     uint8 // responses only, like Extended
	Extended   []uint16
}

// Identity is a device's description of itself, from a ListIdentity response.
type Identity struct {
	Vendor, DeviceType, ProductCode, Revision, Status uint16
	Serial                                            uint32
	Name                                              []byte
	State                                             uint8
}

// PDU is one message of the encapsulation.
type PDU struct {
	Command      uint16
	Session      uint32
	Status       uint32
	Context      uint64
	Version      uint16 // protocol version, in session, identity and service messages
	HasVersion   bool
	Identity     *Identity
	ServiceName  []byte
	Capabilities uint16
	HasService   bool
	CIP          []CIP
}

func isKnownCommand(c uint16) bool {
	switch c {
	case CommandNOP, CommandListServices, CommandListIdentity, CommandListInterfaces, CommandRegisterSession,
		CommandUnregisterSession,
		CommandSendRRData, CommandSendUnitData, CommandIndicateStatus, CommandCancel:
		return true
	}
	return false
}

// isPlausibleHeader reports whether b starts with a valid encapsulation header.
func isPlausibleHeader(b []byte) bool {
	// The header has the command at offset 0, the length at 2, the status at 8, and the options, which must be zero, at
	// 20.
	return len(b) >= headerBytes && isKnownCommand(binary.LittleEndian.Uint16(b)) &&
		binary.LittleEndian.Uint16(b[2:]) <= dataMax &&
		binary.LittleEndian.Uint32(b[8:]) <= 0xffff && binary.LittleEndian.Uint32(b[20:]) == 0
}

// parse parses a complete message. It returns false if the payload is truncated.
//
// A wire.Reader yields zero values after a read past its end, and its Short method reports whether that has happened.
func (p *PDU) parse(b []byte) bool {
	r := wire.NewReader(b)
	p.Command = r.LE16()
	n := int(r.LE16())
	p.Session, p.Status, p.Context = r.LE32(), r.LE32(), r.LE64()
	// Skip the options.
	r.Skip(4)
	if r.Short() || r.Len() < n {
		return false
	}
	in := wire.NewReader(r.Bytes(n))
	if n == 0 {
		return true
	}
	switch p.Command {
	case CommandRegisterSession:
		p.Version = in.LE16()
		p.HasVersion = true
		in.Skip(2) // option flags
	case CommandListIdentity, CommandListServices, CommandListInterfaces:
		return p.parseItems(&in)
	case CommandSendRRData, CommandSendUnitData:
		// Skip the interface handle and the timeout.
		in.Skip(6)
		return p.parseItems(&in)
	}
	return !in.Short()
}

// parseItems parses the common packet format.
func (p *PDU) parseItems(r *wire.Reader) bool {
	n := int(r.LE16())
	for range min(n, itemsMax) {
		kind := r.LE16()
		in := wire.NewReader(r.Bytes(int(r.LE16())))
		if r.Short() {
			return false
		}
		ok := true
		switch kind {
		case itemIdentity:
			ok = p.parseIdentity(&in)
		case itemServices:
			p.Version = in.LE16()
			p.HasVersion = true
			p.Capabilities = in.LE16()
			p.HasService = true
			name, _, _ := bytes.Cut(in.Rest(), []byte{0})
			p.ServiceName, _ = wire.Keep(name, textMax) // copies at most textMax bytes
			ok = !in.Short()
		case itemConnected:
			in.Skip(2) // sequence count
			ok = !in.Short() && p.parseCIP(in.Rest(), 0)
		case itemUnconnected:
			ok = p.parseCIP(in.Rest(), 0)
		}
		if !ok {
			return false
		}
	}
	return !r.Short()
}

func (p *PDU) parseIdentity(r *wire.Reader) bool {
	p.Version = r.LE16()
	p.HasVersion = true
	r.Skip(16) // socket address
	d := &Identity{
		Vendor:      r.LE16(),
		DeviceType:  r.LE16(),
		ProductCode: r.LE16(),
		Revision:    r.LE16(),
		Status:      r.LE16(),
		Serial:      r.LE32(),
	}
	d.Name, _ = wire.Keep(r.Bytes(int(r.U8())), textMax)
	d.State = r.U8()
	if r.Short() {
		return false
	}
	p.Identity = d
	return true
}

// parseCIP parses an explicit message and those wrapped in it. It returns false if a message is malformed. A message
// beyond the limits on count or nesting is skipped, which is not an error.
func (p *PDU) parseCIP(b []byte, depth int) bool {
	if len(b) == 0 || len(p.CIP) >= cipMax || depth >= nestingMax {
		return true
	}
	r := wire.NewReader(b)
	m := CIP{Service: r.U8()}
	if m.Service&responseBit != 0 {
		m.Service = m.Service &^ responseBit
		m.Answer = true
		r.Skip(1) // reserved
		m.Status = r.U8()
		// The extended status is a count followed by that many 16-bit words.
		for range min(int(r.U8()), listEntriesMax) {
			m.Extended = append(m.Extended, r.LE16())
		}
	} else {
		// The size of the path is given in 16-bit words.
		m.parsePath(r.Bytes(2 * int(r.U8())))
	}
	if r.Short() {
		return false
	}
	if !m.Answer && (m.Service == serviceGetList || m.Service == serviceSetList) {
		// Read the attribute list from a copy of the reader, so that r keeps its position.
		list := r
		count := list.LE16()
		if m.Service == serviceSetList {
			// Read only the first attribute. The later ones follow values of unknown length, so they cannot be located.
			count = min(count, 1)
		}
		for range min(int(count), listEntriesMax) {
			if a := list.LE16(); !list.Short() {
				m.Attributes = append(m.Attributes, uint32(a))
			}
		}
	}
	p.CIP = append(p.CIP, m)
	switch {
	case m.Service == serviceMultiple:
		return p.parseMultipleService(r.Rest(), depth)
	// An Unconnected Send request to the connection manager wraps another message.
	case m.Service == serviceUnconnected && !m.Answer && len(m.Classes) > 0 && m.Classes[0] == classConnections:
		r.Skip(2) // priority and timeout
		inner := r.Bytes(int(r.LE16()))
		return !r.Short() && p.parseCIP(inner, depth+1)
	}
	return true
}

// parseMultipleService parses a multiple service packet: a count, the offsets, and the embedded messages.
func (p *PDU) parseMultipleService(b []byte, depth int) bool {
	r := wire.NewReader(b)
	n := int(r.LE16())
	offsets := make([]int, 0, min(n, cipMax)+1)
	for range min(n, cipMax) {
		offsets = append(offsets, int(r.LE16()))
	}
	if r.Short() {
		return false
	}
	// Each message ends where the next begins, and the last ends with b.
	offsets = append(offsets, len(b))
	for i := 0; i+1 < len(offsets); i++ {
		if offsets[i] > offsets[i+1] || offsets[i+1] > len(b) || !p.parseCIP(b[offsets[i]:offsets[i+1]], depth+1) {
			return false
		}
	}
	return true
}

// parsePath parses the segments of a request path (volume 1, appendix C).
func (c *CIP) parsePath(b []byte) {
	r := wire.NewReader(b)
	for r.Len() > 0 && !r.Short() {
		segment := r.U8()
		switch {
		// The top three bits give the segment type. In a logical segment, bits 2 to 4 say what the value identifies.
		// The low two bits select a value of 8, 16 or 32 bits, and the wider values follow a pad byte.
		case segment&0xe0 == 0x20: // logical
			v := uint32(0)
			switch segment & 3 {
			case 0:
				v = uint32(r.U8())
			case 1:
				r.Skip(1)
				v = uint32(r.LE16())
			case 2:
				r.Skip(1)
				v = r.LE32()
			default:
				return
			}
			c.addLogicalSegment(segment>>2&7, v)
		case segment == 0x91: // symbol
			n := int(r.U8())
			name := r.Bytes(n)
			// A name of odd length is followed by a pad byte.
			r.Skip(n & 1)
			if len(c.Symbols) < listEntriesMax && name != nil {
				c.Symbols = append(c.Symbols, string(name[:min(n, textMax)]))
			}
		case segment&0xe0 == 0: // port
			// If this bit is set, the link address has a length byte and is padded to an even size. Otherwise the
			// address is one byte.
			if segment&0x10 != 0 {
				n := int(r.U8())
				padding := n & 1
				r.Skip(n + padding)
			} else {
				r.Skip(1)
			}
		case segment == 0x80: // data
			r.Skip(2 * int(r.U8()))
		default:
			return
		}
	}
}

// addLogicalSegment records the value of a logical segment that identifies a class (kind 0), an instance (1) or an
// attribute (4). It ignores other kinds.
func (c *CIP) addLogicalSegment(kind uint8, v uint32) {
	list := (*[]uint32)(nil)
	switch kind {
	case 0:
		list = &c.Classes
	case 1:
		list = &c.Instances
	case 4:
		list = &c.Attributes
	default:
		return
	}
	if len(*list) < listEntriesMax {
		*list = append(*list, v)
	}
}
