package threatintel

import (
	"cmp"
	"context"
	"hash/maphash"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/intel/index"
	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// Config configures a Service. Of its functions, only SetDetector is called before Run.
//
// A claim is one source's statement about one value, such as an address. A part is a file that holds some of a source's
// claims. A manual entry is an indicator that a user has entered. A hunt searches past events for matches with newly
// added claims.
type Config struct {
	Site identity.Site
	Node string
	Tree *topology.Lineage
	Dir  string // directory of the parts; created on first use
	// Docs stores the sources and the manual entries.
	Docs *docstore.Store
	// Observations stores data that nodes record, such as the progress of hunts.
	Observations *lwwstore.Store
	// Documents holds the signed policy documents that sites issue to the sites below.
	Documents issue.Store
	Events    hunt.Store // nil if this node stores no events
	Adoptions Adoptions  // supplies the indicators adopted from the sites below; may be nil
	BytesMax  int        // memory limit for all claims; 0 means the maximum, 800 MiB
	Logger    *slog.Logger

	IsLeader      func() bool
	LeaderChanged func() <-chan struct{}
	// Issue signs a document and issues it to the sites below.
	Issue func(context.Context, issue.Draft) (*wire.Document, error)
	// Report sends this node's status for a document to the document's issuer.
	Report      func(context.Context, ...issue.Report) error
	Fetch       func(context.Context, blob.Ref) ([]byte, error) // downloads a part
	SetDetector func(engine.Detector)                           // installs the detector; nil removes it
	Raise       func(*alert.Alert)
	OwnHosts    func() []string // addresses and names that the site is known to have
	HostsBelow  func() []string // addresses and names that the sites below claim as theirs; may be nil
	// Directory returns the directory of units (supervised organizations), persons and assets.
	Directory func() (*directory.View, error)
	// Cases holds the tickets by which units learn of the intelligence that concerns them.
	Cases *cases.Engine
}

// Service is the threat intelligence store of one node.
//
// A view is an immutable snapshot of all claims, against which traffic is matched. A sighting records a match.
//
// The catalogue is the signed list of sources and manual entries that is sent to the sites below.
type Service struct {
	cfg             Config
	sources         *docstore.Collection[*sourceDoc]
	manualEntries   *docstore.Collection[*manualEntry]
	parts           partStore
	sightings       *sightings
	hunts           *lwwstore.Collection[huntProgress]
	blockListCache  blockCache
	issuedListCache issuedListCache // the indicator lists that were issued as policies
	seed            maphash.Seed    // for the hash tables that index the claims

	view atomic.Pointer[view]
	// census holds the counts of entries, such as how many are in force.
	census    atomic.Pointer[Census]
	overLimit atomic.Uint64 // updates and sources that exceeded the memory limit
	loadMu    sync.Mutex    // held while the next view is built
	writeMu   sync.Mutex    // one import at a time: each may take a gigabyte
	pullMu    sync.Mutex    // one feed download at a time, also to save memory; locked before writeMu
}

// Open loads and activates the intelligence that this node already has, so that it applies from the first packet.
func Open(cfg Config) (svc *Service, err error) {
	cfg.BytesMax = min(cmp.Or(cfg.BytesMax, bytesMax), bytesMax)
	svc = &Service{
		cfg: cfg, seed: maphash.MakeSeed(), parts: partStore{cfg.Dir, cfg.Docs.Sealer},
		sources:       docstore.Open[*sourceDoc](cfg.Docs, "sources of intelligence", sourcesMax),
		manualEntries: docstore.Open[*manualEntry](cfg.Docs, "indicators entered by hand", maxManualEntries),
		hunts: lwwstore.NewCollection[huntProgress](cfg.Observations, lwwstore.Options{
			Name:             "intel-hunts",
			ReplicateUp:      true,
			MaxKeysPerOrigin: 128,
		}),
	}
	svc.view.Store(&view{index: index.New(svc.seed, nil), replaced: make(chan struct{})})
	svc.sightings, err = openSightings(cfg)
	if err != nil {
		return nil, err
	}
	if err := svc.refresh(); err != nil {
		cfg.Logger.Error("the intelligence store cannot be read: the node starts without it and will retry",
			"error", err)
	}
	return svc, nil
}

// Run runs the background tasks until ctx ends. It starts them only once the site has some intelligence.
func (svc *Service) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	workers := task.Group{Stop: cancel}
	defer workers.Wait()
	defer cancel()
	startWorkers := sync.OnceFunc(func() {
		// The keys name the tasks in log messages.
		for name, work := range map[string]backgroundTask{
			"fetch parts":           svc.fetchMissingParts,
			"fetch statements":      svc.fetchMissingStatements,
			"sign the catalogue":    svc.publishCatalogue,
			"report":                svc.newReportTask(),
			"pull feeds":            svc.pullDueFeeds,
			"tell who is concerned": svc.draftTickets,
			"hunt for entries":      svc.newHuntTask(true /* manual */),
			"hunt for parts":        svc.newHuntTask(false /* manual */),
			"count":                 svc.recount,
		} {
			workers.Go(func() { svc.runTask(ctx, name, work) })
		}
		workers.Go(func() { svc.sightings.run(ctx) })
	})
	for ctx.Err() == nil {
		// Start watching before refresh rebuilds the view, so that no change is missed.
		sourcesChanged := svc.sources.Watch()
		manualEntriesChanged := svc.manualEntries.Watch()
		documentsChanged := svc.cfg.Documents.Ledger.WatchTopic(issue.TopicDocuments)
		treeChanged := svc.cfg.Tree.Changed()
		adoptedChanged := svc.watchAdopted()
		var retryTimer <-chan time.Time
		if err := svc.refresh(); err != nil {
			svc.cfg.Logger.Warn("the intelligence store could not be refreshed and is unchanged", "error", err)
			retryTimer = time.After(maxRetryDelay)
		}
		// The workers are needed once there is a source, or a catalogue from a higher site whose status must be
		// reported to that site.
		if v := svc.view.Load(); len(v.sources)+len(v.catalogueReports) > 0 {
			startWorkers()
		}
		select {
		case <-ctx.Done():
		case <-sourcesChanged:
		case <-manualEntriesChanged:
		case <-adoptedChanged:
		case <-documentsChanged:
		case <-treeChanged:
		case <-retryTimer:
		}
	}
	return nil
}

