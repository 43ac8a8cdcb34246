// Package decoy sets out services that nobody has a reason to use, so that whoever touches one is worth an alert.
//
// A Decoy is a card in the ledger, and the node that it names listens for it. Every connection becomes a Connection with its transcript, an alert, and a mark
// in its source's tally of the day. After each seventh day the site's leader writes a Report from the tallies. Without a decoy nothing runs or listens.
//
// What is said to visitors is package mimic, in the process of package cell.
//
// Concurrency: a Service may be used by any number of goroutines.
package decoy
