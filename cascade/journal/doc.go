// Package journal stores the records of a site's ledger. It defines immutable batches of records, the hash chains that
// link them into streams, and the rules by which a site accepts batches from its own nodes and from child sites.
// DESIGN.md in this folder gives the byte layouts.
//
// # Terms
//
//   - A stream ([Lane]) is the hash chain of one origin's records of one class in one epoch.
//   - A head is the hash of a chain up to some sequence number.
//   - A branch is an unbroken range of a stream; [Ends] lists the branches that a site holds.
//   - An epoch ID (Life in field names) is a hash that distinguishes two epochs with the same number.
//   - A [Run] is a range of entries that is archived as one segment file.
//
// # Guarantees
//
// [Ends.Take] and [Mark.Take] alone decide which batches are accepted. A batch is accepted exactly once, and its sender
// can find out whether it was. This holds however often, late or out of order the batch is offered, from any sender,
// and even if copies of disks are started. model_test.go simulates trees of sites against these rules, and
// planted_test.go shows that the simulation detects deliberate mistakes in them.
//
// # Non-goals
//
// The package reads no clock, opens no connection, and never interprets the parts of a record.
//
// # Concurrency
//
// [Codec] and [IDs] are safe for concurrent use. Other values must not be shared between goroutines.
package journal
