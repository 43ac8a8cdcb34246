// Package unitalerts lists the alerts of a unit, at a cost that does not depend on the alerts of others.
//
// An Index keeps a summary of each recent alert of this site in memory, in one list for each owner of addresses. It follows the ledger in the
// background, so the path of an alert never waits for it, and it is read from the ledger again at every start. When addresses change hands, it
// redistributes the summaries: the current directory decides who sees an alert, not the directory of the day when it was raised.
//
// The memory is limited. Alerts that belong to nobody are dropped first, then the oldest of the owner who has the most, so a flood against one unit
// does not displace the alerts of another. A Page says when alerts are missing.
//
// An Index may be used by any number of goroutines.
package unitalerts
