// Package claim is the data model of the intelligence store. A Claim is one source's statement about one value, and the
// claims of several sources combine into a confidence and a state.
//
// Read converts the objects of analyze/intel/threat to claims, Extract derives claims from a file sample, and
// Claim.Object converts a claim back. Weigh computes confidence, decay and expiry. The package reads no clock and keeps
// no state.
package claim
