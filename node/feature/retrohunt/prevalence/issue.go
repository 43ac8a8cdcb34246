package prevalence

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/infra/background"
	"fengsui/node/site/siteranges"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

const (
	// lookBackMargin covers the events that reach a store between a search and the watch, with times before the search.
	lookBackMargin = day
	// issuedBytesPerSecond keeps a long list that changes all the time from filling slow links.
	issuedBytesPerSecond = 32 << 10
)

// Policy is a site's list, in the version that is in force here.
type Policy struct {
	Issuer  identity.Site
	Version uint64
	// ReadText is called only for a new version.
	ReadText func() (string, error)
}

// Policies carries the lists of facts between sites.
type Policies interface {
	// Issue replaces this site's list, whose version must still be previous.
	Issue(ctx context.Context, body []byte, previous uint64) error
	// List returns the lists of this site and of those above.
	List() ([]Policy, error)
	// Report tells the issuer that this node watches for a list, or why not for all of it.
	Report(ctx context.Context, p Policy, fault error) error
	Watch() <-chan struct{}
}

// issuedList is a policy that has been read. It is never modified.
type issuedList struct {
	Policy
	items []watch.Item
	byKey map[fact.Key]*watch.Item
	fault error
}

// shareDemands hands the demands to the other jobs. The caller must not modify them afterwards.
func (svc *Service) shareDemands(demands map[fact.Key]*demand) {
	svc.demands.Store(&demands)
	task.Signal(svc.wakeIssuer)
}

// isWatchable reports whether a fact is rare, and may be shown to every site. Only a notice's URL is nobody's own.
func isWatchable(e *Entry) bool {
	key := toPublicKey(e.Key)
	mayBeShown := !key.IsPersonal() || key.Kind == fact.URL && e.Host == ""
	return mayBeShown && !e.SearchedAt.IsZero() && e.Prevalence.IsRare()
}

// listItems returns the rare facts of open hosts and of notices, without their versions.
func (svc *Service) listItems(demands map[fact.Key]*demand) (items []watch.Item) {
	entries := slices.DeleteFunc(svc.listEntries(), func(e *Entry) bool { return !isWatchable(e) || !demands[e.Key.Fold()].isActive() })
	slices.SortFunc(entries, func(a, b *Entry) int { return compareKeys(a.Key, b.Key) })
	shares := map[identity.Site]string{}
	positions := map[fact.Key]int{}
	for _, e := range entries {
		if shares[e.Source] == "" {
			shares[e.Source] = svc.cfg.HashKey("share of " + siteranges.CountyOf(e.Source))[:8]
		}
		item := watch.Item{
			Key: toPublicKey(e.Key).Generalize(), HasSubdomains: e.Key.Kind == past.DomainWithSubdomains,
			Server: e.Server, Baseline: e.Baseline,
			IsOutbreak: e.Prevalence.IsOutbreak, Share: shares[e.Source], Since: e.SearchedAt.Add(-lookBackMargin).UTC(),
		}
		for _, found := range e.Found {
			if found.HasMore {
				item.Since = timeutil.Earlier(item.Since, found.First)
			}
		}
		if i, isListed := positions[item.Key]; isListed {
			items[i].HasSubdomains = items[i].HasSubdomains || item.HasSubdomains
			items[i].Since = timeutil.Earlier(items[i].Since, item.Since)
		} else if watch.CanMatch(item.Key) {
			positions[item.Key] = len(items)
			items = append(items, item)
		}
	}
	return items
}

func (svc *Service) newIssuerJob() background.Job {
	return background.Job{
		Name:  "issue the traces to watch for",
		Pass:  svc.issueList,
		Watch: []background.Watch{background.OnSignal(svc.wakeIssuer)},
		Pause: passInterval,
	}
}

