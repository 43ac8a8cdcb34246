// Package alertindex mirrors the alerts of a site's ledger (its replicated database) into the event store, which can
// count and group many alerts quickly.
//
// The ledger is the source of truth, so the mirror persists no progress. It asks the store for its newest alert, starts
// a little before that, and sends the alerts whose ids the store lacks. It does the same whenever the store's
// database process has exited. In this way it also fills an empty store from the ledger's archive files.
//
// # Concurrency
//
// Mirror.Run must be called only once. All other methods are safe for concurrent use.
package alertindex
