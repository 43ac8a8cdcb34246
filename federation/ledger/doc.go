// Package ledger is the interface through which the rest of the program uses a site's replicated state. A [Command] is
// a change requested by an [Actor]. A table executes it in a [Tx] and may reject it with a [Refusal]. A [Handle] reads
// one table, watches it for changes and proposes commands.
//
// The package imports neither the state machine (package fsm) nor consensus (package cluster). Both import it and are
// passed to [New]. The tables of cascade and node therefore depend only on this leaf package of federation.
//
// Everything here is safe for concurrent use, except a Tx, which is valid only while its command executes.
package ledger
