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
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Intel is the site's threat intelligence.
type Intel interface {
	Marked() (list []threatintel.Marked, unread []string, err error)
	Mark(ctx context.Context, key string, shared bool) error
	IsPrivate(key string) bool
	Guards() func(*claim.Claim) string
	Sightings(key string) []threatintel.Sighting
	Changed() <-chan struct{}
	Republish(context.Context) error
}

// Ledger is the site's records.
type Ledger interface {
	// Append returns when the records are committed.
	Append(ctx context.Context, class wire.Class, records [][]byte) error
	// Read shows at most so many records of RecordType from a position on, and returns where to go on.
	Read(ctx context.Context, class wire.Class, from uint64, limit int, visit func(origin identity.Site, record []byte)) (uint64, error)
	// Findings shows what the site's honeypots and file analysis have raised from a position on, among the latest most alerts unless that is 0.
	Findings(ctx context.Context, from, limit uint64, visit func(Finding)) (uint64, error)
	Watch() <-chan struct{}
}

// Triage is what people decide about alerts.
type Triage interface {
	Verdicts(after uint64) ([]triage.Verdict, uint64, error)
	Group(context.Context, triage.ID) (triage.Group, []triage.Act, error)
	Changed() <-chan struct{}
}

// Config is what a Service needs.
type Config struct {
	Site      identity.Site
	Tree      *topology.Lineage
	Docs      *docstore.Store
	Decisions *Decisions
	Documents issue.Store
	Intel     Intel
	Ledger    Ledger
	Triage    Triage
	Signer    journal.Signer
	Trust     journal.Verifier
	Logger    *slog.Logger

	IsLeader      func() bool
	LeaderChanged func() <-chan struct{}
	Parent        func() string                   // "" at the top
	Children      func() ([]identity.Site, error) // direct and approved
	Mask          func(string) string             // hides personal data in a text that leaves the site
	Raise         func(*alert.Alert)
	Issue         func(context.Context, issue.Draft) (*wire.Document, error)
	Report        func(context.Context, ...issue.Report) error
}

// Service is that of one node.
type Service struct {
	// Since this node started: records with a false signature, signed items that are invalid or found no room, and own findings that found no room.
	Forged, Refused, Unshared atomic.Uint64

	cfg       Config
	outbox    *docstore.Collection[*outgoing]
	reports   *docstore.Collection[*report]
	decisions *docstore.Collection[*decision]
	rules     *docstore.Collection[*storedRules]
	bookmarks *docstore.Collection[*bookmark]

	mu       sync.Mutex
	index    *index
	received map[issue.Key]*lessonDocument
}

// New returns a Service. It reads nothing before it is asked.
func New(cfg Config) *Service {
	return &Service{
		cfg: cfg, decisions: cfg.Decisions.all,
		outbox:    docstore.Open[*outgoing](cfg.Docs, "shared items", 20_000),
		reports:   docstore.Open[*report](cfg.Docs, "reports from below", 3_000_000),
		rules:     docstore.Open[*storedRules](cfg.Docs, "rules of sharing", 1),
		bookmarks: docstore.Open[*bookmark](cfg.Docs, "bookmarks of sharing", 16),
	}
}

// bookmark is how far the site has sent or read.
type bookmark struct {
	docstore.Head
	Position uint64           `json:"position,omitempty"`
	Route    string           `json:"route,omitempty"` // the parent and the certificate with which all was last sent
	Began    time.Time        `json:"began,omitzero"`  // … and when
	Refused  []RefusedReports `json:"refused,omitempty"`
}

func (s *Service) bookmark(id string) (bookmark, error) {
	all, err := s.bookmarks.All()
	return *cmp.Or(all[id], &bookmark{Head: docstore.Head{ID: id}}), err
}

// commit makes changes in order, a few at a time, so that alerts do not wait behind them. Each may be repeated.
func (s *Service) commit(ctx context.Context, object, what string, changes []docstore.Change) error {
	for batch := range slices.Chunk(changes, 40) {
		if err := s.cfg.Docs.Commit(ctx, object, what, batch...); err != nil {
			return err
		}
	}
	return nil
}

// leader does the site's work. What it remembers only saves time: any node can take over from the bookmarks.
type leader struct {
	*Service
	positions  map[string]uint64 // by bookmark: read further than committed, and nothing was there
	lastInputs map[string]any    // by step: the inputs of its last success
}

// runIfChanged runs a step if its inputs have changed.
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

func (l *leader) work(ctx context.Context) error {
	return errors.Join(
		l.gatherMarked(ctx), l.gatherFindings(ctx), l.gatherVerdicts(ctx), l.send(ctx),
		l.collect(ctx, indicators), l.collect(ctx, lessons), l.applyRules(ctx), l.publish(ctx),
	)
}

const (
	minRoundInterval    = 100 * time.Millisecond // between two rounds, however busy the ledger is
	expiryCheckInterval = time.Minute            // how soon it is noticed that something has expired
)

func currentPeriod() int64 { return time.Now().UnixNano() / int64(expiryCheckInterval) }

// Run works until ctx ends.
func (s *Service) Run(ctx context.Context) {
	l := &leader{Service: s, positions: map[string]uint64{}, lastInputs: map[string]any{}}
	retry, reported := task.Backoff{First: 200 * time.Millisecond, Max: expiryCheckInterval}, map[issue.Key]issue.Report{}
	for failing := false; ctx.Err() == nil; task.Sleep(ctx, minRoundInterval) {
		lead, issued := s.cfg.LeaderChanged(), s.cfg.Documents.Ledger.WatchTopic(issue.TopicDocuments)
		var records, docs, intel, acts, moved, states <-chan struct{}
		err := l.runIfChanged("acknowledge", issued, func() error { return s.acknowledge(ctx, reported) })
		if s.cfg.IsLeader() {
			records, docs, intel = s.cfg.Ledger.Watch(), s.cfg.Docs.Ledger.Watch(), s.cfg.Intel.Changed()
			acts, moved, states = s.cfg.Triage.Changed(), s.cfg.Tree.Changed(), s.cfg.Documents.Ledger.Watch()
			err = errors.Join(err, l.work(ctx))
		}
		if err != nil && !failing && ctx.Err() == nil && !errors.Is(err, docstore.ErrChanged) {
			s.cfg.Logger.Warn("sharing of intelligence has failed, and is tried again", "error", err)
		}
		pause := expiryCheckInterval
		if failing = err != nil; failing {
			pause = retry.Next()
		} else {
			retry.Reset()
		}
		select {
		case <-ctx.Done():
		case <-lead:
		case <-issued:
		case <-records:
		case <-docs:
		case <-intel:
		case <-acts:
		case <-moved:
		case <-states:
		case <-time.After(pause):
		}
	}
}
