package compromise

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/hostmap"
	"fengsui/capture/place"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/infra/limits"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/siteranges"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/compromise/lead"
	"fengsui/node/soc/compromise/trace"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore/observation"
)

// Errors that the API reports as the caller's fault.
var (
	ErrUnknown    = errors.New("no host with findings has this ID, address or name")
	ErrNoActivity = errors.New("no alert of the last seven days names it")
	ErrInvalid    = errors.New("that cannot be done")

	ErrUnknownSender = errors.New("no finding and no recent alert names this sender")
)

// A record holds the findings (evidence of compromise) about one address or host name. A site keeps at most maxRecords
// records about its own hosts, and as many derived ones (see Storage.Derived). The last sixth is reserved for
// conclusive findings, so that a flood of suspicions cannot hide a compromised host.
const (
	maxRecords        = 150_000
	maxSuspectRecords = maxRecords * 5 / 6
)

// Triage is the part of [triage.Service] that the verdicts and timelines of hosts need. A host's verdict is the
// conclusion drawn from its findings, whereas a triage.Verdict is the analysts' assessment of a group of alerts.
type Triage interface {
	CatchUp(ctx context.Context) error
	Recent(ctx context.Context, keep func(*triage.Group) bool) ([]triage.RecentGroup, time.Time, error)
	Group(ctx context.Context, id triage.ID) (triage.Group, []triage.Act, error)
	Verdicts(after uint64) ([]triage.Verdict, uint64, error)
	Decide(ctx context.Context, by triage.Person, d triage.Decision) (triage.Outcome, error)
}

// AlertFeed supplies each new alert, in the form of an alert group that holds only that alert. If there are too many,
// it skips the oldest, and missed is the time up to which it skipped. See [triage.Alerts].
// An alert that [NeedsGroup] rejects may come as a group with only Origin, Received and ProofInferred.
type AlertFeed interface {
	ReadNew(ctx context.Context, since time.Time, visit func(*triage.Group)) (missed time.Time, err error)
	CountUnread() uint64
	// ReadNewest supplies the newest alerts, once, ahead of their turn in ReadNew.
	ReadNewest(ctx context.Context, since time.Time, visit func(*triage.Group)) error
	// Gather lets alerts accumulate for a time, unless many are waiting.
	Gather(ctx context.Context, delay time.Duration)
}

// Config holds the dependencies of a Service. All but Isolations are required.
type Config struct {
	Site  identity.Site
	Tree  *topology.Lineage
	Clock Clock
	// Mask hides personal data in the text of a decision, which other sites read. It may be nil.
	Mask     func(string) string
	Logger   *slog.Logger
	Storage  Storage
	Log      DecisionLog // the replicated log of users' decisions about hosts
	Triage   Triage
	Hosts    hostmap.Model
	Notifier Notifier
	Jobs     *background.Runner
	Raise    func(*alert.Alert)
	// FlushHosts makes Hosts apply the leases and names that this node has seen so far.
	FlushHosts func() error
	// WaitApplied waits until this node has applied all commits to the ledger, which is the site's Raft state.
	WaitApplied func(context.Context)
	// WatchLedger returns a channel that is closed when the ledger next changes.
	WatchLedger func() <-chan struct{}
	// NewFeed returns a feed that has read nothing yet. The feed omits the sites for which skip returns true.
	NewFeed func(skip func(identity.Site) bool) AlertFeed
	// Directories returns the asset directories of this site and the sites below.
	Directories func() (map[identity.Site]Directory, error)
	// EachOpenCase calls visit for every open incident and ticket.
	EachOpenCase func(ctx context.Context, visit func(Case)) error
	// Locate returns the location of a public address.
	Locate func(netip.Addr) (place.Place, bool)
	// ListDisclaimers is [lead.Store.ListDisclaimers]. It may be nil.
	ListDisclaimers func() ([]lead.Lead, error)
	// FindPrevalence returns the result of the search for a fact, and must not call the Service. It may be nil.
	FindPrevalence func(fact.Key) (fact.Prevalence, bool)
	// ListLeads returns the leads about the hosts of this subtree. It may be nil.
	ListLeads func() ([]lead.Lead, error)
	// ReadTrace builds the trace of a host from this site's stored events. listed holds the hosts that have a verdict.
	// With an error, the result is what could be read. If it is nil, only alerts give facts.
	ReadTrace func(ctx context.Context, request *TraceRequest, listed map[netip.Addr]bool) (trace.Trace, error)
	// CanLocate is false if the node has no geolocation table, so that Locate finds nothing.
	CanLocate bool
	// Sites returns the codes of the sites that exist below this one.
	Sites func() (map[identity.Site]bool, error)
	// Ranges returns the present ranges of this site and those below. It may be nil.
	Ranges func() *siteranges.Map
	// HasSeenFlow reports whether a site has stored such a flow, as far as it answers. Ranges needs it.
	HasSeenFlow func(context.Context, identity.Site, Flow) bool
	// HasOldEvaluators reports whether a node here or above takes an unverified sender at its word. It may be nil.
	HasOldEvaluators func() bool
	// FindSiteName returns the name of a site, or "". It may be nil.
	FindSiteName func(identity.Site) string
	// Isolations returns the effect of each isolation at this site and below.
	Isolations func() (map[blockstate.Key]*blockstate.Effect, error)
	// ReadBlocks returns the present account of blocks. It may be nil.
	ReadBlocks func() (Blocks, error)
	// ListHostOrders returns the orders to isolate a host, also those that have ended. It may be nil.
	ListHostOrders func(h *Host, addresses []string) ([]orders.Status, error)
	// MayShareHostNames reports whether the masking rules let host names leave the site. If it is nil, only the names
	// in alerts do.
	MayShareHostNames func() bool
}

