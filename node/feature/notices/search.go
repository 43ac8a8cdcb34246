package notices

import (
	"context"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	// A site that misses treeDeadline is asked again, with siteDeadline.
	treeDeadline = 20 * time.Second
	siteDeadline = 2 * time.Minute
	// recentWindow is how far the frequent searches for new hits look back.
	recentWindow = 2 * day
	// minRepeatInterval keeps a host that goes on calling from filling the record.
	minRepeatInterval = day
)

// Sighting says that a host has met a value of a notice. It has no host and no times if the events name no host.
type Sighting struct {
	Value     int       `json:"value" doc:"its index among the values of the notice"`
	Address   string    `json:"address,omitempty"`
	Name      string    `json:"name,omitempty"`
	IsInbound bool      `json:"inbound,omitempty" doc:"the connection came from the notice's address"`
	First     time.Time `json:"first,omitzero"`
	Last      time.Time `json:"last,omitzero"`

	Met string `json:"met,omitempty" doc:"the addresses of a network; a link or value with a port, or its server and the ports used"`
}

func canSearch(c notice.Candidate) bool { return slices.ContainsFunc(c.Observables(), past.CanSearch) }

// batch holds notices that one search serves.
type batch []*record

// formBatches joins the notices that search all that is kept. A batch has no more values than one notice may have, so
// that it takes no longer.
func formBatches(records []*record) (batches []batch) {
	var shared batch
	values := 0
	for _, r := range records {
		if r.decision.Days != allDays {
			batches = append(batches, batch{r})
			continue
		}
		if values+len(r.decision.Ticked) > maxTickedValues && shared != nil {
			batches = append(batches, shared)
			shared, values = nil, 0
		}
		shared = append(shared, r)
		values += len(r.decision.Ticked)
	}
	if shared != nil {
		batches = append(batches, shared)
	}
	return batches
}

func (b batch) newRequest(scope string, deadline time.Duration) past.Request {
	request := past.Request{Purpose: past.ForNotice, Scope: scope, Since: b[0].decision.Since, Deadline: deadline, InAnyCase: true}
	for _, r := range b {
		values := r.listSearchedValues()
		for _, i := range slices.Sorted(maps.Keys(values)) {
			request.Values = append(request.Values, values[i].Observables()...)
		}
	}
	return request
}

// searchPast runs a request of the batch at the sites in its scope, and returns the results of each notice. No result
// exists before all days have been asked for.
func (svc *Service) searchPast(ctx context.Context, b batch, request past.Request, sites []api.TopologySite) [][]result {
	began := time.Now().UTC()
	found := past.Search(ctx, svc.cfg.Query, request)
	results := make([][]result, len(b))
	for n, r := range b {
		for _, site := range sites {
			at := r.readResult(found, site)
			at.Answer.At = began
			results[n] = append(results[n], at)
		}
	}
	return results
}

// readResult returns what a search has found of the notice's values at a site.
func (r *record) readResult(found *past.Result, site api.TopologySite) result {
	at := result{Decision: r.decision.At, Site: identity.Site(site.Site)}
	var keys []fact.Key
	values := r.listSearchedValues()
	for _, i := range slices.Sorted(maps.Keys(values)) {
		for _, value := range values[i].Observables() {
			keys = append(keys, past.ListKeys(value)...)
			finding := found.Find(at.Site, value)
			at.IsLowerBound = at.IsLowerBound || finding.IsLowerBound
			for _, h := range finding.Hits {
				at.Hits = append(at.Hits, Sighting{
					Value: i, Address: h.Address, Name: h.Name, IsInbound: h.IsInbound, First: h.First, Last: h.Last, Met: h.Value,
				})
			}
		}
	}
	coverage := found.Cover(at.Site, keys...)
	at.Answer = &answer{
		Traffic: joinDates(found.ListDays(at.Site, logsql.Events)), Logs: joinDates(found.ListDays(at.Site, logsql.Logs)),
	}
	switch {
	// Neither a link of files nor another vendor's platform answers such queries.
	case site.Limits.ByFiles, site.ThirdParty, !coverage.IsReached && coverage.HasRefused:
		at.Answer = &answer{Extent: refused}
	case !coverage.IsReached:
		at.Answer.Extent = notAnswered
	case coverage.Gap.IsOpen() || coverage.IsMasked:
		at.Answer.Extent = inPart
	default:
		at.Answer.setOmissions(coverage.Omissions)
	}
	return at
}

// searchRecent looks for new hits in the whole tree. The answers in its results cover only the last days.
func (svc *Service) searchRecent(ctx context.Context, b batch, sites []api.TopologySite) [][]result {
	request := b.newRequest("subtree", treeDeadline)
	request.Purpose = past.ForNewHits
	request.Since = timeutil.Later(request.Since, time.Now().Add(-recentWindow))
	return svc.searchPast(ctx, b, request, sites)
}

// storeResults adds what is new to the record, and to r.
func (svc *Service) storeResults(ctx context.Context, r *record, results []result) error {
	// A search that was cut short says nothing about the sites.
	if err := ctx.Err(); err != nil {
		return err
	}
	tickets, err := svc.listTickets(ctx, r)
	if err != nil {
		return err
	}
	var news entry
	for _, found := range results {
		if r.keepNews(&found, tickets) {
			news.Results = append(news.Results, found)
		}
	}
	if len(news.Results) == 0 {
		return nil
	}
	if err := svc.addEntries(ctx, program, r.Number, cases.NoticeChange{}, news); err != nil {
		return err
	}
	r.apply(&news)
	return nil
}

// keepNews removes from a result what the record knows, and reports whether anything is left.
func (r *record) keepNews(found *result, tickets []cases.Row) bool {
	site := r.findSite(found.Site)
	isFirstSearch := r.searchedFor.Before(r.decision.At)
	if found.Answer != nil && !isFirstSearch && !found.Answer.replaces(site.answer) {
		found.Answer = nil
	}
	// Each direction has its own limit, so that probed servers do not displace a host that has called out.
	counts := map[bool]int{}
	for _, hit := range r.listHits(found.Site) {
		counts[hit.IsInbound]++
	}
	var hits []Sighting
	for _, hit := range found.Hits {
		hit.Address, hit.Name = cleanLine(hit.Address, 64), cleanLine(hit.Name, 255)
		switch known := site.findHit(hit); {
		case known != nil:
			if hit.First.Before(known.First) || r.namesMore(known, hit) || isRepeated(found.Site, *known, hit, tickets) {
				hits = append(hits, hit)
			}
		case counts[hit.IsInbound] < maxHitsPerSite:
			counts[hit.IsInbound]++
			hits = append(hits, hit)
		default:
			found.IsLowerBound = true
		}
	}
	found.Hits = hits
	return found.Answer != nil || len(hits) > 0 || found.IsLowerBound && !site.isLowerBound
}

// isRepeated reports whether a host has called out again much later, or after its site has answered for it.
func isRepeated(site identity.Site, known, hit Sighting, tickets []cases.Row) bool {
	caller := host{Site: site, Address: hit.Address, Name: hit.Name}
	_, given := caller.findTicket(tickets)
	isAnsweredBetween := !given.Answered.IsZero() && !given.Answered.Before(known.Last) && given.Answered.Before(hit.Last)
	return !hit.IsInbound && (hit.Last.Sub(known.Last) >= minRepeatInterval || isAnsweredBetween)
}
