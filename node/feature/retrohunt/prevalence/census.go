package prevalence

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

const (
	// A count is valid for censusCostFactor times as long as it took, within these bounds.
	censusCostFactor = 1000
	minCensusAge     = 10 * time.Second
	maxCensusAge     = day
	// maxCensusPass is how long sites are counted before the results are stored.
	maxCensusPass = 5 * time.Second

	fromInside = `(source.ip:ipv4_range("10.0.0.0/8") or source.ip:ipv4_range("172.16.0.0/12") or ` +
		`source.ip:ipv4_range("192.168.0.0/16") or network.direction:in("outbound","internal")) ` +
		`-network.direction:="inbound"`
)

// Census counts the hosts of a site that have events. It leaves out those of the sites below that its traffic shows.
type Census struct {
	Hosts int `json:"hosts"`
	// WatchedSince is the time by which half of them had been seen, both in traffic and in logs.
	WatchedSince time.Time `json:"watched_since,omitzero"`
	At           time.Time `json:"at"`
	ValidUntil   time.Time `json:"valid_until"`
}

// countSites counts the sites whose census was out of date at the latest search. It asks one site at a time.
func (svc *Service) countSites(ctx context.Context) error {
	var searchedAt time.Time
	for _, e := range svc.listEntries() {
		if e.SearchedAt.After(searchedAt) {
			searchedAt = e.SearchedAt
		}
	}
	if time.Since(searchedAt) > day {
		return nil
	}
	sites, err := svc.cfg.ListSites()
	if err != nil {
		return err
	}
	known := svc.copyCensuses()
	counted := map[string]Census{}
	began := time.Now()
	for _, site := range sites {
		if site.CanBeAsked() && known[identity.Site(site.Site)].ValidUntil.Before(searchedAt) && time.Since(began) < maxCensusPass {
			counted[site.Site] = svc.countSite(ctx, identity.Site(site.Site), known[identity.Site(site.Site)], siteDeadline)
		}
	}
	if len(counted) == 0 || ctx.Err() != nil {
		return ctx.Err()
	}
	if err := svc.cfg.Censuses.PutAll(counted); err != nil {
		return err
	}
	// Older results keep their totals. Otherwise each count would send all of them down again.
	uncounted := slices.DeleteFunc(svc.listEntries(), func(e *Entry) bool {
		return e.Prevalence.TotalHosts > 0 && time.Since(e.SearchedAt) > maxResultAge
	})
	return svc.updateEntries(listKeys(uncounted), func(*Entry) {})
}

// countSite keeps the earlier numbers if the site does not answer.
func (svc *Service) countSite(ctx context.Context, site identity.Site, earlier Census, deadline time.Duration) Census {
	var census Census
	began := time.Now()
	for store, expr := range map[string]string{
		logsql.Events: fromInside + past.GroupByHost(logsql.Events, "source.ip"),
		logsql.Logs:   "*" + past.GroupByHost(logsql.Logs),
	} {
		answer, err := svc.cfg.Query(ctx, api.QueryRequest{
			Expr: expr, Store: store, Scope: site.String() + "!", Since: began.Add(-recentPeriod),
			Deadline: deadline, Limit: wire.QueryRowsMax,
		})
		if err != nil || !answer.HasSearchedAllHeld() {
			census = earlier
			break
		}
		set := past.NewHostSet()
		for _, row := range answer.Events {
			set.AddRow(store, row)
		}
		hosts := slices.DeleteFunc(set.ListHosts(site, past.KeepAll), func(h fact.HostMatch) bool {
			return findOwnSite(site, h, svc.cfg.FindHostSite) != site
		})
		census.Hosts = max(census.Hosts, len(hosts))
		if len(hosts) > 0 && hosts[len(hosts)/2].First.After(census.WatchedSince) {
			census.WatchedSince = hosts[len(hosts)/2].First
		}
	}
	census.At = time.Now()
	census.ValidUntil = census.At.Add(min(max(censusCostFactor*time.Since(began), minCensusAge), maxCensusAge))
	return census
}
