package http2

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" // RFC 9113 3.4

// Recognise is the proto.Recogniser of HTTP/2: the client's preface, or settings as the first frame of a server.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Datagram || len(b) == 0 {
		return proto.No
	}
	if n := min(len(b), len(preface)); string(b[:n]) == preface[:n] {
		switch {
		case n < 18: // the first 18 bytes, "PRI * HTTP/2.0\r\n\r\n", are needed to decide
			return proto.Maybe
		case p.Dir == flow.ToClient:
			return proto.Reversed // the supposed server has sent the client's preface, so the roles are swapped
		}
		return proto.Yes
	}
	// Only a server's first frame is left to recognise. That frame is short, so its 3-byte length begins with zero.
	if p.Dir == flow.ToServer || b[0] != 0 {
		return proto.No
	}
	if len(b) < frameHeaderBytes {
		return proto.No // other protocols begin with zero bytes too: the client's side decides
	}
	payloadLen := int(b[1])<<8 | int(b[2])
	// A server begins with a SETTINGS frame on stream 0, without flags. Accept up to ten settings of 6 bytes, each with
	// an ID from 1 to 8.
	const settingBytes, maxSettings, maxSettingID = 6, 10, 8
	kind, flags, streamID := b[3], b[4], binary.BigEndian.Uint32(b[5:])
	if kind != FrameSettings || flags != 0 || streamID != 0 {
		return proto.No
	}
	if payloadLen%settingBytes != 0 || payloadLen > maxSettings*settingBytes || len(b) < frameHeaderBytes+payloadLen {
		return proto.No
	}
	for s := b[frameHeaderBytes : frameHeaderBytes+payloadLen]; len(s) > 0; s = s[settingBytes:] {
		if id := binary.BigEndian.Uint16(s); id == 0 || id > maxSettingID {
			return proto.No
		}
	}
	// An empty frame proves little, so any frame that follows must also begin with a zero byte.
	if payloadLen == 0 && len(b) > frameHeaderBytes && b[frameHeaderBytes] != 0 {
		return proto.No
	}
	return proto.Yes
}
