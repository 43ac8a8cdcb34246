// Package decisionlog stores people's decisions on alert groups and hosts, and keeps their history apart from what is
// in force.
//
// Every decision is an act in the expiring log. That log evicts, so [Log] also copies the acts of a standing decision
// into the lasting log, and reads the union of both. A copy has the ID, time and order of its original. A site's copies
// of its own acts are replicated, and return after a restore. Its copies of other sites' acts stay local, because no
// site may speak for another.
//
// Once the expiring log is half full, each site also saves its alert groups' acts among its observations, so that a
// group keeps its state after an eviction.
//
// [History] stores an action on many cases as one act, a bundle.
package decisionlog
