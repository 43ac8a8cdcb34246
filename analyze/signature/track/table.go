package track

import (
	"cmp"
	"time"
)

// entriesMax bounds each table by default.
const entriesMax = 1 << 18

// table is a bounded map with two generations. Writes go to the young one. When that is full, the old one is cleared
// and they swap roles. So an ordinary write never walks the table, and the least recently written entries are evicted
// first.
type table[K comparable, V expirer] struct {
	young, old map[K]V
	limit      int    // 0: entriesMax
	lost       uint64 // entries evicted before they expired
}

// expirer is an entry that expires.
type expirer interface{ expired(now time.Time) bool }

func (t *table[K, V]) get(key K) (V, bool) {
	if v, ok := t.young[key]; ok {
		return v, true
	}
	v, ok := t.old[key]
	return v, ok
}

func (t *table[K, V]) put(key K, value V, now time.Time) {
	if len(t.young) >= cmp.Or(t.limit, entriesMax)/2 {
		if _, ok := t.young[key]; !ok {
			t.rotate(now)
		}
	}
	if t.young == nil {
		t.young = map[K]V{}
	}
	t.young[key] = value
	delete(t.old, key)
}

// rotate evicts the old generation. It visits each entry only once, so the amortized cost of a write does not depend on
// how full the table is.
func (t *table[K, V]) rotate(now time.Time) {
	for _, v := range t.old {
		if !v.expired(now) {
			t.lost++
		}
	}
	clear(t.old)
	t.young, t.old = t.old, t.young
}

func (t *table[K, V]) drop(key K) {
	delete(t.young, key)
	delete(t.old, key)
}

func (t *table[K, V]) len() int { return len(t.young) + len(t.old) }
