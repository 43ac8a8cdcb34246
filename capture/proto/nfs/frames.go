package nfs

import "fengsui/capture/proto"

// Frames lists the names of the frames that the parser marks. A frame is a named byte range of a message that rules can
// inspect. The list must not be modified.
var Frames = []string{
	"rpc.pdu", "rpc.hdr", "rpc.data", "rpc.creds", "nfs.pdu",
	"nfs.status", "nfs4.pdu", "nfs4.hdr", "nfs4.ops", "nfs4.status",
}

const (
	rpcHeadBytes      = 8 // transaction ID and message type
	compoundHeadBytes = 8 // an empty tag, and the minor version or the status
	statusBytes       = 4
)

// markRPCFrames marks the frames of an RPC message of size bytes. b begins with the RPC record mark, which has
// recordMarkBytes bytes and precedes the message. As in Suricata, only replies have header and data frames.
func markRPCFrames(c *proto.Context, reply bool, b []byte, recordMarkBytes, size int) {
	if reply {
		// Record marks three frames: the whole record, its header and the data after the header. The last two arguments
		// are the sizes of the header and of the whole record.
		c.Frames.Record("rpc.pdu", "rpc.hdr", "rpc.data", b, recordMarkBytes+rpcHeadBytes, recordMarkBytes+size)
	} else {
		// Mark marks one frame, given its offset in b and its size.
		c.Frames.Mark("rpc.pdu", b, 0, recordMarkBytes+size)
	}
}

// markNFSFrames marks the frames of the arguments or results at r's position. size is the length of the whole message
// if r holds only its beginning.
func markNFSFrames(c *proto.Context, reply bool, version uint32, r *reader, size int) {
	b := r.b[r.pos:]
	frameSize := max(size, len(r.b)) - r.pos
	status := "nfs.status"
	if version == 4 {
		c.Frames.Record("nfs4.pdu", "nfs4.hdr", "nfs4.ops", b, compoundHeadBytes, frameSize)
		status = "nfs4.status"
	} else {
		c.Frames.Mark("nfs.pdu", b, 0, frameSize)
	}
	if reply {
		c.Frames.Mark(status, b, 0, min(statusBytes, frameSize))
	}
}
