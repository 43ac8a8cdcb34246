// Package reconciler applies policies, such as rule sets and block lists, on one node. Policies are versioned documents
// in the ledger, the site's replicated database. The version that should run depends on each version's terms (its
// target sites and validity period), and on whether this site is pinned to one version. The reconciler keeps that
// version in force and reports its state. It also answers queries from the sites above: which versions the node is
// running, its health since a version was applied, and whether it would accept a draft.
//
// The reconciler sleeps until a policy or the tree of sites changes, or a validity period starts or ends. Package
// cascade/issue evaluates the terms, package policy compiles the policies' content, and package rollout sends the
// queries.
package reconciler
