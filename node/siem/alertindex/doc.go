// Package alertindex mirrors the alerts of a site's ledger into the event store, which can count and group many of them
// quickly.
//
// The ledger is the source of truth, so the mirror persists no progress. It asks the store for its newest alert, starts
// a little before that, and sends the alerts whose ids the store lacks. It does the same whenever the engine has
// exited, and in this way also fills an empty store from the ledger's segments.
//
// # Concurrency
//
// Run must be called only once. Current is safe for concurrent use.
package alertindex
