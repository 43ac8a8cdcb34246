package datasec

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dataclass"
	"fengsui/analyze/engine"
	"fengsui/analyze/vuln"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	sourcesMax     = 500
	assetsMax      = 50_000
	correctionsMax = 20_000
	pollInterval   = 15 * time.Second // between checks for due work or new leadership
)

// Config configures a Catalog.
type Config struct {
	Docs         *docstore.Store
	Observations *lwwstore.Store
	Tree         *topology.Lineage
	Mounts       []string // only local folders below these may be scanned
	Jobs         *background.Runner
	SetDetector  func(engine.Detector) // installs the detector that observes API traffic; nil removes it
	Raise        func(*alert.Alert)
	// SubmitFindings submits findings to vulnerability management.
	SubmitFindings vuln.Intake
	EndpointsMax   int // limit of API endpoints; 0: the default
	Logger         *slog.Logger
}

// Catalog holds the data assets of a site: the tables, files and API endpoints that were found in its configured data
// sources. Sources and corrections, with which users override the classification of data, are documents in the ledger.
// Assets and scan results are kept in the observation store, a replicated last-write-wins store for data that can be
// observed again.
type Catalog struct {
	Judged, Missed atomic.Uint64 // API calls that were checked for sensitive data, and not checked in time
	Unlisted       atomic.Uint64 // calls to endpoints that were not recorded because of EndpointsMax
	Unread         atomic.Uint64 // unreadable tables and files

	cfg         Config
	permits     *scanpermit.Service
	sources     *docstore.Collection[*Source]
	corrections *docstore.Collection[*Correction]
	assets      *lwwstore.Collection[Asset]
	scans       *lwwstore.Collection[ScanStatus]
	summaries   *lwwstore.Collection[Summary]

	endpoints atomic.Int64 // number of API endpoints, stored or about to be; written by the traffic listener

	// issuedScheme is the classification scheme built from policies. If it is nil, the built-in scheme applies.
	issuedScheme atomic.Pointer[dataclass.Scheme]
	// latestView caches the last snapshot of the assets with sensitivity grades applied.
	latestView     atomic.Pointer[gradedView]
	summariesStale chan struct{} // signals that the summaries need an update

	mu         sync.Mutex
	assetsByID map[string]*Asset // this site's assets from the observation store, by ID
	// assetChanges counts the changes of assetsByID, so that an outdated latestView can be detected.
	assetChanges uint64
}

// New opens the catalogue.
func New(cfg Config) (*Catalog, error) {
	c := &Catalog{
		cfg:            cfg,
		permits:        scanpermit.New(cfg.Docs),
		summariesStale: make(chan struct{}, 1),
		assetsByID:     map[string]*Asset{},
		sources:        docstore.Open[*Source](cfg.Docs, "data sources", sourcesMax),
		corrections:    docstore.Open[*Correction](cfg.Docs, "data corrections", correctionsMax),
		assets: lwwstore.NewCollection[Asset](cfg.Observations, lwwstore.Options{
			Name:             "data-assets",
			MaxKeysPerOrigin: assetsMax,
		}),
		scans: lwwstore.NewCollection[ScanStatus](cfg.Observations, lwwstore.Options{
			Name:             "data-rounds",
			MaxKeysPerOrigin: 2 * sourcesMax,
		}),
		summaries: lwwstore.NewCollection[Summary](cfg.Observations, lwwstore.Options{
			Name:             "data-summaries",
			MaxKeysPerOrigin: 2 * sourcesMax,
			// Only the summaries are replicated to the sites above.
			ReplicateUp: true,
		}),
	}
	// Keep assetsByID up to date with this site's assets in the observation store.
	return c, c.assets.Watch(func(it lwwstore.Item[Asset]) {
		if it.Origin != cfg.Observations.Site() {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.assetsByID[it.Key] = &it.Value
		if it.Deleted {
			delete(c.assetsByID, it.Key)
		}
		c.assetChanges++
		c.notifyChanged()
	})
}

func (c *Catalog) notifyChanged() { task.Signal(c.summariesStale) }

// storedAsset returns an asset as it was scanned, before sensitivity grades are applied, or nil if there is none.
func (c *Catalog) storedAsset(id string) *Asset {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.assetsByID[id]
}

// storedWhere returns the stored assets for which wanted returns true.
func (c *Catalog) storedWhere(wanted func(*Asset) bool) (list []*Asset) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.assetsByID {
		if wanted(a) {
			list = append(list, a)
		}
	}
	return list
}

