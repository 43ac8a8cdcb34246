// Package cluster distributes events over storage nodes, and implements the server that runs on a storage node.
//
// A storage node runs one VictoriaLogs engine per class of events, behind a Server. A site's node reaches each class
// through a Pool. The Pool sends each batch to one storage node, and each search to all of them through a local engine
// that merges the results. Both ends hold the same key and use TLS 1.3.
//
// An engine acknowledges rows while they are still only in memory. A Pool therefore writes each batch to an on-disk
// outbox for the storage node before sending it, and removes the batch once the engine has had it for Config.Hold.
// After any failure, the storage node gets no new batches. When it responds again, the Pool opens a new session, which
// invalidates the requests of the old one. It then asks which rows of the outbox the storage node has, and resends the
// rest. Only then is the storage node searched again. Rows move to another storage node only when theirs is removed
// from the list, so no row is found twice.
//
// A Pool is one full copy of the events, and a site has one or two. A Pool becomes suspect (possibly incomplete) when a
// storage node leaves the list, returns with a different data directory, or lacks the last row that it had written.
// Package refill then checks and refills the Pool. Copies sends each search to a pool that is up, not suspect and not
// behind.
//
// A search fails while no copy is complete, unless its context comes from AllowPartial.
//
// All methods are safe for concurrent use. Run blocks, and only one call of Run may be active at a time.
package cluster
