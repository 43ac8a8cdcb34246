// Package records reads the records of a site's ledger: pages and tails of alerts for the local API, answers to
// queries, and the reconciliation counts.
//
// It decrypts batches with the site's key, converts their records to the caller's types, and selects them with a filter
// of node/storage/eventstore/logsql.
//
// # Positions
//
// A site keeps one journal per record class, with its own records and those from below in order of arrival. Alerts are
// in two journals, one for alarms and one for the rest. A position has one number for each, so a reader never misses a
// record or sees one twice, even if the clock steps or a county catches up after an outage. The two journals are merged
// by the time of receipt.
//
// # Scope
//
// The package does not write to the ledger, caches nothing, and does not use the network.
//
// # Concurrency
//
// A Reader is safe for concurrent use. Batches are decrypted outside the read transaction.
package records
