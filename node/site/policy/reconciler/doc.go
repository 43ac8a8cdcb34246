// Package reconciler applies policies on one node. It keeps in force the versions that follow from the ledger's
// policies, their terms and the site's holds, and reports the state of each. It also answers queries from the sites
// above: which versions the node is running, its health since a version was applied, and whether it would accept a
// draft.
//
// The reconciler sleeps until a policy or the tree changes, or a validity period starts or ends. Package cascade/issue
// evaluates the terms, package policy compiles the bodies, and package rollout sends the queries.
package reconciler
