package retrohunt

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel/threat"
	"fengsui/capture/event"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	offline "fengsui/node/siem/offline/sigma"
	"fengsui/node/siem/searchrule"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	day           = 24 * time.Hour
	defaultPeriod = 7 * day
	maxPeriod     = 366 * day

	// maxCandidates limits the events that one run fetches. The sites that have candidates share it equally.
	maxCandidates = 20_000
	maxSearches   = 32
	maxSamples    = 10
	pageRows      = 1000
	queryTimeout  = 15 * time.Second
	runTimeout    = 45 * time.Second // no further query is begun after it

	// A rule that tests more fields than maxCheckedFields is meant for several kinds of log, and gets no warnings.
	maxCheckedFields  = 16
	fieldCheckTimeout = 2 * time.Second

	// noisyHitsPerDay is about the number of alerts of one rule that a person can still look at.
	noisyHitsPerDay = 20

	statusAnswered = "answered"
)

// Querier searches the sites with the rights of the context's caller.
type Querier interface {
	Query(ctx context.Context, r api.QueryRequest) (api.QueryResult, error)
	// QueryStatistics is for the queries that follow from one that Query has audited.
	QueryStatistics(ctx context.Context, r api.QueryRequest) (api.QueryResult, error)
}

// Search finds the candidates in one store.
type Search struct {
	Store string `json:"store" enum:"events,logs"`
	Expr  string `json:"expr"`
}

// classes maps the stores to the classes of their events.
var classes = map[string]event.Class{"events": event.ClassTraffic, "logs": event.ClassLog}

// Target is what a run looks for.
type Target struct {
	Searches  []Search
	fields    []string          // the stored fields that its rules test
	indicator threat.Observable // zero for rules
	// newMatcher returns a matcher for the events of one node. It calls hit with the time of each finding.
	newMatcher func(hit func(at time.Time)) matcher
}

// matcher checks events in the order of their times.
type matcher interface {
	// check reports whether the event matches, or counts towards a match.
	check(e *event.Event) bool
	// finish reports the findings that are known only after the last event.
	finish()
}

// HuntRange selects the sites and the time to search.
type HuntRange struct {
	Since time.Time `json:"since,omitzero" doc:"at most 366 days before until; absent: 7 for a rule, and all that is kept for an indicator"`
	Until time.Time `json:"until,omitzero" doc:"absent: now"`
	Scope string    `json:"scope,omitempty" maxLength:"16" doc:"as in a query; absent: subtree"`
}

// DayHits counts the hits of one day in Beijing time.
type DayHits struct {
	Day  string `json:"day" doc:"such as 2026-03-12"`
	Hits int    `json:"hits"`
}

// SiteHits is the result at one site.
type SiteHits struct {
	Site   string    `json:"site"`
	Status string    `json:"status" enum:"answered,partial,late,offline,refused"`
	Reason string    `json:"reason,omitempty"`
	Hits   int       `json:"hits"`
	Days   []DayHits `json:"days,omitempty" doc:"the days with hits, the earliest first"`

	Unchecked uint64 `json:"unchecked,omitempty" doc:"older events that may match, beyond the limits of one run"`
	Concealed int    `json:"concealed,omitempty" doc:"events that may match, but whose values are masked or encrypted"`
}

// IsComplete reports whether every event of the site was checked.
func (s SiteHits) IsComplete() bool {
	return s.Status == statusAnswered && s.Unchecked == 0 && s.Concealed == 0
}

// RetroHunt is the result of a run.
type RetroHunt struct {
	Since    time.Time   `json:"since"`
	Until    time.Time   `json:"until"`
	Hits     int         `json:"hits" doc:"matching events; for a correlation, the times that it would have fired"`
	Complete bool        `json:"complete" doc:"every event of every site was checked; otherwise there may be more hits"`
	Noisy    bool        `json:"noisy" doc:"more than 20 hits a day"`
	Sites    []SiteHits  `json:"sites"`
	Samples  []api.Event `json:"samples" doc:"up to 10 of the newest events that matched"`
	Searches []Search    `json:"searches" doc:"they find every event that may match"`
	Deferred []string    `json:"deferred,omitempty" doc:"the ids of the deferred queries that wait for missing sites"`

	Hosts []fact.HostMatch `json:"hosts,omitempty" doc:"that have met an indicator or its server; the earliest 100 of each site"`

	Warnings []api.QueryWarning `json:"warnings,omitempty" doc:"about fields of the rule that no event in the period has"`
}

// candidate is a stored event that may match.
type candidate struct {
	row   api.Event
	at    time.Time
	class event.Class
}

func newCandidate(store string, row api.Event) candidate {
	at, _ := time.Parse(time.RFC3339Nano, row["@timestamp"]) // the store writes only this format
	return candidate{row: row, at: at, class: classes[store]}
}

// siteRun holds the progress at one site.
type siteRun struct {
	SiteHits
	counts      []uint64 // the number of candidates, by search
	hasTimedOut bool     // while it counted them
	// These are known for an indicator.
	hosts   []fact.HostMatch
	lastHit time.Time
}

