// Package crosscheck compares this program's SM2, SM3 and SM4, including the assembly selected for the current
// processor, against an independent implementation in plain Go (tjfoc/gmsm). The startup self-test checks only a few
// known answers; this package tries every input length around the thresholds at which vector instructions are used.
//
// The second implementation is never given a real key or external input.
package crosscheck
