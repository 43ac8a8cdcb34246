package past

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/intel/threat"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/searchrule"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	day = 24 * time.Hour
	// MaxAge is how far a search for all that is kept goes back.
	MaxAge = 3660 * day
	// windowLength is within the range that a node allows for a query without a filter.
	windowLength = 31 * day

	// maxQueryBytes leaves space for the encoding of a query. A node's own store takes longer ones.
	maxQueryBytes      = wire.QueryExprBytesMax - 1024
	maxLocalQueryBytes = 1 << 20
	// parallelQueries is small, because the queries at a busy site share its processors, and would all miss their deadline.
	parallelQueries = 4
	// parallelSites limits the sites that one lookup asks separately at a time.
	parallelSites = 2
	// A key that has one in commonDivisor of the rows of a cut answer is not asked for again.
	commonDivisor = 50

	// Once a site has been late, a query waits timeoutFactor times as long as any other site has needed.
	timeoutFactor = 4
	minTimeout    = 4 * time.Second
)

// QueryFunc runs a query.
type QueryFunc func(context.Context, api.QueryRequest) (api.QueryResult, error)

// Purpose says what a search finds out, besides the hosts that have reached its values.
type Purpose int

// The purposes.
const (
	// ForLeads finds nothing else.
	ForLeads Purpose = iota
	// ForNewHits also finds the connections that came from an address, as do all that follow.
	ForNewHits
	// ForNotice also finds the days that each site holds.
	ForNotice
	// ForHunt counts all matching events by day. It runs one query at a time.
	ForHunt
	// ForAlerts is a hunt in a node's own store, without days, and only for events that would have raised an alert.
	ForAlerts
)

func (p Purpose) isHunt() bool { return p == ForHunt || p == ForAlerts }

// Request describes one search.
type Request struct {
	Purpose Purpose
	// Values are searched by the keys of [ListKeys]. Keys are further facts.
	Values []threat.Observable
	Keys   []fact.Key
	Scope  string // as in a query
	// Without Since and Until, all that is kept is searched.
	Since, Until time.Time
	Deadline     time.Duration // of each query
	// InAnyCase also finds domains that were written with capitals. The store's index cannot, so it reads all names.
	InAnyCase bool
	// IsNewestOnly stops after the last 30 days. A site that holds more then has the gap [Older].
	IsNewestOnly bool
}

// window is a period that one query reads. The newest may have no end.
type window struct {
	since, until time.Time
	isOlder      bool
}

// search holds the state of one call of [Search].
type search struct {
	Request
	query   QueryFunc
	began   time.Time
	lookups []lookup
	keys    map[fact.Kind][]fact.Key
	// needsTarget has the kinds of which a value is matched by the port or the query in a request.
	needsTarget map[fact.Kind]bool

	mu sync.Mutex
	*Result
	slowest     time.Duration // of the sites that have answered in time
	hasLateSite bool
}

// Search finds the hosts that have met the values. The result says what it could not search, also if ctx has ended.
func Search(ctx context.Context, query QueryFunc, request Request) *Result {
	s := newSearch(query, request)
	end := cmp.Or(s.Until, s.began)
	s.Since = timeutil.Later(s.Since, end.Add(-MaxAge))
	// Windows end at midnight UTC, as the steps of a histogram do.
	newest := window{since: timeutil.Later(s.Since, end.Add(day-windowLength).Truncate(day)), until: s.Until}
	var older []window
	runEach(ctx, s, []func(){
		func() { s.searchWindow(ctx, newest) },
		func() { older = s.listOlderWindows(ctx, newest.since) },
	}, func(run func()) { run() })
	for _, w := range older {
		asked := len(s.answers)
		s.searchWindow(ctx, w)
		if !slices.ContainsFunc(s.answers[asked:], (*answer).hasPunctualSite) {
			break
		}
	}
	s.isCancelled = ctx.Err() != nil
	return s.Result
}

func newSearch(query QueryFunc, request Request) *search {
	s := &search{Request: request, query: query, began: time.Now(), Result: newResult()}
	s.keys = map[fact.Kind][]fact.Key{}
	s.needsTarget = map[fact.Kind]bool{}
	addKey := func(key fact.Key, digestKind string) {
		if _, isKnown := s.digestKinds[key]; !isKnown {
			s.keys[key.Kind] = append(s.keys[key.Kind], key)
		}
		s.digestKinds[key] = append(s.digestKinds[key], digestKind)
	}
	for _, value := range request.Values {
		for i, key := range ListKeys(value) {
			if i == 0 || s.Purpose != ForAlerts {
				addKey(key, value.Kind)
				s.needsTarget[key.Kind] = s.needsTarget[key.Kind] || i == 0 && s.Purpose.isHunt() && hasPortOrQuery(value)
			}
		}
	}
	for _, key := range request.Keys {
		if IsSearchable(key) {
			addKey(key, guessDigestKind(key))
		}
	}
	s.lookups = slices.DeleteFunc(slices.Clone(lookups), func(l lookup) bool {
		return len(s.keys[l.kind]) == 0 || l.isInbound() && s.Purpose == ForLeads || l.readsAnswers() && s.Purpose == ForAlerts
	})
	return s
}

