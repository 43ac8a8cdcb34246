package threatintel

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/infra/paging"
)

const (
	expiringWindow   = 7 * claim.Day
	countsTTL        = 10 * time.Minute
	largeStoreClaims = 500_000 // from this size, counting is too slow to do during a request
	searchTimeout    = 5 * time.Second
	maxSightedRows   = 20_000 // the most recently seen are listed
)

// Census holds counts of the entries in the threat intelligence store. An entry is one value, such as an address, with
// the claims that sources make about it. An entry is in force if it is matched against traffic and logs.
//
// Counting does not read the values from disk. It therefore cannot check them against the warning lists (lists of known
// harmless values) or the site's own assets. An entry that those checks have suppressed since its import still counts
// as in force.
type Census struct {
	InForce  int `json:"in_force"`
	Expiring int `json:"expiring" doc:"within seven days"`
	// Disputed counts the entries that one source calls harmless and another does not.
	Disputed int         `json:"disputed"`
	Types    []TypeCount `json:"types"`
	// Unevaluated counts the patterns that are not evaluated because the store has more than match.PatternsMax.
	Unevaluated int `json:"unevaluated,omitempty" doc:"patterns beyond the thousand that are evaluated"`

	at time.Time
	// bySource counts the unexpired claims of each source, by the source's ID.
	bySource map[string]int
}

// TypeCount is the number of entries of one of the nine threat types.
type TypeCount struct {
	Type    string   `json:"type"`
	Count   int      `json:"count"`
	Sources []string `json:"sources,omitempty"`
}

// isExpiring reports whether an entry is in force and expires within expiringWindow. A Standing is the combined result
// of all claims about a value: its state, its expiry and whether it is disputed.
func isExpiring(standing claim.Standing, now time.Time) bool {
	return standing.InForce() && !standing.Expires.IsZero() && standing.Expires.Sub(now) < expiringWindow
}

// cachedCounts returns the counts of a view, an immutable snapshot of the store. For a large store it returns the most
// recently computed counts, which may be those of an earlier snapshot.
func (svc *Service) cachedCounts(snapshot *view) *Census {
	c := svc.census.Load()
	if c == nil || snapshot.claimCount < largeStoreClaims {
		c = snapshot.computeCounts()
		svc.census.Store(c)
	}
	return c
}

// recount is a background task that keeps the cached counts of a large store current, once they have been requested. It
// returns the delay until its next run.
func (svc *Service) recount(_ context.Context, snapshot *view) (time.Duration, error) {
	if snapshot.claimCount >= largeStoreClaims && svc.census.Load() != nil {
		svc.census.Store(snapshot.computeCounts())
	}
	return time.Hour, nil
}

// computeCounts counts the entries of the snapshot. It reuses its last result for countsTTL.
func (v *view) computeCounts() *Census {
	v.countMu.Lock()
	defer v.countMu.Unlock()
	now := v.clock.Now()
	if v.census != nil && now.Sub(v.census.at).Abs() < countsTTL {
		return v.census
	}
	counts, types := &Census{at: now, Unevaluated: v.skippedPatterns, bySource: map[string]int{}}, claim.Types()
	unexpired := make([]int, len(v.sources))
	for _, name := range types {
		counts.Types = append(counts.Types, TypeCount{Type: name})
	}
	var weighted []claim.WeightedClaim
	for locations := range v.index.All() {
		// A location identifies the table row that holds one source's claim. All of these locations concern the same
		// value. A claim's freshness is 0 once it has expired or been revoked.
		for _, location := range locations {
			if stored := v.sources[location.Source].claimAt(location); stored.Freshness(counts.at) > 0 {
				unexpired[location.Source]++
			}
		}
		weighted = v.appendWeighted(weighted[:0], locations)
		// Weigh combines the claims into the value's standing: its state, its expiry and whether it is disputed.
		_, standing := claim.Weigh(weighted, counts.at)
		if standing.Disputed {
			counts.Disputed++
		}
		if isExpiring(standing, counts.at) {
			counts.Expiring++
		}
		if !standing.InForce() {
			continue
		}
		typeIndex := slices.Index(types, claim.TypeOf(weighted))
		if typeIndex < 0 { // an unknown type counts as "other", which is the last type
			typeIndex = len(types) - 1
		}
		typeCount := &counts.Types[typeIndex]
		counts.InForce++
		typeCount.Count++
		for i := range weighted {
			if !slices.Contains(typeCount.Sources, weighted[i].Source) {
				typeCount.Sources = append(typeCount.Sources, weighted[i].Source)
			}
		}
	}
	for i, source := range v.sources {
		counts.bySource[source.id()] = unexpired[i]
	}
	v.census = counts
	return counts
}

