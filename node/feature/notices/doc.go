// Package notices handles a security notice (通报) from its arrival to the reply. One act searches the stored events of
// the tree for its values, blocks its addresses, enters its values as indicators, and gives a ticket to each site with a hit.
//
// The record of a notice is a warning of package cases that is never issued. It holds a list of entries: the reading, each
// decision of a person, each search that found something new, and the signed reply. Blocks, indicators, tickets and vulnerabilities
// are read from where they are kept, so that the record shows their present state.
//
// A decision is stored before it is carried out. The leader completes what a node left undone, and repeats the search
// while the record is open. One search serves all notices for which it is due. A closed record still gets the search
// that a site owes, and its ticket. The schedule is in memory only: a new leader searches again, which changes nothing
// twice.
package notices