// runEach runs f for several items at once. A hunt has only the share of one caller, so it takes them in turn.
func runEach[T any](ctx context.Context, s *search, items []T, f func(T)) {
	if s.Purpose.isHunt() {
		for _, item := range items {
			f(item)
		}
		return
	}
	slots := make(chan struct{}, parallelQueries)
	task.Each(ctx, items, func(_ context.Context, item T) {
		slots <- struct{}{}
		defer func() { <-slots }()
		f(item)
	})
}

// listKinds returns the kinds of key that are searched in each store.
func (s *search) listKinds() map[string][]fact.Kind {
	kinds := map[string][]fact.Kind{}
	for _, l := range s.lookups {
		kinds[l.store] = append(kinds[l.store], l.kind)
	}
	return kinds
}

// listOlderWindows returns the windows before a time in which any site has events, the newest first.
func (s *search) listOlderWindows(ctx context.Context, until time.Time) (windows []window) {
	if !s.Since.Before(until) {
		return nil
	}
	kinds := s.listKinds()
	ages := map[time.Duration]bool{}
	runEach(ctx, s, slices.Sorted(maps.Keys(kinds)), func(store string) {
		a := &answer{kinds: kinds[store], window: window{since: s.Since, until: until, isOlder: true}, isUnsearched: s.IsNewestOnly}
		found := s.ask(ctx, a, api.QueryRequest{Expr: "*", Store: store, Scope: s.Scope, Step: day})
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, step := range found.Steps {
			if step.Count > 0 && step.At.Before(until) && step.At.Add(day).After(s.Since) && !s.IsNewestOnly {
				ages[(until.Sub(step.At) - 1).Truncate(windowLength)] = true
			}
		}
	})
	for _, age := range slices.Sorted(maps.Keys(ages)) {
		end := until.Add(-age)
		windows = append(windows, window{since: timeutil.Later(s.Since, end.Add(-windowLength)), until: end, isOlder: true})
	}
	return windows
}

func (s *search) searchWindow(ctx context.Context, w window) {
	s.Windows++
	// The days are read first, so that the search covers every day that a reply names.
	if s.Purpose == ForNotice {
		held := w
		held.until = cmp.Or(w.until, s.began)
		runEach(ctx, s, []string{logsql.Events, logsql.Logs}, func(store string) { s.readDays(ctx, store, held) })
	}
	var steps []func()
	for _, l := range s.lookups {
		keys := slices.DeleteFunc(slices.Clone(s.keys[l.kind]), func(key fact.Key) bool { return !l.accepts(key) })
		steps = append(steps, func() { s.runLookup(ctx, l, keys, w, s.Scope) })
	}
	for _, kind := range s.listDigestChecks() {
		for _, store := range stores {
			steps = append(steps, func() { s.checkDigest(ctx, store, kind, w) })
		}
	}
	runEach(ctx, s, steps, func(run func()) { run() })
}

// ask runs a query in the window of a, and keeps how each site has answered.
func (s *search) ask(ctx context.Context, a *answer, r api.QueryRequest) (found api.QueryResult) {
	r.Since, r.Until = a.since, a.until
	r.Deadline = s.chooseDeadline(r.Scope)
	r.Limit = wire.QueryRowsMax
	if ctx.Err() == nil {
		found, a.err = s.query(ctx, r)
	}
	a.store = r.Store
	if r.Scope != s.Scope {
		a.onlySite = strings.TrimSuffix(r.Scope, "!")
	}
	a.notes = found.Notes
	a.sites = map[string]api.SiteAnswer{}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, site := range found.Sites {
		a.sites[site.Site] = site
		if isLate(site) {
			s.hasLateSite = true
		} else {
			s.slowest = max(s.slowest, site.Elapsed)
		}
	}
	s.answers = append(s.answers, a)
	return found
}

func isLate(site api.SiteAnswer) bool { return site.TimedOut || site.Status == "late" }

// chooseDeadline keeps a site that hangs from holding up the others in every window.
func (s *search) chooseDeadline(scope string) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.hasLateSite || strings.HasSuffix(scope, "!") {
		return s.Deadline
	}
	return min(s.Deadline, max(minTimeout, timeoutFactor*s.slowest))
}

