// Package feed reads alerts for package triage: recent ones individually from the ledger, and older ones from the event
// store, which aggregates them itself. Both paths give a group the same ID. The only state is the read position in the
// ledger.
package feed
