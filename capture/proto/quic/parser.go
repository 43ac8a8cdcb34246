package quic

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/tls"
)

const (
	// packetsMax limits the QUIC packets that are parsed in one datagram.
	packetsMax = 16
	// helloMax limits the bytes of a hello, which is the TLS ClientHello or ServerHello in the Initial packets.
	helloMax = 64 << 10
	// fragmentsMax limits the parts of one hello that may arrive out of order.
	fragmentsMax = 64
	// connIDMax is the maximum length of a connection ID in bytes.
	connIDMax = 20
	// clientHello and serverHello are TLS handshake message types.
	clientHello = 1
	serverHello = 2
)

const (
	longHeaderBit = 0x80 // in the first byte

	// minLongHeaderBytes covers the first byte, the version, and the lengths of the two connection IDs.
	minLongHeaderBytes = 7
)

// Recognise is the proto.Recogniser of QUIC: long headers of known versions (RFC 8999, 9000, 9369, drafts, Google's).
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if !p.Datagram || len(b) < minLongHeaderBytes {
		return proto.No
	}
	if b[0]&longHeaderBit != 0 {
		h, ok := readHeader(b)
		// Version 0 marks a Version Negotiation packet.
		if !ok || h.version == 0 {
			return proto.No
		}
		v := h.version
		// Known versions are those with an Initial salt, all IETF drafts, and Google's, which are ASCII, such as "Q046"
		// or "T050".
		isDraft := v>>8 == 0xff0000
		isGoogle := (v>>24 == 'Q' || v>>24 == 'T') && b[2] == '0'
		known := initialSalt(v) != "" || isDraft || isGoogle
		// On the QUIC port, also accept the reserved versions (RFC 9000 15), which have the version-independent header
		// of RFC 8999.
		isReserved := v&0x0f0f0f0f == 0x0a0a0a0a
		if known || (isReserved && p.Port(443)) {
			return proto.Yes
		}
		return proto.No
	}
	// Google QUIC up to version Q043 has a "public header" instead of a long header.
	if version, _, ok := readPublicHeader(b); ok && version[0] == 'Q' && (p.Port(443) || p.Port(80)) {
		return proto.Yes
	}
	return proto.No
}

// directionState reassembles the hello of one direction.
type directionState struct {
	hello       []byte     // the contiguous prefix received so far
	fragments   []fragment // out-of-order data after that prefix
	queuedBytes int        // total size of fragments
	done        bool       // the hello was parsed or abandoned, so further packets are ignored
}

// fragment is a part of a hello that arrived out of order.
type fragment struct {
	offset int
	b      []byte
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	keys *keys
	dirs [2]directionState
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. It ignores its argument, which indicates whether the flow consists of datagrams.
func New(bool) proto.Parser { return &Parser{} }

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	total := len(b)
	for range packetsMax {
		if len(b) == 0 || p.dirs[dir].done {
			break
		}
		n := p.parsePacket(c, dir, b)
		if n == 0 {
			break
		}
		b = b[n:]
	}
	if p.dirs[0].done && p.dirs[1].done {
		return total, proto.Stop
	}
	return total, proto.Continue
}

// header is a long header.
type header struct {
	version  uint32
	kind     uint8 // packet type, in the numbering of version 1
	destID   []byte
	pnOffset int // offset of the packet number
	end      int // end of the packet; 0 if the header has no length
}

// Packet types of version 1 (RFC 9000 17.2).
const (
	typeInitial = 0
	typeRetry   = 3
)

