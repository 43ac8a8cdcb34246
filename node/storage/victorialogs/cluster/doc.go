// Package cluster spreads events over storage nodes, and is the server of such a node.
//
// A storage node runs one engine for each class of events behind a Server. A node of the site reaches each class through a Pool, which sends every batch to
// one storage node and every search to all of them, by way of a local engine that merges the answers. Both ends hold the same key and speak TLS 1.3.
//
// An engine acknowledges rows that it has only in memory. So a Pool writes each batch to the outbox of the storage node before it sends it, and removes it
// when that engine has had it for Config.Hold. After any failure the storage node gets nothing new. When it answers again, the Pool opens a new session,
// which ends the requests of the old one, asks which rows of the outbox it has, and sends the rest. Only then is it searched again. Rows go to another
// storage node only when theirs is removed from the list, so none is found twice.
//
// A Pool is one full copy of the events, and a site has one or two. It becomes suspect when a storage node leaves the list, comes back with another
// directory, or lacks the last row that it had written. Package refill then checks and refills it. Copies sends each search to a pool that is up, not suspect
// and not behind.
//
// A search fails while no copy is complete, unless its context is from AllowPartial.
//
// Concurrency: everything may be used by any number of goroutines. Run blocks, and is called once at a time.
package cluster
