package notices

import (
	"context"
	"maps"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/retrohunt/prevalence"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	// A site that misses treeDeadline is asked again alone, with siteDeadline.
	treeDeadline = 20 * time.Second
	siteDeadline = 2 * time.Minute
	// recentWindow is how far the frequent searches for new hits look back.
	recentWindow = 2 * day
	// minRepeatInterval keeps a host that goes on calling from filling the record.
	minRepeatInterval = day
)

func listCodes(sites []api.TopologySite) (codes []identity.Site) {
	for _, site := range sites {
		codes = append(codes, identity.Site(site.Site))
	}
	return codes
}

func (r *record) newRequest(scope string, deadline time.Duration) prevalence.Request {
	return prevalence.Request{Scope: scope, Since: r.decision.Since, Deadline: deadline, InAnyCase: true}
}

// searchPast searches all days of the latest decision at the sites in the request's scope.
func (svc *Service) searchPast(ctx context.Context, r *record, request prevalence.Request, sites []api.TopologySite) []result {
	began := time.Now().UTC()
	// The days are read first, so that the search covers every day that the reply names.
	var traffic, logs *holdings
	task.Each(ctx, []func(){
		func() { traffic = findHoldings(ctx, svc.cfg.Query, logsql.Events, request) },
		func() { logs = findHoldings(ctx, svc.cfg.Query, logsql.Logs, request) },
	}, func(_ context.Context, find func()) { find() })
	if traffic == nil || logs == nil { // ctx has ended
		return nil
	}
	var results []result
	isAnyAnswering := false
	for _, site := range sites {
		code := identity.Site(site.Site)
		a := &answer{At: began, Extent: findExtent(code, slices.Concat(traffic.extents, logs.extents))}
		a.Traffic, a.Logs = joinDays(traffic.days[code]), joinDays(logs.days[code])
		// Neither a link of files nor another vendor's platform answers such queries.
		if site.Limits.ByFiles || site.ThirdParty {
			a = &answer{At: began, Extent: refused}
		}
		isAnyAnswering = isAnyAnswering || a.Extent != refused
		results = append(results, result{Decision: r.decision.At, Site: code, Answer: a})
	}
	if !isAnyAnswering {
		return results
	}
	found := prevalence.FindSightings(ctx, svc.cfg.Query, request, r.listSearchedValues(), listCodes(sites))
	for i := range results {
		at := &results[i]
		at.Hits, at.IsLowerBound = found[at.Site].Sightings, found[at.Site].IsLowerBound
		if at.Answer.Extent != inFull {
			continue
		}
		if found[at.Site].IsFinal {
			at.Answer.setOmissions(found[at.Site].Omissions)
		} else {
			at.Answer.Extent = inPart
		}
	}
	return results
}

// searchRecent looks for new hits in the whole tree. It also returns the sites that have not answered in full, or
// that have a new gap.
func (svc *Service) searchRecent(ctx context.Context, r *record, sites []api.TopologySite) (results []result, missed []identity.Site) {
	request := r.newRequest("subtree", treeDeadline)
	if since := time.Now().Add(-recentWindow); since.After(request.Since) {
		request.Since = since
	}
	found := prevalence.FindSightings(ctx, svc.cfg.Query, request, r.listSearchedValues(), listCodes(sites))
	for _, site := range slices.Sorted(maps.Keys(found)) {
		at := found[site]
		results = append(results, result{Decision: r.decision.At, Site: site, Hits: at.Sightings, IsLowerBound: at.IsLowerBound})
		if !at.IsFinal || r.findSite(site).answer.lacksAny(at.Omissions) {
			missed = append(missed, site)
		}
	}
	return results, missed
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
	var hits []prevalence.Sighting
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
func isRepeated(site identity.Site, known, hit prevalence.Sighting, tickets []cases.Row) bool {
	caller := host{Site: site, Address: hit.Address, Name: hit.Name}
	_, given := caller.findTicket(tickets)
	isAnsweredBetween := !given.Answered.IsZero() && !given.Answered.Before(known.Last) && given.Answered.Before(hit.Last)
	return !hit.IsInbound && (hit.Last.Sub(known.Last) >= minRepeatInterval || isAnsweredBetween)
}
