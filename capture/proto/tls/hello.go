package tls

import (
	"bytes"
	"encoding/binary"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Extensions that are read (IANA tls-extensiontype-values).
const (
	extServerName   = 0
	extGroups       = 10
	extPointFormats = 11
	extSigAlgs      = 13
	extALPN         = 16
	extVersions     = 43
)

// reader reads the fields of a message. After the first read past the end, ok is false and all reads return zero
// values.
type reader struct {
	b  []byte
	ok bool
}

func (r *reader) bytes(n int) []byte {
	if !r.ok || n > len(r.b) {
		r.ok = false
		return nil
	}
	v := r.b[:n]
	r.b = r.b[n:]
	return v
}

func (r *reader) u8() int {
	if v := r.bytes(1); v != nil {
		return int(v[0])
	}
	return 0
}

func (r *reader) u16() int {
	if v := r.bytes(2); v != nil {
		return int(binary.BigEndian.Uint16(v))
	}
	return 0
}

func (r *reader) u24() int {
	if v := r.bytes(3); v != nil {
		return int(v[0])<<16 | int(v[1])<<8 | int(v[2])
	}
	return 0
}

// nested consumes n bytes and returns a reader for them. That reader is not ok if the bytes are missing.
func (r *reader) nested(n int) reader {
	b := r.bytes(n)
	return reader{b: b, ok: r.ok}
}

func uint16List(b []byte, limit int) []uint16 {
	n := min(len(b)/2, limit)
	list := make([]uint16, n)
	for i := range list {
		list[i] = binary.BigEndian.Uint16(b[2*i:])
	}
	return list
}

// Read parses the body of a ClientHello that another protocol carries. transport is the first letter of JA4, 'q' for
// QUIC. The fields that were parsed remain set even if it returns false.
func (h *ClientHello) Read(b []byte, transport byte) bool {
	h.transport = transport
	return h.parse(b)
}

// Read reads the body of a ServerHello that another protocol carries.
func (h *ServerHello) Read(b []byte) bool { return h.parse(b) }

// parse parses a ClientHello (RFC 8446 4.1.2). The fields that were parsed remain set even if it returns false.
func (h *ClientHello) parse(b []byte) bool {
	r := reader{b: b, ok: true}
	h.Seen = true
	h.LegacyVersion = uint16(r.u16())
	h.Random = bytes.Clone(r.bytes(32))
	h.SessionID = bytes.Clone(r.bytes(r.u8()))
	h.Ciphers = uint16List(r.bytes(r.u16()), ciphersMax)
	r.bytes(r.u8()) // compression methods
	if r.ok && len(r.b) > 0 {
		ext := r.nested(r.u16())
		const extensionHeaderBytes, typicalExtensions = 4, 20
		if len(ext.b) >= extensionHeaderBytes {
			h.Extensions = slices.Grow(h.Extensions, typicalExtensions)
		}
		for ext.ok && len(ext.b) > 0 {
			kind := uint16(ext.u16())
			body := ext.bytes(ext.u16())
			if !ext.ok {
				break
			}
			// Extensions beyond the limit are not listed but are still parsed, because servers ignore any number of
			// unknown ones.
			if len(h.Extensions) < extensionsMax {
				h.Extensions = append(h.Extensions, kind)
			}
			h.parseExtension(kind, body)
		}
		r.ok = r.ok && ext.ok
	}
	h.fingerprint()
	return r.ok
}

// parseServerName parses the server_name extension (RFC 6066 3).
func (h *ClientHello) parseServerName(r *reader) {
	if h.sawSNI {
		h.addAnomaly("multiple_sni_extensions")
		return
	}
	h.sawSNI = true
	list := r.nested(r.u16())
	for list.ok && len(list.b) > 0 {
		nameType := list.u8()
		name := list.bytes(list.u16())
		switch {
		case !list.ok:
			// The entry is truncated. This is reported after the loop.
		case nameType != 0:
			h.addAnomaly("invalid_sni_type")
		case h.SNI == nil:
			h.SNI = bytes.Clone(name)
		}
	}
	if !list.ok || len(r.b) > 0 {
		h.addAnomaly("invalid_sni_length")
	}
}

func (h *ClientHello) addAnomaly(name string) {
	if !slices.Contains(h.anomalies, name) {
		h.anomalies = append(h.anomalies, name)
	}
}

func (h *ClientHello) parseExtension(kind uint16, b []byte) {
	const maxListEntries = 64 // limits the ALPN protocols, and the supported versions, that are recorded
	r := reader{b: b, ok: true}
	switch kind {
	case extServerName:
		h.parseServerName(&r)
	case extGroups:
		// The limit for cipher suites also serves for groups and signature algorithms.
		h.Groups = uint16List(r.bytes(r.u16()), ciphersMax)
	case extPointFormats:
		h.PointFormats = bytes.Clone(r.bytes(r.u8()))
	case extSigAlgs:
		h.SigAlgs = uint16List(r.bytes(r.u16()), ciphersMax)
	case extALPN:
		list := r.nested(r.u16())
		for list.ok && len(list.b) > 0 && len(h.ALPN) < maxListEntries {
			if name := list.bytes(list.u8()); list.ok {
				h.ALPN = append(h.ALPN, bytes.Clone(name))
			}
		}
	case extVersions:
		for _, v := range uint16List(r.bytes(r.u8()), maxListEntries) {
			if !isGREASE(v) {
				h.Versions = append(h.Versions, v)
			}
		}
	}
}

// parse reads a ServerHello (RFC 8446 4.1.3).
func (h *ServerHello) parse(b []byte) bool {
	r := reader{b: b, ok: true}
	parsed := ServerHello{Seen: true}
	parsed.LegacyVersion = uint16(r.u16())
	parsed.Version = parsed.LegacyVersion
	parsed.Random = bytes.Clone(r.bytes(32))
	parsed.SessionID = bytes.Clone(r.bytes(r.u8()))
	parsed.Cipher = uint16(r.u16())
	r.u8() // compression method
	if !r.ok {
		return false
	}
	if len(r.b) > 0 {
		ext := r.nested(r.u16())
		for ext.ok && len(ext.b) > 0 {
			kind := uint16(ext.u16())
			body := ext.nested(ext.u16())
			if !ext.ok {
				break
			}
			if len(parsed.Extensions) < extensionsMax {
				parsed.Extensions = append(parsed.Extensions, kind)
			}
			switch kind {
			case extVersions:
				if v := body.u16(); body.ok {
					parsed.Version = uint16(v)
				}
			case extALPN:
				list := body.nested(body.u16())
				parsed.ALPN = bytes.Clone(list.bytes(list.u8()))
			}
		}
	}
	parsed.fingerprint()
	// A connection has a second ServerHello after a HelloRetryRequest, which uses the same message format. The second
	// one replaces the first only if its list of extensions differs.
	if h.Seen && slices.Equal(h.Extensions, parsed.Extensions) {
		return true
	}
	*h = parsed
	return true
}

// parseSSL2Hello parses an SSL 2.0 ClientHello.
func (p *Parser) parseSSL2Hello(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if len(b) < 11 {
		return 0, proto.Continue
	}
	// The message holds its length (2 bytes), type (1), version (2), and the lengths of the cipher list, the session ID
	// and the challenge (2 each). The three-byte ciphers start at offset 11.
	n := int(b[0]&0x7f)<<8 | int(b[1])
	// The length n excludes its own 2 bytes, so the fixed fields take 9.
	if b[2] != msgClientHello || n < 9 {
		p.tx.Anomaly("invalid_sslv2_header")
		// Mark this direction of the transaction as changed, so that inspectors examine it again.
		p.tx.Touch(dir)
		p.endSide(dir)
		return 0, proto.Fail
	}
	if len(b) < 2+n {
		return 0, proto.Continue
	}
	// Offer the header and the whole message to inspectors as frames, which are named parts of the stream.
	c.Frames.Mark("ssl2.hdr", b, 0, 3)
	c.Frames.Mark("ssl2.pdu", b, 0, 2+n)
	h := &p.tx.Client
	h.Seen = true
	h.LegacyVersion = binary.BigEndian.Uint16(b[3:])
	p.tx.Version = h.LegacyVersion
	// Read the cipher list, but not beyond the end of the message.
	cipherListBytes := int(binary.BigEndian.Uint16(b[5:]))
	for specs := b[11:min(11+cipherListBytes, 2+n)]; len(specs) >= 3 && len(h.Ciphers) < ciphersMax; specs = specs[3:] {
		if specs[0] == 0 { // a suite of SSL 3.0 or newer
			h.Ciphers = append(h.Ciphers, binary.BigEndian.Uint16(specs[1:]))
		}
	}
	p.dirs[dir].sawRecord = true
	// The message is complete, so request pattern matching of the raw stream up to here.
	c.Flush[dir] = true
	// Latest is the stage of the most recent handshake message.
	p.tx.Latest = ClientHelloStage
	// Mark the other direction as changed, so that inspectors examine it again too.
	p.tx.Touch(dir.Other())
	p.tx.advance(dir, HelloDone)
	return 2 + n, proto.Continue
}
