//go:build !linux

package index

// scattered allocates an array for random access. Only the Linux version asks the kernel for huge pages.
func scattered[T uint32 | uint64](n int) []T { return make([]T, n) }