// readHeader reads a long header (RFC 8999 5.1, RFC 9000 17.2).
func readHeader(b []byte) (h header, ok bool) {
	if len(b) < minLongHeaderBytes || b[0]&longHeaderBit == 0 {
		return h, false
	}
	h.version = be.Uint32(b[1:])
	// These are Google's versions Q044 to Q048, which pack the lengths of both connection IDs into one byte.
	if h.version >= 0x51303434 && h.version <= 0x51303438 {
		return readPackedLengthHeader(h.version, b)
	}
	// The first byte and the 4-byte version are followed by the destination and the source connection ID. Each ID is
	// preceded by a length byte.
	destIDLen := int(b[5])
	if destIDLen > connIDMax || len(b) < minLongHeaderBytes+destIDLen {
		// In Google QUIC, whose versions begin with 'Q', b[5] may hold both lengths. Assume a single ID of 8 bytes,
		// which ends at offset 14.
		if h.version>>24 == 'Q' && len(b) > 14 {
			return header{version: h.version, destID: b[6:14], pnOffset: 14}, true
		}
		return h, false
	}
	h.destID = b[6 : 6+destIDLen]
	at := 6 + destIDLen
	srcIDLen := int(b[at])
	if srcIDLen > connIDMax || len(b) < at+1+srcIDLen {
		return h, false
	}
	at += 1 + srcIDLen
	h.pnOffset = at
	// Version Negotiation (version 0) has no further header fields. For a version without a known Initial salt, their
	// layout is unknown. In both cases h.kind and h.end stay 0.
	if h.version == 0 || initialSalt(h.version) == "" {
		return h, true
	}
	h.kind = b[0] >> 4 & 3
	if h.version == version2 {
		// Version 2 numbers the packet types one higher, modulo four.
		h.kind = (h.kind - 1) & 3
	}
	if h.kind == typeRetry {
		return h, true
	}
	if h.kind == typeInitial {
		tokenLen, varintLen := readVarint(b[at:])
		if varintLen == 0 || tokenLen > uint64(len(b)-at-varintLen) {
			return h, false
		}
		at += varintLen + int(tokenLen)
	}
	length, lengthSize := readVarint(b[at:])
	if lengthSize == 0 || length > uint64(len(b)-at-lengthSize) {
		return h, false
	}
	h.pnOffset = at + lengthSize
	h.end = at + lengthSize + int(length)
	return h, true
}

// readVarint returns a variable-length integer (RFC 9000 16) and its size. The size is 0 if b is too short.
func readVarint(b []byte) (uint64, int) {
	if len(b) == 0 {
		return 0, 0
	}
	n := 1 << (b[0] >> 6)
	if len(b) < n {
		return 0, 0
	}
	v := uint64(b[0] & 0x3f)
	for _, c := range b[1:n] {
		v = v<<8 | uint64(c)
	}
	return v, n
}

// beginTransaction starts the transaction for one packet. OneSide and Only say that it has data in direction dir only,
// and Touch schedules it for inspection.
func (p *Parser) beginTransaction(c *proto.Context, dir flow.Direction, version uint32) *Transaction {
	t := &Transaction{}
	be.PutUint32(t.Version[:], version)
	t.SetOneSide(dir)
	c.Begin(t)
	t.Touch(dir)
	return t
}

// parsePacket parses one packet and returns its length, or 0 if the rest of the datagram should be skipped.
func (p *Parser) parsePacket(c *proto.Context, dir flow.Direction, b []byte) int {
	if version, rest, ok := readPublicHeader(b); ok && version[0] == 'Q' {
		p.parseGoogleQUIC(c, dir, be.Uint32(version[:]), rest)
		return 0
	}
	if b[0]&longHeaderBit == 0 {
		return 0 // short header: encrypted
	}
	h, ok := readHeader(b)
	if !ok {
		c.Malformed++
		if len(b) >= minLongHeaderBytes && initialSalt(h.version) != "" {
			p.beginTransaction(c, dir, h.version).Anomaly("error_on_header")
		}
		return 0
	}
	if h.version>>24 == 'Q' {
		p.parseGoogleQUIC(c, dir, h.version, b[h.pnOffset:])
		return 0
	}
	t := p.beginTransaction(c, dir, h.version)
	// Only an Initial packet of a known length can be decrypted. For a packet without a length, h.end is 0, so
	// returning it skips the rest of the datagram.
	if h.kind != typeInitial || h.end == 0 {
		isVersionNegotiation := h.version == 0
		isRetry := h.end == 0 && h.kind == typeRetry
		if dir == flow.ToClient && (isVersionNegotiation || isRetry) {
			// The client will restart with another version or connection ID.
			p.keys = nil
			p.dirs = [2]directionState{}
		}
		return h.end
	}
	plain, ok := p.decrypt(dir, h, b)
	if !ok {
		if p.keys != nil {
			t.Anomaly("failed_decrypt")
		}
		return h.end
	}
	if !p.parseFrames(t, dir, plain) {
		t.Anomaly("error_on_data")
	}
	return h.end
}

// decrypt decrypts an Initial packet. It derives new keys if the client has restarted with another connection ID or
// version.
func (p *Parser) decrypt(dir flow.Direction, h header, b []byte) ([]byte, bool) {
	if p.keys != nil && p.keys.version == h.version {
		if plain, ok := p.keys.side[dir].open(b, h.pnOffset, h.end); ok {
			return plain, true
		}
	}
	// Initial keys are derived from the destination ID in a client's packet, so a server's packet cannot supply new
	// keys.
	if dir == flow.ToClient {
		return nil, false
	}
	k, ok := initialKeys(h.version, h.destID)
	if !ok {
		return nil, false
	}
	plain, ok := k.side[dir].open(b, h.pnOffset, h.end)
	// Adopt the new keys if they work, or if there are no others.
	if ok || p.keys == nil {
		p.keys = k
		p.dirs = [2]directionState{}
	}
	return plain, ok
}

