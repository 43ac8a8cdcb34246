package reconciler

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"fengsui/capture/recent"
	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
	"fengsui/node/site/policy"
)

const (
	reportRetry = 500 * time.Millisecond
	clockLook   = time.Minute // while a validity is waited for: the clock may be set meanwhile
)

// Config is what a Manager needs. Its functions are not called before Run.
type Config struct {
	Site     identity.Site
	Node     string
	Tree     *topology.Lineage
	Clock    *clockguard.Guard
	Shelf    issue.Store
	Applier  *policy.Applier
	Reporter *issue.Reporter
	Logger   *slog.Logger

	Counters func() Counters
	Failing  func(context.Context) bool // a part of the node does not do its work
	Fault    func(kind string) string   // why documents of a kind have no effect here, whatever was applied; "": they have
	Bench    func(kind string) Runner
	Traffic  func() recent.Traffic
	Mask     func(recent.Traffic) recent.Traffic                       // for the dry run of a site above
	Disclose func(ctx context.Context, object, what, why string) error // writes to the audit
	Blob     func(context.Context, blob.Ref) ([]byte, error)
}

// Manager keeps the documents of a site in force on one node.
type Manager struct {
	cfg     Config
	wakes   bells
	repairs bells
	jobs    chan func() // rehearsals, one at a time

	mu sync.Mutex
	// met is the version of a document that those which need it count on. It does not fall when a later document makes the node refuse it, or the two
	// would put each other in and out of force for ever.
	met     map[issue.Key]uint64
	marks   map[issue.Key]mark
	started Counters
}

// New puts into force what the ledger holds, so that the first packet meets it.
func New(ctx context.Context, cfg Config) *Manager {
	k := &Manager{cfg: cfg, wakes: bells{}, repairs: bells{}, jobs: make(chan func()), met: map[issue.Key]uint64{}, marks: map[issue.Key]mark{}}
	for _, kind := range policy.Kinds() {
		k.wakes[kind], k.repairs[kind] = make(chan struct{}, 1), make(chan struct{}, 1)
	}
	k.wakes.ring()
	for again := true; again; { // until no document has become possible through another
		again = false
		for _, kind := range policy.Kinds() {
			select {
			case <-k.wakes[kind]:
				k.apply(ctx, kind)
				again = true
			default:
			}
		}
	}
	return k
}

// bells call the loop of each kind.
type bells map[string]chan struct{}

func (b bells) ring() {
	for _, w := range b {
		select {
		case w <- struct{}{}:
		default:
		}
	}
}

// Rebuild has the documents of some kinds put into force anew: a setting that they are built with has changed.
func (k *Manager) Rebuild(kinds ...string) {
	k.cfg.Applier.Forget(kinds...)
	k.wakes.ring()
}

// Run works until ctx ends, and then returns nil. Each kind has a loop of its own: a block list does not wait while rules are compiled.
func (k *Manager) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	loops := task.Group{Stop: cancel}
	defer loops.Wait()
	defer cancel()
	k.started = k.cfg.Counters()
	for _, kind := range policy.Kinds() {
		loops.Go(func() { k.keep(ctx, kind) })
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case job := <-k.jobs:
			job()
		}
	}
}

func (k *Manager) keep(ctx context.Context, kind string) {
	told := map[issue.Key]issue.Report{} // what the ledger holds of this node
	for ctx.Err() == nil {
		changed, moved := k.cfg.Shelf.Ledger.WatchTopic(issue.TopicDocuments), k.cfg.Tree.Changed()
		outcomes := k.apply(ctx, kind)
		var later <-chan time.Time
		wait := clockLook
		for _, o := range outcomes {
			if !o.Next.IsZero() {
				wait = min(wait, o.Next.Sub(k.cfg.Clock.Now()))
				later = time.After(wait)
			}
		}
		if next, timed := k.cfg.Applier.NextExpiry(kind); timed {
			later = time.After(min(wait, next))
		}
		if err := k.report(ctx, told, outcomes); err != nil && ctx.Err() == nil {
			k.cfg.Logger.Info("states of documents wait for the ledger", "kind", kind, "error", err)
			later = time.After(reportRetry)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-moved:
		case <-k.wakes[kind]:
		case <-k.repairs[kind]:
			clear(told) // the report may be what is wrong
		case <-later:
		}
	}
}

// outcome is what came of a document on this node.
type outcome struct {
	issue.Standing
	inForce uint64
}

