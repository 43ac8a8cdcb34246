package index

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// scattered allocates an array for random access, in huge pages if the kernel allows. On a virtual machine, a TLB miss
// for a small page costs more than the read itself.
func scattered[T uint32 | uint64](n int) []T {
	const huge = 2 << 20
	size := int(unsafe.Sizeof(T(0)))
	if n*size < huge {
		return make([]T, n)
	}
	roundedSize := (n*size + huge - 1) / huge * huge
	array := make([]T, (roundedSize+huge)/size)
	// Skip to the first huge page boundary.
	array = array[int(-uintptr(unsafe.Pointer(&array[0]))%huge)/size:]
	pages := unsafe.Slice((*byte)(unsafe.Pointer(&array[0])), roundedSize)
	// Both calls are only advice. The second drops small pages that the runtime has already accessed; they are faulted
	// in again as huge pages, still zeroed.
	_ = unix.Madvise(pages, unix.MADV_HUGEPAGE)
	_ = unix.Madvise(pages, unix.MADV_DONTNEED)
	return array[:n]
}