// recordAnswer keeps the first reason for which the site's answers are incomplete.
func (s *siteRun) recordAnswer(answer api.SiteAnswer) {
	if s.Status == statusAnswered {
		s.Status, s.Reason = answer.Status, answer.Reason
	}
}

func (s *siteRun) setHits(byDay map[string]uint64) {
	s.Hits = 0
	for _, date := range slices.Sorted(maps.Keys(byDay)) {
		s.Hits += int(byDay[date])
		s.Days = append(s.Days, DayHits{Day: date, Hits: int(byDay[date])})
	}
}

type run struct {
	querier Querier
	target  Target
	result  RetroHunt
	stopAt  time.Time
	samples []candidate
}

// Run looks for the target in the stored events.
func Run(ctx context.Context, querier Querier, target Target, within HuntRange) (RetroHunt, error) {
	until := within.Until
	if until.IsZero() {
		until = time.Now()
	}
	since := cmp.Or(within.Since, until.Add(-defaultPeriod))
	if !since.Before(until) || until.Sub(since) > maxPeriod {
		return RetroHunt{}, api.Problemf(api.CodeBadRequest, "",
			"the period must begin before it ends, and last up to 366 days")
	}
	r := &run{querier: querier, target: target, stopAt: time.Now().Add(runTimeout)}
	hunt := r.huntRules
	if target.indicator.Kind != "" {
		hunt = r.huntIndicator
		since = cmp.Or(within.Since, until.Add(-past.MaxAge))
	}
	r.result = RetroHunt{
		Since: since, Until: until, Complete: true, Sites: []SiteHits{}, Samples: []api.Event{}, Searches: target.Searches,
	}
	sites, err := hunt(ctx, cmp.Or(within.Scope, "subtree"))
	if err != nil {
		return RetroHunt{}, err
	}
	for _, site := range sites {
		r.result.Hits += site.Hits
		r.result.Complete = r.result.Complete && site.IsComplete()
		r.result.Sites = append(r.result.Sites, site.SiteHits)
		r.result.Hosts = append(r.result.Hosts, site.hosts...)
	}
	days := max(1, until.Sub(since).Hours()/24)
	r.result.Noisy = float64(r.result.Hits) > noisyHitsPerDay*days
	for _, sample := range r.samples {
		r.result.Samples = append(r.result.Samples, sample.row)
	}
	r.result.Warnings = r.warnOfAbsentFields(ctx, cmp.Or(within.Scope, "subtree"))
	return r.result, nil
}

// huntRules fetches the candidates of each site, and matches them.
func (r *run) huntRules(ctx context.Context, scope string) ([]*siteRun, error) {
	sites, err := r.countCandidates(ctx, r.target.Searches, scope)
	if err != nil {
		return nil, err
	}
	limit := shareLimit(sites)
	for _, site := range sites {
		candidates, err := r.fetchSite(ctx, site, limit)
		if err != nil {
			return nil, err
		}
		r.checkSite(site, candidates)
	}
	return sites, nil
}

// warnOfAbsentFields returns the warnings that a search for the target's fields gets. Fields that the samples have need
// no search.
func (r *run) warnOfAbsentFields(ctx context.Context, scope string) []api.QueryWarning {
	var filters []string
	readsHost := slices.Contains(r.target.fields, "host.name")
	for _, field := range r.target.fields {
		if readsHost && logsql.IsOtherHostField(field) {
			continue
		}
		if !slices.ContainsFunc(r.samples, func(c candidate) bool { return c.row[field] != "" }) {
			filters = append(filters, logsql.HasField(field))
		}
	}
	if len(filters) == 0 || len(filters) > maxCheckedFields {
		return nil
	}
	search := Search{Store: r.target.Searches[0].Store, Expr: strings.Join(filters, " or ")}
	if slices.ContainsFunc(r.target.Searches, func(other Search) bool { return other.Store != search.Store }) {
		search.Store = "all"
	}
	request := r.result.Request(search, scope)
	request.Count = true
	request.Deadline = fieldCheckTimeout
	answer, err := r.querier.Query(ctx, request)
	if err != nil { // the hits are right without the warnings
		return nil
	}
	return answer.Warnings
}

// Request returns the query for a search's candidates in the period of a run.
func (h RetroHunt) Request(search Search, scope string) api.QueryRequest {
	return api.QueryRequest{
		Expr: search.Expr, Store: search.Store, Scope: scope, Since: h.Since, Until: h.Until,
		Deadline: queryTimeout, Limit: pageRows,
	}
}

// countCandidates asks all sites in the scope for their numbers of candidates.
func (r *run) countCandidates(ctx context.Context, searches []Search, scope string) ([]*siteRun, error) {
	byCode := map[string]*siteRun{}
	for i, search := range searches {
		if time.Now().After(r.stopAt) {
			return nil, api.Problemf(api.CodeIncomplete, "choose a shorter period, or fewer rules",
				"the sites did not count their events in time")
		}
		request := r.result.Request(search, scope)
		request.Count = true
		result, err := r.querier.Query(ctx, request)
		if err != nil {
			return nil, err
		}
		for _, answer := range result.Sites {
			site := byCode[answer.Site]
			if site == nil {
				site = &siteRun{counts: make([]uint64, len(searches))}
				site.Site, site.Status = answer.Site, statusAnswered
				byCode[answer.Site] = site
			}
			site.recordAnswer(answer)
			site.counts[i] = answer.Rows
			site.hasTimedOut = site.hasTimedOut || answer.TimedOut && answer.Status == "partial"
		}
	}
	return slices.SortedFunc(maps.Values(byCode), func(a, b *siteRun) int { return cmp.Compare(a.Site, b.Site) }), nil
}

