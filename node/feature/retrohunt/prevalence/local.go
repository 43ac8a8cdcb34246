package prevalence

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/infra/background"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore/observation"
)

const (
	// historyDeadline limits each query that stands between a hit and its lead. Without an answer, the lead is sent.
	historyDeadline = 3 * time.Second
	historyLifetime = time.Hour
	// storingTime is how long an event may take to reach the store, where a search then finds it.
	storingTime = 5 * time.Second
	// maxOwnMatches limits the hosts that a site finds for one fact when it looks back.
	maxOwnMatches = 2000
)

// history is what this site's stored events say about a watched fact. The issuer of the list may not know it.
type history struct {
	readAt            time.Time
	isUsual, isShared bool
}

// leadSender sends the leads about this site's own hosts. It belongs to one job.
type leadSender struct {
	*Service
	histories map[fact.Key]history
	census    Census
}

func (svc *Service) newLeadSender() *leadSender {
	return &leadSender{Service: svc, histories: map[fact.Key]history{}}
}

// evaluateFunc returns the hosts that have a fact, and whether other hosts have asked that address for other names.
type evaluateFunc func(key fact.Key, known Address) (hosts []fact.HostMatch, isShared bool)

// sendLeads sends a lead for each host of the facts, unless it is known to have the fact or the fact is usual here.
func (s *leadSender) sendLeads(ctx context.Context, keys []fact.Key, evaluate evaluateFunc) error {
	maps.DeleteFunc(s.histories, func(_ fact.Key, h history) bool { return time.Since(h.readAt) > historyLifetime })
	if len(keys) == 0 {
		return nil
	}
	reporters, err := s.listOwnReporters()
	if err != nil {
		return err
	}
	listNewHosts := func(item *watch.Item) ([]fact.HostMatch, bool) {
		hosts, isShared := evaluate(item.Key, s.describeItem(item))
		return slices.DeleteFunc(slices.Clone(hosts), func(m fact.HostMatch) bool {
			return slices.ContainsFunc(reporters[item.Key], func(r fact.HostMatch) bool { return isSameHost(r, m) })
		}), isShared
	}
	var items, unread []*watch.Item
	for _, key := range keys {
		item := s.detector.FindItem(key)
		if item == nil {
			continue
		}
		items = append(items, item)
		if hosts, _ := listNewHosts(item); len(hosts) > 0 && s.histories[key].readAt.IsZero() {
			unread = append(unread, item)
		}
	}
	for batch := range slices.Chunk(unread, batchSize) {
		s.readHistories(ctx, batch, reporters)
	}
	var leads []lead.Lead
	for _, item := range items {
		hosts, isShared := listNewHosts(item)
		if (isShared || s.histories[item.Key].isShared) && !item.Server.IsShared {
			err = errors.Join(err, s.reportShared(item.Value))
		}
		if !s.histories[item.Key].isUsual {
			leads = append(leads, s.listLeads(item, hosts)...)
		}
	}
	return errors.Join(err, ctx.Err(), s.cfg.SendLeads(ctx, leads...))
}

func (s *leadSender) listLeads(item *watch.Item, hosts []fact.HostMatch) (leads []lead.Lead) {
	for _, host := range hosts {
		l := newLead(item.Key, host)
		l.Name = s.cfg.MaskHostName(l.Name)
		l.Share = item.Share
		l.IsOutbreak = item.IsOutbreak || len(hosts) >= outbreakHosts
		leads = append(leads, l)
	}
	return leads
}

// listOwnReporters returns the hosts of this site that have each fact already. One that was cleaned gets leads again.
func (s *leadSender) listOwnReporters() (map[fact.Key][]fact.HostMatch, error) {
	hosts, err := s.cfg.ListHosts()
	reporters := map[fact.Key][]fact.HostMatch{}
	for i := range hosts {
		if h := &hosts[i]; h.Site == s.cfg.Site && h.State != compromise.Cleaned {
			for _, f := range s.listFacts(h) {
				reporters[f.Generalize()] = append(reporters[f.Generalize()], reporter{h, f}.toMatch())
			}
		}
	}
	return reporters, err
}

func (s *leadSender) describeItem(item *watch.Item) Address {
	known := Address{Server: item.Server}
	known.IsShared = known.IsShared || s.histories[item.Key].isShared
	known.IsFact = func(name string) bool { return s.detector.FindItem(fact.Key{Kind: fact.Domain, Value: name}) != nil }
	return known
}

// searchItems searches this site alone. The results have the keys of the items.
func (s *leadSender) searchItems(ctx context.Context, items []*watch.Item, request Request) map[fact.Key]*Result {
	request.Scope = s.cfg.Site.String() + "!"
	request.Addresses = map[fact.Key]Address{}
	for _, item := range items {
		key := item.Key
		if item.HasSubdomains {
			key.Kind = past.DomainWithSubdomains
		}
		if isSearchable(key) {
			request.Keys = append(request.Keys, key)
			request.Addresses[key] = s.describeItem(item)
		}
	}
	results := map[fact.Key]*Result{}
	found, _ := Search(ctx, s.cfg.Query, request)
	for key, result := range found {
		results[toPublicKey(key)] = result
	}
	return results
}