func isCut(found api.QueryResult) bool {
	return found.Truncated || slices.ContainsFunc(found.Notes, func(n api.QueryNote) bool { return n.Code == "too_many_groups" })
}

// runLookup asks the sites in scope for the keys. If the answer is cut, it asks again in smaller parts, so that a common
// value or a busy site never hides the few hosts of another.
func (s *search) runLookup(ctx context.Context, l lookup, keys []fact.Key, w window, scope string) {
	if len(keys) == 0 {
		return
	}
	runInHalves := func() {
		s.runLookup(ctx, l, keys[:len(keys)/2], w, scope)
		s.runLookup(ctx, l, keys[len(keys)/2:], w, scope)
	}
	expr := s.buildQuery(l, keys)
	if len(keys) > 1 && (len(expr) > maxLocalQueryBytes || len(expr) > maxQueryBytes && s.Purpose != ForAlerts) {
		runInHalves()
		return
	}
	a := &answer{kinds: []fact.Kind{l.kind}, window: w}
	found := s.ask(ctx, a, api.QueryRequest{Expr: expr, Store: l.store, Scope: scope})
	site, isOneSite := strings.CutSuffix(scope, "!")
	if isCut(found) && !isOneSite {
		withEvents := slices.DeleteFunc(found.Sites, func(site api.SiteAnswer) bool { return site.Rows == 0 })
		for sites := range slices.Chunk(withEvents, parallelSites) {
			runEach(ctx, s, sites, func(site api.SiteAnswer) { s.runLookup(ctx, l, keys, w, site.Site+"!") })
		}
		return
	}
	rows := s.matchRows(l, keys, a, found.Events)
	var others []fact.Key
	for _, key := range keys {
		switch {
		case !isCut(found):
			s.addRows(l, key, rows[key])
		case len(keys) == 1 || len(rows[key]) > len(found.Events)/commonDivisor:
			s.addRows(l, key, rows[key])
			s.markLowerBound(l, key, identity.Site(site))
		default:
			others = append(others, key)
		}
	}
	if len(others) == len(keys) {
		runInHalves()
	} else {
		s.runLookup(ctx, l, others, w, scope)
	}
}

// matchRows returns the rows that show each key.
func (s *search) matchRows(l lookup, keys []fact.Key, a *answer, rows []api.Event) map[fact.Key][]api.Event {
	matching := map[fact.Key][]api.Event{}
	for _, row := range rows {
		// A site cannot name the hosts of another that has found nothing itself.
		if a.sites[findSite(row).String()].Rows == 0 {
			continue
		}
		isKnown := false
		for _, key := range keys {
			if l.findField(key, row) != "" {
				matching[key] = append(matching[key], row)
				isKnown = true
			}
		}
		isConcealed := func(field string) bool { return searchrule.IsConcealed(row[field]) }
		if !isKnown && (slices.ContainsFunc(l.fields, isConcealed) || isConcealed(pathField)) {
			s.mu.Lock()
			s.concealed[findSite(row)] += readTally(row).Events
			s.mu.Unlock()
		}
	}
	return matching
}

func findSite(row api.Event) identity.Site {
	code, _, _ := strings.Cut(row[nodeField], "/")
	return identity.Site(code)
}

func (s *search) addRows(l lookup, key fact.Key, rows []api.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, row := range rows {
		tally := readTally(row)
		c := describeContact(key, l.findField(key, row), row)
		if s.Purpose == ForHunt {
			c.day = formatDay(tally.First)
		}
		switch {
		case l.isInbound():
			if l.isMatch(key.Value, row["destination.ip"], row) { // the lookup of the other end has counted it
				tally.Events = 0
			}
			row = maps.Clone(row)
			row["source.ip"], row["destination.ip"] = row["destination.ip"], row["source.ip"]
		case tally.Events > 0 && row["bystanders"] == row["events"]:
			row = api.Event{nodeField: row[nodeField]}
		}
		s.openHostSet(l, key, findSite(row)).add(l.store, row, c, tally)
	}
}

func (s *search) markLowerBound(l lookup, key fact.Key, site identity.Site) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.openHostSet(l, key, site).IsLowerBound = true
}

func (s *search) openHostSet(l lookup, key fact.Key, site identity.Site) *HostSet {
	sets := s.Hosts
	if l.isInbound() {
		sets = s.inbound
	}
	if sets[key] == nil {
		sets[key] = map[identity.Site]*HostSet{}
	}
	if sets[key][site] == nil {
		sets[key][site] = NewHostSet()
	}
	return sets[key][site]
}
