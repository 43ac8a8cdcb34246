// Package paging selects one page of a list by offset and limit. Any values are safe: negative ones count as 0, and
// sums do not overflow.
//
// Concurrency: every function is safe for concurrent use, but a [Top] is not.
package paging

import "math"

// DefaultLimit is the size of a page when the caller names none.
const DefaultLimit = 100

// End returns the index after the last row of a page, or [math.MaxInt] if that index is larger.
func End(offset, limit int) int {
	offset = max(offset, 0)
	limit = max(limit, 0)
	return offset + min(limit, math.MaxInt-offset)
}

// Contains reports whether the row at index, counted from 0, is on the page. It serves lists that are filtered while
// they are read.
func Contains(index, offset, limit int) bool {
	return index >= offset && index < End(offset, limit)
}

// Slice returns the page and the length of the whole list. The page shares its memory with the list.
func Slice[T any](list []T, offset, limit int) (page []T, total int) {
	start := min(max(offset, 0), len(list))
	end := min(End(offset, limit), len(list))
	return list[start:end:end], len(list)
}
