package sharing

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
	"fengsui/analyze/intel/claim"
	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel"
	"fengsui/node/infra/background"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Intel gives access to the site's threat intelligence.
type Intel interface {
	// Marked lists the indicators that are marked for sharing. unread names the sources that could not be read.
	Marked() (list []threatintel.Marked, unread []string, err error)
	// Mark sets whether the indicator with the given key is shared.
	Mark(ctx context.Context, key string, shared bool) error
	// IsPrivate reports whether an indicator must stay at this site.
	IsPrivate(key string) bool
	// GuardFunc returns a function that gives the reason why an indicator must not be used, or "".
	GuardFunc() func(*claim.Claim) string
	// Sightings returns how often and when the indicator's value has occurred at each site.
	Sightings(key string) []threatintel.Sighting
	Changed() <-chan struct{}
}

// Ledger gives access to the site's replicated log of records. A record travels from the site that wrote it (its
// origin) to the sites above. Each class of records has its own log, in which a position is a record's index.
type Ledger interface {
	// Append commits the records, and returns when they are committed.
	Append(ctx context.Context, class wire.Class, records [][]byte) error
	// Read calls visit for up to limit sharing records (those of RecordType), starting at position from. It returns the
	// position at which to continue.
	Read(
		ctx context.Context,
		class wire.Class,
		from uint64,
		limit int,
		visit func(origin identity.Site, record []byte),
	) (uint64, error)
	// Findings calls visit for the alerts of the site's honeypots and file analysis, starting at position from. If
	// limit is not 0, it considers only that many of the latest alerts.
	Findings(ctx context.Context, from, limit uint64, visit func(Finding)) (uint64, error)
	Watch() <-chan struct{}
}

// Triage gives access to users' decisions about alerts.
type Triage interface {
	// VerdictsInHistory returns the verdicts on the alert groups that users have acted on after a log position. It also
	// returns the position at which to continue.
	VerdictsInHistory(after uint64) ([]triage.Verdict, uint64, error)
	Group(context.Context, triage.ID) (triage.Group, []triage.Act, error)
	Changed() <-chan struct{}
}

// Config holds the dependencies of a Service.
type Config struct {
	Site identity.Site
	Tree *topology.Lineage
	// Docs is the site's document store, which holds this package's collections.
	Docs *docstore.Store
	// Decisions records which reported items this site has adopted or rejected.
	Decisions *Decisions
	// Policies holds the signed policies that sites issue to the sites below them. Package issue calls them documents.
	Policies issue.Store
	Intel    Intel
	Ledger   Ledger
	Triage   Triage
	// Signer signs the records that this site sends. Trust verifies the signatures of received records.
	Signer journal.Signer
	Trust  journal.Verifier
	Logger *slog.Logger

	Jobs     *background.Runner
	Parent   func() string                   // "" at the top site
	Children func() ([]identity.Site, error) // the approved direct children
	Revoked  func() ([]identity.Site, error) // at any tier below
	Mask     func(string) string             // hides personal data in a text that leaves the site
	Raise    func(*alert.Alert)
	// Issue issues a policy to the sites below. Report tells an issuing site whether its policy was applied here.
	Issue  func(context.Context, issue.Draft) (*wire.Document, error)
	Report func(context.Context, ...issue.Report) error
}

// Service implements sharing on one node. The shared items are indicators, and lessons learned from incidents. A site
// sends the items in its outbox to the sites above. An item that arrives from a site below is stored as a report. If
// this site adopts a reported item, it publishes the item to the sites below.
type Service struct {
	// Counters since this node started. Forged counts records with an invalid signature. Refused counts signed items
	// that were invalid or over quota. Unshared counts this site's own findings that were over quota.
	Forged, Refused, Unshared atomic.Uint64

	cfg       Config
	outbox    *docstore.Collection[*outgoing]
	reports   *docstore.Collection[*report]
	decisions *docstore.Collection[*decision]
	rules     *docstore.Collection[*storedRules]
	bookmarks *docstore.Collection[*bookmark]

	mu sync.Mutex
	// index caches the reports, grouped by item.
	index *index
	// parsedLessons caches the parsed policies in which the sites above publish their lessons.
	parsedLessons map[issue.Key]*lessonDocument
}

// New returns a Service. It loads its data on first use.
func New(cfg Config) *Service {
	return &Service{
		cfg: cfg, decisions: cfg.Decisions.all,
		// The last argument of Open is the maximum number of documents in the collection.
		outbox:    docstore.Open[*outgoing](cfg.Docs, "shared items", outboxMax),
		reports:   docstore.Open[*report](cfg.Docs, "reports from below", 3_000_000),
		rules:     docstore.Open[*storedRules](cfg.Docs, "rules of sharing", 1),
		bookmarks: docstore.Open[*bookmark](cfg.Docs, "bookmarks of sharing", 16),
	}
}

