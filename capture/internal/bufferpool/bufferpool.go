// Package bufferpool reuses the large buffers of streams and files. New memory is dear: the runtime clears it, and the
// kernel maps it page by page. The garbage collector frees the buffers that stay unused.
package bufferpool

import (
	"math/bits"
	"sync"
)

// Buffers of these sizes are reused. Others are left to the garbage collector.
const (
	minBytes = 1 << 10
	maxBytes = 2 << 20
)

// pools has one pool of *[]byte for each size class.
var pools [4 * 22]sync.Pool

// findClass returns the smallest class that holds n bytes, and its size. Each doubling has four classes, so that at
// most a fifth of a buffer is wasted.
func findClass(n int) (class, size int) {
	shift := bits.Len(uint(n-1)) - 3
	steps := (n-1)>>shift + 1 // from 5 to 8
	return 4*shift + steps - 5, steps << shift
}

// Get returns an empty buffer with capacity for at least n bytes. Its spare capacity may hold old data.
func Get(n int) []byte {
	if n < minBytes || n > maxBytes {
		return make([]byte, 0, n)
	}
	class, size := findClass(n)
	if buffer, ok := pools[class].Get().(*[]byte); ok {
		return *buffer
	}
	return make([]byte, 0, size)
}

// Put offers a buffer for reuse. Nothing may refer to its bytes any more.
func Put(buffer []byte) {
	if cap(buffer) < minBytes || cap(buffer) > maxBytes {
		return
	}
	if class, size := findClass(cap(buffer)); size == cap(buffer) {
		empty := buffer[:0]
		pools[class].Put(&empty)
	}
}
