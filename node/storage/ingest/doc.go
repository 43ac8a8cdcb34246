// Package ingest delivers records from this node's detectors to the site's ledger. It groups them into numbered batches
// and proposes each until the ledger answers. Batches that have no answer within 100 ms are spooled to disk.
//
// # Guarantees
//
// A batch is built once and numbered per class under this process's ID (cascade/journal). The ledger accepts each
// number once, so a batch may be proposed again after any error, by this process or by a later one that finds it in the
// spool. If the machine dies, only the records that arrived while the last proposal was in flight are lost, at most 100
// ms of them. Records that are shed because memory and spool are full, and records that were only in memory when the
// process was killed, become a gap in the site's own stream. Reconciliation reports its size.
//
// An invalid record is rejected individually, before it joins a batch.
//
// # Out of scope
//
// The package does not track the leader, and does not assign classes to records.
//
// # Concurrency
//
// Offer and Put are safe for concurrent use. Run builds, numbers and spools batches and schedules proposals, the most
// urgent class first. Each class has at most one proposal in flight, which carries the records that arrived since the
// previous one.
//
// # Layout on disk
//
//	<dir>/NNNNNNNN.seg   frames: u32 length, u32 CRC-32C of the rest, u32 records, formed batch (cascade/journal), big endian
//	<dir>/exposed        counts of records that are only in memory, while the disk accepts no batches (unspooled.go)
//	<dir>/quarantine/    segments damaged in the middle, or too old for the ledger to deduplicate, kept for an operator
//
// A segment is deleted once the ledger has all its batches. A truncated frame at the end of a segment comes from a
// write interrupted by a crash, and is dropped.
package ingest
