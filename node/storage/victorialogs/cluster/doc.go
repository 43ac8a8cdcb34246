// Package cluster distributes events over storage nodes, and implements the server that runs on a storage node.
//
// A storage node runs one VictoriaLogs engine per class of events, behind a Server. A site's node reaches each class
// through a Pool, which is configured with a list of storage nodes. The Pool sends each batch to one of them. It sends
// each search to all of them, through a local engine that merges the results. The Pool and the Server hold the same key
// and use TLS 1.3.
//
// An engine acknowledges rows while they are still only in memory. A Pool therefore writes each batch to an on-disk
// outbox for the storage node before sending it. It removes the batch once the engine has had it for
// Config.DurabilityDelay.
//
// After any failure, the storage node gets no new batches. When it responds again, the Pool opens a new session, which
// invalidates the requests of the old session. The Pool then asks which rows of the outbox the storage node has, and
// resends the rest. Only then is the storage node searched again. The rows in an outbox move to another storage node
// only when their own storage node is removed from the list, so no row is found twice.
//
// A Pool holds one full copy of the events, and a site has one or two copies. A Pool becomes suspect (possibly
// incomplete) when a storage node leaves the list, returns with a different data directory, or lacks the last row that
// it had written. Package refill then checks and refills the Pool.
//
// The type Copies chooses the Pool for each search. That Pool must be up, must not be suspect, and must not be waiting
// for events from the node's journal. A search fails while no copy is complete, unless its context comes from
// AllowPartial.
//
// All methods are safe for concurrent use. Run blocks, and only one call of Run may be active at a time.
package cluster
