// Package rollingupgrade rolls a new version out through a site and down the tree of sites, one node of a site at a
// time.
//
// An [Order] is a request to upgrade. It is a small document that names a bundle for each processor architecture; the
// bundles are transferred as blobs. A site and the sites above it may each issue an order. The order of the highest
// site applies, unless a lower site issued its own order after it had received that one.
//
// There is no coordinator. Each node writes its stage to the ledger, the site's replicated state, and reads the stages
// of the other nodes. A node starts the new program once all nodes of the site are alive and at least ready, and all
// nodes whose names sort before its own are done. The stages are:
//
//	fetching   the bundle is being downloaded
//	ready      the bundle is verified against this node's own keys, and unpacked
//	trying     the node runs the new program on trial
//	done       throughout the required time, no health check was worse than before the upgrade
//	failed     the bundle was refused, or the node rolled back; the remaining nodes do not upgrade
//
// A node that was installed, reinstalled or restored after an order was issued ignores that order. It keeps its program
// and reports done. The order is then called overtaken on that node.
//
// Regardless of the issuer, a node runs only programs signed by a key in its own configuration. Package deploy/upgrade
// handles the files and processes.
//
// A [Follower] supports one call of Run. A [Service] is safe for concurrent use.
package rollingupgrade
