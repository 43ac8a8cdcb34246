// Package triage aggregates similar alerts into groups and records analysts' decisions about them.
//
// A group holds the alerts of one rule between one source and one target, raised at one site on one day. Its ID is
// derived from those values alone, so every site computes the same ID without coordination, and raising an alert needs
// no write or lookup. Groups are built on demand: recent ones in memory from the ledger, older ones by the event store.
//
// Related groups are correlated into an [Attack], which is also derived on demand (analyze/correlate). So are the
// similar groups of other sources; see [Service.Similar].
//
// Each analyst action is recorded as an act, which cascade/acts replicates through the tree of sites. A group's status
// is derived from its acts alone, so sites that hold the same acts agree. An act is validated once, at the site where
// it is entered, against that site's knowledge. Acts are append-only: undoing one adds another.
//
// An act may carry an order to block an address or to suppress alerts. Package siem/blocking/orders takes it
// over, so that the order outlives the act.
//
// The package does not check permissions and does not know where alerts are stored; see [Alerts].
package triage
