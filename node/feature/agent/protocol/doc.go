// Package protocol defines the messages between an enrolled host and its site. A host keeps no connection open and
// listens on no port. For each check-in it connects, proves its key in the link's handshake, and disconnects.
//
//	host → site   Hello      the host's claimed name
//	site → host   Welcome    or a refusal; after a Hello that requests a file, only the file's bytes follow
//	host → site   Report     the host's status; includes Findings only if the site's copy differs
//	site → host   Answer     a signed order, and the time until the next check-in
//	host → site   events     any number of frames, each acknowledged with one byte once it is on disk
//
// A frame is a four-byte length and a body. Messages are JSON, and fields are only ever added. No report has a field
// that names a host.
package protocol
