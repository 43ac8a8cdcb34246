package ldap

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/ber"
)

// A SASL security layer prefixes each buffer with a 4-byte length (RFC 4422 3.7). In the mechanisms that directories
// use, it is followed by a Kerberos wrap token (RFC 4121 4.2.6.2) or an NTLM signature ([MS-NLMP] 2.2.2.9). Buffers
// that are only signed can be parsed.
const (
	saslLengthBytes = 4
	wrapBytes       = 16
	wrapSealed      = 0x02
	signatureSize   = 16
)

// parseSASLHeader returns the length n of the security layer buffer at the start of b. ok is false if b does not start
// with such a buffer. more is true if b is too short to decide.
func parseSASLHeader(b []byte) (n int, ok, more bool) {
	// The top byte of any acceptable length is zero.
	if b[0] != 0 {
		return 0, false, false
	}
	if len(b) < saslLengthBytes+wrapBytes {
		return 0, false, true
	}
	n = int(binary.BigEndian.Uint32(b))
	t := b[saslLengthBytes:]
	// Accept a Kerberos wrap token (05 04), an NTLM signature (version 1), or an older GSS-API token.
	isKerberos := t[0] == 5 && t[1] == 4
	isNTLM := binary.LittleEndian.Uint32(t) == 1
	knownToken := isKerberos || isNTLM || t[0] == ber.Application(0)
	return n, knownToken && n > wrapBytes && n <= messageMax, false
}

// unwrapSigned returns the contents of a buffer that is signed but not encrypted.
func unwrapSigned(token []byte) ([]byte, bool) {
	// An NTLM signature begins with version 1. Signed and encrypted buffers have the same form, so they are told apart
	// by whether the contents look like an LDAP message.
	if token[0] == 1 {
		payload := token[signatureSize:]
		_, ok, _ := parseHeader(payload)
		return payload, ok
	}
	// Of the other tokens, only a Kerberos wrap token without the sealed flag can be read.
	if token[0] != 5 || token[2]&wrapSealed != 0 {
		return nil, false
	}
	// The data is followed by a checksum, and both are rotated right by the count in the header (RFC 4121 4.2.5). A
	// rotation by the checksum's length puts the checksum first.
	checksumLen := int(binary.BigEndian.Uint16(token[4:]))
	rotation := int(binary.BigEndian.Uint16(token[6:]))
	b := token[wrapBytes:]
	if len(b) == 0 || checksumLen > len(b) {
		return nil, false
	}
	rotation %= len(b)
	// For any other rotation, undo it in a copy.
	if rotation != 0 && rotation != checksumLen {
		b = append(append(make([]byte, 0, len(b)), b[rotation:]...), b[:rotation]...)
		rotation = 0
	}
	if rotation == checksumLen {
		return b[rotation:], true
	}
	return b[:len(b)-checksumLen], true
}

// parseSASLBuffer parses the security layer buffer at the start of b, and returns the number of bytes consumed. n is 0
// if more input is needed. ok is false if b does not start with such a buffer.
func (p *Parser) parseSASLBuffer(
	c *proto.Context, dir flow.Direction, b []byte,
) (n int, verdict proto.Verdict, ok bool) {
	size, ok, more := parseSASLHeader(b)
	switch {
	case more:
		return 0, proto.Continue, true
	case !ok:
		return 0, proto.Continue, false
	case len(b) < saslLengthBytes+size:
		return 0, proto.Continue, true
	}
	messages, ok := unwrapSigned(b[saslLengthBytes : saslLengthBytes+size])
	if !ok {
		p.encrypted = true
		return saslLengthBytes + size, proto.Stop, true
	}
	for len(messages) > 0 && messages[0] == ber.Sequence {
		n, err := ber.Size(messages)
		if err != nil || n > len(messages) {
			break
		}
		p.parseMessage(c, dir, messages[:n])
		messages = messages[n:]
	}
	return saslLengthBytes + size, proto.Continue, true
}
