package nfs

import "fengsui/capture/proto"

// Frames are the names of the frames that the parser marks. Never written.
var Frames = []string{"rpc.pdu", "rpc.hdr", "rpc.data", "rpc.creds", "nfs.pdu", "nfs.status", "nfs4.pdu", "nfs4.hdr", "nfs4.ops", "nfs4.status"}

const (
	rpcHeadBytes      = 8 // transaction ID and message type
	compoundHeadBytes = 8 // an empty tag, and the minor version or the status
	statusBytes       = 4
)

// markRPC marks a message of size bytes behind a record mark of lead bytes. Only replies have header and data, as in Suricata.
func markRPC(c *proto.Context, reply bool, b []byte, lead, size int) {
	if reply {
		c.Frames.Record("rpc.pdu", "rpc.hdr", "rpc.data", b, lead+rpcHeadBytes, lead+size)
	} else {
		c.Frames.Mark("rpc.pdu", b, 0, lead+size)
	}
}

// markNFS marks the arguments or results, at which r stands. size is that of the whole message where r holds only its beginning.
func markNFS(c *proto.Context, reply bool, version uint32, r *reader, size int) {
	b, left, status := r.b[r.pos:], max(size, len(r.b))-r.pos, "nfs.status"
	if version == 4 {
		c.Frames.Record("nfs4.pdu", "nfs4.hdr", "nfs4.ops", b, compoundHeadBytes, left)
		status = "nfs4.status"
	} else {
		c.Frames.Mark("nfs.pdu", b, 0, left)
	}
	if reply {
		c.Frames.Mark(status, b, 0, min(statusBytes, left))
	}
}
