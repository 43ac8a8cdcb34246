// Package identity identifies sites and nodes with SM2 certificates (X.509 v3, GB/T 20518) in a hierarchy of site
// certificate authorities, and verifies their chains.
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
// the signature, the names and key identifiers, the level rule, the path length, the key usage, and validity at the
// given time. Parsing is strict and bounded to 10 certificates of at most 8 KiB each. A certificate that does not fit
// the profile is rejected when parsed, so a *Certificate is always well formed.
//
// The root can be rotated: the new root has the same name and is signed by the previous one. After Trust.Follow, each
// earlier root remains trusted for one more year. Only a root has successors.
//
// The package deliberately stores no files, has no revocation list (a parent revokes in its register, which every link
// consults), reads no clock, and does not authorize calls.
//
// Concurrency: certificates are immutable, and a Trust is safe for concurrent use. A Trust keeps a bounded, locked
// cache of verified signatures.
package identity
