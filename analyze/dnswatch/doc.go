// Package dnswatch detects DNS abuse in queries and responses: algorithmically generated names (DGA), tunnels, fast
// flux and forged responses.
//
// A [Model] scores single names with boosted trees (package ml) over features of their spelling. The command in train
// builds it from the data that package corpus lists. [Generated], [Tunnel], [Flux] and [Forgery] each track one host or
// one name over time, in bounded memory. Package scenario selects their events, keeps one tracker for each key and
// raises the alerts.
//
// Concurrency: a Model may be shared. The trackers are not safe for concurrent use. The package does no I/O.
package dnswatch
