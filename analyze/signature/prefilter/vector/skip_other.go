//go:build !amd64 && !arm64

package vector

// There reports whether the SIMD search Skip is available. It is implemented only for amd64 and arm64.
const There = false

// Skip is a stub that lets callers compile on other architectures. It is never called, because There is false.
func Skip([]byte, int, []uint32, uint32, uint32, int) (skipped int, hits uint32) { return 0, 0 }
