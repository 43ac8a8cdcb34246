// Package records reads the records of a site's ledger. It provides pages and live tails of alerts for the local API,
// answers to queries, and the counts used to reconcile records between sites.
//
// Features that need every alert do not read them here, but follow package alertfeed, which is built on
// [Reader.ReadBatches].
//
// It decrypts batches with the site's key, converts their records to the caller's types, and selects them with a filter
// of node/storage/eventstore/logsql.
//
// # Positions
//
// A site keeps one journal per record class. A journal holds the site's own records and those from the sites below, in
// order of arrival. Alerts are in two journals: one for alarms, which are the alerts of the two most severe levels, and
// one for the rest. The two journals are merged by the time of receipt.
//
// A reader's position has one sequence number for each of the two journals. The reader therefore never misses a record
// or sees one twice, even if the clock jumps or a site below catches up after an outage.
//
// # Scope
//
// The package does not write to the ledger, caches nothing, and does not use the network.
//
// # Concurrency
//
// A Reader is safe for concurrent use. Batches are decrypted outside the read transaction.
package records
