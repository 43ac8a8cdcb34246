// Package vector looks many windows of four bytes up in a table of bits at once: eight by AVX2, four by NEON. It stands apart from prefilter because Go allows no assembly in a
// package that calls C, which prefilter does when built with the tag hyperscan.
//
// Teddy is the shuffle search for a few patterns, with AVX2 only.
//
// What Skip finds is told by prefilter's plain form of it, which does the work where there are no vectors; the tests of prefilter hold both to the same results.
package vector

// BlocksMax is how many blocks Look takes at once.
const BlocksMax = 64
