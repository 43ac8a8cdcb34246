// Package vector looks up many four-byte windows in a bit table at once: eight with AVX2, four with NEON. It is
// separate from prefilter because Go allows no assembly in a package that uses cgo, which prefilter does with the build
// tag hyperscan.
//
// Teddy is the shuffle search for a few patterns, with AVX2 only.
//
// The plain Go implementation in prefilter defines the results of Skip, and is used where there is no SIMD. The tests
// of prefilter check that both agree.
package vector

// BlocksMax is the maximum number of blocks for one call of Look.
const BlocksMax = 64