// shareLimit returns the most candidates that one search may fetch from one site, so that all stay within
// maxCandidates. A busy site thus never hides the few hits of another.
func shareLimit(sites []*siteRun) uint64 {
	var counts []uint64
	for _, site := range sites {
		counts = append(counts, site.counts...)
	}
	slices.Sort(counts)
	left := uint64(maxCandidates)
	for i, count := range counts {
		share := left / uint64(len(counts)-i)
		if count > share {
			return max(share, 1)
		}
		left -= count
	}
	return maxCandidates
}

// fetchSite fetches up to limit of the newest candidates of each search, and returns them oldest first.
func (r *run) fetchSite(ctx context.Context, site *siteRun, limit uint64) ([]candidate, error) {
	byID := map[string]candidate{}
	for i, search := range r.target.Searches {
		found, err := r.fetchSearch(ctx, site, search, min(site.counts[i], limit))
		if err != nil {
			return nil, err
		}
		site.Unchecked += site.counts[i] - min(site.counts[i], uint64(len(found)))
		maps.Copy(byID, found)
	}
	return slices.SortedFunc(maps.Values(byID), compareCandidates), nil
}

func compareCandidates(a, b candidate) int {
	if order := a.at.Compare(b.at); order != 0 {
		return order
	}
	return cmp.Compare(sequenceOf(a.row), sequenceOf(b.row))
}

func sequenceOf(row api.Event) uint64 {
	sequence, _ := strconv.ParseUint(row["event.sequence"], 10, 64) // a row from another program may have none
	return sequence
}

// fetchSearch pages through the candidates of one search at one site.
func (r *run) fetchSearch(
	ctx context.Context, site *siteRun, search Search, wanted uint64,
) (map[string]candidate, error) {
	found := map[string]candidate{}
	request := r.result.Request(search, site.Site+"!")
	for uint64(len(found)) < wanted && time.Now().Before(r.stopAt) {
		request.Limit = int(min(wanted-uint64(len(found))+1, pageRows)) // a page may repeat the last row
		page, err := r.querier.Query(ctx, request)
		if err != nil {
			return nil, err
		}
		for _, answer := range page.Sites {
			site.recordAnswer(answer)
		}
		before := len(found)
		var oldest time.Time
		for _, row := range page.Events {
			id := strings.Join([]string{search.Store, row[event.Node.String()], row["event.sequence"], row["@timestamp"]}, " ")
			found[id] = newCandidate(search.Store, row)
			oldest = found[id].at
		}
		if len(found) == before {
			break
		}
		// A page that was cut at the size limit of an answer has no cursor. Continue from the time of its last row.
		request.After = page.Next
		if page.Next == "" {
			request.Until = oldest.Add(time.Nanosecond)
		}
	}
	return found, nil
}

// checkSite matches a site's candidates. Each node has its own matcher, because live correlations count by node too.
func (r *run) checkSite(site *siteRun, candidates []candidate) {
	hitsByDay := map[string]uint64{}
	countHit := func(at time.Time) {
		site.Hits++
		hitsByDay[at.In(chinatime.Zone()).Format(time.DateOnly)]++
	}
	matchers := map[string]matcher{}
	var e event.Event
	for _, c := range candidates {
		node := c.row[event.Node.String()]
		if matchers[node] == nil {
			matchers[node] = r.target.newMatcher(countHit)
		}
		offline.FillEvent(&e, c.row)
		e.Class = c.class
		hitsBefore := site.Hits
		if !matchers[node].check(&e) && r.hasConcealedValue(c.row) {
			site.Concealed++
		}
		if site.Hits > hitsBefore {
			r.samples = append(r.samples, c)
		}
	}
	for _, m := range matchers {
		m.finish()
	}
	site.setHits(hitsByDay)
	r.keepNewestSamples()
}

func (r *run) keepNewestSamples() {
	slices.SortFunc(r.samples, func(a, b candidate) int { return compareCandidates(b, a) })
	r.samples = slices.Clone(r.samples[:min(len(r.samples), maxSamples)])
}

// anyFieldFilter matches a regular expression that names no field, and so reads all of them.
var anyFieldFilter = lazyregexp.New(`(^|[( ])~"`)

// hasConcealedValue reports whether a field that the searches read is masked or encrypted in a row.
func (r *run) hasConcealedValue(row api.Event) bool {
	for field, value := range row {
		readsField := func(search Search) bool {
			return anyFieldFilter.MatchString(search.Expr) || strings.Contains(search.Expr, field)
		}
		if searchrule.IsConcealed(value) && slices.ContainsFunc(r.target.Searches, readsField) {
			return true
		}
	}
	return false
}
