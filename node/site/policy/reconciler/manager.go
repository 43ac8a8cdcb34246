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
	"fengsui/internal/timeutil"
	"fengsui/node/infra/clockguard"
	"fengsui/node/site/policy"
)

const (
	reportRetryDelay   = 500 * time.Millisecond
	clockCheckInterval = time.Minute // longest wait for a policy's next timed change, in case the clock is set
)

// Config configures a Manager. Its functions are not called before Run.
type Config struct {
	Site     identity.Site
	Node     string
	Tree     *topology.Lineage
	Clock    *clockguard.Guard
	Store    issue.Store
	Applier  *policy.Applier
	Reporter *issue.Reporter
	Logger   *slog.Logger

	Counters func() Counters            // returns the node's totals of alerts, packets, drops and processor time
	Failing  func(context.Context) bool // reports whether a service of the node is failing
	Fault    func(kind string) string   // why applied policies of a kind have no effect on this node; "" if they do
	// NewRunner returns a Runner, which builds drafts separately from the policies in force. A draft is a policy that
	// has not been issued yet.
	NewRunner func(kind string) Runner
	// Traffic returns the recent packets for a dry run, which tests a draft by replaying them.
	Traffic func() recent.Traffic
	// Mask masks the personal data in traffic before a dry run that a site above has requested.
	Mask        func(recent.Traffic) recent.Traffic
	AuditDryRun func(ctx context.Context, object, what, why string) error // records a dry run in the audit log
	// FetchBlob fetches the body of a draft that is to be checked.
	FetchBlob func(context.Context, blob.Ref) ([]byte, error)
}

// Manager keeps a site's policies in force on one node. A policy is a signed document with rules or settings. For each
// policy, the node writes a report to the ledger, the site's replicated state. The report says which version is in
// force, or why the newest is not.
type Manager struct {
	cfg Config
	// wakes is signalled to apply the policies again. Each kind of policy has its own loop and its own channel.
	wakes wakeChannels
	// repairRequests is signalled when a repair of the policies is requested. Like wakes, it wakes the loop of each
	// kind. The loop then also reads this node's reports from the ledger again.
	repairRequests wakeChannels
	jobs           chan func() // checks of drafts, run one at a time

	mu sync.Mutex
	// satisfiedVersions holds, for each policy, the version that counts as in force when another policy depends on it.
	//
	// Suppose that policy B depends on A, and that applying B makes the node refuse A. The entry for A then does not
	// decrease. Otherwise the two policies would put each other in and out of force forever.
	satisfiedVersions map[issue.Key]uint64
	// lastVersionChanges holds, for each policy, the node's counters at the time when the current version came into
	// force.
	lastVersionChanges map[issue.Key]versionStart
	countersAtStart    Counters
}

// New returns a Manager that has applied the policies in the ledger, so that they are in force from the first packet.
func New(ctx context.Context, cfg Config) *Manager {
	mgr := &Manager{
		cfg:                cfg,
		wakes:              wakeChannels{},
		repairRequests:     wakeChannels{},
		jobs:               make(chan func()),
		satisfiedVersions:  map[issue.Key]uint64{},
		lastVersionChanges: map[issue.Key]versionStart{},
	}
	for _, kind := range policy.Kinds() {
		mgr.wakes[kind] = make(chan struct{}, 1)
		mgr.repairRequests[kind] = make(chan struct{}, 1)
	}
	mgr.wakes.signalAll()
	for appliedAny := true; appliedAny; { // applying one kind may satisfy a dependency, which wakes all kinds again
		appliedAny = false
		for _, kind := range policy.Kinds() {
			select {
			case <-mgr.wakes[kind]:
				mgr.apply(ctx, kind)
				appliedAny = true
			default:
			}
		}
	}
	return mgr
}

// wakeChannels holds the channels that wake the loop of each kind of policy.
type wakeChannels map[string]chan struct{}

func (c wakeChannels) signalAll() {
	for _, w := range c {
		task.Signal(w)
	}
}

// Rebuild applies the policies of the given kinds again. Call it when a setting that they are built with has changed.
func (mgr *Manager) Rebuild(kinds ...string) {
	mgr.cfg.Applier.Invalidate(kinds...)
	mgr.wakes.signalAll()
}

// Run reconciles policies until ctx ends, and then returns nil. Each kind has its own loop, so that a block list does
// not wait while rules are compiled.
func (mgr *Manager) Run(ctx context.Context) error {
	ctx, loops := task.WithContext(ctx)
	defer loops.Close()
	mgr.countersAtStart = mgr.cfg.Counters()
	for _, kind := range policy.Kinds() {
		loops.Go(func() { mgr.reconcileLoop(ctx, kind) })
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case job := <-mgr.jobs:
			job()
		}
	}
}

