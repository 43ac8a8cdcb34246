// Package beacon finds command-and-control channels in the timing, sizes and handshakes of a host's calls to a server,
// without decrypting them. docs/en/control-channels.md describes the score.
//
// A call is one connection, or one request in a connection that is kept alive. A [Reader] turns events into calls. A
// [Series] holds the latest calls of one host to one server, and scores them. A [Census] knows which hosts use
// each server and client fingerprint, and on how many days. [Answers] knows which addresses came from DNS.
//
// Concurrency: a Series needs its caller's lock, and the other types may be shared. The package does no I/O.
package beacon