// Filter selects entries.
type Filter struct {
	// View selects a subset of the entries. "met" means sighted at any time, and "today" sighted today. A sighting is
	// an observation of the value at a site.
	View   string `query:"view" enum:",all,today,met,blocked,expiring,disputed" doc:"today and met: by sightings"`
	Text   string `query:"q" maxLength:"4096" doc:"a value, or a piece of a value, name, family, actor, description or tag"`
	Type   string `query:"type" maxLength:"16"`
	Tag    string `query:"tag" maxLength:"100"`
	Source string `query:"source" maxLength:"48"`
	// Scope selects the sites whose sightings count: a site and those below it, or with "!" that site alone.
	Scope string `query:"scope" pattern:"^([0-9]{6,12}!?)?$" doc:"whose sightings count"`
	Skip  int    `query:"skip" minimum:"0" maximum:"100000"`
	// Limit defaults to 100.
	Limit int `query:"limit" minimum:"0" maximum:"1000" doc:"none: 100"`
}

// Row is an entry in a list.
type Row struct {
	Entry
	// Seen sums the sightings of all sites. Its Site is the one that saw the value last.
	Seen    *Sighting `json:"seen,omitempty" doc:"by all sites together; its site is the last"`
	Blocked bool      `json:"blocked,omitempty"`
}

// Page is a page of rows, with the counts of the whole store.
type Page struct {
	Census
	// Today and Sighted count the values that were sighted today and at any time.
	Today   int `json:"today" doc:"values met today"`
	Sighted int `json:"met" doc:"values met at any time"`
	// Blocked counts the values that are on a block list, and the sighted values that lie in a blocked network.
	Blocked int   `json:"blocked" doc:"values that a block list names, or that were met and lie in a blocked network"`
	Rows    []Row `json:"rows"`
	More    bool  `json:"more,omitempty"`
	// Cut is set if the search ran out of time before it covered the whole store, so that matching rows may be missing.
	Cut bool `json:"cut,omitempty" doc:"the time was over before the whole library was searched"`

	matched int // rows that passed the filter so far
}

// sightedRows lists the entries that the sites of a scope have seen, highest confidence first. It keeps only the
// maxSightedRows most recently seen.
func (svc *Service) sightedRows(snapshot *view, scope string) (rows []Row) {
	sums := svc.sightings.totals(svc.scopeFilter(scope))
	now := svc.cfg.Docs.Clock.Now()
	keys := slices.SortedFunc(maps.Keys(sums), func(a, b string) int { return sums[b].Last.Compare(sums[a].Last) })
	for _, key := range keys[:min(len(keys), maxSightedRows)] {
		if e := snapshot.entryByKey(key, now); e != nil {
			rows = append(rows, Row{Entry: *e, Seen: new(sums[key])})
		}
	}
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(b.Confidence-a.Confidence, cmp.Compare(a.Key, b.Key)) })
	return rows
}