// bookmark records how far the site has sent its outbox, or how far it has read one kind of record.
type bookmark struct {
	docstore.Head
	Position uint64 `json:"position,omitempty"`
	// Route identifies the parent site and this site's certificate at the time of LastFullSend. If either changes, the
	// whole outbox is sent again.
	Route        string    `json:"route,omitempty"`
	LastFullSend time.Time `json:"began,omitzero"` // when the whole outbox was last sent
	// Refused counts the refused records and items from each direct child.
	Refused []RefusedReports `json:"refused,omitempty"`
}

// bookmark returns a copy of the bookmark with the given ID, or an empty bookmark if none is stored.
func (s *Service) bookmark(id string) (bookmark, error) {
	all, err := s.bookmarks.All()
	return *cmp.Or(all[id], &bookmark{Head: docstore.Head{ID: id}}), err
}

// commit applies changes in order and in small batches, so that alerts do not wait behind them. Each change must be
// safe to repeat. object and action describe the changes in the audit trail.
func (s *Service) commit(ctx context.Context, object, action string, changes []docstore.Change) error {
	for batch := range slices.Chunk(changes, 40) {
		if err := s.cfg.Docs.Commit(ctx, object, action, batch...); err != nil {
			return err
		}
	}
	return nil
}

// leader performs the site's sharing work on the Raft leader. Its fields are only caches, so any node can take over
// from the bookmarks.
type leader struct {
	*Service
	positions  map[string]uint64 // by bookmark ID: progress that is not stored, because it found nothing to commit
	lastInputs map[string]any    // by step: the inputs of its last successful run
}

// runIfChanged runs a step if its inputs have changed since it last succeeded.
func (l *leader) runIfChanged(step string, inputs any, run func() error) error {
	if l.lastInputs[step] == inputs {
		return nil
	}
	err := run()
	if err == nil {
		l.lastInputs[step] = inputs
	}
	return err
}

// runRound fills the outbox and sends it upward, and collects the reports from below. It then adopts the
// reported items that meet the site's rules, and publishes the result to the sites below.
func (l *leader) runRound(ctx context.Context) (next time.Duration, err error) {
	return expiryCheckInterval, errors.Join(
		l.gatherMarked(ctx), l.gatherFindings(ctx), l.gatherVerdicts(ctx), l.send(ctx),
		l.collect(ctx, indicatorKind), l.collect(ctx, lessonKind), l.applyRules(ctx), l.publish(ctx),
	)
}

const (
	minRoundInterval    = 100 * time.Millisecond // pause between rounds, however busy the ledger is
	expiryCheckInterval = time.Minute            // how soon expired items are noticed
)

// expiryCheckTick returns a number that changes once per expiryCheckInterval. As an input of runIfChanged, it forces a
// periodic run.
func expiryCheckTick() int64 { return time.Now().UnixNano() / int64(expiryCheckInterval) }

// Run performs the sharing work until ctx ends.
func (s *Service) Run(ctx context.Context) {
	l := &leader{Service: s, positions: map[string]uint64{}, lastInputs: map[string]any{}}
	// reported holds, for each policy, the last status that was sent to its issuer.
	reported := map[issue.Key]issue.Report{}
	retry := task.Backoff{First: 200 * time.Millisecond, Max: expiryCheckInterval}
	s.cfg.Jobs.Run(ctx,
		background.Job{
			Name:      "report applied sharing policies",
			Pass:      func(ctx context.Context) (time.Duration, error) { return 0, s.acknowledge(ctx, reported) },
			EveryNode: true,
			Watch: []background.Watch{
				func() <-chan struct{} { return s.cfg.Policies.Ledger.WatchTopic(issue.TopicDocuments) },
			},
			Pause: minRoundInterval,
			Retry: retry,
		},
		background.Job{
			Name: "share intelligence",
			Pass: l.runRound,
			Watch: []background.Watch{
				s.cfg.Ledger.Watch, s.cfg.Docs.Ledger.Watch,
				func() <-chan struct{} { return s.cfg.Policies.Ledger.WatchTopic(issue.TopicDocuments) },
				s.cfg.Intel.Changed, s.cfg.Triage.Changed, s.cfg.Tree.Changed,
			},
			Pause: minRoundInterval,
			Retry: retry,
		},
	)
}
