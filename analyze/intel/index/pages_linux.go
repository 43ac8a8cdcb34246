package index

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// scattered makes an array that is read at random, in huge pages if the kernel will: on a virtual machine, finding a small page costs more than reading it.
func scattered[T uint32 | uint64](n int) []T {
	const huge = 2 << 20
	size := int(unsafe.Sizeof(T(0)))
	if n*size < huge {
		return make([]T, n)
	}
	roundedSize := (n*size + huge - 1) / huge * huge
	array := make([]T, (roundedSize+huge)/size)
	array = array[int(-uintptr(unsafe.Pointer(&array[0]))%huge)/size:]
	pages := unsafe.Slice((*byte)(unsafe.Pointer(&array[0])), roundedSize)
	// Both are advice. The second drops small pages that the runtime has touched already; they come back huge, and zero as before.
	_, _ = unix.Madvise(pages, unix.MADV_HUGEPAGE), unix.Madvise(pages, unix.MADV_DONTNEED)
	return array[:n]
}
