package lwwstore

import (
	"reflect"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore/observation"
)

// Limits of one item.
const (
	KeyMax   = 1024
	ValueMax = 4 << 20 // as JSON
)

// These types are documented in package observation.
type (
	Options           = observation.Options
	Priority          = observation.Priority
	Item[T any]       = observation.Item[T]
	Collection[T any] = observation.Collection[T]
)

// ErrFull is [observation.ErrFull].
var ErrFull = observation.ErrFull

// NewCollection registers a collection with the store. Call it before the store runs. Until then the store treats the
// collection as unknown: it replicates the items to the sites above, and expires them after fallbackTTL.
func NewCollection[T any](s *Store, opts Options) *Collection[T] {
	s.registry.setOptions(opts)
	c := &untypedCollection{store: s, opts: opts, valueType: reflect.TypeFor[T]()}
	watch := func(skippedOrigin identity.Site, notify func(Item[T])) error {
		return c.watch(skippedOrigin, func(e entry, isChange bool) {
			if it := takeItem[T](c, e); isChange || !it.Deleted {
				notify(it)
			}
		})
	}
	return &Collection[T]{
		Put:         func(key string, v T) error { return c.put(key, v) },
		PutAll:      func(values map[string]T) error { return c.putAll(values) },
		Delete:      c.delete,
		ForceDelete: c.forceDelete,
		Len:         c.count,
		Get: func(origin identity.Site, key string) (value T, found bool, err error) {
			found, err = c.get(origin, key, &value)
			return value, found, err
		},
		GetAll: func(origin identity.Site, keys []string) (values map[string]T, err error) {
			err = c.getAll(origin, keys, &values)
			return values, err
		},
		Each: func(origin identity.Site, prefix string, yield func(Item[T]) bool) error {
			return c.each(origin, prefix, func(e entry) bool {
				it := decodeItem[T](c, e)
				return it.Deleted || yield(it)
			})
		},
		Watch:           func(notify func(Item[T])) error { return watch("", notify) },
		WatchOtherSites: func(notify func(Item[T])) error { return watch(s.cfg.Site, notify) },
		Evict: func(limit int, priority func(Item[T]) Priority) {
			c.enableEviction(limit, func(e entry) Priority {
				if it := decodeItem[T](c, e); !it.Deleted {
					return priority(it)
				}
				return Transient
			})
		},
		Evicted: c.countEvicted,
	}
}

func decodeItem[T any](c *untypedCollection, e entry) Item[T] {
	it := Item[T]{Origin: e.origin, Key: e.key, At: time.Unix(0, e.at)}
	it.Deleted = !c.decode(e, &it.Value)
	return it
}
