// Package identity identifies sites and nodes with SM2 certificates (X.509 v3, GB/T 20518) in a hierarchy of site
// certificate authorities, and verifies their chains.
//
// A site is named by its administrative code. Codes are hierarchical: 440106 is below 440100, which is below 440000.
//
// There are three kinds of certificate, distinguished only by their single name, a URI in the subject alternative name:
//
//	fengsui:site:440100       authority of a site: signs sites strictly below
//	                          its code, nodes of its own code, and documents
//	fengsui:node:440106:n1    node n1 of a site: runs the key exchange
//	fengsui:guest:440106:n1   self-signed by an enrolling peer: proves only
//	                          possession of a key; valid for enrolment only
//
// A chain is ordered leaf first. For every step, Trust.Verify checks that the issuer is a site authority, and checks
// the signature, the names and key identifiers, the path length, the key usage, and validity at the given time. It also
// checks that the issuer's code permits it to sign the subject, as described above.
//
// Parsing is strict and bounded to 10 certificates of at most 8 KiB each. A certificate that does not fit
// the profile is rejected when parsed, so a *Certificate is always well formed.
//
// The root can be rotated: the new root has the same name and is signed by the previous one. After Trust.Follow, each
// earlier root remains trusted for one more year. No other authority can be rotated in this way.
//
// The package deliberately stores no files, reads no clock, and does not authorize calls. It has no revocation list
// either. A parent site records revocations in its table of enrolled sites and nodes, and checks every connection
// against that table.
//
// Concurrency: certificates are immutable, and a Trust is safe for concurrent use. A Trust keeps a bounded, locked
// cache of verified signatures.
package identity
