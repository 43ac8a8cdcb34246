// Package sensor runs traffic through this node's detection. The traffic comes from the configured sources, and from
// capture files that are replayed on request.
//
// Each source and each replay has its own pipeline, flow table and alert aggregation, so a file that is replayed twice
// counts twice. The package also supervises live sources and keeps the list of replay jobs.
//
// Alerts become records and go to the intake, the queue that delivers records to the site's ledger. When the intake is
// full, the replay of a file waits (backpressure), whereas alerts from live traffic are dropped and counted. Other
// observations (flows, transactions, files) are copied into memory pages. Each worker has a separate goroutine that
// passes its pages on, so a packet never waits for a disk.
//
// The package contains no detectors, and uses neither the ledger nor the network.
//
// Each pipeline has one goroutine, which Run or Start starts and Run waits for. All methods are safe for concurrent
// use.
package sensor
