package retrohunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	maxSiteHosts = 100
	// Up to maxSitesAskedAlone sites with candidates are searched one by one, so that the others are not asked again.
	maxSitesAskedAlone = 3
)

// ForIndicator returns the target that finds the events with an indicator, which need not be in the library. kind may
// be empty, unless the value's form fits several kinds.
func ForIndicator(kind, value string) (Target, error) {
	parsed, err := claim.Parse(kind, value)
	if err != nil {
		return Target{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	target := Target{indicator: parsed.Observable()}
	if !past.CanSearch(target.indicator) {
		return Target{}, api.Problemf(api.CodeBadRequest, "",
			"patterns, mail addresses and SHA-512 digests cannot be searched in stored events")
	}
	for _, store := range []string{logsql.Events, logsql.Logs} {
		target.Searches = append(target.Searches, Search{Store: store, Expr: past.BuildFilter(store, target.indicator)})
	}
	return target, nil
}

// huntIndicator searches the past of the sites that have candidates.
func (r *run) huntIndicator(ctx context.Context, scope string) ([]*siteRun, error) {
	counted := r.target.Searches
	for _, store := range []string{logsql.Events, logsql.Logs} {
		if filter := past.FilterWithoutDigest(store, r.target.indicator.Kind); filter != "" {
			counted = append(slices.Clip(counted), Search{Store: store, Expr: filter})
		}
	}
	sites, err := r.countCandidates(ctx, counted, scope)
	if err != nil {
		return nil, err
	}
	due := slices.DeleteFunc(slices.Clone(sites), func(s *siteRun) bool { return slices.Max(s.counts) == 0 && !s.hasTimedOut })
	searchCtx, cancel := context.WithDeadline(ctx, r.stopAt)
	defer cancel()
	request := past.Request{
		Purpose: past.ForHunt, Scope: scope, Since: r.result.Since, Until: r.result.Until, Deadline: queryTimeout, InAnyCase: true,
	}
	request.Values = append(request.Values, r.target.indicator)
	isOneByOne := len(due) <= maxSitesAskedAlone || slices.ContainsFunc(sites, func(s *siteRun) bool { return s.Status == "late" })
	var found *past.Result
	for _, site := range due {
		if isOneByOne {
			request.Scope = site.Site + "!"
		}
		if isOneByOne || found == nil {
			found = past.Search(searchCtx, r.querier.QueryStatistics, request)
		}
		coverage := found.Cover(identity.Site(site.Site), past.ListKeys(r.target.indicator)...)
		if coverage.Err != nil && searchCtx.Err() == nil {
			return nil, coverage.Err
		}
		site.setCoverage(coverage)
		r.addFinding(site, found)
	}
	return sites, cmp.Or(ctx.Err(), r.fetchSamples(ctx, due))
}

func (s *siteRun) setCoverage(coverage past.Coverage) {
	s.Status, s.Reason = cmp.Or(coverage.Status, statusAnswered), coverage.Reason
	if coverage.Gap != "" && coverage.IsReached {
		s.Status = "partial"
	}
	for _, omission := range coverage.Omissions {
		if omission.Digest != "" && s.Reason == "" {
			s.Reason = fmt.Sprintf("the digest %s was not computed for files from %s to %s", omission.Digest,
				beijing.FormatMinute(omission.From, "?"), beijing.FormatMinute(omission.Until, "?"))
		}
	}
}

func (r *run) addFinding(site *siteRun, found *past.Result) {
	code := identity.Site(site.Site)
	finding := found.Find(code, r.target.indicator)
	site.Concealed = int(found.CountConcealed(code))
	site.lastHit = finding.Exact.Last
	site.setHits(finding.Days)
	if candidates := site.counts[0] + site.counts[1]; finding.IsLowerBound {
		site.Unchecked = max(1, candidates-min(candidates, finding.Exact.Events))
	}
	for _, hit := range finding.Hits {
		if hit.Value == r.target.indicator.Value {
			hit.Value = ""
		}
		if !hit.IsInbound && !hit.First.IsZero() && len(site.hosts) < maxSiteHosts {
			site.hosts = append(site.hosts, hit.HostMatch)
		}
	}
}

// fetchSamples reads the newest events of the sites with the latest hits.
func (r *run) fetchSamples(ctx context.Context, sites []*siteRun) error {
	slices.SortFunc(sites, func(a, b *siteRun) int { return b.lastHit.Compare(a.lastHit) })
	for _, site := range sites {
		if site.Hits == 0 || len(r.samples) == maxSamples && !site.lastHit.After(r.samples[maxSamples-1].at) || time.Now().After(r.stopAt) {
			continue
		}
		for _, search := range r.target.Searches {
			request := r.result.Request(search, site.Site+"!")
			request.Until = site.lastHit.Add(time.Nanosecond)
			request.Limit = api.DefaultPageSize
			page, err := r.querier.Query(ctx, request)
			if err != nil {
				return err
			}
			for _, row := range page.Events {
				if past.MatchEvent(search.Store, row, r.target.indicator) {
					r.samples = append(r.samples, newCandidate(search.Store, row))
				}
			}
		}
		r.keepNewestSamples()
	}
	return nil
}
