// Package reparent changes the shape of the tree of sites while the sites keep running. The shape is described by the
// topology document, which lists each site's parents.
//
// The [Planner] runs at the top site. It turns an operator's order to move a site into the next topology document. It
// then advances the move through three stages, based on the reports of the sites.
//
// At first the move is only ordered. The handover begins when the site has connected to its new parent. The move is
// complete when both parents have the current topology document, and the old parent has forwarded all of the site's
// records.
//
// At a province, the Planner also gives each county the direct route, which the county's [RouteTester] then tests.
//
// The [ParentSelector] runs at every other site. It keeps the site connected to the most preferred of its parents that
// answers, and switches only to a parent that has answered.
//
// Neither the Planner nor the ParentSelector has persistent state of its own. The topology document in the ledger is
// the only state, so any node may be killed at any step.
//
// Uploaded records need no special handling during a move. A stream of records is recognised by the hashes of its hash
// chain, regardless of the sites through which it arrives (see cascade/journal).
//
// [View] presents the resulting tree to users.
package reparent
