package dcerpc

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Recognise is the proto.Recogniser of DCE/RPC: the common header is distinctive enough by itself.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Datagram {
		if isPlausibleDatagram(b) {
			return proto.Yes
		}
		return proto.No
	}
	// Check as much of the version and the PDU type as has arrived.
	switch {
	case len(b) > 0 && b[0] != versionMajor,
		len(b) > 1 && b[1] > maxMinorVersion,
		len(b) > 2 && b[2] > typeMax:
		return proto.No
	}
	if len(b) < headerBytes {
		// Check as much of the data representation, bytes 4 to 7, as has arrived.
		switch {
		case len(b) > 4 && b[4]&0xee != 0, // the byte order and the character set are each 0 or 1
			len(b) > 5 && b[5] > 3,       // floating-point format
			len(b) > 7 && b[6]|b[7] != 0: // reserved
			return proto.No
		}
		return proto.Maybe
	}
	h, ok := readHeader(b)
	reservedSet := b[6] != 0 || b[7] != 0
	authTooLong := h.authLen > 0 && h.authLen+trailerBytes > h.fragmentLen
	if !ok || reservedSet || authTooLong {
		return proto.No
	}
	switch h.kind {
	case Request, Bind, AlterContext, Auth3:
		if p.Dir == flow.ToClient {
			return proto.Reversed
		}
	case Response, Fault, BindAck, BindNak, AlterContextResp:
		if p.Dir == flow.ToServer {
			return proto.Reversed
		}
	// These are accepted in either direction.
	case Shutdown, COCancel, Orphaned:
	default:
		return proto.No // connectionless types
	}
	return proto.Yes
}
