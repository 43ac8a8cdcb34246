// Package crosscheck compares this program's SM2, SM3 and SM4, including the assembly selected for the current
// processor, against an independent implementation in plain Go (tjfoc/gmsm). The startup self-test checks only a few
// known answers; this package tries every input length around the thresholds at which vector instructions are used.
//
// The verifiers of exports, reports, backups and bundles check each signature with both implementations, through
// [Verify] and [Verifier]. The second implementation is never given a real private key.
package crosscheck