// issueList issues this site's list if it has changed.
func (svc *Service) issueList(ctx context.Context) (time.Duration, error) {
	demands := svc.demands.Load()
	if demands == nil {
		return 0, nil
	}
	lists, err := svc.readLists()
	if err != nil {
		return 0, err
	}
	var previous issuedList
	if i := slices.IndexFunc(lists, func(l issuedList) bool { return l.Issuer == svc.cfg.Site }); i >= 0 {
		previous = lists[i]
	}
	items := svc.listItems(*demands)
	for i := range items {
		item := &items[i]
		item.Version = previous.Version + 1
		if old := previous.byKey[item.Key]; old != nil && old.Since.Equal(item.Since) && old.HasSubdomains == item.HasSubdomains {
			item.Version = old.Version
		}
	}
	if reflect.DeepEqual(items, previous.items) {
		return 0, nil
	}
	body, err := watch.Encode(items)
	if err == nil {
		err = svc.cfg.Policies.Issue(ctx, body, previous.Version)
	}
	if err == nil {
		task.Sleep(ctx, time.Duration(len(body)/issuedBytesPerSecond)*time.Second)
	}
	return 0, err
}

// readLists returns the lists in force. It parses only those that differ from the loaded ones.
func (svc *Service) readLists() (lists []issuedList, err error) {
	policies, err := svc.cfg.Policies.List()
	if err != nil {
		return nil, err
	}
	loaded := *svc.lists.Load()
	for _, p := range policies {
		if i := slices.IndexFunc(loaded, func(l issuedList) bool { return l.Issuer == p.Issuer && l.Version == p.Version }); i >= 0 {
			lists = append(lists, loaded[i])
			continue
		}
		list := issuedList{Policy: p, byKey: map[fact.Key]*watch.Item{}}
		text, readErr := p.ReadText()
		list.items, err = watch.Parse(text)
		list.fault = cmp.Or(readErr, err)
		for i := range list.items {
			list.byKey[list.items[i].Key] = &list.items[i]
		}
		lists = append(lists, list)
	}
	slices.SortFunc(lists, func(a, b issuedList) int { return cmp.Compare(a.Issuer, b.Issuer) })
	return lists, nil
}

// LoadLists starts to watch for the lists in force. Call it before the first packet is read.
func (svc *Service) LoadLists() error {
	lists, err := svc.readLists()
	loaded := *svc.lists.Load()
	if err != nil || slices.EqualFunc(lists, loaded, func(a, b issuedList) bool { return a.Issuer == b.Issuer && a.Version == b.Version }) {
		return err
	}
	var items []watch.Item
	for _, list := range lists {
		items = append(items, list.items...)
	}
	svc.detector.SetItems(items)
	// The engine starts all its inspectors anew when a detector comes or goes.
	switch wasWatching := slices.ContainsFunc(loaded, func(l issuedList) bool { return len(l.items) > 0 }); {
	case len(items) > 0 && !wasWatching:
		svc.cfg.SetDetector(svc.detector)
	case len(items) == 0 && wasWatching:
		svc.cfg.SetDetector(nil)
	}
	svc.lists.Store(&lists)
	task.Signal(svc.wakeLookBack)
	task.Signal(svc.wakeScheduler)
	task.Signal(svc.hits.wake)
	return nil
}

func (svc *Service) newLoaderJob() background.Job {
	reported := map[identity.Site]uint64{}
	pass := func(ctx context.Context) (time.Duration, error) {
		if err := svc.LoadLists(); err != nil {
			return 0, err
		}
		for _, list := range *svc.lists.Load() {
			if reported[list.Issuer] == list.Version {
				continue
			}
			if err := svc.cfg.Policies.Report(ctx, list.Policy, list.fault); err != nil {
				return 0, err
			}
			reported[list.Issuer] = list.Version
		}
		return 0, nil
	}
	return background.Job{
		Name: "load the traces to watch for", Pass: pass, EveryNode: true,
		Watch: []background.Watch{svc.cfg.Policies.Watch, svc.cfg.Tree.Changed},
	}
}

// isWatchedAbove reports whether a fact is on the list of a site above.
func (svc *Service) isWatchedAbove(key fact.Key) bool {
	return slices.ContainsFunc(*svc.lists.Load(), func(l issuedList) bool { return l.Issuer != svc.cfg.Site && l.byKey[key] != nil })
}