// parseFrames parses the frames allowed in Initial packets (RFC 9000 12.4, 19), and reports whether they are valid.
func (p *Parser) parseFrames(t *Transaction, dir flow.Direction, b []byte) bool {
	ok := true
	nextVarint := func() uint64 {
		v, n := readVarint(b)
		if n == 0 {
			ok = false
			b = nil
			return 0
		}
		b = b[n:]
		return v
	}
	for len(b) > 0 && ok {
		switch kind := nextVarint(); kind {
		case 0, 1: // PADDING, PING
		case 2, 3: // ACK
			nextVarint() // largest acknowledged
			nextVarint() // delay
			ranges := nextVarint()
			nextVarint() // first range
			for i := uint64(0); i < ranges && ok; i++ {
				nextVarint() // gap
				nextVarint() // range length
			}
			if kind == 3 { // three ECN counts follow
				nextVarint()
				nextVarint()
				nextVarint()
			}
		case 6: // CRYPTO
			offset, n := nextVarint(), nextVarint()
			if !ok || n > uint64(len(b)) {
				return false
			}
			p.handleCryptoFrame(t, dir, offset, b[:n])
			b = b[n:]
		case 0x1c, 0x1d: // CONNECTION_CLOSE
			nextVarint() // error code
			if kind == 0x1c {
				nextVarint() // frame type
			}
			n := nextVarint() // length of the reason
			if !ok || n > uint64(len(b)) {
				return false
			}
			b = b[n:]
		default:
			return false
		}
	}
	return ok
}

// handleCryptoFrame adds the data of a CRYPTO frame, and parses the hello once it is complete.
func (p *Parser) handleCryptoFrame(t *Transaction, dir flow.Direction, offset uint64, b []byte) {
	state := &p.dirs[dir]
	if state.done {
		return
	}
	if offset+uint64(len(b)) > helloMax {
		t.Anomaly("crypto_frag_too_long")
		return
	}
	state.add(int(offset), b)
	if len(state.hello) < 4 {
		return
	}
	// A TLS handshake message begins with a type byte and a 3-byte length.
	n := int(state.hello[1])<<16 | int(state.hello[2])<<8 | int(state.hello[3])
	if n > helloMax {
		t.Anomaly("crypto_frag_too_long")
		state.done = true
		return
	}
	if len(state.hello) < 4+n {
		return
	}
	state.done = true
	body := state.hello[4 : 4+n]
	switch {
	case state.hello[0] == clientHello && dir == flow.ToServer:
		t.Client = &tls.ClientHello{}
		// 'q' marks the hello as QUIC in its JA4 fingerprint.
		if !t.Client.Read(body, 'q') {
			t.Anomaly("error_on_data")
		}
		t.SNI = t.Client.SNI
	case state.hello[0] == serverHello && dir == flow.ToClient:
		t.Server = &tls.ServerHello{}
		if !t.Server.Read(body) {
			t.Server = nil
			t.Anomaly("error_on_data")
		}
	default:
		t.Anomaly("error_on_data")
	}
	state.hello = nil
	state.fragments = nil
}

// add inserts b into the hello at the given offset.
func (s *directionState) add(offset int, b []byte) {
	if offset > len(s.hello) {
		if len(s.fragments) < fragmentsMax && s.queuedBytes+len(b) <= helloMax {
			s.fragments = append(s.fragments, fragment{offset, append([]byte(nil), b...)})
			s.queuedBytes += len(b)
		}
		return
	}
	if offset+len(b) > len(s.hello) {
		s.hello = append(s.hello, b[len(s.hello)-offset:]...)
	}
	for range len(s.fragments) { // each pass may make another fragment contiguous
		merged := false
		for i, frag := range s.fragments {
			alreadyMerged := frag.b == nil
			if frag.offset > len(s.hello) || alreadyMerged {
				continue
			}
			if frag.offset+len(frag.b) > len(s.hello) {
				s.hello = append(s.hello, frag.b[len(s.hello)-frag.offset:]...)
			}
			s.fragments[i].b = nil
			merged = true
		}
		if !merged {
			break
		}
	}
}

// Gap implements proto.Parser. Datagram flows have no gaps.
func (p *Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict {
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
