package vulnmgmt

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/vuln/catalog"
	"fengsui/analyze/vuln/traffic"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// Bounds.
const (
	hostsMax           = 200_000   // of one site
	vulnerabilitiesMax = 2_000_000 // of this site; those below have as many again together
	sourceReportsMax   = 5 * hostsMax
	perHostMax         = 5000
	decisionsMax       = 50_000
	fixedRetention     = 90 * 24 * time.Hour // how long what was mended is still listed
)

// Config is what a Service needs.
type Config struct {
	*lookup.Context
	Observations *lwwstore.Store
	Docs         *docstore.Store
	Cases        *cases.Engine
	Inside       func(netip.Addr) bool
	Zone         func(netip.Addr) string
	Mask         func(string) string                                              // takes personal data out of what climbs
	Rescan       func(ctx context.Context, addr netip.Addr, ports []uint16) error // returns when its survey is taken; nil: nothing scans
	IsLeader     func() bool
	Logger       *slog.Logger
}

// Service is the vulnerabilities that a node knows.
type Service struct {
	Traffic *traffic.Watch // to be shown every event

	cfg                   Config
	sourceReports         *lwwstore.Collection[sourceReport]
	hostRecords           *lwwstore.Collection[hostRecord]
	reviews               *lwwstore.Collection[review]
	decisions             *docstore.Collection[*Decision]
	index                 index
	load                  func() error
	catalog               atomic.Pointer[activeCatalog]
	writtenWithoutCatalog atomic.Bool // a sheet was written before the catalogue was in force
	dropped               atomic.Uint64
	wake                  chan struct{}

	writing   sync.Mutex // from reading a sheet to writing it
	ticketing sync.Mutex // from seeing that a vulnerability has no ticket to noting that it has
}

// New returns a Service. It reads nothing before it runs or is asked.
func New(cfg Config) *Service {
	r := &Service{
		cfg: cfg, wake: make(chan struct{}, 1), index: index{site: cfg.Site, bySite: map[identity.Site]int{}},
		sourceReports: lwwstore.Of[sourceReport](cfg.Observations, lwwstore.Kind{Name: "surveys", Most: sourceReportsMax}),
		hostRecords:   lwwstore.Of[hostRecord](cfg.Observations, lwwstore.Kind{Name: "weaknesses", Climbs: true, Most: hostsMax}),
		reviews:       lwwstore.Of[review](cfg.Observations, lwwstore.Kind{Name: "weakness-review", Most: 1}),
		decisions:     docstore.Open[*Decision](cfg.Docs, "decisions on weaknesses", decisionsMax),
	}
	r.enableEviction()
	r.Traffic = traffic.New(cfg.Inside, r.wakeRun)
	r.catalog.Store(&activeCatalog{Catalog: catalog.New()})
	r.load = sync.OnceValue(func() error {
		return r.hostRecords.Watch(func(it lwwstore.Item[hostRecord]) {
			if r.dropped.Add(uint64(r.index.put(it))); it.Origin == cfg.Site {
				r.wakeRun()
			}
		})
	})
	return r
}

// Dropped counts the findings and vulnerabilities for which there was no room, or which a site below sent in a shape that none has.
func (svc *Service) Dropped() uint64 { return svc.dropped.Load() + svc.Traffic.Missed.Load() }

func (svc *Service) wakeRun() {
	select {
	case svc.wake <- struct{}{}:
	default:
	}
}
