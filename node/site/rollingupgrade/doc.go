// Package rollingupgrade rolls a new version out through a site and down the tree, one node of a site at a time.
//
// An [Order] is a small document that names a bundle for each processor architecture; the bundles are transferred as
// blobs. Of all orders that concern a site, that of the highest site applies, unless a lower site issued its own while
// knowing of it. There is no coordinator: each node writes its stage to the ledger, and reads the stages of the others
// to decide whether it is its turn.
//
//	fetching   the bundle is being downloaded
//	ready      the bundle is verified against this node's own keys, and unpacked
//	trying     the node runs the new program; all nodes of the site are alive and at least ready, and those before it by name are done
//	done       no health check was worse than before, for long enough
//	failed     the bundle was refused, or the node rolled back; the rest of the site stays as it is
//
// An order is overtaken on a machine that was installed, reinstalled or restored after it was issued: the node stays as
// it is and reports done.
//
// Regardless of the issuer, a node runs only programs signed by a key in its own configuration. Package deploy/upgrade
// handles the files and processes.
//
// A [Follower] supports one call of Run. A [Service] is safe for concurrent use.
package rollingupgrade
