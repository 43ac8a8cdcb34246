package tls

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Recognise is the proto.Recogniser of TLS.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Datagram {
		return proto.No
	}
	m := matchFirstRecord(b)
	if m == proto.No {
		return matchSSL2Hello(b, p)
	}
	// A hello that comes from the wrong side shows that the flow's direction is reversed.
	if m == proto.Yes && b[0] == recordHandshake {
		switch message := b[headerBytes]; {
		case message == msgClientHello && p.Dir == flow.ToClient, message == msgServerHello && p.Dir == flow.ToServer:
			return proto.Reversed
		}
	}
	return m
}

// matchFirstRecord checks whether b starts with a plausible first record: a hello, an alert or application data. A
// record has its type in byte 0, its version (3.0 to 3.4) in bytes 1 and 2, and its length in bytes 3 and 4. In a
// handshake record, byte 5 is the message type.
func matchFirstRecord(b []byte) proto.Match {
	if len(b) == 0 {
		return proto.Maybe
	}
	if b[0] != recordHandshake && b[0] != recordAlert && b[0] != recordData {
		return proto.No
	}
	if len(b) < 3 {
		return proto.Maybe
	}
	if b[1] != 3 || b[2] > 4 {
		return proto.No
	}
	if len(b) < 6 {
		return proto.Maybe
	}
	n := int(binary.BigEndian.Uint16(b[3:]))
	switch {
	case n == 0 || n > recordBytesMax:
		return proto.No
	case b[0] == recordHandshake && b[5] != msgClientHello && b[5] != msgServerHello && b[5] != msgHelloRequest:
		return proto.No
	case b[0] == recordAlert && n != 2:
		return proto.No
	}
	return proto.Yes
}

// matchSSL2Hello checks for an SSL 2.0 ClientHello, which old clients also use to offer newer versions (RFC 5246 E.2).
func matchSSL2Hello(b []byte, p *proto.Probe) proto.Match {
	if len(b) < 2 || b[0]&0x80 == 0 || p.Dir != flow.ToServer {
		return proto.No
	}
	const fixedBytes = 11 // the length, the type, the version and three further lengths
	if len(b) < fixedBytes {
		if p.ServerPort == 443 {
			return proto.Maybe
		}
		return proto.No
	}
	n := int(b[0]&0x7f)<<8 | int(b[1])
	version := binary.BigEndian.Uint16(b[3:])
	ciphersLen := int(binary.BigEndian.Uint16(b[5:]))
	sessionLen := int(binary.BigEndian.Uint16(b[7:]))
	challengeLen := int(binary.BigEndian.Uint16(b[9:]))
	knownVersion := version == 0x0002 || version>>8 == 3
	validCiphers := ciphersLen > 0 && ciphersLen%3 == 0 // each takes three bytes
	if b[2] != msgClientHello || !knownVersion || !validCiphers {
		return proto.No
	}
	validSession := sessionLen == 0 || sessionLen == 16
	validChallenge := challengeLen >= 16 && challengeLen <= 32
	lengthsAddUp := fixedBytes+ciphersLen+sessionLen+challengeLen == 2+n // n does not count its own two bytes
	if !validSession || !validChallenge || !lengthsAddUp {
		return proto.No
	}
	return proto.Yes
}
