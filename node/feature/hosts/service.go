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
	"fengsui/analyze/hostmap"
	"fengsui/analyze/vuln"
	"fengsui/cascade/blob"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// Authority provides the site's signing key and certificates.
type Authority interface {
	SiteKey() *gmcrypto.PrivateKey
	SiteChain() []*identity.Certificate
	Root() *identity.Certificate
}

// Config configures a Service.
type Config struct {
	Site         identity.Site
	Docs         *docstore.Store // holds enrolments and users' decisions, in the site's Raft state
	Observations *lwwstore.Store // holds the data that hosts report; the last write wins
	Blobs        *blob.Store     // holds the files of updates
	Authority    Authority
	Nodes        func() []string // addresses at which hosts reach the site
	// AddressWarning says why this node's address seems wrong, or returns "". It may be nil.
	AddressWarning func(context.Context) string
	Jobs           *background.Runner
	Raise          func(*alert.Alert)
	Logger         *slog.Logger

	Orders *orders.Store
	// LiftHold lifts the orders for which a device holds the host at an address.
	LiftHold func(ctx context.Context, address string) error
	// OnIsolated is called when a stored status says that a host is isolated. It must not block.
	OnIsolated func()
	// HasOldNodes reports whether a node of the site knows isolations only from the hosts' documents.
	HasOldNodes func() bool

	// These callbacks receive the data that hosts report, and each may be nil. Events receives processes, connections
	// and logs. AddSurvey receives a host's findings for vulnerability management, and AddSightings its details for the
	// asset inventory. Sample receives a program that has appeared on a host, for analysis.
	Events        func(ctx context.Context, host string, batches []byte) error
	AcceptsEvents func() bool // reports whether Events currently accepts data; nil: always
	AddSurvey     vuln.Intake
	AddSightings  func(...asset.Sighting) error
	Sample        func(host string, s *protocol.Sample)

	// Agentless lists the site's Windows hosts. It may be nil.
	Agentless func() ([]AgentlessHost, error)
}

// Detector is the detector name in this package's alerts.
const Detector = "host"

const (
	hostsMax = 20_000
	day      = 24 * time.Hour

	silentAfter       = 15 * time.Minute
	idleWriteInterval = 5 * time.Minute // a check-in without changes is stored only this often
	batchDelay        = time.Second     // lets the changes of many hosts share one disk sync
)

// Service serves the hosts of a site on one node. A host is a machine that runs the agent, and a Member is its
// enrolment record. In a check-in, a host connects to the node, reports its state and receives its orders, which are
// commands such as to install an update.
type Service struct {
	cfg Config

	members     *docstore.Collection[*Member]
	invitations *docstore.Collection[*Invitation] // the tokens with which hosts may enrol
	updates     *docstore.Collection[*Update]     // announced patches and signature updates
	// ownChecks holds the site's changes to the configuration checks that hosts run.
	ownChecks   *docstore.Collection[*OwnChecks]
	statuses    *lwwstore.Collection[*Status]
	findings    *lwwstore.Collection[*protocol.Findings]
	fileChanges *lwwstore.Collection[[]integrity.Change]
	stats       *lwwstore.Collection[SiteStats]

	checkInSlots      slotPool // limits the number of concurrent check-ins
	downloadSlots     chan struct{}
	wakeup            chan struct{}
	enrolMu           sync.Mutex // avoids repeated write conflicts between hosts that share a token
	checkIns, refused atomic.Uint64
	agentless         agentlessCache

	mu                 sync.Mutex
	statusCache        map[string]*Status // values are immutable, and are replaced on change
	unsavedStatuses    map[string]*Status
	limiters           map[string]*hostLimiter // limit the rate and concurrency of each host's check-ins
	orderIndex         *orders.Index           // from which orders was made
	orders             agentOrders
	compiledChecks     []baseline.Check
	compiledChecksText string // the YAML text from which compiledChecks was compiled
}

// Open returns a Service, and loads the stored statuses of the hosts.
func Open(cfg Config) (*Service, error) {
	svc := &Service{
		cfg: cfg,
		// The last argument of docstore.Open is the maximum number of documents.
		members:     docstore.Open[*Member](cfg.Docs, "hosts", hostsMax),
		invitations: docstore.Open[*Invitation](cfg.Docs, "host-invitations", 1000),
		updates:     docstore.Open[*Update](cfg.Docs, "host-updates", 200),
		ownChecks:   docstore.Open[*OwnChecks](cfg.Docs, "host-baselines", 1),
		// The origin of an item in these collections is the site that wrote it.
		statuses: lwwstore.NewCollection[*Status](cfg.Observations, lwwstore.Options{
			Name:             "hosts",
			MaxKeysPerOrigin: hostsMax,
		}),
		findings: lwwstore.NewCollection[*protocol.Findings](cfg.Observations, lwwstore.Options{
			Name:             "host-findings",
			MaxKeysPerOrigin: hostsMax,
		}),
		fileChanges: lwwstore.NewCollection[[]integrity.Change](cfg.Observations, lwwstore.Options{
			Name:             "host-changes",
			MaxKeysPerOrigin: hostsMax,
		}),
		stats: lwwstore.NewCollection[SiteStats](cfg.Observations, lwwstore.Options{
			Name:             "fleets",
			ReplicateUp:      true,
			MaxKeysPerOrigin: 1,
			TTL:              trendDays * day,
		}),
		checkInSlots:    slotPool{semaphore: make(chan struct{}, maxCheckIns)},
		downloadSlots:   make(chan struct{}, downloadsMax),
		wakeup:          make(chan struct{}, 1),
		statusCache:     map[string]*Status{},
		unsavedStatuses: map[string]*Status{},
		limiters:        map[string]*hostLimiter{},
	}
	return svc, svc.statuses.Watch(func(item lwwstore.Item[*Status]) {
		svc.mu.Lock()
		defer svc.mu.Unlock()
		// Keep statusCache in step with the stored statuses of this site's hosts.
		if item.Origin != cfg.Site {
			return
		}
		switch known := svc.statusCache[item.Key]; {
		case item.Deleted:
			delete(svc.statusCache, item.Key)
			return
		// Clones may check in at different nodes, and are noticed only if these take each other's statuses.
		case known == nil || item.Value.LastSeen.After(known.LastSeen) || item.Value.lacksMachine(known.currentMachine()):
			svc.statusCache[item.Key] = item.Value
			svc.wake()
		}
		if item.Value.Condition.Isolated {
			cfg.OnIsolated()
		}
	})
}

