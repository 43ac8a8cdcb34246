// Package vector holds the SIMD code with which package prefilter finds the positions in data at which a pattern may
// occur. It is separate from prefilter because Go allows no assembly in a package that uses cgo, which prefilter does
// with the build tag hyperscan.
//
// Look and Skip test many four-byte windows of the data against a Bloom filter at once: eight with AVX2, four with
// NEON. Teddy is a search for a few patterns that is based on byte shuffles. It uses SIMD only with AVX2.
//
// The plain Go implementation in prefilter defines the results of Skip, and is used where there is no SIMD. The tests
// of prefilter check that both agree.
package vector

// BlocksMax is the maximum number of 32-byte blocks of data for one call of Look.
const BlocksMax = 64
