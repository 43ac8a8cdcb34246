package posture

import (
	"context"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"time"

	"fengsui/analyze/risk"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ctxsync"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/infra/background"
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const day = 24 * time.Hour

// Config configures a Service.
type Config struct {
	*lookup.Context
	Name            string // the site's display name
	Vulnerabilities *vulnmgmt.Service
	Cases           *cases.Engine
	Alerts          func(context.Context, triage.Filter) (triage.Listing, error)
	Listed          func(host string) (name string, listed bool) // looks a host up in threat intelligence
	Observations    *lwwstore.Store                              // holds the history of asset counts
	Docs            *docstore.Store                              // holds the risks that assessors have entered
	Jobs            *background.Runner
	Logger          *slog.Logger
	// ListUnwatched returns the sites that have no source of traffic or logs. It may be nil.
	ListUnwatched func() ([]identity.Site, error)
	// EachCompromised calls the function for every compromised host in a scope. Either addr or name may be missing.
	EachCompromised func(scope string, visit func(site identity.Site, addr netip.Addr, name string)) error
}

// Service answers queries about risk.
type Service struct {
	cfg                           Config
	dailyCensuses, hourlyCensuses *lwwstore.Collection[censuses]
	manualRisks                   *docstore.Collection[*Entry]

	buildMu        ctxsync.Mutex            // lets one snapshot be built at a time
	cachedSnapshot atomic.Pointer[snapshot] // the risk of all assets in one scope at one time
	renewalWanted  chan struct{}
}

// censuses holds a census for each site. A census counts the site's assets by their combination of risk properties,
// such as exposed, vulnerable or compromised.
type censuses map[identity.Site]risk.Census

// New returns a Service. It loads no data until the first query.
func New(cfg Config) *Service {
	return &Service{
		cfg: cfg, manualRisks: docstore.Open[*Entry](cfg.Docs, "risks", entriesMax),
		renewalWanted: make(chan struct{}, 1),
		dailyCensuses: lwwstore.NewCollection[censuses](cfg.Observations,
			lwwstore.Options{Name: "posture-days", TTL: 30 * day}),
		hourlyCensuses: lwwstore.NewCollection[censuses](cfg.Observations,
			lwwstore.Options{Name: "posture-hours", TTL: 2 * day}),
	}
}

// Run records a census once a day, or every hour during a key period (a time of heightened protection), while the node
// is its site's leader. It returns when ctx ends.
func (svc *Service) Run(ctx context.Context) error {
	svc.cfg.Jobs.Run(ctx, background.Job{
		Name:  "record the security posture",
		Pass:  background.Every(time.Hour, svc.recordCensus),
		Delay: time.Hour,
		Retry: task.Backoff{First: time.Minute, Max: time.Hour},
	}, background.Job{
		Name:      "renew the risk of assets",
		Pass:      background.Every(time.Hour, svc.renewCachedSnapshot),
		EveryNode: true,
		Watch:     []background.Watch{background.OnSignal(svc.renewalWanted)},
	})
	return nil
}

func (svc *Service) recordCensus(ctx context.Context) error {
	cycle, err := svc.cfg.Vulnerabilities.Cycle(ctx)
	if err != nil {
		return err
	}
	now := time.Now()
	_, recordedToday, err := svc.dailyCensuses.Get(svc.cfg.Site, dayOf(now))
	// Period is the number of the key period that is in force, if any.
	inKeyPeriod := cycle.Period != ""
	if err != nil || (recordedToday && !inKeyPeriod) {
		return err
	}
	// The empty scope selects this site and all sites below it.
	snap, err := svc.getSnapshot(ctx, "")
	if err != nil || len(snap.assets) == 0 {
		return err
	}
	if inKeyPeriod {
		if err := svc.hourlyCensuses.Put(now.UTC().Format(time.RFC3339), snap.censuses); err != nil {
			return err
		}
	}
	return svc.dailyCensuses.Put(dayOf(now), snap.censuses)
}

func dayOf(t time.Time) string { return beijing.Format(t, time.DateOnly) }
