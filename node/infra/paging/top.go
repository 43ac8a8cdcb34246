package paging

import "slices"

// Top keeps the first Limit items in sort order (a top-N selection), without sorting all the items that it is offered.
// Limit must be at least 1.
type Top[T any] struct {
	Compare func(a, b *T) int
	Limit   int

	items   []T
	dropped bool // some items were dropped; items[:Limit] is then in sorted order
}

// Offer adds an item, unless it is already known to sort after the first Limit items. To keep sorting rare, it trims
// only when the buffer exceeds twice the limit.
func (t *Top[T]) Offer(item T) {
	t.items = append(t.items, item)
	// The item is appended before it is compared, because passing &item to Compare would move it to the heap.
	newIndex := len(t.items) - 1
	sortsAfterKept := t.dropped && t.Compare(&t.items[newIndex], &t.items[t.Limit-1]) > 0
	if sortsAfterKept {
		t.items = t.items[:newIndex]
	} else if len(t.items)-t.Limit > t.Limit {
		t.trim()
	}
}

// Sort returns the kept items in order, and reports whether others were dropped.
func (t *Top[T]) Sort() (items []T, hasMore bool) {
	t.trim()
	return t.items, t.dropped
}

// trim sorts the items, and drops those beyond the limit.
func (t *Top[T]) trim() {
	var x, y T // reused for every comparison, because &a and &b would be allocated each time
	slices.SortFunc(t.items, func(a, b T) int {
		x, y = a, b
		return t.Compare(&x, &y)
	})
	if len(t.items) > t.Limit {
		t.items = t.items[:t.Limit]
		t.dropped = true
	}
}