// CheckIns returns the number of check-ins that this node has served.
func (svc *Service) CheckIns() uint64 { return svc.checkIns.Load() }

// Refused returns the number of check-ins that were refused or malformed.
func (svc *Service) Refused() uint64 { return svc.refused.Load() }

// Preempted returns the number of check-ins that were aborted because they were slow while another host was waiting.
func (svc *Service) Preempted() uint64 { return svc.checkInSlots.preempted.Load() }

func (svc *Service) wake() { task.Signal(svc.wakeup) }

// statusOf returns the latest status of a host. It is empty before the host's first check-in.
func (svc *Service) statusOf(m *Member) *Status {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	// A status with a different enrolment time belongs to an earlier host of the same name.
	if s := svc.statusCache[m.ID]; s != nil && s.Enrolled.Equal(m.Enrolled) {
		return s
	}
	return &Status{Enrolled: m.Enrolled}
}

// Run stores the statuses of hosts and migrates isolations until ctx ends. On the leader, it also advances update roll-outs,
// raises alerts for silent hosts and updates the statistics. It is idle while there are no hosts.
func (svc *Service) Run(ctx context.Context) error {
	monitor := leaderMonitor{Service: svc, started: time.Now()}
	maintain := func(ctx context.Context) (time.Duration, error) {
		// Every node migrates, because the leader may be of the release that has stored the isolations.
		err := errors.Join(svc.saveStatuses(), svc.migrateIsolations(ctx))
		if svc.cfg.Jobs.IsLeader() {
			err = errors.Join(err, svc.advanceRollouts(ctx), monitor.runOnce())
		}
		switch {
		case svc.members.Len() > 0:
			return time.Minute, err
		case svc.cfg.Agentless != nil:
			return 10 * time.Minute, err
		}
		return 0, err
	}
	svc.cfg.Jobs.Run(ctx, background.Job{
		Name:      "maintain hosts",
		Pass:      maintain,
		EveryNode: true,
		Watch:     append(svc.cfg.Orders.Watches(), svc.members.Watch, background.OnSignal(svc.wakeup)),
		Delay:     batchDelay,
		Pause:     batchDelay,
	})
	return svc.saveStatuses()
}

// saveStatuses stores the unsaved statuses in one batch. A status that is replaced during the write remains unsaved,
// and is stored by the next call.
func (svc *Service) saveStatuses() error {
	svc.mu.Lock()
	batch := maps.Clone(svc.unsavedStatuses)
	svc.mu.Unlock()
	if len(batch) == 0 {
		return nil
	}
	if err := svc.statuses.PutAll(batch); err != nil {
		return err
	}
	svc.mu.Lock()
	defer svc.mu.Unlock()
	maps.DeleteFunc(svc.unsavedStatuses, func(host string, s *Status) bool { return batch[host] == s })
	return nil
}

// raise raises an alert about one host, with its text in English and Chinese. Severity 1 is the highest. Alerts are
// aggregated by rule, host and subject.
func (svc *Service) raise(host string, s *Status, rule, subject string, severity int, text, textZH string) {
	addr, _ := netip.ParseAddr(s.Address) // a host behind NAT has no verified address
	a := &alert.Alert{
		Detector:  Detector,
		Rule:      rule,
		Indicator: subject,
		Class:     "Host security",
		Severity:  severity,
		Entity:    "host:" + host,
		Dst:       netip.AddrPortFrom(addr, 0),
		Msg:       host + ": " + text,
		Metadata:  map[string][]string{"title_zh": {host + "：" + textZH}},
	}
	hostmap.LabelHost(a, hostmap.FullName(host))
	svc.cfg.Raise(a)
}

// acceptsEvents reports whether hosts should send their processes, connections and logs.
func (svc *Service) acceptsEvents() bool {
	return svc.cfg.Events != nil && (svc.cfg.AcceptsEvents == nil || svc.cfg.AcceptsEvents())
}
