package notices

import (
	"context"
	"slices"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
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

func (b batch) newRequest(scope string, deadline time.Duration) prevalence.Request {
	return prevalence.Request{Scope: scope, Since: b[0].decision.Since, Deadline: deadline, InAnyCase: true}
}

func (b batch) listValues() (lists []map[int]notice.Candidate) {
	for _, r := range b {
		lists = append(lists, r.listSearchedValues())
	}
	return lists
}

// searchPast searches all days of the latest decisions at the sites in the request's scope. It returns the results of
// each notice.
func (svc *Service) searchPast(ctx context.Context, b batch, request prevalence.Request, sites []api.TopologySite) [][]result {
	// The days are read first, so that the search covers every day that the reply names.
	answers := svc.askForDays(ctx, request, sites)
	var found []map[identity.Site]*prevalence.SiteSightings
	if slices.ContainsFunc(answers, func(a answer) bool { return a.Extent != refused }) {
		found = prevalence.FindSightings(ctx, svc.cfg.Query, request, b.listValues(), listCodes(sites))
	}
	results := make([][]result, len(b))
	for n, r := range b {
		for i, a := range answers {
			at := result{Decision: r.decision.At, Site: identity.Site(sites[i].Site), Answer: &a}
			if found != nil {
				at.addSightings(found[n][at.Site])
			}
			results[n] = append(results[n], at)
		}
	}
	return results
}

func (at *result) addSightings(found *prevalence.SiteSightings) {
	at.Hits, at.IsLowerBound = found.Sightings, found.IsLowerBound
	switch {
	case at.Answer.Extent != inFull:
	case found.IsFinal:
		at.Answer.setOmissions(found.Omissions)
	default:
		at.Answer.Extent = inPart
	}
}

// askForDays returns the days that each site holds, or nothing if ctx has ended.
func (svc *Service) askForDays(ctx context.Context, request prevalence.Request, sites []api.TopologySite) (answers []answer) {
	began := time.Now().UTC()
	var traffic, logs *holdings
	task.Each(ctx, []func(){
		func() { traffic = findHoldings(ctx, svc.cfg.Query, logsql.Events, request) },
		func() { logs = findHoldings(ctx, svc.cfg.Query, logsql.Logs, request) },
	}, func(_ context.Context, find func()) { find() })
	if traffic == nil || logs == nil { // ctx has ended
		return nil
	}
	extents := slices.Concat(traffic.extents, logs.extents)
	for _, site := range sites {
		code := identity.Site(site.Site)
		a := answer{At: began, Extent: findExtent(code, extents)}
		a.Traffic, a.Logs = joinDays(traffic.days[code]), joinDays(logs.days[code])
		// Neither a link of files nor another vendor's platform answers such queries.
		if site.Limits.ByFiles || site.ThirdParty {
			a = answer{At: began, Extent: refused}
		}
		answers = append(answers, a)
	}
	return answers
}

// searchRecent looks for new hits in the whole tree. It returns the answers for each notice.
func (svc *Service) searchRecent(
	ctx context.Context, b batch, sites []api.TopologySite,
) []map[identity.Site]*prevalence.SiteSightings {
	request := b.newRequest("subtree", treeDeadline)
	request.Since = timeutil.Later(request.Since, time.Now().Add(-recentWindow))
	return prevalence.FindSightings(ctx, svc.cfg.Query, request, b.listValues(), listCodes(sites))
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
