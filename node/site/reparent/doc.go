// Package reparent changes the shape of the tree of sites while it runs.
//
// The [Planner] runs at the top site. It turns an operator's order into the next topology document, and advances a move
// based on the reports of the sites:
//
//	ordered ──the site connects to its next parent──▶ handing over ──both parents know, the old one has forwarded everything──▶ settled
//
// The [ParentSelector] runs at every other site. It keeps the uplink connected to the most preferred parent in the
// topology document that answers, and switches only to a parent that has answered.
//
// Neither has persistent state of its own. The topology document in the ledger is the only state, so any node may be
// killed at any step. Records need no special handling, because a stream is recognised by its chain heads regardless of
// its path (cascade/journal). [View] presents the resulting tree to users.
package reparent
