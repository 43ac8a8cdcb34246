package triage

import (
	"context"
	"slices"
	"sync"
	"time"

	"fengsui/internal/timeutil"
)

const (
	// A cached result is loaded again after storeCacheTTL. Callers that do not wait get it until storeCacheMaxAge.
	storeCacheTTL    = time.Minute
	storeCacheMaxAge = 5 * time.Minute
	maxCachedResults = 16
)

// storeCache queries the event store and caches the results briefly, because the console repeats the same query for its
// filter counts and for each page.
type storeCache struct {
	alerts Alerts
	loader loader

	queryMu sync.Mutex // lets one query run at a time
	mu      sync.Mutex
	results []*storeResult // the oldest first
}

// storeQuery selects the groups of some sites on whole days.
type storeQuery struct {
	scope    Scope
	from, to time.Time
}

// newStoreQuery returns the query for the days that a period covers.
func newStoreQuery(scope Scope, from, to time.Time) storeQuery {
	return storeQuery{scope: scope, from: dayOf(from), to: dayOf(to).Add(day)}
}

// storeResult is shared among readers and must not be modified.
type storeResult struct {
	query     storeQuery
	loadedAt  time.Time
	groups    []*Group   // in allocation order, which is several times faster to read than that of a map
	indexes   map[ID]int // into groups
	partCount int
	// The groups are of the days from firstDay up to endDay.
	firstDay, endDay time.Time
}

// get returns the group with an ID, or nil.
func (r *storeResult) get(id ID) *Group {
	if i, found := r.indexes[id]; found {
		return r.groups[i]
	}
	return nil
}

// mergeInto completes the groups from memory with their stored versions, and appends the groups that only the store has.
func (r *storeResult) mergeInto(inMemory []*Group) []*Group {
	isMerged := make([]bool, len(r.groups))
	for n, g := range inMemory {
		if g.Last.Before(r.firstDay) || !g.Last.Before(r.endDay) { // much faster than the lookup
			continue
		}
		if i, found := r.indexes[g.ID]; found {
			inMemory[n] = mergeWithStored(g, r.groups[i])
			isMerged[i] = true
		}
	}
	all := slices.Grow(inMemory, len(r.groups))
	for i, g := range r.groups {
		if !isMerged[i] {
			all = append(all, g)
		}
	}
	return all
}

func (r *storeResult) isComplete() bool { return r.partCount < storedPartsMax }

// find returns the cached result of a query, or nil if there is none of at most maxAge.
func (c *storeCache) find(q storeQuery, maxAge time.Duration) *storeResult {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.results = slices.DeleteFunc(c.results, func(r *storeResult) bool { return time.Since(r.loadedAt) > storeCacheMaxAge })
	for _, r := range c.results {
		if r.query == q && time.Since(r.loadedAt) <= maxAge {
			return r
		}
	}
	return nil
}

// add caches a result, and drops the oldest others until they are within the limits.
func (c *storeCache) add(result *storeResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.results = slices.DeleteFunc(c.results, func(r *storeResult) bool { return r.query == result.query })
	cachedParts := 0
	for _, r := range c.results {
		cachedParts += r.partCount
	}
	for cachedParts > storedPartsMax || len(c.results) >= maxCachedResults {
		cachedParts -= c.results[0].partCount
		c.results = slices.Delete(c.results, 0, 1)
	}
	c.results = append(c.results, result)
}

// load returns the result of a query.
func (c *storeCache) load(ctx context.Context, q storeQuery) (*storeResult, error) {
	if cached := c.find(q, storeCacheTTL); cached != nil {
		return cached, nil
	}
	c.queryMu.Lock()
	defer c.queryMu.Unlock()
	// The query that held the lock may have been the same.
	if cached := c.find(q, storeCacheTTL); cached != nil {
		return cached, nil
	}
	result := &storeResult{query: q, indexes: map[ID]int{}}
	byID := map[ID]*Group{}
	if err := c.alerts.Stored(ctx, q.scope, q.from, q.to, storedPartsMax, func(part *Group) {
		result.partCount++
		result.firstDay = timeutil.Earlier(result.firstDay, dayOf(part.Last))
		result.endDay = timeutil.Later(result.endDay, dayOf(part.Last).Add(day))
		before, after := addPart(byID, part)
		if before == nil {
			result.indexes[after.ID] = len(result.groups)
			result.groups = append(result.groups, nil)
		}
		result.groups[result.indexes[after.ID]] = after
	}); err != nil {
		return nil, err
	}
	result.loadedAt = time.Now()
	c.add(result)
	return result, nil
}

// loadBriefly is like load, but makes the query in the background. It returns nil if there is no result yet.
func (c *storeCache) loadBriefly(ctx context.Context, q storeQuery) (*storeResult, error) {
	if cached := c.find(q, storeCacheTTL); cached != nil {
		return cached, nil
	}
	load := func(ctx context.Context) error {
		_, err := c.load(ctx, q)
		return err
	}
	if outdated := c.find(q, storeCacheMaxAge); outdated != nil {
		c.loader.start(load)
		return outdated, nil
	}
	_, err := c.loader.try(ctx, load)
	return c.find(q, storeCacheMaxAge), err
}
