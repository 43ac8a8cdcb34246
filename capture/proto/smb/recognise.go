package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Recognise is the proto.Recogniser of SMB: a NetBIOS session message that begins with one of the signatures.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	smbPort := p.Port(445) || p.Port(139)
	// On port 139 a session may begin with a NetBIOS control packet. Its second byte may have only the length extension
	// bit set.
	if len(b) > 0 && b[0] >= nbssRequest && b[0] <= nbssKeepAlive && smbPort && p.Port(139) {
		if len(b) < nbssBytes {
			return proto.Maybe
		}
		if b[1] <= 1 {
			return proto.Yes
		}
		return proto.No
	}
	if len(b) > 0 && b[0] != nbssMessage {
		return proto.No
	}
	if len(b) < nbssBytes+4 {
		if smbPort {
			return proto.Maybe
		}
		return proto.No
	}
	// The byte before "SMB" is 0xff for SMB 1, 0xfe for SMB 2, 0xfd for an encrypted message and 0xfc for a compressed
	// one.
	if b[4] < 0xfc || string(b[5:8]) != "SMB" {
		return proto.No
	}
	// The header's flags are at offset 9 in SMB 1, and at offset 16 in SMB 2.
	var response bool
	switch {
	case b[4] == 0xff && len(b) > nbssBytes+9:
		response = b[nbssBytes+9]&flag1Response != 0
	case b[4] == 0xfe && len(b) > nbssBytes+16:
		response = b[nbssBytes+16]&flag2Response != 0
	default:
		return proto.Yes
	}
	// A response to the server, or a request to the client, means that the two roles are swapped.
	if response == (p.Dir == flow.ToServer) {
		return proto.Reversed
	}
	return proto.Yes
}
