// Package durable provides crash-safe file operations: atomic replacement of files, durable directory entries, cheaper
// flushes, locking of a data directory, and queries for free space.
//
// When WriteFile or Replace has returned nil, the new content is on disk under the final name. After a crash at any
// earlier time, the name holds either the complete old content or the complete new content. Leftover temporary files
// end in ".tmp" and are never read.
//
// The package keeps no global state, starts no goroutines and knows no file formats. It does not protect against a disk
// that acknowledges a flush without performing it.
//
// All functions are safe for concurrent use. Two writers of one path both succeed, and the last rename wins.
//
// LockDir creates <dir>/lock, mode 0600, which holds the decimal process ID of the current (or last) holder and a
// newline. The lock is the flock on that file, not its content, so it is released however the process ends.
package durable
