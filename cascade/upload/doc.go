// Package upload replicates a site's journal to its parent site. [Client] sends the batches that the parent lacks, and
// [Server] commits them.
//
// # Guarantees
//
// The parent replies with the ends of its branches (the unbroken stretches of a record stream), after the commit.
// Nothing else counts as an acknowledgement. Despite failed links, failed machines and copied disks, each batch of each
// epoch reaches the parent's journal exactly once. cascade/journal has the rules and the model that tests them.
//
// # API
//
//	NewClient(ClientConfig) (*Client, error)  // Run(ctx) error: blocks, reconnects, nil when ctx ends; Stats()
//	NewServer(ServerConfig) (*Server, error)  // Serve(ctx, conn, peer) error: one session; Stats()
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
