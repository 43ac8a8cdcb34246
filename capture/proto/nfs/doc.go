// Package nfs parses NFS version 2 (RFC 1094), 3 (RFC 1813), 4.0 and 4.1 (RFC 7530, 8881) in ONC RPC (RFC 5531), over
// TCP with record marking and over UDP.
//
// A transaction is a call with its reply, matched by transaction ID. File content is one transaction for each file
// handle and direction (reads or writes), as in package smb. The parser extracts procedures (for a compound, its
// operations), file names, the user in AUTH_SYS credentials, and the status. It learns the file names of handles from
// the lookups, creates and opens in the flow. File data is streamed into files as it arrives.
//
// A file ends with CLOSE (version 4), with COMMIT (writes in version 3), or when a read reports the end of the file. A
// file that is still open when the flow ends is truncated.
//
// Attributes, directory listings, locks, GSS-protected arguments, MOUNT and other RPC programs are not parsed.
//
// Limits per flow: 256 calls awaiting a reply, 256 handles with names, and 64 open files. Names have at most 1 KiB, and
// 32 operations of a compound are kept. The first 64 KiB of a call are buffered and parsed (the data of reads and
// writes is streamed beyond that), and so are 64 KiB of a record with several fragments. Out-of-order data is limited
// as in package pieces. After a gap, the parser searches for the next plausible record.
//
// A parser is used only by the worker that owns its flow.
package nfs

// Anomalies lists the names that Transaction.Anomalies can hold, which are those of the rule keyword
// app-layer-event:nfs. It must not be modified.
var Anomalies = []string{"malformed_data", "too_many_transactions"}

const (
	markBytes   = 4
	bufferedMax = 64 << 10
	pendingMax  = 256
	handlesMax  = 256
	filesMax    = 64
	nameMax     = 1 << 10
	opsMax      = 32
	handleMax   = 128 // octets of a file handle (RFC 7530 2.1)
	recordMax   = 1 << 30

	nfsProgram = 100003
)
