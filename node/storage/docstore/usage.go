package docstore

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// minReportedLimit leaves out the collections of a few settings or bookmarks, which are full by design.
const minReportedLimit = 20

// Registry knows the open collections of a node, and reports how full they are. The zero value is ready, and a nil
// Registry records nothing.
type Registry struct {
	mu      sync.Mutex
	entries map[string]registryEntry
}

type registryEntry struct {
	Usage
	count func() uint64
}

// Usage says how full a collection is.
type Usage struct {
	Name          string
	Docs, MaxDocs int64
	Refused       uint64 // commits of this node that the limit has refused
	Rolling       bool   // see [OpenRolling]
}

// OpenRolling is like Open, for a collection whose owner removes the oldest documents, so that it is normally full.
func OpenRolling[T Document](s *Store, name string, maxDocs int) *Collection[T] {
	s.Registry.update(name, func(e *registryEntry) { e.Rolling = true })
	return Open[T](s, name, maxDocs)
}

func (r *Registry) update(name string, change func(*registryEntry)) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.entries == nil {
		r.entries = map[string]registryEntry{}
	}
	e := r.entries[name]
	e.Name = name
	change(&e)
	r.entries[name] = e
}

func (r *Registry) addCollection(c *untypedCollection) {
	r.update(c.name, func(e *registryEntry) {
		e.MaxDocs = int64(c.maxDocs)
		e.count = c.count
	})
}

// countRefusal charges a refusal to the collection that it names. The table's text is part of the audit, and never changes.
func (r *Registry) countRefusal(refusal error, writes []write) {
	i := slices.IndexFunc(writes, func(w write) bool { return strings.HasSuffix(refusal.Error(), describeLimit(w)) })
	if i >= 0 {
		r.update(writes[i].Collection, func(e *registryEntry) { e.Refused++ })
	}
}

// ListUsage returns the usage of the collections that can fill up, by name.
func (r *Registry) ListUsage() (list []Usage) {
	r.mu.Lock()
	entries := maps.Clone(r.entries)
	r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		if e := entries[name]; e.MaxDocs >= minReportedLimit {
			e.Docs = int64(e.count())
			list = append(list, e.Usage)
		}
	}
	return list
}
