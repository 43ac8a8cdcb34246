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
	"fengsui/internal/ctxsync"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/infra/background"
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
	// Mask hides personal data in what a person writes about an indicator, which the sites below read. It may be nil.
	Mask func(string) string
	Dir  string // directory of the parts; created on first use
	// Docs stores the sources and the manual entries.
	Docs *docstore.Store
	// Observations stores data that nodes record, such as the progress of hunts.
	Observations *lwwstore.Store
	// Documents holds the signed policy documents that sites issue to the sites below.
	Documents issue.Store
	Events    hunt.Store // nil if this node stores no events
	// MayHaveGaps reports whether Events has lost any events. It is required with Events.
	MayHaveGaps func() bool
	Adoptions   Adoptions // supplies the indicators adopted from the sites below; may be nil
	BytesMax    int       // memory limit for all claims; 0 means the maximum, 800 MiB
	// UpdateBytesMax is a lower limit that only refuses updates, and never unloads stored sources. 0 means BytesMax.
	UpdateBytesMax int
	Logger         *slog.Logger

	Jobs *background.Runner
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
	huntReceipts    *lwwstore.Collection[bool]
	blockListCache  blockCache
	issuedListCache issuedListCache // the indicator lists that were issued as policies
	seed            maphash.Seed    // for the hash tables that index the claims

	view atomic.Pointer[view]
	// census holds the counts of entries, such as how many are in force.
	census    atomic.Pointer[Census]
	overLimit atomic.Uint64 // updates and sources that exceeded the memory limit
	// These count the results of hunts that raised no alert because of a limit.
	unreportedIndicators, unreportedHosts atomic.Uint64

	loadMu  sync.Mutex    // held while the next view is built
	writeMu ctxsync.Mutex // one import at a time: each may take a gigabyte
	pullMu  ctxsync.Mutex // one feed download at a time, also to save memory; locked before writeMu
}

// Open loads and activates the intelligence that this node already has, so that it applies from the first packet.
func Open(cfg Config) (svc *Service, err error) {
	cfg.BytesMax = min(cmp.Or(cfg.BytesMax, bytesMax), bytesMax)
	cfg.UpdateBytesMax = min(cmp.Or(cfg.UpdateBytesMax, bytesMax), cfg.BytesMax)
	svc = &Service{
		cfg: cfg, seed: maphash.MakeSeed(), parts: partStore{cfg.Dir, cfg.Docs.Sealer},
		sources:       docstore.Open[*sourceDoc](cfg.Docs, "sources of intelligence", sourcesMax),
		manualEntries: docstore.Open[*manualEntry](cfg.Docs, "indicators entered by hand", maxManualEntries),
		huntReceipts: lwwstore.NewCollection[bool](cfg.Observations,
			lwwstore.Options{Name: "intel-hunt-receipts", MaxKeysPerOrigin: maxHuntReceipts, TTL: huntReceiptTTL}),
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
	ctx, workers := task.WithContext(ctx)
	defer workers.Close()
	startWorkers := sync.OnceFunc(func() {
		workers.Go(func() { svc.cfg.Jobs.Run(ctx, svc.listJobs()...) })
		workers.Go(func() { svc.sightings.run(ctx) })
	})
	svc.cfg.Jobs.Run(ctx, background.Job{
		Name:      "load intelligence",
		EveryNode: true,
		Watch: []background.Watch{
			svc.sources.Watch, svc.manualEntries.Watch, svc.cfg.Tree.Changed, svc.watchAdopted,
			func() <-chan struct{} { return svc.cfg.Documents.Ledger.WatchTopic(issue.TopicDocuments) },
		},
		Pass: func(context.Context) (time.Duration, error) {
			err := svc.refresh()
			// The workers are needed once there is a source, or a catalogue from a higher site whose status must be
			// reported to that site.
			if v := svc.view.Load(); len(v.sources)+len(v.catalogueReports) > 0 {
				startWorkers()
			}
			return 0, err
		},
	})
	return nil
}

// backgroundTask is a function that is called for each new view and each change of leader. If it returns a positive
// delay, it is also called again after that delay.
type backgroundTask func(context.Context, *view) (again time.Duration, err error)

func (svc *Service) listJobs() []background.Job {
	with := func(job background.Job, work backgroundTask) background.Job {
		job.Watch = []background.Watch{func() <-chan struct{} { return svc.view.Load().replaced }}
		job.Pass = func(ctx context.Context) (time.Duration, error) { return work(ctx, svc.view.Load()) }
		return job
	}
	return []background.Job{
		with(background.Job{Name: "sign the intelligence catalogue"}, svc.publishCatalogue),
		with(background.Job{Name: "pull intelligence feeds"}, svc.pullDueFeeds),
		with(background.Job{Name: "draft intelligence tickets"}, svc.draftTickets),
		// Downloads fail for as long as the parent is away, which the check of the link reports.
		with(background.Job{Name: "fetch intelligence", EveryNode: true, NoAlarm: true}, svc.fetchMissingParts),
		with(background.Job{Name: "fetch statements", EveryNode: true, NoAlarm: true}, svc.fetchMissingStatements),
		with(background.Job{Name: "report applied intelligence", EveryNode: true}, svc.newReportTask()),
		with(background.Job{Name: "hunt for entered indicators", EveryNode: true}, svc.newHuntTask(true /* manual */)),
		with(background.Job{Name: "hunt for imported indicators", EveryNode: true}, svc.newHuntTask(false /* manual */)),
		with(background.Job{Name: "count indicators", EveryNode: true}, svc.recount),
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
