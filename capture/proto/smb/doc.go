// Package smb parses SMB 1 ([MS-CIFS], [MS-SMB]), 2 and 3 ([MS-SMB2]) over direct TCP (445) and the NetBIOS session
// service (RFC 1002 4.3; 139). A record is one SMB message with its four-byte session header.
//
// A transaction is a request with its response, matched by message ID. File data is one transaction for each handle and
// direction (reads, writes), and a DCE/RPC call in a named pipe is one transaction, whichever commands carried it.
//
// The parser handles negotiation, session setup (NTLMSSP names; realm and service of a Kerberos ticket), tree connect,
// create/open with file names, reads and writes with their offsets, close, rename, delete, ioctl and transact,
// compounds and AndX chains. Bulk data is streamed into files without waiting for the complete record.
//
// Encrypted ([MS-SMB2] 2.2.41) and compressed (2.2.42) records are skipped, which the flow reports once. Directory
// listings are not parsed, nor is the data of SMB transactions other than pipes, renames and deletions.
//
// Limits per flow: 256 requests that await a response, 256 open handles, 64 trees, and 16 pipes with calls. Beyond
// these the oldest is dropped, and its file ends truncated. Names have at most 4 KiB, and commands are buffered up to
// 128 KiB. Out-of-order file data is buffered in at most 64 pieces and 4 MiB per file, and 16 MiB per flow. The limits
// of package file apply to files.
//
// A parser can set Context.Flush to have the rules' patterns matched against the stream up to the end of a record. This
// one does not, because rules on port 445 that match packet payloads would be evaluated twice.
//
// A gap within file data becomes a gap in the file. After any other gap, the parser searches for the next plausible
// record.
//
// Concurrency: a parser belongs to the worker of its flow.
package smb

const (
	nbssBytes        = 4 // the NetBIOS session header: type and 24-bit length
	pendingMax       = 256
	handlesMax       = 256
	treesMax         = 64
	pipesMax         = 16
	nameMax          = 4 << 10
	dialectsMax      = 64
	maxBufferedBytes = 128 << 10 // a command is buffered up to this size
	minStreamedBytes = 4 << 10   // reads and writes of at least this size are streamed
	maxIOBytes       = 16 << 20  // larger reads and writes are anomalies, as in Suricata's defaults
	maxTokenBytes    = 64 << 10  // of a security token
	// resyncWindow covers the session header and the protocol ID, by which a record is recognized after a gap.
	resyncWindow = nbssBytes + 4
)

// Anomalies lists the names that Transaction.Anomalies can hold, as in app-layer-event:smb. It is read-only.
var Anomalies = []string{
	"duplicate_negotiate", "file_overlap", "internal_error",
	"malformed_data", "malformed_ntlmssp_request", "malformed_ntlmssp_response",
	"negotiate_malformed_dialects",
	"negotiate_max_read_size_too_large",
	"negotiate_max_write_size_too_large",
	"read_queue_cnt_exceeded",
	"read_queue_size_exceeded", "read_request_too_large", "read_response_too_large",
	"record_overflow", "request_to_client", "response_to_server",
	"too_many_transactions", "write_queue_cnt_exceeded", "write_queue_size_exceeded", "write_request_too_large",
}