// backgroundTask is a function that runTask calls for each new view and each change of leader. If it returns a positive
// delay, it is also called again after that delay.
type backgroundTask func(context.Context, *view) (again time.Duration, err error)

const maxRetryDelay = time.Minute

func (svc *Service) runTask(ctx context.Context, name string, work backgroundTask) {
	// The backoff yields 2, 4, 8 s and so on. The loop subtracts one second from each, so retries wait 1, 3, 7 s and so
	// on, up to maxRetryDelay.
	retry := task.Backoff{First: 2 * time.Second, Max: maxRetryDelay + time.Second}
	failing := false // only the first failure of a series is logged
	for ctx.Err() == nil {
		v := svc.view.Load()
		leaderChanged := svc.cfg.LeaderChanged()
		rerunDelay, err := work(ctx, v)
		if err != nil && !failing && ctx.Err() == nil {
			svc.cfg.Logger.Warn("a threat intelligence background task failed and will be retried", "chore", name,
				"error", err)
		}
		failing = err != nil
		if failing {
			rerunDelay = retry.Next() - time.Second
		} else {
			retry.Reset()
		}
		var rerunTimer <-chan time.Time
		if rerunDelay > 0 {
			rerunTimer = time.After(rerunDelay)
		}
		select {
		case <-ctx.Done():
		case <-v.replaced:
		case <-leaderChanged:
		case <-rerunTimer:
		}
	}
}

// commit stores changes in the document store and rebuilds the view, so that they are in force on this node when it
// returns. object and action describe the change in the audit trail.
func (svc *Service) commit(ctx context.Context, object, action string, changes ...docstore.Change) error {
	if err := svc.cfg.Docs.Commit(ctx, object, action, changes...); err != nil {
		return err
	}
	return svc.refresh()
}

// Bytes estimates the memory that the claims use.
func (svc *Service) Bytes() uint64 { return uint64(svc.view.Load().bytes) }

// Memory returns the bytes that the claims use, and how many updates and sources exceeded the memory limit.
func (svc *Service) Memory() (used int64, overLimit uint64) {
	return int64(svc.Bytes()), svc.overLimit.Load()
}

// Claims returns the number of claims in memory, whether in force or not.
func (svc *Service) Claims() uint64 { return uint64(svc.view.Load().claimCount) }

// Unrecorded returns the number of sightings that could not be stored.
func (svc *Service) Unrecorded() uint64 { return svc.sightings.dropped.Load() }

// Skipped returns how often a STIX pattern was not evaluated for an event. That happens during overload, to a pattern
// that has used more than its share of time.
func (svc *Service) Skipped() uint64 { return svc.view.Load().patterns.Skipped() }
