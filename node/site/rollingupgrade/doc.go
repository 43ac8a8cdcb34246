// Package rollingupgrade takes a new version through a site and down the tree, one node of a site at a time.
//
// An [Order] is a small document that names a bundle for each kind of processor; the bundles travel as blobs. Of all orders that concern a site that of
// the highest site counts, unless a lower one gave its own knowing it. Nobody conducts: each node tells the ledger how far it is, and reads there whether it is its turn.
//
//	fetching   the bundle is on its way
//	ready      checked against this node's own keys, and unpacked
//	trying     all nodes of the site are alive and at least ready, and those before it by name are done: it runs the new program
//	done       no health check was worse than before, for long enough
//	failed     the bundle was refused, or the node went back; the rest of the site stays as it is
//
// An order is overtaken on a machine that was installed, reinstalled or restored after it was given: the node stays as it is and reports done.
//
// Whoever orders it, a node runs only what a key of its own configuration has signed. Files and processes are deploy/upgrade's.
//
// Concurrency: a [Follower] is for one Run; a [Desk] may be used from any goroutine.
package rollingupgrade
