package victorialogs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
	"fengsui/node/infra/limits"
	"fengsui/node/storage/victorialogs/cluster"
)

// RetentionMin is the minimum retention period of logs and events.
const RetentionMin = 184 * 24 * time.Hour

// RetentionPeriods holds the retention period of each class of events; 0 means the default.
type RetentionPeriods [numClasses]time.Duration

const numClasses = int(event.ClassAlert) + 1

// classConfig holds the settings of one storage. A storage is the VictoriaLogs database that holds the events of one
// class.
type classConfig struct {
	name      string
	retention time.Duration
	memory    int64 // bytes for caches, on a machine with at least fullCacheMemory

	extendedRetention func() time.Duration              // may be nil
	cluster           *atomic.Pointer[clusterRetention] // nil unless the storage is in a cluster at a URL
}

// requiredRetention returns how long events have to be kept.
func (c classConfig) requiredRetention() time.Duration {
	if c.extendedRetention == nil {
		return c.retention
	}
	return max(c.retention, c.extendedRetention())
}

// readCluster returns what is known about the cluster that holds the storage, or the zero value.
func (c classConfig) readCluster() clusterRetention {
	if c.cluster == nil || c.cluster.Load() == nil {
		return clusterRetention{}
	}
	return *c.cluster.Load()
}

// currentRetention returns how long events can be relied on to be kept.
func (c classConfig) currentRetention() time.Duration {
	required := c.requiredRetention()
	return min(required, cmp.Or(c.readCluster().period, required))
}

// insertRetention returns the retention for a rowEncoder, which stays a day within it. A cluster would silently drop
// rows whose time is older than it accepts.
func (c classConfig) insertRetention() time.Duration {
	required, age := c.requiredRetention(), c.readCluster().acceptedAge
	if age == 0 {
		return required
	}
	const day = 24 * time.Hour
	return min(required, age+day-min(day, age/10))
}

// On a machine with less than fullCacheMemory, the caches shrink in proportion, down to minCacheBytes.
const (
	fullCacheMemory = 4 << 30
	minCacheBytes   = 64 << 20
)

// On a machine with at least largeMachineMemory, the alerts get largeCacheBytes. The engine derives from that how
// much a query may hold, and a province groups hundreds of thousands of alerts in one.
const (
	largeMachineMemory = 12 << 30
	largeCacheBytes    = 512 << 20
)

// cacheBytes returns the memory for caches on a machine. A machineMemory of 0 means that it is unknown.
func (c classConfig) cacheBytes(machineMemory uint64) int64 {
	if machineMemory >= largeMachineMemory && c.name == "alerts" {
		return largeCacheBytes
	}
	if machineMemory == 0 || machineMemory >= fullCacheMemory {
		return c.memory
	}
	return max(c.memory*int64(machineMemory)/fullCacheMemory, minCacheBytes)
}

// heapBytes returns the memory that the class's engine should stay in: that for its caches, and half as much again. If
// the engines would together exceed their share of the machine, they divide it by their caches.
func (c classConfig) heapBytes(machineMemory uint64) int64 {
	var allCaches int64
	for _, class := range defaultClasses() {
		allCaches += class.cacheBytes(machineMemory)
	}
	allHeaps := allCaches * 3 / 2
	if machineMemory > 0 {
		allHeaps = min(allHeaps, limits.Machine{Memory: int64(machineMemory)}.EngineBytes())
	}
	return allHeaps * c.cacheBytes(machineMemory) / allCaches
}

// engineSize is what one engine may use.
type engineSize struct {
	cacheBytes, heapBytes int64
	garbageBytes          int64 // between two collections while it is busy, as far as heapBytes allows
	cores                 int
}

// The engine loses its pooled buffers for rows at frequent collections, and growing them again causes the next ones.
// With ampleGarbageBytes it keeps them, which saves an eighth of its processor time.
const (
	ampleGarbageBytes = 96 << 20
	tightGarbageBytes = 32 << 20
)

// chooseEngineSize returns the size of the class's engine. Under a cap, the engines of events and of logs
// get the same, and that of alerts less, because a probe stores few.
func (c classConfig) chooseEngineSize(machine limits.Machine, cores int) engineSize {
	size := engineSize{
		cacheBytes:   c.cacheBytes(uint64(machine.Memory)),
		heapBytes:    c.heapBytes(uint64(machine.Memory)),
		garbageBytes: tightGarbageBytes,
		cores:        machine.CapEngineCores(cores),
	}
	// In a flood of alerts, the node itself needs the memory.
	if machine.Cap == 0 && c.name != "alerts" {
		size.garbageBytes = ampleGarbageBytes
	}
	if machine.Cap == 0 {
		return size
	}
	ninths := int64(4)
	if c.name == "alerts" {
		ninths = 1
	}
	size.heapBytes = min(size.heapBytes, machine.EngineBytes()/9*ninths)
	size.cacheBytes = min(size.cacheBytes, max(size.heapBytes*2/3, minCappedCacheBytes))
	return size
}

