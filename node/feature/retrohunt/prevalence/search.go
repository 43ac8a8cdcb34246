package prevalence

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/soc/compromise/fact"
)

const (
	nodeField     = "fengsui.node"
	fileDirection = "fengsui.file.direction"

	// maxQueryBytes leaves space for the encoding of a query.
	maxQueryBytes = wire.QueryExprBytesMax - 1024
	// parallelSites limits the sites that one lookup asks separately at a time.
	parallelSites = 2
)

// Gap says why a site's result is missing or incomplete.
type Gap string

// The gaps.
const (
	Pending     Gap = "pending"      // the site is offline or slow, or has not yet stored all its events
	NotSearched Gap = "not_searched" // the site refuses, or cannot be asked
	Lost        Gap = "lost"         // the site has searched all that it holds, but lacks events or digests of the time
)

// isOpen reports whether asking the site again may find more.
func (g Gap) isOpen() bool { return g != "" && g != Lost }

// QueryFunc runs a query with the node's own rights.
type QueryFunc func(context.Context, api.QueryRequest) (api.QueryResult, error)

// Request describes one search.
type Request struct {
	Keys     []fact.Key // they must be searchable
	Scope    string     // as in a query
	Since    time.Time
	Deadline time.Duration // of each query
	// InAnyCase also finds domains that were written with capitals. The store's index cannot, so it reads all names.
	InAnyCase bool
	// Addresses may lack any of the keys.
	Addresses map[fact.Key]Address
	// MaxMatches limits the hosts that are named for each site. The default is maxMatchesPerSite.
	MaxMatches int
}

// Result is the outcome of a search for one fact.
type Result struct {
	Found map[identity.Site]SiteResult
	// Gaps has every site that was asked. The value is empty if the site has answered in full.
	Gaps map[identity.Site]Gap
	Err  error // set if a query failed as a whole
	// For an address, Server adds to that of the request. OtherNames are those for which it is shared.
	Server     watch.Server
	OtherNames []string
}

// search collects the answers to the queries of one request.
type search struct {
	Request
	query QueryFunc

	mu      sync.Mutex
	results map[fact.Key]*Result
	hosts   map[fact.Key]map[identity.Site]*hostSet
	// storeGaps has those of the latest answer about each store.
	storeGaps map[siteStore][]api.StoreGap
	// digestGaps has the traffic that lacks the kind of a digest that is searched.
	digestGaps map[identity.Site][]Omission
}

type siteStore struct {
	site  identity.Site
	store string
}

func newSearch(query QueryFunc, request Request) *search {
	s := &search{Request: request, query: query}
	s.results = map[fact.Key]*Result{}
	s.hosts = map[fact.Key]map[identity.Site]*hostSet{}
	s.storeGaps = map[siteStore][]api.StoreGap{}
	s.digestGaps = map[identity.Site][]Omission{}
	for _, key := range request.Keys {
		s.results[key] = &Result{Found: map[identity.Site]SiteResult{}, Gaps: map[identity.Site]Gap{}}
		s.hosts[key] = map[identity.Site]*hostSet{}
	}
	return s
}

// runLookups runs each lookup once, for all keys of its kind.
func (s *search) runLookups(ctx context.Context, list []lookup) {
	task.Each(ctx, list, func(ctx context.Context, l lookup) {
		keys := slices.DeleteFunc(slices.Clone(s.Keys), func(key fact.Key) bool { return key.Kind != l.kind })
		s.runLookup(ctx, l, keys, s.Scope)
	})
}

// Search finds the hosts that have the facts. It uses only ordinary statistics.
func Search(ctx context.Context, query QueryFunc, request Request) map[fact.Key]*Result {
	s := newSearch(query, request)
	s.runLookups(ctx, lookups)
	s.checkDigests(ctx, guessDigestKind)
	for key, bySite := range s.hosts {
		result := s.results[key]
		names := newNaming(key, request.Addresses[key], bySite)
		if names != nil {
			result.OtherNames = names.findOtherNames(bySite)
			result.Server = names.Server
		}
		for site, set := range bySite {
			if found := set.summarize(site, names, cmp.Or(request.MaxMatches, maxMatchesPerSite)); found.Hosts > 0 {
				result.Found[site] = found
			}
		}
	}
	return s.results
}

