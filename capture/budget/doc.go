// Package budget bounds the memory that a worker holds for the traffic it reads, regardless of who sends that traffic.
//
// The process has one Budget, and each worker that joins it gets an equal Share, so a worker's results never depend on
// how much memory the others hold. Code that retains traffic bytes (streams, fragments, transactions, files, decoders)
// records them in an Account. There is one for each flow, and one for each table that belongs to no flow. Account.Take
// never fails, so no parser has to stop in the middle of a message. Between packets the worker calls EnforceLimit. If
// the worker exceeds its share, accounts release memory until an eighth of the share is free again.
//
// # Eviction order
//
// The largest account goes first, with sizes compared in powers of two. Within a size class, the account that has been
// in it longest goes first. A sender that fills the memory therefore loses its own flows, while ordinary flows, which
// hold little, stay intact. An account's Holder chooses which data to release first. For a flow's account, the packet
// pipeline makes that choice.
//
// Concurrency: a Budget is shared by all workers; a Share and its accounts belong to one worker.
package budget
