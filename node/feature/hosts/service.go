package hosts

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/analyze/vuln"
	"fengsui/cascade/blob"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// Authority is how the site proves itself.
type Authority interface {
	SiteKey() *gmcrypto.PrivateKey
	SiteChain() []*identity.Certificate
	Root() *identity.Certificate
}

// Config joins a fleet to its node.
type Config struct {
	Site         identity.Site
	Docs         *docstore.Store
	Observations *lwwstore.Store
	Blobs        *blob.Store
	Authority    Authority
	Nodes        func() []string // where hosts reach the site
	IsLeader     func() bool
	Raise        func(*alert.Alert)
	Logger       *slog.Logger

	// Those who are told what hosts report. Each may be nil.
	Events        func(ctx context.Context, host string, batches []byte) error
	AcceptsEvents func() bool // whether Events takes any now; nil: always
	Survey        vuln.Intake
	Sighted       func(...asset.Sighting) error
	Sample        func(host string, s *protocol.Sample)
}

// Detector names the fleet in alerts.
const Detector = "host"

const (
	hostsMax = 20_000
	day      = 24 * time.Hour

	silentAfter       = 15 * time.Minute
	idleWriteInterval = 5 * time.Minute // a visit without news is written so rarely
	batchDelay        = time.Second     // news of many hosts share one flush of the disk
)

// Service is the hosts of one site, as one node serves them.
type Service struct {
	cfg Config

	members     *docstore.Collection[*Member]
	invitations *docstore.Collection[*Invitation]
	updates     *docstore.Collection[*Update]
	baselines   *docstore.Collection[*OwnChecks]
	statuses    *lwwstore.Collection[*Status]
	findings    *lwwstore.Collection[*protocol.Findings]
	changes     *lwwstore.Collection[[]integrity.Change]
	stats       *lwwstore.Collection[Figures]

	slots             slotPool
	downloads         chan struct{}
	wakeup            chan struct{}
	enrolMu           sync.Mutex // or hosts with one token would keep overtaking each other
	checkIns, refused atomic.Uint64

	mu           sync.Mutex
	status       map[string]*Status // never changed, only replaced
	unsaved      map[string]*Status
	limiters     map[string]*hostLimiter
	compiled     []baseline.Check
	compiledText string // the text that those come from
}

// Open reads what is known of the hosts.
func Open(cfg Config) (*Service, error) {
	f := &Service{
		cfg:         cfg,
		members:     docstore.Open[*Member](cfg.Docs, "hosts", hostsMax),
		invitations: docstore.Open[*Invitation](cfg.Docs, "host-invitations", 1000),
		updates:     docstore.Open[*Update](cfg.Docs, "host-updates", 200),
		baselines:   docstore.Open[*OwnChecks](cfg.Docs, "host-baselines", 1),
		statuses:    lwwstore.Of[*Status](cfg.Observations, lwwstore.Kind{Name: "hosts", Most: hostsMax}),
		findings:    lwwstore.Of[*protocol.Findings](cfg.Observations, lwwstore.Kind{Name: "host-findings", Most: hostsMax}),
		changes:     lwwstore.Of[[]integrity.Change](cfg.Observations, lwwstore.Kind{Name: "host-changes", Most: hostsMax}),
		stats:       lwwstore.Of[Figures](cfg.Observations, lwwstore.Kind{Name: "fleets", Climbs: true, Most: 1, Keep: trendDays * day}),
		slots:       slotPool{semaphore: make(chan struct{}, maxCheckIns)}, downloads: make(chan struct{}, downloadsMax), wakeup: make(chan struct{}, 1),
		status: map[string]*Status{}, unsaved: map[string]*Status{}, limiters: map[string]*hostLimiter{},
	}
	return f, f.statuses.Watch(func(it lwwstore.Item[*Status]) {
		f.mu.Lock()
		defer f.mu.Unlock()
		switch known := f.status[it.Key]; {
		case it.Origin != cfg.Site:
		case it.Gone:
			delete(f.status, it.Key)
		case known == nil || it.Value.Seen.After(known.Seen):
			f.status[it.Key] = it.Value
			f.wake()
		}
	})
}

// CheckIns counts those that this node has served.
func (svc *Service) CheckIns() uint64 { return svc.checkIns.Load() }

// Refused counts those that it has turned away or could not read.
func (svc *Service) Refused() uint64 { return svc.refused.Load() }

// Preempted counts those that it has ended early, because they were slow and another host waited.
func (svc *Service) Preempted() uint64 { return svc.slots.preempted.Load() }

func (svc *Service) wake() {
	select {
	case svc.wakeup <- struct{}{}:
	default:
	}
}

// statusOf is the last that was heard of a host; empty before its first visit.
func (svc *Service) statusOf(m *Member) *Status {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if s := svc.status[m.ID]; s != nil && s.Enrolled.Equal(m.Enrolled) { // else it is of an earlier host of that name
		return s
	}
	return &Status{Enrolled: m.Enrolled}
}

// Run writes down what hosts have said and, on the leader, moves updates on, misses silent hosts and keeps the figures. It sleeps while there is no host.
func (svc *Service) Run(ctx context.Context) error {
	monitor := leaderMonitor{Service: svc, started: time.Now()}
	for {
		changed := svc.members.Watch()
		var later <-chan time.Time
		if all, _ := svc.members.All(); len(all) > 0 { // a ledger that cannot be read changes when it is back
			later = time.After(time.Minute)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-svc.wakeup:
		case <-later:
		}
		select {
		case <-ctx.Done():
			return svc.save()
		case <-time.After(batchDelay):
		}
		err := svc.save()
		if svc.cfg.IsLeader() {
			err = errors.Join(err, svc.advanceRollouts(ctx), monitor.runOnce())
		}
		if err != nil && ctx.Err() == nil {
			svc.cfg.Logger.Warn("the hosts' books could not be kept, which will be tried again", "error", err)
		}
	}
}

func (svc *Service) save() error {
	svc.mu.Lock()
	batch := maps.Clone(svc.unsaved)
	svc.mu.Unlock()
	if len(batch) == 0 {
		return nil
	}
	if err := svc.statuses.PutAll(batch); err != nil {
		return err
	}
	svc.mu.Lock()
	defer svc.mu.Unlock()
	maps.DeleteFunc(svc.unsaved, func(host string, s *Status) bool { return batch[host] == s })
	return nil
}

// raise tells of one host. Alerts fold by rule, host and subject.
func (svc *Service) raise(host string, s *Status, rule, subject string, severity int, text, chinese string) {
	at, _ := netip.ParseAddr(s.Address) // a host behind a translator has none
	svc.cfg.Raise(&alert.Alert{
		Detector: Detector, Rule: rule, Indicator: subject, Class: "Host security", Severity: severity, Entity: "host:" + host, Dst: netip.AddrPortFrom(at, 0),
		Msg: host + ": " + text, Metadata: map[string][]string{"title_zh": {host + "：" + chinese}},
	})
}

// acceptsEvents tells whether hosts are to send their processes, connections and logs.
func (svc *Service) acceptsEvents() bool {
	return svc.cfg.Events != nil && (svc.cfg.AcceptsEvents == nil || svc.cfg.AcceptsEvents())
}
