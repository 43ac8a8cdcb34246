// Package feed reads alerts for package triage, which merges related alerts into groups. Recent alerts are read one by
// one from the ledger, the site's replicated database. Older ones are read from the event store, which groups them
// itself. A group gets the same ID from either source. The only state is the read position in the ledger.
package feed
