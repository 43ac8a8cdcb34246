package tunnel

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/flow"
)

const (
	// maxFrameHeader is how far into a packet or body an inner protocol may begin. A tunnel may put a frame header of
	// its own before each message that it carries.
	maxFrameHeader = 80
	// maxSeparateHeader is the size up to which a packet may be the frame header of the next one.
	maxSeparateHeader = 32
	// maxReplyDistance is how many packets may lie between the two opening messages of a protocol. It keeps chance
	// matches in a long flow from forming a pair.
	maxReplyDistance = 8
)

// protocol is a protocol that is commonly tunnelled.
type protocol uint8

const (
	protocolNone protocol = iota
	protocolSSH
	protocolTLS
	protocolRDP
	protocolSMB
	protocolSOCKS
	protocolHTTP
	protocolMySQL
	protocolRedis
)

var protocolNames = [...]string{
	protocolSSH: "ssh", protocolTLS: "tls", protocolRDP: "rdp", protocolSMB: "smb", protocolSOCKS: "socks",
	protocolHTTP: "http", protocolMySQL: "mysql", protocolRedis: "redis",
}

func (p protocol) String() string { return protocolNames[p] }

// role says which side of a protocol sends a message. The match functions below return 0 if the data does not match.
type role uint8

const (
	fromClient role = 1 << iota
	fromServer
	fromEither = fromClient | fromServer
)

// opening is a message with which one side of a protocol begins.
type opening struct {
	protocol protocol
	role     role
	isFramed bool // a frame header preceded the message, in the same packet or in the previous one
}

// openingPair describes the opening messages of both sides.
type openingPair struct {
	protocol   protocol
	isReversed bool // the protocol's client is the flow's server
	isFramed   bool // both messages had a frame header
}

// openingState pairs the opening messages of a flow's two directions.
type openingState struct {
	last          [2]opening     // the latest unpaired opening, by direction
	remaining     uint8          // packets until last is forgotten
	speaker       flow.Direction // the direction of the previous packet
	followsHeader bool           // the speaker's previous packet may have been a frame header
	// hasSSH is set once the SSH openings of both sides have formed a pair. hasSOCKS is set by any SOCKS opening, even
	// an unpaired one. Each turns off the recognition of that protocol by packet sizes, as it is visible in the clear.
	hasSSH, hasSOCKS bool
}

// hasReversedMessage reports whether one side has just sent a message that only the other side should send.
func (s *openingState) hasReversedMessage() bool {
	return s.last[flow.ToClient].role == fromClient || s.last[flow.ToServer].role == fromServer
}

// add reads the start of a packet or message, and reports whether it completes a pair.
func (s *openingState) add(dir flow.Direction, data []byte) (openingPair, bool) {
	followsHeader := s.followsHeader && dir == s.speaker
	s.speaker = dir
	found, offset := findOpening(data)
	s.followsHeader = found.protocol == protocolNone && len(data) <= maxSeparateHeader
	if found.protocol == protocolNone {
		if s.remaining == 0 {
			s.last = [2]opening{}
		} else {
			s.remaining--
		}
		return openingPair{}, false
	}
	found.isFramed = offset > 0 || followsHeader
	s.last[dir] = found
	s.remaining = maxReplyDistance
	s.hasSOCKS = s.hasSOCKS || found.protocol == protocolSOCKS
	up, down := s.last[flow.ToServer], s.last[flow.ToClient]
	// A pair needs the same protocol in both directions, with one message from a client and one from a server.
	if up.protocol != down.protocol || up.role|down.role != fromEither {
		return openingPair{}, false
	}
	s.hasSSH = s.hasSSH || found.protocol == protocolSSH
	s.last = [2]opening{}
	return openingPair{
		protocol: found.protocol, isReversed: down.role == fromClient, isFramed: up.isFramed && down.isFramed,
	}, true
}

// findOpening returns the first opening message near the start of data, and its offset.
func findOpening(data []byte) (opening, int) {
	if sender := matchShortSOCKS(data); sender != 0 {
		return opening{protocol: protocolSOCKS, role: sender}, 0
	}
	if sender := matchMySQL(data); sender != 0 {
		return opening{protocol: protocolMySQL, role: sender}, 0
	}
	if sender := matchRedis(data); sender != 0 {
		return opening{protocol: protocolRedis, role: sender}, 0
	}
	// The other protocols may follow a frame header. At each offset, the first byte selects the protocol to try.
	for offset, first := range data[:min(len(data), maxFrameHeader+1)] {
		var found opening
		switch rest := data[offset:]; first {
		case 'S':
			found = opening{protocol: protocolSSH, role: matchSSH(rest)}
		case tlsHandshake:
			found = opening{protocol: protocolTLS, role: matchTLS(rest)}
		case 3: // the version of RDP's TPKT header
			found = opening{protocol: protocolRDP, role: matchRDP(rest)}
		case 5: // the SOCKS version
			found = opening{protocol: protocolSOCKS, role: matchSOCKS5(rest)}
		case 'G', 'P', 'H', 'C', 'O':
			found = opening{protocol: protocolHTTP, role: matchHTTP(rest)}
		case 0xfe, 0xff:
			const netBIOSHeader = 4
			if sender := matchSMB(rest); sender != 0 && offset >= netBIOSHeader {
				return opening{protocol: protocolSMB, role: sender}, offset - netBIOSHeader
			}
		}
		if found.role != 0 {
			return found, offset
		}
	}
	return opening{}, 0
}

