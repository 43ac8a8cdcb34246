// Package logcopy replicates a node's logs to a second node of its site, so that they survive the loss of one disk.
//
// A node appends the logs in its event journal to compressed, encrypted files, and mirrors each file to one other node.
// The files are append-only, so a copy is always a prefix, and nodes only need to compare names and sizes:
//
//	copies/OWNER/BEGUN-ORIGIN.logs     BEGUN in nanoseconds; ORIGIN received the logs, and is the OWNER unless the file was adopted
//	copies/OWNER/BEGUN-ORIGIN.restore  marker: the logs may be missing from the store (fetched from a peer, or the store was lost)
//
// If a file has no complete copy, its owner sends it again. If the owner lacks a file, it fetches the file and inserts
// the missing logs into the event store under their original sequence numbers. A node never inserts the copies that it
// holds for others into its own store, so no search or count sees a log twice.
package logcopy