// drop removes assets from the catalogue, and reports their vulnerabilities as fixed.
func (c *Catalog) drop(ctx context.Context, unwanted func(*Asset) bool) error {
	var ids []string
	var fixed []vuln.Finding
	for _, a := range c.storedWhere(unwanted) {
		ids = append(ids, a.ID)
		// Compared with an empty asset, every vulnerability counts as fixed.
		fixed = append(fixed, vulnFindings(a, &Asset{})...)
	}
	if len(ids) == 0 {
		return nil
	}
	return errors.Join(c.assets.Delete(ids...), c.submitFindings(ctx, fixed))
}

// Scheme returns the classification scheme in force, which defines the classes of data and their sensitivity grades.
func (c *Catalog) Scheme() *dataclass.Scheme {
	if s := c.issuedScheme.Load(); s != nil {
		return s
	}
	return dataclass.Builtin()
}

// Build implements policy.Builder. It builds the classification scheme from policies. If two policies define a class
// with the same ID, the higher site's definition wins. The returned function installs the scheme and returns its number
// of classes. The map gives the reason for each refused policy.
func (c *Catalog) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	var scheme *dataclass.Scheme
	refused, classCount := map[policy.Key]string{}, 0
	// Apply the policies from the lowest issuer to the highest, so that a higher site's definitions replace those of
	// lower sites.
	for _, d := range slices.SortedFunc(slices.Values(docs), func(a, b policy.Document) int {
		return cmp.Or(c.compareIssuers(a.Issuer, b.Issuer), cmp.Compare(a.Name, b.Name))
	}) {
		// Each policy extends the scheme built so far, starting from the built-in one.
		base := cmp.Or(scheme, dataclass.Builtin())
		if next, err := base.With(d.Body); err != nil {
			refused[d.Key] = err.Error()
		} else {
			scheme = next
			classCount = len(next.Classes)
		}
	}
	return func(context.Context) (int, error) {
		c.issuedScheme.Store(scheme)
		c.notifyChanged()
		return classCount, nil
	}, refused
}

// compareIssuers orders issuers from the lowest site to the highest.
func (c *Catalog) compareIssuers(a, b string) int {
	switch {
	case a == b:
		return 0
	case c.cfg.Tree.Contains(identity.Site(a), identity.Site(b)):
		return 1
	}
	return -1
}

// Run scans sources, watches API traffic and updates the summaries until ctx ends. If no source has ever been
// configured, it only waits for the first.
func (c *Catalog) Run(ctx context.Context) error {
	for {
		changed := c.sources.Watch()
		// change is the number of the latest change to the sources. It is 0 only if none has ever been stored.
		if _, change, err := c.sources.Read(); change > 0 || err != nil {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	workers := task.Group{Stop: stop}
	workers.Go(func() {
		c.cfg.Jobs.Run(ctx,
			background.Job{
				Name:  "scan data sources",
				Pass:  background.Every(pollInterval, (&scanner{Catalog: c}).scanDue),
				Watch: []background.Watch{c.sources.Watch, c.corrections.Watch},
			},
			background.Job{
				Name:      "sum up data sources",
				Pass:      background.Every(pollInterval, c.updateSummaries),
				EveryNode: true,
				Watch: []background.Watch{
					c.sources.Watch, c.corrections.Watch, background.OnSignal(c.summariesStale),
				},
			},
		)
	})
	workers.Go(func() { (&listener{Catalog: c}).run(ctx) })
	workers.Wait()
	return nil
}

func (c *Catalog) logFailure(ctx context.Context, action string, err error) {
	if err != nil && ctx.Err() == nil {
		c.cfg.Logger.Warn("could not "+action, "error", err)
	}
}
