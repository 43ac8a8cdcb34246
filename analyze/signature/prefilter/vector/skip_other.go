//go:build !amd64 && !arm64

package vector

// There reports whether Skip can be used on this machine.
const There = false

// Skip is never called here.
func Skip([]byte, int, []uint32, uint32, uint32, int) (skipped int, hits uint32) { return 0, 0 }
