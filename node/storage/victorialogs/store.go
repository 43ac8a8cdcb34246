package victorialogs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/victorialogs/cluster"
)

// RetentionMin is how long logs and events are kept at least.
const RetentionMin = 184 * 24 * time.Hour

// Kept says how long events of each class are kept; 0 is the default.
type Kept [numClasses]time.Duration

const numClasses = int(event.ClassAlert) + 1

// classConfig is what each storage holds and may use.
type classConfig struct {
	name      string
	retention time.Duration
	memory    int64 // of caches
}

// defaultClasses lists them by event.Class.
func defaultClasses() [numClasses]classConfig {
	return [numClasses]classConfig{
		event.ClassTraffic: {"events", RetentionMin, 512 << 20},
		event.ClassLog:     {"logs", RetentionMin, 256 << 20},
		event.ClassAlert:   {"alerts", 366 * 24 * time.Hour, 64 << 20},
	}
}

// Config is what a Store needs.
type Config struct {
	Node      string   // site/node: a column and the stream of every row
	Dir       string   // of the storages; the embedded engine only
	Command   []string // starts this program as an engine; the socket and the engine's flags are appended
	URL       string   // of a VictoriaLogs cluster; "" = embedded
	Retention Kept
	// Nodes lists the storage nodes that keep the events, as host:port; nil = there are none. The embedded engines then only merge their answers.
	Nodes   func() []string
	KeyFile string // of the storage nodes
	Purpose string // tells them a second process of the same node from the first
	// MinFree is the free disk below which the engine takes nothing more; 0 = 1 GiB.
	MinFree int64
	// Quota is the disk the embedded storages may take together; 0 = all there is. When it is used up they take nothing more, and delete nothing.
	Quota        int64
	NewEncryptor func() FieldEncryptor // one for each goroutine that writes; nil = everything is stored in clear
	Logger       *slog.Logger
	// Clock decides which days have expired. Without one, as in commands that only open a store, no day is deleted.
	Clock *clockguard.Guard
	// Repair is called before each start of an embedded engine, with its storage and with why it has ended, if it has; optional.
	Repair func(ctx context.Context, dir, lastWords string)
}

// FieldEncryptor changes what may not lie in the store in clear. It serves one event at a time.
type FieldEncryptor interface {
	// Start looks at an event whose texts come next.
	Start(e *event.Event)
	// Text appends what a field reads in the store.
	Text(dst []byte, n event.Name, value []byte) []byte
}

// Check refuses what the law forbids: it names the clause.
func (c *Config) Check() error {
	for i, cls := range defaultClasses() {
		if retention := c.Retention[i]; retention != 0 && retention < RetentionMin {
			return fmt.Errorf("keep %s for %d days: at least %d are required (Cybersecurity Law of the PRC, article 21 (3): network logs are kept for no less than six months)",
				cls.name, retention/(24*time.Hour), RetentionMin/(24*time.Hour))
		}
	}
	if c.Node == "" || c.Logger == nil || (c.URL == "") == (len(c.Command) == 0 || c.Dir == "") {
		return errors.New("event store: node, logger, and either a URL or a directory with a command are required")
	}
	return nil
}

// Store is where events are kept, a storage a class.
type Store struct {
	cfg     Config
	clients [numClasses]*client
	procs   []*process      // none with a URL
	pools   []*cluster.Pool // by class; none without storage nodes
	quota   quota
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
		if cfg.URL != "" {
			s.clients[i] = newClient(cfg.URL, cfg.Node, uint32(i+1), cls, nil, cfg.NewEncryptor)
			continue
		}
		if cfg.Nodes != nil {
			var err error
			if s.clients[i], err = s.newStorageNodeClient(cls); err != nil {
				return nil, err
			}
			continue
		}
		p := newProcess(cfg, cls, filepath.Join(cfg.Dir, cls.name))
		p.quota, p.usedBytes = &s.quota, &s.quota.usedBytes[i]
		s.procs, s.clients[i] = append(s.procs, p), newClient("http://"+cls.name, cfg.Node, 0, cls, p, cfg.NewEncryptor)
	}
	return s, nil
}

// Run keeps the storages' processes alive until ctx ends, then ends them in order. With a cluster it watches whether that keeps events long enough.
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

// Ready returns when every storage answers, or with ctx's error.
func (s *Store) Ready(ctx context.Context) error {
	for _, p := range s.procs {
		if err := p.waitReady(ctx); err != nil {
			return fmt.Errorf("wait for the store of %s: %w", p.class.name, err)
		}
	}
	return nil
}

// Generation numbers the process that keeps a class: when it is the same before an Insert and later, that process has not died in between. 0 means that
// none runs. A cluster at a URL has one life.
func (s *Store) Generation(c event.Class) uint64 {
	if s.pools != nil {
		return s.pools[c].Life()
	}
	if p := s.clients[c].proc; p != nil {
		return p.generation()
	}
	return 1
}

// Retention is how long events of a class are kept.
func (s *Store) Retention(c event.Class) time.Duration { return s.clients[c].class.retention }

// State is what an operator wants to know of one storage.
type State struct {
	Class   string // events, logs, alerts
	Up      bool
	Starts  uint64        // of its process
	Last    string        // why it ended last, "" = it never did
	Kept    time.Duration // how long
	Used    float64       // of the volume, 0 to 1
	Free    int64         // bytes of the volume
	Alarm   bool          // the volume is fuller than DiskAlarm
	Refused uint64        // inserts the engine did not take
	Dropped uint64        // rows, at least, that an embedded engine took and then dropped, by its own warnings
}

// States tells of every storage.
func (s *Store) States() []State {
	list := make([]State, 0, numClasses)
	for _, c := range s.clients {
		st := State{Class: c.class.name, Kept: c.class.retention, Up: true, Refused: c.refused.Load()}
		if c.proc != nil {
			c.proc.fillState(&st)
		}
		list = append(list, st)
	}
	return list
}