func hasPrefix(data []byte, prefix string) bool {
	return len(data) >= len(prefix) && string(data[:len(prefix)]) == prefix
}

// matchSSH recognises an identification line, which looks alike from both sides.
func matchSSH(data []byte) role {
	const maxLine = 255
	if !hasPrefix(data, "SSH-2.0-") && !hasPrefix(data, "SSH-1.99-") {
		return 0
	}
	if bytes.IndexByte(data[:min(len(data), maxLine)], '\n') < 0 {
		return 0
	}
	return fromEither
}

// hasSSHKeyExchangeInit reports whether data holds message 30 of SSH, which only the client sends (RFC 4253 8).
func hasSSHKeyExchangeInit(data []byte) bool {
	const header, blockSize, keyExchangeInit = 10, 8, 30
	for len(data) >= header {
		size := int64(binary.BigEndian.Uint32(data)) + 4
		if size%blockSize != 0 {
			return false
		}
		// The header holds the packet length (4 bytes), the padding length (1), the message number (1) and the length
		// of the message's only string (4). The three lengths must agree.
		padding := int64(data[4])
		if data[5] == keyExchangeInit && size == header+int64(binary.BigEndian.Uint32(data[6:]))+padding {
			return true
		}
		data = data[min(size, int64(len(data))):]
	}
	return false
}

// matchTLS recognises a record that begins with a hello.
func matchTLS(data []byte) role {
	const clientHello, serverHello, minHello = 1, 2, 38
	// The record's version (bytes 1 and 2) and the hello's version (bytes 9 and 10) must be 3.0 to 3.3. Byte 5 is the
	// handshake type, and bytes 6 to 8 are the hello's length, which must be below 64 KiB.
	if len(data) < 11 || data[1] != 3 || data[2] > 3 || data[6] != 0 || data[9] != 3 || data[10] > 3 {
		return 0
	}
	recordSize := int(binary.BigEndian.Uint16(data[3:]))
	helloSize := int(binary.BigEndian.Uint16(data[7:]))
	switch {
	case helloSize < minHello || helloSize+4 > recordSize:
		return 0
	case data[5] == clientHello:
		return fromClient
	case data[5] == serverHello:
		return fromServer
	}
	return 0
}

func isClientHello(data []byte) bool {
	return len(data) > 0 && data[0] == tlsHandshake && matchTLS(data) == fromClient
}

// matchRDP recognises an X.224 connection request or confirmation. Industrial protocols use X.224 too, but their
// requests have a source reference, and their confirmations have other sizes.
func matchRDP(data []byte) role {
	const header, request, confirm, withNegotiation = 11, 0xe0, 0xd0, 19
	if len(data) < header || data[1] != 0 {
		return 0
	}
	// A 4-byte TPKT header holds the total size. X.224 follows, with the length of the rest (byte 4), the message type
	// (byte 5), and the destination and source references (bytes 6 to 9).
	size := int(binary.BigEndian.Uint16(data[2:]))
	switch {
	case size < header || int(data[4]) != size-5:
		return 0
	// An RDP request has zero references and none of the X.224 parameters whose codes begin at 0xc0.
	case data[5] == request && binary.BigEndian.Uint32(data[6:]) == 0 &&
		(size == header || len(data) > header && data[header] < 0xc0):
		return fromClient
	case data[5] == confirm && (size == header || size == withNegotiation):
		return fromServer
	}
	return 0
}

// matchSMB recognises the negotiation of SMB 1 and 2.
func matchSMB(data []byte) role {
	const header = 32
	var isResponse bool
	switch {
	case len(data) < header:
		return 0
	case hasPrefix(data, "\xffSMBr"): // SMB 1, in which 'r' (0x72) is the command Negotiate
		isResponse = data[9]&0x80 != 0
	// SMB 2 has a header length of 64, and its command 0 is Negotiate.
	case hasPrefix(data, "\xfeSMB\x40\x00") && binary.LittleEndian.Uint16(data[12:]) == 0:
		isResponse = data[16]&1 != 0
	default:
		return 0
	}
	if isResponse {
		return fromServer
	}
	return fromClient
}

