// Package wire defines the protocol of the four interfaces between sites (register, upload, issue and query): the
// published .proto schema (package fengsui.cascade.v1) and its generated code, the framing, the limits, the result
// codes, and one validation function per message.
//
// Through these interfaces a site enrols at its parent (register), sends it records (upload), receives policies from it
// (issue), and answers searches (query).
//
// # Framing
//
// A frame is a varint length and that many bytes of protobuf ([google.golang.org/protobuf/encoding/protodelim]). The
// length is checked against a limit before anything is allocated. Each interface has one frame type per direction
// (UploadUp, UploadDown, …), which holds one body.
//
// # Compatibility
//
// Field numbers, enum numbers and codes are append-only, and testdata/*.bin pins the bytes. Unknown fields are ignored.
// Unknown record types and classes are forwarded, so a site on an old version can relay records between newer sites.
// Each session's first frame carries the protocol version; see [CheckVersion].
//
// # Non-goals
//
// The package opens no connection, keeps no state, and never inspects a payload. It depends on net.Conn, not on QUIC.
//
// # Concurrency
//
// A [Conn] may be read by one goroutine and written by any number at once.
package wire
