// Package ledger is the interface through which the rest of the program uses a site's replicated state. A [Command] is
// a change requested by an [Actor]. A table executes it in a [Tx] and may reject it with a [Refusal]. A [Handle] reads
// one table, watches it for changes and proposes commands.
//
// The package imports neither the state machine (package fsm) nor consensus (package cluster). Both import it and are
// passed to [New]. The tables of cascade and node therefore depend only on this leaf package of federation.
//
// One action is one command: its effects on other tables and its audit record are in the same transaction. An error or
// a panic in a table changes nothing, and costs only that command. Records, the bodies of policies and reasons are
// encrypted before they are proposed. Codes, names and addresses of sites and nodes are not.
//
// A table deletes by [Command.ExpiryTime], so a proposer whose clock is not trusted makes it prune nothing. It spares
// what is in force if the command has [FlagKeepDecisions], which only the commands in old logs lack.
//
// Everything here is safe for concurrent use, except a Tx, which is valid only while its command executes.
package ledger
