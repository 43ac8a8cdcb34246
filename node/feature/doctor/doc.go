// Package doctor diagnoses a node for its operator (disk, clock, buffers, privileges, certificates, links). It also
// checks compliance for an inspector, clause by clause, with classified protection (等保) level 3, the cryptography
// assessment (密评) and T/DSAG 003 §6.7.
//
// Both use the same three steps. First, facts are gathered from the machine and the running node. Second, each check, a
// pure function of the facts, returns met, missing or unknown, with evidence and advice. Third, each clause takes the
// worst state of its checks. A requirement that the program cannot observe is unknown, and one that it does not
// implement is missing; nothing counts as met by omission.
//
// The doctor changes nothing, and contacts nothing outside the site. Findings hold counts, never the names of people.
//
// An exported report is signed as a whole by its site, so only a holder of the site's key can change its text. Anybody
// can sign another text under a root of their own: [Verify] returns the root, which the reader must compare.
package doctor