// runLookup asks the sites in scope for the keys. If the answer is cut, it asks again in smaller parts, so that a common
// fact or a busy site never hides the few hosts of another.
func (s *search) runLookup(ctx context.Context, l lookup, keys []fact.Key, scope string) {
	if len(keys) == 0 {
		return
	}
	expr := l.buildQuery(keys, s.InAnyCase)
	if len(expr) > maxQueryBytes && len(keys) > 1 {
		s.runInHalves(ctx, l, keys, scope)
		return
	}
	answer, err := s.query(ctx, api.QueryRequest{
		Expr: expr, Store: l.store, Scope: scope, Since: s.Since, Deadline: s.Deadline, Limit: wire.QueryRowsMax,
	})
	isCut := answer.Truncated || slices.ContainsFunc(answer.Notes, func(n api.QueryNote) bool { return n.Code == "too_many_groups" })
	rowCounts := s.addAnswer(l, keys, answer, err)
	switch {
	case !isCut:
	case !strings.HasSuffix(scope, "!"):
		withEvents := slices.DeleteFunc(answer.Sites, func(site api.SiteAnswer) bool { return site.Rows == 0 })
		for sites := range slices.Chunk(withEvents, parallelSites) {
			task.Each(ctx, sites, func(ctx context.Context, site api.SiteAnswer) { s.runLookup(ctx, l, keys, site.Site+"!") })
		}
	default:
		var others []fact.Key
		for _, key := range keys {
			if len(keys) == 1 || rowCounts[key] >= wire.QueryRowsMax/batchSize {
				s.markLowerBound(key, identity.Site(strings.TrimSuffix(scope, "!")))
			} else {
				others = append(others, key)
			}
		}
		if len(others) < len(keys) {
			s.runLookup(ctx, l, others, scope)
		} else {
			s.runInHalves(ctx, l, keys, scope)
		}
	}
}

func (s *search) runInHalves(ctx context.Context, l lookup, keys []fact.Key, scope string) {
	s.runLookup(ctx, l, keys[:len(keys)/2], scope)
	s.runLookup(ctx, l, keys[len(keys)/2:], scope)
}

func (s *search) markLowerBound(key fact.Key, site identity.Site) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if set := s.hosts[key][site]; set != nil {
		set.isLowerBound = true
	} else {
		s.results[key].Gaps[site] = NotSearched
	}
}

// addAnswer records the hosts and gaps of an answer, and returns the number of rows that show each fact.
func (s *search) addAnswer(l lookup, keys []fact.Key, answer api.QueryResult, err error) map[fact.Key]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	hasEvents := map[string]bool{}
	for _, site := range answer.Sites {
		hasEvents[site.Site] = site.Rows > 0
		if len(site.Gaps) > 0 {
			s.storeGaps[siteStore{identity.Site(site.Site), l.store}] = site.Gaps
		}
	}
	for _, key := range keys {
		s.results[key].addGaps(answer, err)
	}
	rowCounts := map[fact.Key]int{}
	for _, row := range answer.Events {
		// A site cannot name the hosts of another that has found nothing itself.
		code, _, _ := strings.Cut(row[nodeField], "/")
		if !hasEvents[code] {
			continue
		}
		site := identity.Site(code)
		for _, key := range keys {
			i := slices.IndexFunc(l.fields, func(field string) bool { return row[field] != "" && l.isMatch(key.Value, row[field], row) })
			if i < 0 {
				continue
			}
			c := contact{value: findOwnValue(key, l.fields[i], row[l.fields[i]])}
			if key.Kind == fact.Address {
				c = describeContact(l.fields[i], row)
			}
			if s.hosts[key][site] == nil {
				s.hosts[key][site] = newHostSet()
			}
			s.hosts[key][site].addRow(l.store, row, c)
			rowCounts[key]++
		}
	}
	return rowCounts
}

func (r *Result) addGaps(answer api.QueryResult, err error) {
	if err != nil {
		r.Err = err
	}
	for _, site := range answer.Sites {
		code := identity.Site(site.Site)
		switch {
		case r.Gaps[code].isOpen():
		case len(site.Gaps) > 0 || site.Status == "answered" && r.Gaps[code] == Lost:
			r.Gaps[code] = Lost
		case site.Status == "answered":
			r.Gaps[code] = ""
		case site.Status == "refused":
			r.Gaps[code] = NotSearched
		default:
			r.Gaps[code] = Pending
		}
	}
}
