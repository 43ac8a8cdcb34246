package prevalence

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"fengsui/analyze/engine"
	"fengsui/cascade/acts/actlog"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/retrohunt/watch"
	"fengsui/node/infra/background"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore"
)

const (
	// The passes of a job are at least passInterval apart. Without work or a change, they are idleInterval apart.
	passInterval = time.Second
	idleInterval = time.Minute
	// maxCensuses exceeds the number of sites in any tree.
	maxCensuses = 10_000
)

// Storage holds the collections of a [Service].
type Storage struct {
	Entries  *lwwstore.Collection[*Entry]
	Received *lwwstore.Collection[Report]
	Censuses *lwwstore.Collection[Census]
	Notices  *lwwstore.Collection[Notice]
	// LookedBack holds the version of each site's list up to which this site has looked back.
	LookedBack *lwwstore.Collection[uint64]
	// SharedAddresses holds the addresses of the watch that hosts have asked for other names.
	SharedAddresses *lwwstore.Collection[string]
}

// OpenStorage opens the collections. Only the shared addresses leave the site.
func OpenStorage(store *lwwstore.Store) Storage {
	return Storage{
		Entries:  lwwstore.NewCollection[*Entry](store, lwwstore.Options{Name: "fact-searches", MaxKeysPerOrigin: 2 * MaxFacts}),
		Received: lwwstore.NewCollection[Report](store, lwwstore.Options{Name: "fact-reports", MaxKeysPerOrigin: MaxFacts, TTL: retention}),
		Censuses: lwwstore.NewCollection[Census](store, lwwstore.Options{Name: "host-censuses", MaxKeysPerOrigin: maxCensuses}),
		Notices:  lwwstore.NewCollection[Notice](store, lwwstore.Options{Name: "searched-notices", TTL: noticeRetention}),

		LookedBack: lwwstore.NewCollection[uint64](store, lwwstore.Options{Name: "watch-positions", MaxKeysPerOrigin: maxCensuses}),
		SharedAddresses: lwwstore.NewCollection[string](store,
			lwwstore.Options{Name: "shared-addresses", ReplicateUp: true, MaxKeysPerOrigin: maxFactsPerSite, TTL: recentPeriod}),
	}
}

// Config holds what a [Service] needs. All fields are required.
type Config struct {
	Storage
	Site   identity.Site
	Tree   *topology.Lineage
	Log    actlog.Log // carries results to the sites below
	Logger *slog.Logger
	// Now is the time by which results expire.
	Now func() time.Time
	// HashKey turns a text into a key that may be stored unencrypted.
	HashKey func(text string) string

	Query        past.QueryFunc
	ListHosts    func() ([]compromise.HostFacts, error)
	WatchHosts   background.Watch
	FindHostSite FindSiteFunc
	// ListSites lists this site and those below.
	ListSites func() ([]api.TopologySite, error)
	// CanParentAsk reports whether queries from above reach this site now.
	CanParentAsk   func() bool
	LoadProtection func() Protection
	SendLeads      func(context.Context, ...lead.Lead) error
	ListLeads      func() ([]lead.Lead, error)
	// ReviseLeads withdraws or restores the leads from each of the facts, whose keys are generalized.
	ReviseLeads func(ctx context.Context, isFalse map[fact.Key]bool) error

	Policies Policies
	// SetDetector puts a detector into the engine. nil removes it.
	SetDetector func(engine.Detector)
	IsInside    func(netip.Addr) bool
	// MaskHostName returns the form of a name that may leave the site.
	MaskHostName func(string) string
}

// Service runs the searches on the leader. It knows their results, and keeps watch, on every node. It is safe for concurrent use.
type Service struct {
	cfg     Config
	refused atomic.Uint64
	// batches is the budget of all searches of the tree.
	batches *rate.Limiter
	// Each job is signalled when a collection changes.
	wakeScheduler, wakeGapFiller, wakeCensus chan struct{}
	wakeIssuer, wakeLookBack, wakeOlder      chan struct{}
	// demands holds those of the scheduler's last pass, and is nil before the first of a term.
	demands atomic.Pointer[map[fact.Key]*demand]

	detector *watch.Detector
	hits     *hitBuffer
	// lists holds the lists in force at this site, those of the highest issuers first.
	lists atomic.Pointer[[]issuedList]
	// updateMu lets one job at a time change entries.
	updateMu sync.Mutex

	// mu guards the copies of the collections. Their watchers take it, so nothing is written while it is held.
	mu       sync.Mutex
	entries  map[fact.Key]*Entry // by folded key
	received map[fact.Key]Report
	censuses map[identity.Site]Census
	// overBudget holds the facts that wait for a share. Only the leader knows them.
	overBudget map[fact.Key]bool
}

// New loads the stored results.
func New(cfg Config) (*Service, error) {
	svc := &Service{cfg: cfg, entries: map[fact.Key]*Entry{}, received: map[fact.Key]Report{}, censuses: map[identity.Site]Census{}}
	svc.batches = rate.NewLimiter(rate.Every(batchInterval), batchBurst)
	svc.wakeScheduler = make(chan struct{}, 1)
	svc.wakeGapFiller = make(chan struct{}, 1)
	svc.wakeCensus = make(chan struct{}, 1)
	svc.wakeOlder = make(chan struct{}, 1)
	svc.wakeIssuer = make(chan struct{}, 1)
	svc.wakeLookBack = make(chan struct{}, 1)
	svc.hits = newHitBuffer()
	svc.detector = watch.NewDetector(cfg.IsInside, svc.hits.add)
	svc.lists.Store(new([]issuedList))
	return svc, errors.Join(
		cfg.SharedAddresses.Watch(func(lwwstore.Item[string]) { task.Signal(svc.wakeScheduler) }),
		cfg.Notices.Watch(func(lwwstore.Item[Notice]) { task.Signal(svc.wakeScheduler) }),
		mirrorCollection(svc, cfg.Entries, svc.entries, func(it lwwstore.Item[*Entry]) fact.Key { return it.Value.Key.Fold() }),
		mirrorCollection(svc, cfg.Received, svc.received, func(it lwwstore.Item[Report]) fact.Key { return it.Value.Key.Fold() }),
		mirrorCollection(svc, cfg.Censuses, svc.censuses, func(it lwwstore.Item[Census]) identity.Site { return identity.Site(it.Key) }),
	)
}

