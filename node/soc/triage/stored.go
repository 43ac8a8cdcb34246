package triage

import (
	"context"
	"slices"
	"sync"
	"time"

	"fengsui/internal/ctxsync"
	"fengsui/internal/timeutil"
)

const (
	// A cached result is loaded again after storeCacheTTL. Callers that do not wait get it until storeCacheMaxAge.
	storeCacheTTL    = time.Minute
	storeCacheMaxAge = 5 * time.Minute
	maxCachedResults = 16
	// bytesPerStoredPart is twice the memory of a group, because the cache holds two full results.
	bytesPerStoredPart = 2 * groupBytes
)

// storeCache queries the event store and caches the results briefly, because the console repeats the same query for its
// filter counts and for each page.
type storeCache struct {
	alerts      Alerts
	countStored func(ctx context.Context, scope Scope, from, to time.Time) (int, error)
	loader      loader
	maxParts    int // of one result

	queryMu ctxsync.Mutex // lets one query run at a time
	mu      sync.Mutex
	results []*storeResult // the least recently used first
}

// storeQuery selects the groups of some sites in a period.
type storeQuery struct {
	scope      Scope
	from, to   time.Time
	filterKey  string // of a groupFilter; "" for none
	onlyCounts bool   // the groups are counted, not read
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
	cutBefore        time.Time // groups before it may be missing; zero if none is
	oldest           time.Time // of the parts that readNewest has read
	count            int       // the answer to a query that only counts
}

func (r *storeResult) markCut(before time.Time) { r.cutBefore = timeutil.Later(r.cutBefore, before) }

// put adds a group, or replaces its earlier version.
func (r *storeResult) put(g *Group) {
	r.partCount++
	r.firstDay = timeutil.Earlier(r.firstDay, dayOf(g.Last))
	r.endDay = timeutil.Later(r.endDay, dayOf(g.Last).Add(day))
	if i, found := r.indexes[g.ID]; found {
		r.groups[i] = g
		return
	}
	r.indexes[g.ID] = len(r.groups)
	r.groups = append(r.groups, g)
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

func (r *storeResult) isComplete() bool { return r.cutBefore.IsZero() }

// find returns the cached result of a query, or nil if there is none of at most maxAge.
func (c *storeCache) find(q storeQuery, maxAge time.Duration) *storeResult {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.results = slices.DeleteFunc(c.results, func(r *storeResult) bool { return time.Since(r.loadedAt) > storeCacheMaxAge })
	for i, r := range c.results {
		if r.query == q && time.Since(r.loadedAt) <= maxAge {
			c.results = append(slices.Delete(c.results, i, i+1), r)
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
	cachedParts := result.partCount
	for _, r := range c.results {
		cachedParts += r.partCount
	}
	for len(c.results) > 0 && (cachedParts > 2*c.maxParts || len(c.results) >= maxCachedResults) {
		cachedParts -= c.results[0].partCount
		c.results = slices.Delete(c.results, 0, 1)
	}
	c.results = append(c.results, result)
}

// load returns the result of a query. filter is the one whose key the query has, or nil.
func (c *storeCache) load(ctx context.Context, q storeQuery, filter *groupFilter) (*storeResult, error) {
	if cached := c.find(q, storeCacheTTL); cached != nil {
		return cached, nil
	}
	if err := c.queryMu.Lock(ctx); err != nil {
		return nil, err
	}
	defer c.queryMu.Unlock()
	// The query that held the lock may have been the same.
	if cached := c.find(q, storeCacheTTL); cached != nil {
		return cached, nil
	}
	result := &storeResult{query: q, indexes: map[ID]int{}}
	var err error
	switch {
	case q.onlyCounts:
		err = c.countGroups(ctx, result)
	case filter == nil:
		err = c.readNewest(ctx, result)
	default:
		err = c.scanDays(ctx, result, filter)
	}
	if err != nil {
		return nil, err
	}
	result.loadedAt = time.Now()
	c.add(result)
	return result, nil
}

// countGroups sets the result's count. One that takes too long stays zero, and is cached like any other.
func (c *storeCache) countGroups(ctx context.Context, result *storeResult) (err error) {
	limited, cancel := context.WithTimeout(ctx, maxScanTime)
	defer cancel()
	q := result.query
	result.count, err = c.countStored(limited, q.scope, q.from, q.to)
	if limited.Err() != nil {
		return ctx.Err()
	}
	return err
}

// readNewest fills the result with the newest groups, up to the limit.
func (c *storeCache) readNewest(ctx context.Context, result *storeResult) error {
	q := result.query
	byID := map[ID]*Group{}
	err := c.alerts.Stored(ctx, Selection{Scope: q.scope}, q.from, q.to, c.maxParts, func(part *Group) {
		result.oldest = timeutil.Earlier(result.oldest, part.Last)
		_, merged := addPart(byID, part)
		result.put(merged)
	})
	if result.partCount >= c.maxParts {
		result.markCut(timeutil.Earlier(dayOf(result.oldest).Add(day), q.to))
	}
	return err
}

// selectRest returns the query for a filter's groups on the days that the result lacks.
func (r *storeResult) selectRest(filter *groupFilter) storeQuery {
	return storeQuery{scope: r.query.scope, from: r.query.from, to: r.cutBefore, filterKey: filter.key}
}

// findGroup returns a group of the day that begins at start, or nil.
func (c *storeCache) findGroup(ctx context.Context, id ID, start time.Time) (*Group, error) {
	result, err := c.load(ctx, newStoreQuery(Scope(id.Site()+"!"), start, start), nil)
	if err == nil && !result.isComplete() && result.get(id) == nil {
		// A list has probably just shown the group, and each group of a bulk action must not take a scan of the day.
		if g := c.findCachedGroup(id); g != nil {
			return g, nil
		}
		filter := newIDFilter(id)
		result, err = c.load(ctx, result.selectRest(filter), filter)
	}
	if err != nil {
		return nil, err
	}
	return result.get(id), nil
}

func (c *storeCache) findCachedGroup(id ID) *Group {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range slices.Backward(c.results) {
		if g := r.get(id); g != nil {
			return g
		}
	}
	return nil
}

// loadBriefly is like load, but makes the query in the background. It returns nil if there is no result yet.
func (c *storeCache) loadBriefly(ctx context.Context, q storeQuery, filter *groupFilter) (*storeResult, error) {
	if cached := c.find(q, storeCacheTTL); cached != nil {
		return cached, nil
	}
	load := func(ctx context.Context) error {
		_, err := c.load(ctx, q, filter)
		return err
	}
	if outdated := c.find(q, storeCacheMaxAge); outdated != nil {
		c.loader.start(load)
		return outdated, nil
	}
	_, err := c.loader.try(ctx, load)
	return c.find(q, storeCacheMaxAge), err
}
