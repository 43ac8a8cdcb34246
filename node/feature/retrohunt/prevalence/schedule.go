package prevalence

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

const (
	// A site that misses treeDeadline is asked again alone, with siteDeadline.
	treeDeadline = 20 * time.Second
	siteDeadline = 2 * time.Minute

	// Among thousands of hosts, one changes every second. Listing their facts may take one part in restFactor of the time.
	restFactor = 100
	maxRest    = 10 * time.Second

	gapPollInterval = 5 * time.Second // for the return of a missing site
	firstRetryDelay = 2 * time.Second
	maxRetryDelay   = time.Hour
)

// scheduler holds the state of the job that searches the whole tree.
type scheduler struct {
	*Service
	logPosition  uint64
	restUntil    time.Time
	waitingSince map[fact.Key]time.Time
}

func (svc *Service) newScheduler() *scheduler { return &scheduler{Service: svc} }

func (s *scheduler) pass(ctx context.Context) (time.Duration, error) {
	if err := s.receiveReports(); err != nil {
		return 0, err
	}
	task.Sleep(ctx, time.Until(s.restUntil))
	began := time.Now()
	hosts, err := s.cfg.ListHosts()
	if err != nil {
		return 0, err
	}
	demands, err := s.listDemands(hosts)
	if err != nil {
		return 0, err
	}
	s.restUntil = began.Add(min(restFactor*time.Since(began), maxRest))
	if err := s.reviseEntries(demands); err != nil {
		return 0, err
	}
	if err := s.admitFacts(demands); err != nil {
		return 0, err
	}
	due := slices.DeleteFunc(s.listEntries(), func(e *Entry) bool { return !e.isDue(demands[e.Key.Fold()]) })
	if len(due) > 0 && s.batches.Allow() {
		if err := s.searchTree(ctx, chooseBatch(due), demands); err != nil {
			return 0, err
		}
	}
	if err := s.addFindingsOfSites(demands); err != nil {
		return 0, err
	}
	s.shareDemands(demands)
	return s.computeWait(demands), errors.Join(s.deliverResults(ctx, demands), s.reviseLeads(ctx, hosts, demands))
}

// computeWait returns the time until the next pass, unless something changes.
func (s *scheduler) computeWait(demands map[fact.Key]*demand) time.Duration {
	for _, since := range s.waitingSince {
		if time.Since(since) <= parentTimeout+passInterval { // the link to the parent may fail meanwhile
			return passInterval
		}
	}
	if slices.ContainsFunc(s.listEntries(), func(e *Entry) bool { return e.isDue(demands[e.Key.Fold()]) }) {
		return passInterval
	}
	return idleInterval
}

// isDue reports whether the fact waits for its search.
func (e *Entry) isDue(d *demand) bool {
	return d.isActive() && e.Prevalence.Exclusion == "" && (e.Rounds == 0 || e.SearchedAt.Before(d.noticedAt))
}

// newRequest returns a search for the facts of some entries, without its scope and deadline.
func newRequest(entries []*Entry, demands map[fact.Key]*demand) Request {
	request := Request{Request: past.Request{Keys: listKeys(entries), InAnyCase: true}, Addresses: map[fact.Key]Address{}}
	for _, e := range entries {
		request.Addresses[e.Key] = Address{Server: e.Server}
		if d := demands[e.Key.Fold()]; d != nil && e.Key.Kind == fact.Address {
			request.Addresses[e.Key] = d.describeAddress(e)
		}
	}
	return request
}

// searchTree searches the last 30 days, so that the first leads wait for no more.
func (svc *Service) searchTree(ctx context.Context, batch []*Entry, demands map[fact.Key]*demand) error {
	began := time.Now()
	request := newRequest(batch, demands)
	request.Scope = "subtree"
	request.Deadline = treeDeadline
	request.IsNewestOnly = true
	results, _ := Search(ctx, svc.cfg.Query, request)
	if err := ctx.Err(); err != nil {
		return err
	}
	sites, err := svc.cfg.ListSites()
	if err != nil {
		return err
	}
	for _, result := range results {
		if err := result.Cover(svc.cfg.Site).Err; err != nil {
			svc.cfg.Logger.Info("the stored events could not be searched", "reason", err)
			break
		}
	}
	return svc.updateEntries(listKeys(batch), func(e *Entry) {
		e.Rounds++
		e.SearchedAt = began
		clear(e.Gaps)
		e.addNames(results[e.Key])
		for _, site := range sites {
			e.addResult(identity.Site(site.Site), results[e.Key], !site.Limits.ByFiles)
		}
	})
}