// matchSOCKS5 recognises a request to connect, or its success, that reaches exactly to the end of data.
func matchSOCKS5(data []byte) role {
	// The header holds the version, 1 for CONNECT or 0 for success, a zero byte, and the address type. The address and
	// the port follow.
	const header, port = 4, 2        // sizes
	const ipv4, name, ipv6 = 1, 3, 4 // address types
	if len(data) <= header+port || data[1] > 1 || data[2] != 0 {
		return 0
	}
	address := len(data) - header - port
	fits := data[3] == ipv4 && address == 4 || data[3] == ipv6 && address == 16 ||
		data[3] == name && address == 1+int(data[header])
	switch {
	case !fits:
		return 0
	case data[1] == 1:
		return fromClient
	}
	return fromServer
}

// matchShortSOCKS recognises the messages of SOCKS that are too short to be searched for, if they fill a packet.
func matchShortSOCKS(data []byte) role {
	switch {
	// These are a SOCKS 5 greeting with its list of methods, and a SOCKS 4 CONNECT request.
	case len(data) > 2 && data[0] == 5 && data[1] <= maxSOCKSMethods && len(data) == socksGreetingSize+int(data[1]),
		len(data) > 8 && hasPrefix(data, "\x04\x01") && data[len(data)-1] == 0 && len(data) <= maxFrameHeader:
		return fromClient
	// These are a SOCKS 5 server's choice of no authentication or of a password, and SOCKS 4's "request granted".
	case string(data) == "\x05\x00", string(data) == "\x05\x02", len(data) == 8 && hasPrefix(data, "\x00\x5a"):
		return fromServer
	}
	return 0
}

// startsWithSOCKS reports whether a client's first data is a SOCKS greeting, with or without a request after it.
func startsWithSOCKS(data []byte) bool {
	if len(data) <= 2 {
		return false
	}
	isSOCKS5Greeting := data[0] == 5 && data[1] >= 1 && len(data) >= socksGreetingSize+int(data[1])
	return isSOCKS5Greeting || hasPrefix(data, "\x04\x01") // SOCKS 4 begins directly with its CONNECT request
}

var httpMethods = [...]string{"GET ", "POST ", "HEAD ", "PUT ", "CONNECT ", "OPTIONS "}

// matchHTTP recognises a request line or a status line.
func matchHTTP(data []byte) role {
	if hasPrefix(data, "HTTP/1.1 ") || hasPrefix(data, "HTTP/1.0 ") {
		return fromServer
	}
	for _, method := range httpMethods {
		if !hasPrefix(data, method) {
			continue
		}
		line, _, isComplete := bytes.Cut(data, []byte("\r\n"))
		if isComplete && (bytes.HasSuffix(line, []byte(" HTTP/1.1")) || bytes.HasSuffix(line, []byte(" HTTP/1.0"))) {
			return fromClient
		}
	}
	return 0
}

// matchMySQL recognises a greeting or a login that fills a packet.
func matchMySQL(data []byte) role {
	// The header holds a 3-byte length and a sequence number. A greeting continues with the protocol version and the
	// server's version as text. A login has a filler of zeros.
	const header, version, fillerStart, fillerEnd = 4, 10, 13, 32
	if len(data) <= fillerEnd || data[2] != 0 || int(binary.LittleEndian.Uint16(data)) != len(data)-header {
		return 0
	}
	switch sequence := data[3]; {
	case sequence == 0 && data[header] == version && data[5] >= '1' && data[5] <= '9':
		return fromServer
	case sequence == 1 && len(bytes.TrimLeft(data[fillerStart:fillerEnd], "\x00")) == 0:
		return fromClient
	}
	return 0
}

// matchRedis recognises a command, or the start of a status, an error or a string in reply.
func matchRedis(data []byte) role {
	switch {
	case len(data) < len("+OK\r\n"):
		return 0
	case data[0] == '*' && hasPrefix(data[2:], "\r\n$"):
		return fromClient
	case hasPrefix(data, "+OK\r\n"), hasPrefix(data, "+PONG\r\n"), hasPrefix(data, "-NOAUTH "), hasPrefix(data, "-ERR "),
		data[0] == '$' && hasPrefix(bytes.TrimLeft(data[1:], "0123456789"), "\r\n"):
		return fromServer
	}
	return 0
}

// isDistinctive reports whether one message of the protocol has enough structure to count without a reply.
func (p protocol) isDistinctive() bool {
	return p != protocolNone && p != protocolSOCKS && p != protocolMySQL && p != protocolRedis
}