func (k *Manager) apply(ctx context.Context, kind string) (list []outcome) {
	all, err := k.standings(func(other string) bool { return other == kind })
	var verdicts []policy.Verdict
	if err == nil {
		verdicts, err = k.cfg.Applier.ApplyKind(ctx, kind, k.heads(all))
	}
	if err != nil {
		if ctx.Err() == nil {
			k.cfg.Logger.Error("a document in the ledger cannot be read", "kind", kind, "error", err)
		}
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, s := range all {
		v := policy.VerdictOn(verdicts, keyOf(s.Key))
		if s.State == 0 && !v.Applied {
			s.State, s.Reason = wire.StateRefused, v.Reason
		}
		s.State = cmp.Or(s.State, wire.StateApplied)
		list = append(list, outcome{s, v.InForce})
		if met := min(max(k.met[s.Key], v.InForce), v.Version); met != k.met[s.Key] {
			k.met[s.Key] = met
			k.wakes.ring()
		}
	}
	return list
}

func keyOf(k issue.Key) policy.Key {
	return policy.Key{Issuer: k.Issuer.String(), Kind: k.Kind, Name: k.Name}
}

func (k *Manager) standings(wanted func(kind string) bool) ([]issue.Standing, error) {
	return k.cfg.Shelf.Standings(issue.Place{Site: k.cfg.Site, Tree: k.cfg.Tree, Now: k.cfg.Clock.Now(), Runs: func(key issue.Key) uint64 {
		k.mu.Lock()
		defer k.mu.Unlock()
		return k.met[key]
	}}, wanted)
}

// Heads lists the documents that are to be in force.
func (k *Manager) Heads() ([]policy.Head, error) {
	all, err := k.standings(policy.Known)
	return k.heads(all), err
}

func (k *Manager) heads(all []issue.Standing) (heads []policy.Head) {
	for _, s := range all {
		kept := issue.DocumentInfo{Versions: s.Versions}
		h := policy.Head{Key: keyOf(s.Key), Load: func(_ context.Context, version uint64) ([]byte, error) {
			return k.cfg.Shelf.Body(kept.Version(version))
		}}
		h.Until = map[uint64]time.Time{}
		var until time.Time
		for _, v := range s.Versions {
			version := v.GetHeader().GetVersion()
			notAfter := issue.TermsOf(v.GetHeader()).NotAfter
			if notAfter != 0 {
				until = policy.EarlierEnd(until, time.Unix(0, notAfter)) // the end of a version also ends those before it
			}
			h.Versions = append(h.Versions, version)
			h.Until[version] = until
		}
		if len(h.Versions) > 0 {
			heads = append(heads, h)
		}
	}
	return heads
}

// InForce is the version of a document that this node runs, 0 for none.
func (k *Manager) InForce(key issue.Key) uint64 {
	return policy.VerdictOn(k.cfg.Applier.Summary().Verdicts, keyOf(key)).InForce
}

// report commits the outcomes that differ from what the ledger holds of this node.
func (k *Manager) report(ctx context.Context, told map[issue.Key]issue.Report, outcomes []outcome) (err error) {
	var news []issue.Report
	for _, o := range outcomes {
		if !issue.AppliesTo(k.cfg.Tree, o.Newest, k.cfg.Site) {
			continue
		}
		last, known := told[o.Key]
		if !known {
			if last, err = k.lastReport(o.Key); err != nil {
				return err
			}
			told[o.Key] = last
		}
		r := issue.Report{Key: o.Key, Version: o.Newest.GetVersion(), State: o.State, Reason: wire.Clip(o.Reason), InForce: o.inForce, At: time.Now().Round(0)}
		r.Usual = k.note(ctx, o, last)
		if r.Version == last.Version && r.State == last.State && r.Reason == last.Reason && r.InForce == last.InForce {
			continue
		}
		if !r.At.After(last.At) && r.Version == last.Version { // of two states the later stands, also when the clock was set back
			r.At = last.At.Add(time.Nanosecond)
		}
		news = append(news, r)
	}
	if err := k.cfg.Reporter.Report(ctx, news...); err != nil {
		clear(told) // it may have been committed all the same
		return err
	}
	for _, r := range news {
		told[r.Key] = r
		k.cfg.Logger.Info("a document has been dealt with", "document", r.Key.String(), "version", r.Version, "in_force", r.InForce)
	}
	return nil
}

func (k *Manager) lastReport(key issue.Key) (issue.Report, error) {
	states, err := k.cfg.Shelf.States(key)
	i := slices.IndexFunc(states, func(s *wire.DocumentState) bool {
		return s.GetSite() == k.cfg.Site.String() && s.GetNode() == k.cfg.Node
	})
	if i < 0 {
		return issue.Report{}, err
	}
	s := states[i]
	return issue.Report{Version: s.Version, State: s.State, Reason: s.Reason, InForce: s.InForce, Usual: s.Usual, At: time.Unix(0, s.At)}, nil
}
