package tls

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Record types and handshake messages (RFC 8446 5.1, 4).
const (
	recordCCS       = 20
	recordAlert     = 21
	recordHandshake = 22
	recordData      = 23
	recordHeartbeat = 24

	msgHelloRequest    = 0
	msgClientHello     = 1
	msgServerHello     = 2
	msgCertificate     = 11
	msgServerKeyExch   = 12
	msgCertRequest     = 13
	msgServerHelloDone = 14
	msgClientKeyExch   = 16

	recordBytesMax        = 18432
	messageBytesMax       = 128 << 10
	chainMax              = 16
	maxParsedCertificates = 2 // certificates of a chain that are parsed; the others keep only their DER
	extensionsMax         = 256
	ciphersMax            = 1024
	altNamesMax           = 4096
	altNamesListed        = 100
	paddingMin            = 16 // minimum heartbeat padding (RFC 6520 4)
	headerBytes           = 5
	messageHeadBytes      = 4
)

// directionState is the parser's state for one direction.
type directionState struct {
	partialMessage   []byte // a handshake message that continues in the next record
	skipBytes        int    // bytes of an encrypted record still to come
	pendingHeartbeat int    // size of this side's unanswered encrypted heartbeat
	encrypted        bool
	// outOfSync is set after lost bytes have hidden the record boundaries. It is cleared when data begins with a valid
	// record header.
	outOfSync bool
	sawRecord bool // the first record was read
	midRecord bool // a record has arrived only in part
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	tx           *Transaction
	dirs         [2]directionState
	tlcp         bool // the flow uses TLCP, the Chinese variant of TLS
	leakReported bool // an oversized encrypted heartbeat response was reported
	sawAppData   bool // an application data record was seen
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser. Its argument, which indicates whether the flow consists of datagrams, is ignored.
func New(bool) proto.Parser { return &Parser{} }

// NewTLCP makes a parser of TLCP, whose records and handshake are those of TLS 1.1 except for the version (GB/T
// 38636-2020).
func NewTLCP(bool) proto.Parser { return &Parser{tlcp: true} }

// VersionTLCP is TLCP 1.1 on the wire.
const VersionTLCP = 0x0101

// isValidVersion reports whether v is a record version of the parser's protocol.
func (p *Parser) isValidVersion(v uint16) bool {
	if p.tlcp {
		return v == VersionTLCP
	}
	return v>>8 == 3
}

// Frames lists the names of the frames that the parser marks. A frame is a named range of the stream that rules can
// inspect. The list is read-only.
var Frames = []string{"pdu", "hdr", "data", "alert", "heartbeat", "ssl2.hdr", "ssl2.pdu"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.dirs[dir]
	if p.tx == nil {
		p.tx = &Transaction{TLCP: p.tlcp}
		c.Begin(p.tx)
	}
	// Latest is the handshake stage that rules match with ssl_state. It is reset for each new piece of data, unless
	// that data continues a record.
	if !side.midRecord {
		p.tx.Latest = NoStage
	}
	side.midRecord = false
	consumed, verdict := 0, proto.Continue
	for consumed < len(b) && !side.midRecord {
		if side.skipBytes > 0 {
			n := min(side.skipBytes, len(b)-consumed)
			side.skipBytes -= n
			consumed += n
			continue
		}
		n, v := p.parseRecord(c, dir, b[consumed:])
		consumed += n
		side.midRecord = n == 0
		if v != proto.Continue {
			return consumed, v
		}
		if p.sawAppData && p.dirs[0].encrypted && p.dirs[1].encrypted {
			p.flushAndRelease(c)
			// Both sides are encrypted and application data has begun. The verdict Sealed says that the rest of the
			// flow need not be inspected. Parsing continues only if frames must be marked.
			verdict = proto.Sealed
			if c.Frames == nil {
				break
			}
		}
	}
	return consumed, verdict
}

// parseRecord parses one record and returns the bytes consumed; zero means that more bytes are needed.
func (p *Parser) parseRecord(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.dirs[dir]
	// A first byte with the high bit set begins an SSL 2.0 header.
	if !side.sawRecord && !p.tlcp && dir == flow.ToServer && b[0]&0x80 != 0 {
		return p.parseSSL2Hello(c, dir, b)
	}
	if len(b) < headerBytes {
		return 0, proto.Continue
	}
	kind := b[0]
	version := binary.BigEndian.Uint16(b[1:])
	contentLen := int(binary.BigEndian.Uint16(b[3:]))
	malformed := kind < recordCCS || kind > recordHeartbeat || !p.isValidVersion(version) || contentLen > recordBytesMax
	if side.outOfSync {
		if malformed {
			return len(b), proto.Continue
		}
		side.outOfSync = false
	}
	switch {
	case kind < recordCCS || kind > recordHeartbeat:
		p.tx.Anomaly("invalid_record_type")
	case !p.isValidVersion(version), version>>8 == 3 && version&0xff > 4: // the newest version is 3.4, TLS 1.3
		p.tx.Anomaly("invalid_record_version")
	case contentLen > recordBytesMax:
		p.tx.Anomaly("invalid_record_length")
	}
	if malformed {
		p.tx.Anomaly("invalid_ssl_record")
		p.tx.Touch(dir) // marks this side as changed, so that rules inspect it
		p.endSide(dir)
		return 0, proto.Fail
	}
	side.sawRecord = true
	markFrames(c.Frames, b, contentLen)
	// The content is encrypted, so consume only the header. Data skips the rest.
	if kind == recordData || side.encrypted {
		if kind == recordHeartbeat {
			p.checkEncryptedHeartbeat(c, dir, contentLen)
		}
		side.skipBytes = contentLen
		p.sawAppData = p.sawAppData || kind == recordData
		p.markEncrypted(dir)
		return headerBytes, proto.Continue
	}
	if len(b) < headerBytes+contentLen {
		return 0, proto.Continue
	}
	if p.tx.Version == 0 {
		p.tx.Version = version
	}
	body := b[headerBytes : headerBytes+contentLen]
	p.tx.Touch(flow.ToServer) // rules of either direction may test Latest, so have both sides inspected again
	p.tx.Touch(flow.ToClient)
	switch kind {
	case recordCCS:
		p.markEncrypted(dir)
	case recordAlert:
		if contentLen == 2 {
			p.tx.Alert = binary.BigEndian.Uint16(body)
			p.tx.Touch(dir)
		} else if contentLen < 2 {
			p.tx.Anomaly("invalid_alert_message")
		}
	case recordHandshake:
		p.parseHandshake(c, dir, body)
	case recordHeartbeat:
		p.checkHeartbeat(dir, body)
	}
	return headerBytes + contentLen, proto.Continue
}

// markFrames marks the frames of the record at the start of b, which has n bytes of content.
func markFrames(frames *proto.Framer, b []byte, n int) {
	frames.Record("pdu", "hdr", "data", b, headerBytes, headerBytes+n)
	switch b[0] {
	case recordAlert:
		frames.Mark("alert", b, headerBytes, n)
	case recordHeartbeat:
		frames.Mark("heartbeat", b, headerBytes, n)
	}
}

// parseHandshake parses the handshake messages of one record.
func (p *Parser) parseHandshake(c *proto.Context, dir flow.Direction, b []byte) {
	side := &p.dirs[dir]
	if len(side.partialMessage) > 0 {
		if len(side.partialMessage)+len(b) > messageBytesMax+recordBytesMax {
			p.tx.Anomaly("handshake_invalid_length")
			side.partialMessage = nil
			return
		}
		side.partialMessage = append(side.partialMessage, b...)
		b = side.partialMessage
	}
	for len(b) >= messageHeadBytes {
		n := int(b[1])<<16 | int(b[2])<<8 | int(b[3])
		if n > messageBytesMax {
			p.tx.Anomaly("handshake_invalid_length")
			side.partialMessage = nil
			return
		}
		if len(b) < messageHeadBytes+n {
			break
		}
		p.parseMessage(c, dir, b[0], b[messageHeadBytes:messageHeadBytes+n])
		b = b[messageHeadBytes+n:]
	}
	if len(b) == 0 {
		side.partialMessage = side.partialMessage[:0]
		return
	}
	side.partialMessage = append(side.partialMessage[:0], b...)
}

func (p *Parser) parseMessage(c *proto.Context, dir flow.Direction, kind byte, b []byte) {
	t := p.tx
	switch kind {
	case msgClientHello:
		t.Latest = ClientHelloStage
		if t.Client.Seen || dir == flow.ToClient {
			return // ignore a repeated or misdirected hello; the first is the client's fingerprint
		}
		if !t.Client.parse(b) {
			t.Anomaly("invalid_handshake_message")
		}
		// Report the anomalies of the extensions.
		for _, name := range t.Client.anomalies {
			t.Anomaly(name)
		}
		// Request pattern matching of the raw stream up to here.
		c.Flush[dir] = true
		t.advance(dir, HelloDone)
	case msgServerKeyExch:
		t.Latest = ServerKeyStage
	case msgCertRequest:
		t.Latest = NoStage
	case msgServerHello:
		t.Latest = ServerHelloStage
		if dir == flow.ToServer {
			return
		}
		if !t.Server.parse(b) {
			t.Anomaly("invalid_handshake_message")
			return
		}
		t.Version = t.Server.Version
		c.Flush[dir] = true
		t.advance(dir, HelloDone)
	case msgCertificate:
		if len(t.Chain[dir]) == 0 {
			t.Chain[dir] = parseChain(b)
			// An empty chain is valid only if the message holds nothing but its three-byte length.
			if len(t.Chain[dir]) == 0 && len(b) > 3 {
				t.Anomaly("invalid_certificate")
			}
			for i := range t.Chain[dir] {
				for _, name := range t.Chain[dir][i].anomalies {
					t.Anomaly(name)
				}
			}
		}
		c.Flush[dir] = true
		t.advance(dir, CertDone)
	case msgServerHelloDone:
		t.advance(dir, HandshakeDone)
	case msgClientKeyExch:
		t.Latest = ClientKeyStage
		t.advance(dir, HandshakeDone)
	}
}

// checkHeartbeat flags messages that claim more payload than they hold (CVE-2014-0160).
func (p *Parser) checkHeartbeat(dir flow.Direction, b []byte) {
	p.tx.Anomaly("heartbeat_message")
	// A heartbeat holds its type (1 for a request, 2 for a response), a two-byte payload length, the payload and
	// padding.
	if len(b) < 3 || (b[0] != 1 && b[0] != 2) {
		p.tx.Anomaly("invalid_heartbeat_message")
	} else if int(binary.BigEndian.Uint16(b[1:])) > len(b)-3 {
		p.tx.Anomaly("overflow_heartbeat_message")
	} else if int(binary.BigEndian.Uint16(b[1:])) > len(b)-3-paddingMin {
		p.tx.Anomaly("invalid_heartbeat_message")
	}
	p.tx.Touch(dir)
}

// checkEncryptedHeartbeat flags an encrypted response that is longer than its request, the only visible sign of
// CVE-2014-0160 after the handshake.
func (p *Parser) checkEncryptedHeartbeat(c *proto.Context, dir flow.Direction, size int) {
	requestSize := &p.dirs[dir.Other()].pendingHeartbeat
	// The type of an encrypted heartbeat is not visible. It counts as a request unless the other side awaits a
	// response.
	if *requestSize == 0 {
		p.dirs[dir].pendingHeartbeat = size
		return
	}
	if size > *requestSize && !p.leakReported { // the handshake's transaction is complete, so this needs a new one
		p.leakReported = true
		t := &Transaction{TLCP: p.tlcp, Version: p.tx.Version}
		t.Anomaly("dataleak_heartbeat_mismatch")
		c.Begin(t)
		t.advance(flow.ToServer, EncryptedPhase)
		t.advance(flow.ToClient, EncryptedPhase)
	}
	*requestSize = 0
}

// markEncrypted records that a side has switched to encryption.
func (p *Parser) markEncrypted(dir flow.Direction) {
	side := &p.dirs[dir]
	if side.encrypted {
		return
	}
	side.encrypted = true
	side.partialMessage = nil
	t := p.tx
	t.Encrypted[dir] = true
	// Up to TLS 1.2, a server that encrypts without having sent a certificate has resumed a session.
	if dir == flow.ToClient && t.Server.Seen && len(t.Chain[flow.ToClient]) == 0 && t.Server.Version <= 0x0303 {
		t.Resumed = true
	}
	t.Established = t.Encrypted[0] && t.Encrypted[1]
	t.advance(dir, EncryptedPhase)
}

// flushAndRelease requests pattern matching of both raw streams, and frees the handshake buffers.
func (p *Parser) flushAndRelease(c *proto.Context) {
	c.Flush = [2]bool{true, true}
	p.dirs[0].partialMessage, p.dirs[1].partialMessage = nil, nil
}

// endSide marks a side as complete, because nothing more of it will be parsed. EncryptedPhase is the final progress
// value, so it also stands for a side that ended without encryption.
func (p *Parser) endSide(dir flow.Direction) {
	if p.tx != nil && p.tx.progress[dir] != EncryptedPhase {
		p.tx.advance(dir, EncryptedPhase)
	}
}

// Gap implements proto.Parser. n bytes were lost. That does no harm if they lie within an encrypted record that is
// being skipped.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	side := &p.dirs[dir]
	if int64(side.skipBytes) >= n {
		side.skipBytes -= int(n)
		return proto.Continue
	}
	side.skipBytes = 0
	side.partialMessage = nil
	side.outOfSync = true
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, _ []byte) { p.endSide(dir) }

// advance raises a side's progress and marks it for inspection.
func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir)
}