// minCappedCacheBytes leaves room for a search, whose state the engine limits to a part of the caches.
const minCappedCacheBytes = 32 << 20

// defaultClasses returns the default settings, indexed by event.Class.
func defaultClasses() [numClasses]classConfig {
	return [numClasses]classConfig{
		event.ClassTraffic: {name: "events", retention: RetentionMin, memory: 512 << 20},
		event.ClassLog:     {name: "logs", retention: RetentionMin, memory: 256 << 20},
		event.ClassAlert:   {name: "alerts", retention: 366 * 24 * time.Hour, memory: 64 << 20},
	}
}

// Config configures a Store.
type Config struct {
	Node string // this node's name, as site/node; it is stored in every row, as a column and as a stream tag
	Dir  string // directory of the storages; embedded engine only
	// MemoryBytes is the memory by which the engines are sized; 0 = the machine's.
	MemoryBytes uint64
	// CapBytes is the memory that a probe and its engines must stay within together; 0 = none.
	CapBytes int64
	// Command is the command line that runs this program as an engine (see Store). The socket and flags are appended.
	Command   []string
	URL       string // URL of an external VictoriaLogs cluster; "" = embedded engines
	Retention RetentionPeriods
	// ExtendedRetention, if set, returns periods that may change while the store runs. Those longer than Retention apply.
	ExtendedRetention func() RetentionPeriods
	// Nodes lists the storage nodes that hold the events, as host:port; nil means that there are none. With storage
	// nodes, the embedded engines store no events, and only merge the storage nodes' responses.
	Nodes   func() []string
	KeyFile string // TLS key for the storage nodes
	// SenderSuffix is appended to Node, so that storage nodes can tell apart two stores of one node, such as the main
	// store and its mirror (a second full copy of the events).
	SenderSuffix string
	// MinFree is the free disk space in bytes below which the engine accepts no more rows; 0 = 1 GiB.
	MinFree int64
	// Quota is the disk space in bytes that the embedded storages may use together; 0 = unlimited. When it is used up,
	// they accept no more rows and delete nothing.
	Quota        int64
	NewEncryptor func() ValueEncryptor // called for each writing goroutine; nil = no encryption
	Logger       *slog.Logger
	// Clock decides which days have expired. Without one, as in commands that only open a store, no day is deleted.
	Clock *clockguard.Guard
	// Repair, if set, is called before each start of an embedded engine, with the storage's directory and the reason
	// for the engine's last exit, if any.
	Repair func(ctx context.Context, dir, exitReason string)
}

// ValueEncryptor encrypts the values that must not be stored in plain text. It handles one event at a time.
type ValueEncryptor interface {
	// Start begins an event, whose values are then passed to Text.
	Start(e *event.Event)
	// MayChange returns false only if Text would append the value as it is.
	MayChange(n event.Name, value []byte) bool
	// Text appends to dst the form in which a field's value is stored.
	Text(dst []byte, n event.Name, value []byte) []byte
}

// Check validates c. It rejects a retention period below the legal minimum, with an error that cites the clause.
func (c *Config) Check() error {
	for i, cls := range defaultClasses() {
		if retention := c.Retention[i]; retention != 0 && retention < RetentionMin {
			return fmt.Errorf("keep %s for %d days: at least %d are required (Cybersecurity Law of the PRC, article 21 (3): network logs are kept for no less than six months)",
				cls.name, retention/(24*time.Hour), RetentionMin/(24*time.Hour))
		}
	}
	// Exactly one mode must be configured: a URL, or both Command and Dir.
	hasURL := c.URL != ""
	hasEmbeddedEngine := len(c.Command) > 0 && c.Dir != ""
	if c.Node == "" || c.Logger == nil || hasURL == hasEmbeddedEngine {
		return errors.New("event store: node, logger, and either a URL or a directory with a command are required")
	}
	return nil
}

// Store holds events, in one storage for each class. A storage is served by an engine, which is a VictoriaLogs process.
// The engines are either embedded (child processes of this one), on storage nodes, or in a cluster at a URL.
type Store struct {
	cfg     Config
	clients [numClasses]*client
	procs   []*process      // none with a URL
	pools   []*cluster.Pool // by class; none without storage nodes
	quota   quota

	clusterRetention atomic.Pointer[clusterRetention] // nil until a cluster at a URL has been asked
}

