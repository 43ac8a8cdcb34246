// Package logcopy keeps a node's logs on a second node of its site, so that the loss of one disk loses none.
//
// A node appends the logs of its event journal to compressed, encrypted files, and mirrors each file to one other node. The files only grow, so a copy is
// always a prefix, and names and sizes are all that two nodes compare:
//
//	copies/OWNER/BEGUN-ORIGIN.logs     BEGUN in nanoseconds; ORIGIN took the logs, and is the OWNER unless it was adopted
//	copies/OWNER/BEGUN-ORIGIN.restore  its logs may be missing from the store: it came from another node, or the store was lost
//
// An owner whose file has no whole copy sends it again. An owner that lacks a file fetches it, and gives the store those logs that the store does not have,
// under their old numbers. Copies are never in the store of the node that holds them, so no search or count sees a log twice.
package logcopy
