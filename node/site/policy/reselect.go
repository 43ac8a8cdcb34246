package policy

import (
	"cmp"
	"net/netip"
	"slices"

	"fengsui/internal/timeutil"
)

// maxChangesInPlace is the number of changed entries from which it is cheaper to select all again.
const maxChangesInPlace = 1000

// selectionBasis holds what a Selection was made from. The next one then costs only what has changed since.
type selectionBasis struct {
	place  Place
	lists  map[Key][]candidate
	wanted []wantedBlock // sorted; a prefix occurs once for each entry that blocks it
}

type wantedBlock struct {
	Block
	isOrder bool
}

// compareWanted sorts by prefix, and then puts the latest end first.
func compareWanted(a, b wantedBlock) int {
	if order := cmp.Or(a.Prefix.Compare(b.Prefix), timeutil.Compare(b.Until, a.Until)); order != 0 || a.isOrder == b.isOrder {
		return order
	}
	if a.isOrder {
		return -1
	}
	return 1
}

// trimEqualEnds returns two lists without the elements with which both begin and end.
func trimEqualEnds[T any](a, b []T, equal func(a, b *T) bool) (restOfA, restOfB []T) {
	if shared := min(len(a), len(b)); shared > 0 && &a[0] == &b[0] {
		return a[shared:], b[shared:]
	}
	for len(a) > 0 && len(b) > 0 && equal(&a[0], &b[0]) {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && equal(&a[len(a)-1], &b[len(b)-1]) {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return a, b
}

// listChanges returns the entries that are gone and those that are new. ok is false if a list has changed in a way that
// needs a new account of its skipped lines.
func (basis *selectionBasis) listChanges(last *Selection, place *Place, lists []*parsedList) (removed, added []wantedBlock, ok bool) {
	gone, come := trimEqualEnds(basis.place.Orders, place.Orders, func(a, b *OrderedBlock) bool { return *a == *b })
	for _, o := range gone {
		removed = append(removed, wantedBlock{o.Block, true})
	}
	for _, o := range come {
		added = append(added, wantedBlock{o.Block, true})
	}
	present := 0
	for _, list := range lists {
		old, wasPresent := basis.lists[list.key]
		if wasPresent {
			present++
		}
		isPlain := list.key.mirrorsOrders() && len(list.invalid) == 0 && len(last.Skipped[list.key].Entries) == 0
		gone, come := trimEqualEnds(old, list.entries, func(a, b *candidate) bool { return a.Block == b.Block })
		if !isPlain && (!list.isSelected || len(gone)+len(come) > 0) {
			return nil, nil, false
		}
		for _, e := range gone {
			removed = append(removed, wantedBlock{Block: e.Block})
		}
		for _, e := range come {
			added = append(added, wantedBlock{Block: e.Block})
		}
	}
	return removed, added, present == len(basis.lists)
}

// reselect returns what a selector would return, if that differs from the last selection only by a few entries that fit
// and touch nothing protected. Otherwise it returns nil.
func (basis *selectionBasis) reselect(last *Selection, place *Place, lists []*parsedList) *Selection {
	old := &basis.place
	isSamePlace := old.Limit == place.Limit && slices.Equal(old.Own, place.Own) && slices.Equal(old.Essential, place.Essential)
	if !isSamePlace || last.IsOverLimit || old.IsDevice || place.IsDevice {
		return nil
	}
	removed, added, ok := basis.listChanges(last, place, lists)
	if !ok || len(removed)+len(added) > maxChangesInPlace || place.Limit > 0 && len(basis.wanted)+len(added) > place.Limit {
		return nil
	}
	isProtected := func(w wantedBlock) bool {
		return place.Own.Find(w.Prefix) != nil || place.Essential.Find(w.Prefix) != nil
	}
	if slices.ContainsFunc(removed, isProtected) || slices.ContainsFunc(added, isProtected) {
		return nil
	}
	for _, w := range removed {
		if i, isFound := slices.BinarySearchFunc(basis.wanted, w, compareWanted); isFound {
			basis.wanted = slices.Delete(basis.wanted, i, i+1)
		}
	}
	for _, w := range added {
		i, _ := slices.BinarySearchFunc(basis.wanted, w, compareWanted)
		basis.wanted = slices.Insert(basis.wanted, i, w)
	}
	next := *last
	if len(removed)+len(added) > 0 || !slices.Equal(old.Direct, place.Direct) {
		next.Blocks, next.Listed = mergeWanted(basis.wanted, place.Direct)
	}
	return &next
}

// mergeWanted returns the block that ends last for each prefix, and counts those that only lists want.
func mergeWanted(wanted []wantedBlock, direct []netip.Prefix) (blocks []Block, listed int) {
	blocks = slices.Grow(blocks, len(wanted))
	isCounted := false
	for i := range wanted {
		w := &wanted[i]
		if i == 0 || wanted[i-1].Prefix != w.Prefix {
			blocks = append(blocks, w.Block)
			isCounted = true
			listed++
		}
		if isCounted && (w.isOrder || slices.Contains(direct, w.Prefix)) {
			isCounted = false
			listed--
		}
	}
	return blocks, listed
}
