// Package forensics fetches an alert's evidence from the node that raised it, for a user at that site or above. The
// evidence is the packets, the rule with the bytes that it matched, and the stored events behind a Sigma alert.
//
// The request travels down the tree as a cascade/query query, addressed to the store "evidence". Before answering, the
// node records the user and the reason in its site's audit log. Sites in between relay the answer and store nothing.
//
// The position of a match is not recorded when an alert is raised. Instead, the rule is run again on the stored packets
// when the evidence is requested.
//
// The requesting site must check its user's rights and write its own audit entry. This package does neither.
package forensics
