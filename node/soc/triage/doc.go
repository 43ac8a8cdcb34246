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
// To block an address or to suppress alerts, a decision gives an order of package siem/blocking/orders, which has the ID
// of its act. The act is only history, and nothing is enforced from it.
//
// The package does not check permissions and does not know where alerts are stored; see [Alerts].
//
// # Limits
//
// Beyond limits.alert_groups and limits.triage_backlog, a list reads up to 100,000 groups from the event store, within
// limits.report_memory. It then searches older days, for up to a minute, for the groups that pass its filter, or
// without one for high and critical groups. A list without a filter still gives the true total, which the event store
// counts and which may be a minute old. The console shows the groups that are loaded, and adds the others as they
// arrive. Commands and exports wait for all of them, as does the API unless it is given no_wait.
//
// A site may take 200 actions on one group, besides undoing and reopening. The history is kept for 400 days, in 64
// MiB for this site and for each linked site. That holds roughly 500 single actions a day. An action on 32 or more
// groups of one site and day is stored once, and takes about a seventh of the space.
//
// A group's times come from the packet or log line. If that time is after the detection, or over seven days before it,
// the detection time is used. One CVE between two hosts counts once a day in pending work, and in the merged totals of
// the home page and reports.
//
// The preview of an exception knows the details of the last seven days' alerts.
//
// Decisions on hosts, retractions of senders and false marks on a host's evidence are never evicted. They have space
// of their own, beyond which new ones are refused.
//
// [Service.Similar] lists up to 20 other sources of the last 7 days.
package triage