// mirrorCollection keeps this site's items in a map.
func mirrorCollection[K comparable, V any](svc *Service, from *lwwstore.Collection[V], to map[K]V, keyOf func(lwwstore.Item[V]) K) error {
	keys := map[string]K{}
	return from.Watch(func(it lwwstore.Item[V]) {
		svc.mu.Lock()
		defer svc.mu.Unlock()
		switch {
		case it.Origin != svc.cfg.Site:
		case it.Deleted:
			delete(to, keys[it.Key])
			delete(keys, it.Key)
		default:
			keys[it.Key] = keyOf(it)
			to[keys[it.Key]] = it.Value
		}
		task.Signal(svc.wakeScheduler)
		task.Signal(svc.wakeGapFiller)
		task.Signal(svc.wakeOlder)
		task.Signal(svc.wakeCensus)
	})
}

// ListJobs returns the service's work. The jobs are separate, so that no slow site holds up the search for a new fact.
func (svc *Service) ListJobs() []background.Job {
	return []background.Job{{
		Name:  "search for traces of intrusions",
		Pass:  svc.newScheduler().pass,
		Watch: []background.Watch{background.OnSignal(svc.wakeScheduler), svc.cfg.WatchHosts, svc.cfg.Log.Watch},
		Pause: passInterval,
		Begin: func(context.Context) { svc.demands.Store(nil) },
	}, {
		Name:  "search the sites that were missing",
		Pass:  svc.newGapFiller().pass,
		Watch: []background.Watch{background.OnSignal(svc.wakeGapFiller)},
		Pause: passInterval,
	}, {
		Name:  "search the older months",
		Pass:  svc.searchOlder,
		Watch: []background.Watch{background.OnSignal(svc.wakeOlder)},
		Pause: passInterval,
	}, {
		Name:  "count the hosts of sites",
		Pass:  background.Every(idleInterval, svc.countSites),
		Watch: []background.Watch{background.OnSignal(svc.wakeCensus)},
		Pause: passInterval,
	}, svc.newIssuerJob(), svc.newLoaderJob(), svc.newLookBackJob(), svc.newHitJob()}
}

// Find returns the prevalence of a fact, unless it has not been searched. The caller must not modify its lists.
func (svc *Service) Find(key fact.Key) (fact.Prevalence, bool) {
	key = key.Fold()
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if report, ok := svc.received[key]; ok {
		return report.Prevalence, true
	}
	if e := svc.entries[key]; e != nil && e.hasResult() {
		return e.Prevalence, true
	}
	if svc.overBudget[key] && svc.entries[key] == nil {
		return fact.Prevalence{Exclusion: fact.OverBudget}, true
	}
	return fact.Prevalence{}, false
}

func (svc *Service) findEntry(key fact.Key) *Entry {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	return svc.entries[key.Fold()]
}

func (svc *Service) findReport(key fact.Key) (Report, bool) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	report, ok := svc.received[key.Fold()]
	return report, ok
}

func (svc *Service) listEntries() []*Entry {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	return slices.Collect(maps.Values(svc.entries))
}

func (svc *Service) copyCensuses() map[identity.Site]Census {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	return maps.Clone(svc.censuses)
}

func (svc *Service) buildStorageKey(key fact.Key) string {
	return svc.cfg.HashKey(string(key.Kind) + " " + key.Fold().Value)
}

func (svc *Service) listSiteCodes() ([]identity.Site, error) {
	sites, err := svc.cfg.ListSites()
	var codes []identity.Site
	for _, site := range sites {
		codes = append(codes, identity.Site(site.Site))
	}
	slices.Sort(codes)
	return codes, err
}

// updateEntries lets edit change a copy of each entry, assesses it again, and stores those that differ.
func (svc *Service) updateEntries(keys []fact.Key, edit func(*Entry)) error {
	if len(keys) == 0 {
		return nil
	}
	sites, err := svc.listSiteCodes()
	if err != nil {
		return err
	}
	svc.updateMu.Lock()
	defer svc.updateMu.Unlock()
	censuses := svc.copyCensuses()
	changed := map[string]*Entry{}
	for _, key := range keys {
		stored := svc.findEntry(key)
		if stored == nil {
			continue
		}
		e := stored.clone()
		edit(e)
		e.dropSurplusMatches()
		if !e.SearchedAt.IsZero() {
			e.Prevalence = e.assess(sites, censuses, svc.cfg.FindHostSite)
		}
		if !reflect.DeepEqual(e.Prevalence, stored.Prevalence) {
			e.IsDelivered = false
		}
		if !reflect.DeepEqual(e, stored.clone()) {
			changed[svc.buildStorageKey(key)] = e
		}
	}
	return svc.cfg.Entries.PutAll(changed)
}

func listKeys(entries []*Entry) (keys []fact.Key) {
	for _, e := range entries {
		keys = append(keys, e.Key)
	}
	return keys
}

func compareKeys(a, b fact.Key) int {
	return cmp.Or(cmp.Compare(slices.Index(searchedKinds, a.Kind), slices.Index(searchedKinds, b.Kind)), cmp.Compare(a.Value, b.Value))
}
