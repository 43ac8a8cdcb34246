package lwwstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/klauspost/compress/s2"

	"fengsui/gmcrypto/identity"
)

// Limits of one item.
const (
	KeyMax   = 1024
	ValueMax = 4 << 20 // as JSON
)

// ErrFull says that some items found no room. The others were taken.
var ErrFull = errors.New("the collection is full")

// Kind describes a shelf.
type Kind struct {
	Name   string
	Climbs bool          // the sites above get a copy
	Most   int           // keys of one origin; 0: as many as its room in the store holds
	Keep   time.Duration // since an item was last written; 0: for ever
}

// Item is one value, or the news that it is gone.
type Item[T any] struct {
	Origin identity.Site
	Key    string
	Value  T
	At     time.Time // when it was written, by its origin's clock
	Gone   bool
}

// Collection holds the values of one kind.
type Collection[T any] struct {
	store *Store
	kind  Kind
}

// Of names a shelf of the store. Call it before the store runs: until then the shelf has the bounds of an unknown one.
func Of[T any](s *Store, k Kind) *Collection[T] {
	s.kinds.Store(k.Name, k)
	return &Collection[T]{s, k}
}

// Put writes one value of this site.
func (s *Collection[T]) Put(key string, v T) error { return s.PutAll(map[string]T{key: v}) }

// PutAll writes values of this site, with one flush of the disk; in an evicting collection, one for every 512.
func (s *Collection[T]) PutAll(values map[string]T) error {
	list := make([]entry, 0, len(values))
	for _, key := range slices.Sorted(maps.Keys(values)) {
		text, err := json.Marshal(values[key])
		if err != nil {
			return fmt.Errorf("shelve %s %.80q: %w", s.kind.Name, key, err)
		}
		if len(key) > KeyMax || len(text) > ValueMax {
			return fmt.Errorf("shelve %s %.80q: a key has at most %d bytes and a value %d; these have %d and %d", s.kind.Name, key, KeyMax, ValueMax, len(key), len(text))
		}
		list = append(list, s.own(key, s2.Encode(nil, text)))
	}
	if v := s.store.evictor(s.kind.Name); v != nil {
		return s.store.writeEvicting(v, list)
	}
	return s.store.write(list, nil)
}

// Delete removes values of this site, here and wherever they were copied.
func (s *Collection[T]) Delete(keys ...string) error {
	list := make([]entry, len(keys))
	for i, key := range keys {
		list[i] = s.own(key, nil)
	}
	return s.store.write(list, nil)
}

// Withdraw is Delete also for a key that this store does not have: the sites above keep what a disk has lost.
func (s *Collection[T]) Withdraw(key string) error {
	// Only the deletion of something is passed on.
	return s.store.write([]entry{s.own(key, s2.Encode(nil, []byte("null"))), s.own(key, nil)}, nil)
}

func (s *Collection[T]) own(key string, packed []byte) entry {
	return entry{place: place{s.kind.Name, s.store.cfg.Site, key}, climbs: s.kind.Climbs, packed: packed}
}

// Get reads one value.
func (s *Collection[T]) Get(origin identity.Site, key string) (T, bool, error) {
	e, err := s.store.get(place{s.kind.Name, origin, key})
	it := s.item(e)
	return it.Value, !it.Gone, err
}

// GetAll is Get for many keys, in few transactions. Keys without a value are left out.
func (s *Collection[T]) GetAll(origin identity.Site, keys []string) (map[string]T, error) {
	values := map[string]T{}
	for page := range slices.Chunk(keys, pageRows) {
		var found []entry
		err := s.store.view(func(t tables) {
			for _, key := range page {
				k := s.store.hide(place{s.kind.Name, origin, key})
				if r := t.items.Get(k); r != nil {
					found = append(found, s.store.open(k, r))
				}
			}
		})
		if err != nil {
			return nil, err
		}
		for _, e := range found {
			if it := s.item(e); !it.Gone {
				values[it.Key] = it.Value
			}
		}
	}
	return values, nil
}

// Each shows the items whose keys begin with prefix, by origin and key, until yield says false. The origin "" is all of them. yield may write.
func (s *Collection[T]) Each(origin identity.Site, prefix string, yield func(Item[T]) bool) error {
	return s.store.each(place{s.kind.Name, origin, prefix}, func(e entry) bool {
		it := s.item(e)
		return it.Gone || yield(it)
	})
}

// Watch shows all there is, and from then on every change, in order and before the write returns. So tell must not write to the store, nor wait for a
// lock that a writer holds.
func (s *Collection[T]) Watch(tell func(Item[T])) error {
	s.store.writing.Lock()
	defer s.store.writing.Unlock()
	s.store.watchers[s.kind.Name] = append(s.store.watchers[s.kind.Name], func(e entry) { tell(s.item(e)) })
	return s.Each("", "", func(it Item[T]) bool { tell(it); return true })
}

// item decodes an entry. One that does not fit the type is counted and as good as gone: a site below must not break the lists of those above.
func (s *Collection[T]) item(e entry) Item[T] {
	it := Item[T]{Origin: e.origin, Key: e.key, At: time.Unix(0, e.at), Gone: true}
	if e.gone() {
		return it
	}
	var v *T
	if text, err := s2.Decode(nil, e.packed); err != nil || json.Unmarshal(text, &v) != nil || e.origin != s.store.cfg.Site && !printable(v) {
		s.store.unread.Add(1)
	} else if v != nil {
		it.Value, it.Gone = *v, false
	}
	return it
}

// printable is false for what JSON reads but does not write, such as a time in the zone +24:00. One of them would fail every answer that holds it.
func printable(v any) bool {
	_, err := json.Marshal(v)
	return err == nil
}