// Service keeps the records of compromised hosts, and answers queries about them.
type Service struct {
	cfg   Config
	index *index

	// writing is held from reading a record until its new version is stored.
	writing sync.Mutex

	crossings crossings

	refused       atomic.Uint64
	tracedHosts   atomic.Int64
	untracedHosts atomic.Uint64 // the most hosts above suspect that had no space for a trace at one time
}

// New returns a Service that holds the stored records. Call it before the observation store runs.
func New(cfg Config) (*Service, error) {
	svc := &Service{cfg: cfg, index: newIndex(cfg.Log, cfg.Triage)}
	svc.index.listIsolations = cfg.Isolations
	errReported := cfg.Storage.Reported.Watch(func(item observation.Item[*record]) {
		svc.index.noteChange(change{id: ID(item.Origin.String() + "-" + item.Key)}, valueOf(item))
	})
	errDerived := cfg.Storage.Derived.Watch(func(item observation.Item[*record]) {
		// Accept only this site's own items. A site below could send some too, and name any site in their keys.
		if item.Origin == cfg.Site {
			svc.index.noteChange(change{id: ID(item.Key), derived: true}, valueOf(item))
		}
	})
	return svc, errors.Join(errReported, errDerived)
}

func valueOf(item observation.Item[*record]) *record {
	if item.Deleted {
		return nil
	}
	return item.Value
}

// RecordCount returns the number of records about this site's own hosts.
func (svc *Service) RecordCount() int64 { return svc.cfg.Storage.Reported.Len() }

// Refused counts the findings for which there was no space, and the invalid records that sites below have sent.
func (svc *Service) Refused() uint64 { return svc.refused.Load() + svc.index.invalid.Load() }

// read calls f with the index locked and up to date.
func (svc *Service) read(f func(ix *index)) error {
	return svc.index.read(svc.cfg.Clock.Now(), func() { f(svc.index) })
}

// checkScope refuses a site outside this site's subtree. Returning an empty list of hosts instead would suggest that
// the site is clean.
func (svc *Service) checkScope(scope triage.Scope) error {
	if site, _ := scope.Site(); site != "" && !svc.cfg.Tree.Contains(svc.cfg.Site, site) {
		return fmt.Errorf("%w: site %s is not this site or below it", ErrInvalid, site)
	}
	return nil
}

// isVisible reports whether a host has a verdict and lies within a scope. A site that has moved to another parent is
// outside every scope.
func (svc *Service) isVisible(h *host, scope triage.Scope) bool {
	return h.verdict.certainty != "" && svc.cfg.Tree.Contains(svc.cfg.Site, h.site) && scope.Covers(svc.cfg.Tree, h.site)
}

// ListLimits returns the usage of the records, against the limit from which only conclusive evidence is taken.
func (svc *Service) ListLimits() []limits.Fixed {
	crossingCount, _, unchecked := svc.crossings.count()
	return []limits.Fixed{
		{Name: "attackers in the ranges of other sites", Used: int64(crossingCount), Max: maxCrossings, Lost: unchecked},
		{Name: "evidence of compromise", Used: svc.RecordCount(), Max: maxSuspectRecords, Lost: svc.Refused()},
		{Name: "hosts with facts of an intrusion", Used: svc.tracedHosts.Load(), Max: maxTracedHosts, Lost: svc.untracedHosts.Load()},
	}
}