// searchOlder searches all that is kept for a batch of the facts that have had their first search.
func (svc *Service) searchOlder(ctx context.Context) (time.Duration, error) {
	due := slices.DeleteFunc(svc.listEntries(), func(e *Entry) bool { return !e.lacksOlder() })
	if len(due) == 0 {
		return idleInterval, nil
	}
	// Somebody waits for the facts of a notice.
	reserve := 0.0
	batch := slices.DeleteFunc(slices.Clone(due), func(e *Entry) bool { return e.Host != "" })
	if len(batch) == 0 {
		batch, reserve = due, batchBurst/2
	}
	if svc.batches.Tokens() < reserve+1 {
		return batchInterval, nil
	}
	batch = chooseBatch(batch)
	request := newRequest(batch, svc.loadDemands())
	request.Scope = "subtree"
	request.Deadline = treeDeadline
	began := time.Now()
	results, windows := Search(ctx, svc.cfg.Query, request)
	svc.batches.ReserveN(time.Now(), min(windows, batchBurst))
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	return passInterval, svc.updateEntries(listKeys(batch), func(e *Entry) {
		result := results[e.Key]
		if result == nil || e.SearchedAt.After(began) { // the entry was replaced or searched anew meanwhile
			return
		}
		e.addNames(result)
		for site, gap := range e.Gaps {
			if gap == past.Older {
				e.addResult(site, result, true /* canBeAsked */)
			}
		}
	})
}

// loadDemands returns nil before the scheduler's first pass.
func (svc *Service) loadDemands() map[fact.Key]*demand {
	if shared := svc.demands.Load(); shared != nil {
		return *shared
	}
	return nil
}

// gapFiller holds the state of the job that asks the sites that were missing, one at a time.
type gapFiller struct {
	*Service
	retries map[identity.Site]*retry
}

// retry holds the progress at one site since it became reachable.
type retry struct {
	backoff task.Backoff
	dueAt   time.Time
	// offset rotates the facts, so that those which the site always refuses do not hold up the others.
	offset int
}

func (svc *Service) newGapFiller() *gapFiller {
	return &gapFiller{Service: svc, retries: map[identity.Site]*retry{}}
}

func (g *gapFiller) pass(ctx context.Context) (time.Duration, error) {
	missing := map[identity.Site][]*Entry{}
	for _, e := range g.listEntries() {
		for site, gap := range e.Gaps {
			if gap.IsOpen() && gap != past.Older {
				missing[site] = append(missing[site], e)
			}
		}
	}
	if len(missing)+len(g.retries) == 0 {
		return idleInterval, nil
	}
	sites, err := g.cfg.ListSites()
	if err != nil {
		return 0, err
	}
	retries := map[identity.Site]*retry{}
	for _, site := range sites {
		code := identity.Site(site.Site)
		if site.CanBeAsked() && !site.ThirdParty && len(missing[code]) > 0 {
			retries[code] = cmp.Or(g.retries[code], &retry{backoff: task.Backoff{First: firstRetryDelay, Max: maxRetryDelay}})
			err = errors.Join(err, g.retrySite(ctx, code, retries[code], listKeys(missing[code])))
		}
	}
	g.retries = retries
	return gapPollInterval, err
}

// retrySite asks a site for a batch of the facts, unless it has just failed.
func (g *gapFiller) retrySite(ctx context.Context, site identity.Site, r *retry, keys []fact.Key) error {
	if time.Now().Before(r.dueAt) {
		return nil
	}
	slices.SortFunc(keys, compareKeys)
	r.offset %= len(keys)
	batch := slices.Concat(keys[r.offset:], keys[:r.offset])[:min(len(keys), batchSize)]
	hasAnswered, windows, err := g.searchSite(ctx, site, batch)
	// The site reads no more months in a minute than if it had to read only the last.
	rest := time.Duration(max(0, windows-1)) * gapPollInterval
	if !hasAnswered {
		r.offset += len(batch)
		rest += r.backoff.Next()
	}
	r.dueAt = time.Now().Add(rest)
	return err
}

// searchSite searches all that one site keeps, and reports whether it has answered in full for any fact.
func (svc *Service) searchSite(ctx context.Context, site identity.Site, keys []fact.Key) (hasAnswered bool, windows int, err error) {
	var entries []*Entry
	for _, key := range keys {
		if e := svc.findEntry(key); e != nil {
			entries = append(entries, e)
		}
	}
	request := newRequest(entries, svc.loadDemands())
	request.Scope = site.String() + "!"
	request.Deadline = siteDeadline
	results, windows := Search(ctx, svc.cfg.Query, request)
	if err := ctx.Err(); err != nil {
		return false, windows, err
	}
	err = svc.updateEntries(keys, func(e *Entry) {
		result := results[e.Key]
		if result == nil { // the entry was replaced meanwhile, in another spelling
			return
		}
		e.addNames(result)
		e.addResult(site, result, true /* canBeAsked */)
		hasAnswered = hasAnswered || !e.Gaps[site].IsOpen()
	})
	return hasAnswered, windows, err
}
