package lwwstore

import (
	"maps"
	"slices"
	"sync"
)

// registry holds the options and the evictors of a store's collections, by the collection's name.
type registry struct {
	mu            sync.RWMutex
	optionsByName map[string]Options
	evictorByName map[string]*evictor
}

func newRegistry() *registry {
	return &registry{optionsByName: map[string]Options{}, evictorByName: map[string]*evictor{}}
}

func (r *registry) setOptions(opts Options) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.optionsByName[opts.Name] = opts
}

func (r *registry) options(name string) (opts Options, known bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	opts, known = r.optionsByName[name]
	return opts, known
}

func (r *registry) names() []string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Collect(maps.Keys(r.optionsByName))
}

func (r *registry) setEvictor(ev *evictor) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evictorByName[ev.opts.Name] = ev
}

// evictor returns the collection's evictor, or nil if the collection does not evict.
func (r *registry) evictor(name string) *evictor {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.evictorByName[name]
}

func (r *registry) evictors() []*evictor {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Collect(maps.Values(r.evictorByName))
}