func (mgr *Manager) reconcileLoop(ctx context.Context, kind string) {
	reported := map[issue.Key]issue.Report{} // this node's last reports, as stored in the ledger
	for ctx.Err() == nil {
		changed := mgr.cfg.Store.Ledger.WatchTopic(issue.TopicDocuments)
		treeChanged := mgr.cfg.Tree.Changed()
		outcomes := mgr.apply(ctx, kind)
		// Wake up when a policy's state is next due to change (o.Next), or when an entry of a policy expires. If
		// neither will happen, recheck stays nil and never fires.
		var recheck <-chan time.Time
		wait := clockCheckInterval
		for _, o := range outcomes {
			if !o.Next.IsZero() {
				wait = min(wait, o.Next.Sub(mgr.cfg.Clock.Now()))
				recheck = time.After(wait)
			}
		}
		if next, timed := mgr.cfg.Applier.NextExpiry(kind); timed {
			recheck = time.After(min(wait, next))
		}
		if err := mgr.report(ctx, reported, outcomes); err != nil && ctx.Err() == nil {
			mgr.cfg.Logger.Info("document statuses could not be written to the ledger yet", "kind", kind, "error", err)
			recheck = time.After(reportRetryDelay)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-treeChanged:
		case <-mgr.wakes[kind]:
		case <-mgr.repairRequests[kind]:
			clear(reported) // the stored report itself may be wrong
		case <-recheck:
		}
	}
}

// outcome is the result of applying a policy on this node. The embedded Standing holds the policy's state at this site,
// its newest version, and the versions that may be in force. inForce is the version that the node runs, or 0.
type outcome struct {
	issue.Standing
	inForce uint64
}

// apply puts the policies of one kind into force, and returns the outcome for each.
func (mgr *Manager) apply(ctx context.Context, kind string) (list []outcome) {
	all, err := mgr.policyStates(func(other string) bool { return other == kind })
	var verdicts []policy.Verdict
	if err == nil {
		verdicts, err = mgr.cfg.Applier.ApplyKind(ctx, kind, mgr.candidateVersions(all))
	}
	if err != nil {
		if ctx.Err() == nil {
			mgr.cfg.Logger.Error("a document in the ledger cannot be read", "kind", kind, "error", err)
		}
		return nil
	}
	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	for _, state := range all {
		verdict := policy.VerdictOn(verdicts, keyOf(state.Key))
		// A zero State means that the policy's terms (targets, validity period and dependencies) allow its newest
		// version here. The outcome then depends on the verdict, which indicates whether the Applier could build that
		// version.
		if state.State == 0 && !verdict.Applied {
			state.State = wire.StateRefused
			state.Reason = verdict.Reason
		}
		if partial, ok := mgr.cfg.Applier.Builder(kind).(policy.PartialBuilder); ok && state.State == 0 {
			state.Reason = partial.ListSkipped(keyOf(state.Key)).Describe()
		}
		state.State = cmp.Or(state.State, wire.StateApplied)
		list = append(list, outcome{Standing: state, inForce: verdict.InForce})
		// Raise the satisfied version to the one in force, but never above verdict.Version, the newest version that the
		// Applier was given.
		satisfied := max(mgr.satisfiedVersions[state.Key], verdict.InForce)
		satisfied = min(satisfied, verdict.Version)
		if satisfied != mgr.satisfiedVersions[state.Key] { // policies that depend on this one must be evaluated again
			mgr.satisfiedVersions[state.Key] = satisfied
			mgr.wakes.signalAll()
		}
	}
	return list
}

func keyOf(k issue.Key) policy.Key {
	return policy.Key{Issuer: k.Issuer.String(), Kind: k.Kind, Name: k.Name}
}

// policyStates evaluates the terms (targets, validity period and dependencies) of the policies of the wanted kinds for
// this site.
func (mgr *Manager) policyStates(wanted func(kind string) bool) ([]issue.Standing, error) {
	return mgr.cfg.Store.EvaluateTerms(issue.Place{
		Site: mgr.cfg.Site,
		Tree: mgr.cfg.Tree,
		Now:  mgr.cfg.Clock.Now(),
		// Runs returns the version of a policy that counts as in force for the policies that depend on it.
		Runs: func(key issue.Key) uint64 {
			mgr.mu.Lock()
			defer mgr.mu.Unlock()
			return mgr.satisfiedVersions[key]
		},
	}, wanted)
}

