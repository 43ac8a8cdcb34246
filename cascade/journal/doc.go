// Package journal stores the records of a site's ledger, its replicated state store. It defines immutable batches of
// records, the hash chains that link them into streams, and the rules by which a site accepts batches from its own
// nodes and from child sites. DESIGN.md in this folder gives the byte layouts.
//
// # Terms
//
// A record's origin is the site that created it. Its class is the category of records that it belongs to. An epoch is a
// numbered generation of a site's records; a site begins a new one, for example, when it finds that a copy of it has
// been writing under its name. An epoch ID (Life in field names) is a hash that distinguishes two epochs with the same
// number.
//
// A stream ([Lane]) is the hash chain of one origin's records of one class in one epoch. A head is the hash of a chain
// up to some sequence number. A branch is an unbroken range of a stream; [Ends] lists the branches that a site holds. A
// [Run] is a range of stored batches that is archived as one segment file.
//
// # Guarantees
//
// Two methods alone decide which batches are accepted: [Ends.Take] for the batches of a stream, and [Mark.Take] for the
// numbered batches that a process offers to its own site. A batch is accepted exactly once, and its sender can find out
// whether it was. This holds however often, late or out of order the batch is offered, and from any sender. It also
// holds if a node is started from a copy of another node's disk.
//
// model_test.go simulates trees of sites against these rules, and planted_test.go shows that the simulation detects
// deliberate mistakes in them.
//
// # Non-goals
//
// The package reads no clock, opens no connection, and never interprets the content of a record.
//
// # Concurrency
//
// [Codec] and [IDs] are safe for concurrent use. Other values must not be shared between goroutines.
package journal
