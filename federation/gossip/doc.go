// Package gossip tracks which nodes of the local site are alive, and distributes their metadata.
//
// It runs memberlist (SWIM) over the link transport. The link encrypts packets and state exchange, and admits only
// nodes with a certificate of the same site, so memberlist's own encryption is off. Liveness is a hint for operators
// and for membership decisions. Raft decides leadership and commits.
//
// With the default tuning, a site of up to seven nodes converges in well under a second and detects a crashed node in
// about three seconds. A graceful Leave is seen immediately.
//
// # Concurrency
//
// All methods are safe for concurrent use. memberlist calls the delegates with its locks held, so they only record the
// change, notify watchers and return. memberlist's goroutines run from Open to Close. Close stops them, but memberlist
// offers no way to wait for all of them.
//
// # Metadata on the wire
//
//	version(1)=1, then for each of Addr, Version, Role, Cut: length(1) bytes; then 1(1), 1(1), Level(1)
//
// The numbers in parentheses are sizes in bytes, and the names are the fields of [Meta]. Cut is the time at which the
// node lost its connection to the parent site.
//
// The total is at most 512 bytes. The last three are left out while they are 0, and a reader ignores further ones.
package gossip