// EligibleVersions lists the policies that should be in force. Each policy.DocumentVersions names one policy and the
// versions of it that may be used, newest first.
func (mgr *Manager) EligibleVersions() ([]policy.DocumentVersions, error) {
	all, err := mgr.policyStates(policy.Known)
	return mgr.candidateVersions(all), err
}

// candidateVersions converts the states of policies into the Applier's input: each policy's eligible versions, their
// expiry times, and a function that loads a version's body. Policies without an eligible version are left out.
func (mgr *Manager) candidateVersions(all []issue.Standing) (candidates []policy.DocumentVersions) {
	for _, s := range all {
		history := issue.DocumentInfo{Versions: s.Versions}
		candidate := policy.DocumentVersions{
			Key:      keyOf(s.Key),
			Reported: s.Reported,
			Load: func(_ context.Context, version uint64) ([]byte, error) {
				return mgr.cfg.Store.Body(history.Version(version))
			},
		}
		candidate.Until = map[uint64]time.Time{}
		var until time.Time
		for _, v := range s.Versions {
			version := v.GetHeader().GetVersion()
			notAfter := issue.TermsOf(v.GetHeader()).NotAfter
			if notAfter != 0 {
				// Versions are listed newest first. The expiry of a version also ends all earlier versions.
				until = timeutil.Earlier(until, time.Unix(0, notAfter))
			}
			candidate.Versions = append(candidate.Versions, version)
			candidate.Until[version] = until
		}
		if len(candidate.Versions) > 0 {
			candidates = append(candidates, candidate)
		}
	}
	return candidates
}

// InForce returns the version of a policy that this node runs, or 0 if there is none.
func (mgr *Manager) InForce(key issue.Key) uint64 {
	return policy.VerdictOn(mgr.cfg.Applier.Summary().Verdicts, keyOf(key)).InForce
}

// report commits the outcomes that differ from this node's last reports in the ledger.
func (mgr *Manager) report(ctx context.Context, reported map[issue.Key]issue.Report, outcomes []outcome) (err error) {
	var changed []issue.Report
	for _, o := range outcomes {
		if !issue.AppliesTo(mgr.cfg.Tree, o.Newest, mgr.cfg.Site) {
			continue
		}
		last, known := reported[o.Key]
		if !known {
			last, err = mgr.lastReport(o.Key)
			if err != nil {
				return err
			}
			reported[o.Key] = last
		}
		r := issue.Report{
			Key:     o.Key,
			Version: o.Newest.GetVersion(),
			State:   o.State,
			Reason:  wire.Clip(o.Reason),
			InForce: o.inForce,
			At:      time.Now().Round(0), // Round(0) strips the monotonic reading, so wall clock times are compared
		}
		// recordVersionChange updates lastVersionChanges. For a version that is being rolled out, it returns the node's
		// rates (of alerts, drops and so on) from before the roll-out. The report carries these baseline rates in
		// Usual.
		r.Usual = mgr.recordVersionChange(ctx, o, last)
		sameVersions := r.Version == last.Version && r.InForce == last.InForce
		sameState := r.State == last.State && r.Reason == last.Reason
		if sameVersions && sameState {
			continue
		}
		// The ledger keeps the report with the later time. Date the new report after the last one, even if the clock
		// was set back.
		if !r.At.After(last.At) && r.Version == last.Version {
			r.At = last.At.Add(time.Nanosecond)
		}
		changed = append(changed, r)
	}
	if err := mgr.cfg.Reporter.Report(ctx, changed...); err != nil {
		clear(reported) // the reports may have been committed despite the error
		return err
	}
	for _, r := range changed {
		reported[r.Key] = r
		mgr.cfg.Logger.Info("a document has been processed", "document", r.Key.String(), "version", r.Version,
			"in_force", r.InForce)
	}
	return nil
}

func (mgr *Manager) lastReport(key issue.Key) (issue.Report, error) {
	states, err := mgr.cfg.Store.States(key)
	i := slices.IndexFunc(states, func(s *wire.DocumentState) bool {
		return s.GetSite() == mgr.cfg.Site.String() && s.GetNode() == mgr.cfg.Node
	})
	if i < 0 {
		return issue.Report{}, err
	}
	s := states[i]
	return issue.Report{
		Version: s.Version,
		State:   s.State,
		Reason:  s.Reason,
		InForce: s.InForce,
		Usual:   s.Usual,
		At:      time.Unix(0, s.At),
	}, nil
}
