// Package docstore stores small documents in the ledger, the state that the nodes of a site replicate with Raft.
// Documents are encrypted and versioned, and each node that reads them caches them in memory.
//
// A [Collection] holds documents of one type. Writes use optimistic locking: a change names the version that it is
// based on, and fails with [ErrChanged] if that is no longer the newest. This covers two people who edit one document,
// and two nodes that both act as leader. The changes of one Commit are atomic.
//
// The code that applies changes to the ledger cannot decrypt the documents, so callers must validate them, and their
// consistency with each other, before they commit. IDs are stored in plaintext.
//
// # Concurrency
//
// Everything is safe for concurrent use. Documents that were read are shared, so modify only a copy.
package docstore