// List returns a page of entries. Sighted and blocked entries come first, then the rest by source, newest first.
func (svc *Service) List(ctx context.Context, f Filter) (Page, error) {
	// blocked holds the entries of the block lists, by network.
	blocked, err := svc.loadBlockLines()
	if err != nil {
		return Page{}, err
	}
	snapshot := svc.view.Load()
	now := svc.cfg.Docs.Clock.Now()
	// First list the entries whose keys are known without a scan: those that are sighted (seen at a site), blocked or
	// equal to the search text.
	page := Page{Census: *svc.cachedCounts(snapshot), Rows: []Row{}}
	candidates := svc.sightedRows(snapshot, f.Scope)
	handled := map[string]bool{}
	page.Sighted = len(candidates)
	for _, network := range slices.SortedFunc(maps.Keys(blocked), netip.Prefix.Compare) {
		if e := cmp.Or(snapshot.entryByKey("cidr:"+network.String(), now),
			snapshot.entryByKey("ip:"+network.Addr().String(), now)); e != nil {
			candidates = append(candidates, Row{Entry: *e})
		}
	}
	lookupKeys := map[string]bool{} // entries that match f.Text as a value
	for _, e := range svc.Lookup(f.Text) {
		candidates = append(candidates, Row{Entry: e})
		lookupKeys[e.Key] = true
	}
	f.Text = strings.ToLower(strings.TrimSpace(f.Text))
	for _, row := range candidates {
		if handled[row.Key] {
			continue
		}
		handled[row.Key] = true
		row.Blocked = blocked.matching(&row.Entry) != nil
		today := row.Seen != nil && row.Seen.Today > 0
		if today {
			page.Today++
		}
		if row.Blocked {
			page.Blocked++
		}
		inView := true
		switch f.View {
		case "today":
			inView = today
		case "met":
			inView = row.Seen != nil
		case "blocked":
			inView = row.Blocked
		}
		if !inView || !f.matchesMetadata(row.WeightedClaims, now) {
			continue
		}
		if lookupKeys[row.Key] || f.matchesText(row.Value, row.WeightedClaims) {
			page.add(&f, row)
		}
	}
	// These values of f.View select only entries that were listed above, and so does a search text that matched as a
	// value. No scan is needed for them.
	if slices.Contains([]string{"today", "met", "blocked"}, f.View) || len(lookupKeys) > 0 {
		return page, nil
	}
	// Then scan the rest of the store, which reads values from disk. A WeightedClaim is one source's claim about a
	// value.
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	valueReader := svc.newValueReader(snapshot)
	var weighted []claim.WeightedClaim
	for locations := range snapshot.index.All() {
		page.Cut = ctx.Err() != nil
		if page.Cut || page.More || valueReader.err != nil {
			break
		}
		weighted = snapshot.appendWeighted(weighted[:0], locations)
		if !f.matchesMetadata(weighted, now) {
			continue
		}
		// All locations hold the same value, so read only the first. The Claim is built to compute the entry's key,
		// which also needs the kind of the value from Profile.
		c := claim.Claim{Value: valueReader.valueAt(locations[0]), Profile: weighted[0].Profile}
		if f.matchesText(c.Value, weighted) && !handled[c.Key()] {
			e := snapshot.buildEntry(c.Key(), locations, now)
			page.add(&f, Row{Entry: *e, Blocked: blocked.matching(e) != nil})
		}
	}
	return page, valueReader.err
}

// add counts a matching row, and appends it if it falls on the requested page. A row beyond the page sets More.
func (p *Page) add(f *Filter, r Row) {
	if paging.Contains(p.matched, f.Skip, cmp.Or(f.Limit, paging.DefaultLimit)) {
		p.Rows = append(p.Rows, r)
	} else if p.matched >= f.Skip {
		p.More = true
	}
	p.matched++
}

// matchesMetadata applies the parts of the filter that do not need the entry's value.
func (f *Filter) matchesMetadata(weighted []claim.WeightedClaim, now time.Time) bool {
	// Weigh combines the sources' claims into the value's standing: its state, its expiry and whether it is disputed.
	_, standing := claim.Weigh(weighted, now)
	switch {
	case f.View == "expiring" && !isExpiring(standing, now):
		return false
	case f.View == "disputed" && !standing.Disputed:
		return false
	case f.Type != "" && claim.TypeOf(weighted) != f.Type:
		return false
	}
	matchesSource := func(sourceClaim claim.WeightedClaim) bool {
		return f.Source == "" || sourceClaim.Source == f.Source
	}
	matchesTag := func(sourceClaim claim.WeightedClaim) bool {
		return f.Tag == "" || slices.Contains(sourceClaim.Tags, f.Tag)
	}
	return slices.ContainsFunc(weighted, matchesSource) && slices.ContainsFunc(weighted, matchesTag)
}

func (f *Filter) matchesText(value string, weighted []claim.WeightedClaim) bool {
	has := func(text string) bool { return strings.Contains(strings.ToLower(text), f.Text) }
	return has(value) || slices.ContainsFunc(weighted, func(sourceClaim claim.WeightedClaim) bool {
		return has(sourceClaim.Name) || has(sourceClaim.Family) || has(sourceClaim.Actor) ||
			has(sourceClaim.Description) || slices.ContainsFunc(sourceClaim.Tags, has)
	})
}
