package dcerpc

import "encoding/binary"

// PDU types (C706 12.1; [MS-RPCE] 2.2.2).
const (
	Request          = 0
	Ping             = 1
	Response         = 2
	Fault            = 3
	Working          = 4
	NoCall           = 5
	Reject           = 6
	Ack              = 7
	CLCancel         = 8
	FAck             = 9
	CancelAck        = 10
	Bind             = 11
	BindAck          = 12
	BindNak          = 13
	AlterContext     = 14
	AlterContextResp = 15
	Auth3            = 16
	Shutdown         = 17
	COCancel         = 18
	Orphaned         = 19

	typeMax = Orphaned
)

// typeNames is indexed by PDU type. It is read-only.
var typeNames = [...]string{
	"REQUEST", "PING", "RESPONSE", "FAULT", "WORKING", "NOCALL", "REJECT", "ACK", "CL_CANCEL", "FACK", "CANCEL_ACK",
	"BIND", "BINDACK", "BINDNAK", "ALTER_CONTEXT", "ALTER_CONTEXT_RESP", "AUTH3", "SHUTDOWN", "CO_CANCEL", "ORPHANED",
}

// TypeName returns the name of a PDU type as Suricata's EVE logs write it.
func TypeName(t uint8) string {
	if int(t) < len(typeNames) {
		return typeNames[t]
	}
	return "UNKNOWN"
}

const (
	headerBytes     = 16
	requestBytes    = 24  // size of the header of a request or response
	trailerBytes    = 8   // size of the authentication verifier without its token
	contextsMax     = 64  // presentation contexts (bound interfaces) that are remembered
	callsMax        = 64  // calls that are tracked at once
	transfersMax    = 255 // transfer syntaxes of one presentation context
	syntaxBytes     = 20  // size of a syntax identifier: a UUID and a version
	fragBytesMin    = headerBytes
	versionMajor    = 5
	maxMinorVersion = 1
)

// Flags of connection-oriented PDUs (C706 12.6.3.1).
const (
	flagFirst  = 0x01
	flagLast   = 0x02
	flagObject = 0x80
)

// StubMax is the number of bytes of stub data that are stored for each direction of a call.
const StubMax = 128 << 10

// maxTotalStubBytes bounds the stub data stored for all open calls of an association.
const maxTotalStubBytes = 1 << 20

// UUID is an interface or object identifier in the order it is written as text.
type UUID [16]byte

// AppendText appends the canonical form: lower case, with hyphens.
func (u UUID) AppendText(dst []byte) ([]byte, error) {
	const digits = "0123456789abcdef"
	for i, c := range u {
		if i == 4 || i == 6 || i == 8 || i == 10 {
			dst = append(dst, '-')
		}
		dst = append(dst, digits[c>>4], digits[c&15])
	}
	return dst, nil
}

func (u UUID) String() string {
	b, _ := u.AppendText(make([]byte, 0, 36))
	return string(b)
}

// ParseUUID parses the canonical form.
func ParseUUID(s string) (u UUID, ok bool) {
	if len(s) != 36 {
		return u, false
	}
	digitCount := 0
	for i := 0; i < len(s); i++ {
		if i == 8 || i == 13 || i == 18 || i == 23 {
			if s[i] != '-' {
				return u, false
			}
			continue
		}
		var d byte
		switch c := s[i]; {
		case c >= '0' && c <= '9':
			d = c - '0'
		case c >= 'a' && c <= 'f':
			d = c - 'a' + 10
		case c >= 'A' && c <= 'F':
			d = c - 'A' + 10
		default:
			return u, false
		}
		u[digitCount/2] = u[digitCount/2]<<4 | d
		digitCount++
	}
	return u, true
}

// readUUID reads an identifier whose first three parts have the sender's byte order.
func readUUID(b []byte, littleEndian bool) (u UUID) {
	copy(u[:], b[:16])
	if littleEndian {
		u[0], u[1], u[2], u[3] = b[3], b[2], b[1], b[0]
		u[4], u[5], u[6], u[7] = b[5], b[4], b[7], b[6]
	}
	return u
}

// header is the common header of connection-oriented PDUs.
type header struct {
	kind, flags  uint8
	littleEndian bool
	order        binary.ByteOrder
	fragmentLen  int // length of the fragment, header included
	authLen      int // length of the authentication token
	callID       uint32
}

// byteOrder returns the byte order of a data representation (C706 14.1), and whether it is little-endian.
func byteOrder(drep byte) (binary.ByteOrder, bool) {
	if drep>>4 == 0 {
		return binary.BigEndian, false
	}
	return binary.LittleEndian, true
}

// readHeader parses the common header. b must have at least 16 bytes; ok is false if they are not a valid header.
func readHeader(b []byte) (h header, ok bool) {
	if b[0] != versionMajor || b[1] > maxMinorVersion || b[2] > typeMax || !isValidRepresentation(b[4], b[5]) {
		return h, false
	}
	h.kind = b[2]
	h.flags = b[3]
	h.order, h.littleEndian = byteOrder(b[4])
	h.fragmentLen = int(h.order.Uint16(b[8:]))
	h.authLen = int(h.order.Uint16(b[10:]))
	h.callID = h.order.Uint32(b[12:])
	return h, h.fragmentLen >= fragBytesMin
}

// isValidRepresentation reports whether the first two bytes of a data representation name a known byte order, character
// set and floating-point format.
func isValidRepresentation(formats, floatFormat byte) bool {
	order, characterSet := formats>>4, formats&15
	return order <= 1 && characterSet <= 1 && floatFormat <= 3
}

// splitTrailer returns the body of a fragment, without authentication padding and verifier. It also returns the
// verifier's type and level, which are 0 if there is no verifier. The verifier's first three bytes are its type, its
// level and the length of the padding before it.
func (h *header) splitTrailer(pdu []byte, bodyOffset int) (body []byte, authType, authLevel uint8) {
	if h.authLen == 0 || h.authLen+trailerBytes > len(pdu)-bodyOffset {
		return pdu[bodyOffset:], 0, 0
	}
	trailerStart := len(pdu) - h.authLen - trailerBytes
	pad := min(int(pdu[trailerStart+2]), trailerStart-bodyOffset)
	return pdu[bodyOffset : trailerStart-pad], pdu[trailerStart], pdu[trailerStart+1]
}