// New prepares a store; nothing is started before Run.
func New(cfg Config) (*Store, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	if cfg.MinFree == 0 {
		cfg.MinFree = 1 << 30
	}
	s := &Store{cfg: cfg, quota: quota{maxBytes: cfg.Quota}}
	for i, cls := range defaultClasses() {
		if cfg.Retention[i] != 0 {
			cls.retention = cfg.Retention[i]
		}
		if cfg.ExtendedRetention != nil {
			cls.extendedRetention = func() time.Duration { return cfg.ExtendedRetention()[i] }
		}
		if cfg.URL != "" {
			cls.cluster = &s.clusterRetention
			// In a cluster at a URL, each class is its own account, numbered from 1, and each site its own project.
			s.clients[i] = newClient(cfg.URL, cfg.Node, uint32(i+1), cls, nil, cfg.NewEncryptor)
			site, _, _ := strings.Cut(cfg.Node, "/")
			s.clients[i].remote = &remote{site: site}
			// The node's previous run may have sent rows a moment ago.
			s.clients[i].remote.lastInsert.Store(time.Now().UnixNano())
			continue
		}
		if cfg.Nodes != nil {
			var err error
			s.clients[i], err = s.newStorageNodeClient(cls)
			if err != nil {
				return nil, err
			}
			continue
		}
		p := newProcess(cfg, cls, filepath.Join(cfg.Dir, cls.name))
		p.quota = &s.quota
		p.usedBytes = &s.quota.usedBytes[i]
		s.procs = append(s.procs, p)
		// The host in the URL is only a placeholder, because the client dials the engine's Unix socket.
		s.clients[i] = newClient("http://"+cls.name, cfg.Node, 0 /* account */, cls, p, cfg.NewEncryptor)
	}
	return s, nil
}

// Run keeps the storages' processes running until ctx ends, and then stops them gracefully. With Config.URL, it instead
// monitors the cluster's retention period.
func (s *Store) Run(ctx context.Context) error {
	if s.cfg.URL != "" {
		return s.watchCluster(ctx)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	wg := task.Group{Stop: cancel}
	for _, p := range s.procs {
		wg.Go(func() { p.run(ctx) })
	}
	for _, pool := range s.pools {
		wg.Go(func() { pool.Run(ctx) })
	}
	wg.Wait()
	return nil
}

// Ready waits until every storage is up, or returns ctx's error.
func (s *Store) Ready(ctx context.Context) error {
	for _, p := range s.procs {
		if err := p.waitReady(ctx); err != nil {
			return fmt.Errorf("wait for the store of %s: %w", p.class.name, err)
		}
	}
	return nil
}

// Generation identifies the running instance of a class's engine. If it returns the same value before an Insert and at
// some later time, the engine has not exited in between. 0 means that no engine is running. A cluster at a URL gets
// a new generation whenever it is found to have lost rows.
func (s *Store) Generation(c event.Class) uint64 {
	if s.pools != nil {
		return s.pools[c].Generation()
	}
	if p := s.clients[c].proc; p != nil {
		return p.generation()
	}
	if r := s.clients[c].remote; r != nil {
		return 1 + r.losses.Load()
	}
	return 1
}

// Retention returns how long events of a class are kept.
func (s *Store) Retention(c event.Class) time.Duration { return s.clients[c].class.currentRetention() }

// State is the status of one storage, for operators.
type State struct {
	Class          string // events, logs, alerts
	Up             bool
	Starts         uint64        // number of times that its process has started
	LastExitReason string        // reason for the last exit; "" = none yet
	Retention      time.Duration // retention period
	UsedFraction   float64       // used fraction of the volume, 0 to 1
	Free           int64         // free bytes on the volume
	Alarm          bool          // the volume is fuller than DiskAlarm
	Refused        uint64        // inserts that the engine did not accept
	// Dropped counts the rows that an embedded engine accepted and then dropped. It is a lower bound, taken from the
	// engine's logged warnings.
	Dropped uint64
}

// States returns the state of every storage.
func (s *Store) States() []State {
	list := make([]State, 0, numClasses)
	for _, c := range s.clients {
		st := State{Class: c.class.name, Up: true, Refused: c.refusedInserts.Load()}
		st.Retention = cmp.Or(c.class.readCluster().period, c.class.requiredRetention())
		if c.proc != nil {
			c.proc.fillState(&st)
		}
		list = append(list, st)
	}
	return list
}
