// Package protocol defines the messages between the agent on an enrolled host and the site that manages it. A host
// keeps no connection open and listens on no port. Instead it checks in periodically: it connects, proves its key in
// the transport's handshake, exchanges these messages, and disconnects.
//
//	host → site   Hello      the host's claimed name
//	site → host   Welcome    or a refusal; after a Hello that requests a file, only the file's bytes follow
//	host → site   Report     the host's status; includes its scan results only if the site's copy differs
//	site → host   Answer     a signed order (an instruction to the host), and the time until the next check-in
//	host → site   events     any number of frames, each acknowledged with one byte once it is on disk
//
// A frame is a four-byte length and a body. Messages are JSON, and fields are only ever added. No report has a field
// that names a host, so a host can report only on itself.
package protocol
