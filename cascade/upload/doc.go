// Package upload replicates a site's journal to its parent site. [Client] sends the batches that the parent lacks, and
// [Server] commits them.
//
// # Terms
//
// A class is the priority of a record. An epoch is a period of a site's history; a new epoch begins when the site
// starts with an empty ledger, or has lost records that its parent holds. A stream is the sequence of one site's
// records of one class in one epoch. A branch is an unbroken range of a stream.
//
// # Guarantees
//
// After each commit, the parent replies with the last positions of the branches that it holds. Only this reply counts
// as an acknowledgement. Despite failed links, failed machines and copied disks, each batch of each epoch reaches the
// parent's journal exactly once. Package cascade/journal implements the rules for accepting batches, and a simulation
// that tests those rules.
//
// # API
//
// [NewClient] returns a Client. [Client.Run] blocks, reconnects after failures, and returns nil when its context ends.
// [NewServer] returns a Server. [Server.Serve] runs one session with a peer. Both types report their counters through
// Stats.
//
// Clients run only on the site's leader. Two clients would be correct but would waste work.
//
// # Non-goals
//
// The package does not decide which records may leave a site, opens no connection ([ClientConfig.Open] supplies one),
// and inspects records only to validate them.
//
// # Concurrency
//
// All methods are safe for concurrent use. A Client owns one session per class, each with a sending and a receiving
// goroutine, and one goroutine that records deliveries in the ledger. Run waits for them all. A Server session owns two
// goroutines, and Serve waits for both.
package upload
