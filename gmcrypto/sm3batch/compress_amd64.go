//go:build !purego

package sm3batch

import "golang.org/x/sys/cpu"

var hasVector = cpu.X86.HasAVX2

// compress runs SM3's compression function in each SIMD lane. The first 16 rows of words hold the input blocks;
// compress fills in the others.
//
//go:noescape
func compress(state *[8][lanes]uint32, words *[68][lanes]uint32, constants *[64]uint32)