func (s *leadSender) readHistories(ctx context.Context, items []*watch.Item, reporters map[fact.Key][]fact.HostMatch) {
	results := s.searchItems(ctx, items, Request{Request: past.Request{Since: time.Now().Add(-recentPeriod), Deadline: historyDeadline}})
	for _, item := range items {
		result := cmp.Or(results[item.Key], &Result{})
		found := result.Found[s.cfg.Site]
		h := history{readAt: time.Now(), isShared: len(result.OtherNames) > 0}
		// Counting the site's hosts is slow, and seldom matters.
		if found.countBefore(item.Baseline.Until) >= fewUsualHosts {
			if s.census.ValidUntil.Before(time.Now()) {
				s.census = s.countSite(ctx, s.cfg.Site, s.census, historyDeadline)
			}
			h.isUsual = isUsualAtSite(countOrdinaryHosts(found, len(reporters[item.Key]), item.Baseline, s.census), s.census)
		}
		s.histories[item.Key] = h
	}
}

// reportShared tells the sites above not to block an address.
func (s *leadSender) reportShared(address string) error {
	key := s.cfg.HashKey(address)
	_, isReported, err := s.cfg.SharedAddresses.Get(s.cfg.Site, key)
	if err == nil && !isReported {
		err = s.cfg.SharedAddresses.Put(key, address)
	}
	if errors.Is(err, observation.ErrFull) { // that shows in health
		return nil
	}
	return err
}

// lookBackJob holds the state of the job that looks back over the time between the search for a fact and its watch.
type lookBackJob struct {
	*leadSender
	// queued holds the version of each issuer's list up to which the items are in due, or have been looked for.
	queued   map[string]uint64
	due      map[fact.Key]*retry
	isStored bool // LookedBack equals queued
}

func (svc *Service) newLookBackJob() background.Job {
	g := &lookBackJob{leadSender: svc.newLeadSender()}
	g.reset()
	return background.Job{
		Name: "look back for watched traces", Pass: g.pass, Begin: func(context.Context) { g.reset() },
		Watch: []background.Watch{background.OnSignal(svc.wakeLookBack)}, Pause: passInterval,
	}
}

func (g *lookBackJob) reset() {
	g.queued = map[string]uint64{}
	g.due = map[fact.Key]*retry{}
	g.isStored = true
}

func (g *lookBackJob) pass(ctx context.Context) (time.Duration, error) {
	if err := g.queueNewItems(); err != nil {
		return 0, err
	}
	var batch []*watch.Item
	wait := maxRetryDelay
	since := time.Now()
	for key, r := range g.due {
		item := g.detector.FindItem(key)
		if item == nil {
			delete(g.due, key)
			continue
		}
		wait = min(wait, time.Until(r.dueAt))
		if len(batch) < batchSize && !time.Now().Before(r.dueAt) {
			batch = append(batch, item)
			since = timeutil.Earlier(since, g.findSince(key))
		}
	}
	if err := g.lookBack(ctx, batch, since); err != nil {
		return 0, err
	}
	if len(g.due) > 0 || g.isStored {
		return max(wait, passInterval), nil
	}
	err := g.cfg.LookedBack.PutAll(g.queued)
	g.isStored = err == nil
	return 0, err
}

// findSince returns the earliest time from which any list wants a fact to be looked for.
func (svc *Service) findSince(key fact.Key) time.Time {
	since := time.Now()
	for _, list := range *svc.lists.Load() {
		if item := list.byKey[key]; item != nil {
			since = timeutil.Earlier(since, item.Since)
		}
	}
	return since
}

func (g *lookBackJob) queueNewItems() error {
	for _, list := range *g.lists.Load() {
		issuer := list.Issuer.String()
		stored, _, err := g.cfg.LookedBack.Get(g.cfg.Site, issuer)
		if err != nil {
			return err
		}
		position := max(stored, g.queued[issuer])
		for i := range list.items {
			if item := &list.items[i]; item.Version > position {
				g.due[item.Key] = &retry{dueAt: time.Now().Add(storingTime), backoff: task.Backoff{First: firstRetryDelay, Max: maxRetryDelay}}
				g.queued[issuer] = max(g.queued[issuer], item.Version)
				g.isStored = false
			}
		}
	}
	return nil
}

func (g *lookBackJob) lookBack(ctx context.Context, items []*watch.Item, since time.Time) error {
	request := past.Request{Since: since, Deadline: siteDeadline, InAnyCase: true}
	results := g.searchItems(ctx, items, Request{Request: request, MaxMatches: maxOwnMatches})
	err := g.sendLeads(ctx, slices.Collect(maps.Keys(results)), func(key fact.Key, _ Address) ([]fact.HostMatch, bool) {
		return results[key].Found[g.cfg.Site].Matches, len(results[key].OtherNames) > 0
	})
	if err != nil {
		return err
	}
	for _, item := range items {
		if result := results[item.Key]; result != nil && result.Cover(g.cfg.Site).Gap == past.Pending {
			r := g.due[item.Key]
			r.dueAt = time.Now().Add(r.backoff.Next())
		} else {
			delete(g.due, item.Key)
		}
	}
	return nil
}
