// Package unitalerts lists the alerts of a unit, at a cost that does not depend on the alerts of other units. A unit is
// an organisation that owns addresses according to the site's directory.
//
// An Index keeps a summary of each recent alert of this site in memory, in one list for each owner of addresses. It
// follows the ledger (the site's replicated state) in the background, so alert processing never waits for it, and it is
// rebuilt from the ledger at every start. An alert goes to those who owned its addresses at its time. If nobody did, it
// goes to the next owner, so the summaries are redistributed when the directory changes.
//
// Memory is limited. Alerts without an owner are dropped first, then the oldest alerts of the owner with the longest
// list, so a flood against one unit does not displace the alerts of another. Page reports when alerts are missing.
//
// An Index is safe for concurrent use.
package unitalerts
