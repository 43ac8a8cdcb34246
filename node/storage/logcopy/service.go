package logcopy

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/eventstore/wal"
)

const (
	fileBytesDefault = 32 << 20
	freeMinDefault   = 1536 << 20 // the store stops at 1 GiB, and goes first
	fileAgeMax       = 24 * time.Hour
	minCopyDeadline  = 5 * time.Second // health tolerates so long without a copy, however short the wait
	retryInterval    = 2 * time.Second
	listInterval     = time.Minute
	// peerDownGracePeriod is how long a node may be away before the copies that it holds are made again elsewhere.
	peerDownGracePeriod = 10 * time.Minute
)

// Store is what a restore needs of the event store, for the logs that one node took.
type Store interface {
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	Has(ctx context.Context, c event.Class, first, last uint64) ([]uint64, error)
	Generation(c event.Class) uint64
}

// Config is what a Service needs.
type Config struct {
	Dir             string
	Node            string
	Journal         *wal.Journal
	Clock           *clockguard.Guard
	Sealer          wal.Sealer
	Peers           func() []string // the site's other nodes, also those that are down
	Dial            func(ctx context.Context, node string) (net.Conn, error)
	Store           func(origin string) Store
	IsRejected      func(error) bool // the store will never take that batch
	Stored          func() uint64    // how many of the journal's logs and alerts the pump is done with
	StoreFlushDelay time.Duration    // until the store has written what it took
	Keep            time.Duration    // of logs
	Wait            time.Duration    // of Commit for the copy
	Disabled        bool             // this node's logs are not copied; it still holds those of others
	Adopt           []string         // removed nodes whose logs this one takes over
	Logger          *slog.Logger

	FileBytes int64  // 0 = 32 MiB
	FreeMin   uint64 // left on the disk; 0 = 1.5 GiB
}

// Service copies this node's logs, holds those of others, and restores.
type Service struct {
	cfg   Config
	codec codec
	own   *folder
	fresh bool // it began without files: its disk may be new

	wakeShip, wakeRepair, wakeRestore chan struct{}

	marking sync.Mutex // held while all files are marked; taken before mu

	mu      sync.Mutex
	folders map[string]*folder
	owners  map[string]bool // other nodes whose files lie here
	peers   []*peer         // in the order in which they are asked to hold copies
	reader  *wal.Reader
	pending []*pendingFile // files of this run that are written to or lack their copy, oldest first
	copied  uint64         // so many of the journal's logs have a copy
	due     time.Time      // when the copy of the first dueLogs logs is late; zero when they have it
	dueLogs uint64         //
	changed chan struct{}  // closed and replaced when copied or peers change

	backlog, bytes       int64
	restoring            map[string]bool // files whose logs are not all in the store
	needsMarking         bool            // the store was lost, and not every file has its mark yet
	uncopiedCommits      uint64          // commits that did not wait for the copy
	writeErr, restoreErr error
}

// pendingFile is how far a file is written, and how many of the journal's logs had been written then.
type pendingFile struct {
	name string
	size int64
	logs uint64
}

// Open looks at the files of an earlier run. It makes none: a node without peers leaves no trace.
func Open(cfg Config) (*Service, error) {
	cfg.FileBytes, cfg.FreeMin = cmp.Or(cfg.FileBytes, fileBytesDefault), cmp.Or(cfg.FreeMin, freeMinDefault)
	s := &Service{
		cfg: cfg, codec: newCodec(cfg.Sealer), folders: map[string]*folder{}, owners: map[string]bool{}, restoring: map[string]bool{}, changed: make(chan struct{}),
		wakeShip: make(chan struct{}, 1), wakeRepair: make(chan struct{}, 1), wakeRestore: make(chan struct{}, 1),
	}
	s.own = s.folder(cfg.Node)
	for _, f := range s.foldersOnDisk() {
		if err := f.truncatePartialRecords(); err != nil {
			cfg.Logger.Error("copies of logs cannot be checked", "dir", f.dir, "error", err)
		}
	}
	files, err := s.own.list()
	if err != nil {
		return nil, fmt.Errorf("open the copies of logs: %w", err)
	}
	marked, err := s.own.listMarked()
	if err != nil {
		return nil, fmt.Errorf("open the copies of logs: %w", err)
	}
	s.fresh = len(files) == 0
	for _, name := range marked {
		s.restoring[name] = true
	}
	s.expireOrphans()
	s.setPeers()
	return s, nil
}

func (s *Service) folder(owner string) *folder {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.folders[owner] == nil {
		s.folders[owner] = &folder{dir: filepath.Join(s.cfg.Dir, owner), freeMin: s.cfg.FreeMin}
	}
	return s.folders[owner]
}

func (s *Service) foldersOnDisk() map[string]*folder {
	entries, _ := os.ReadDir(s.cfg.Dir) // there is none before the first copy; other faults show at the next write
	all := map[string]*folder{}
	for _, e := range entries {
		if e.IsDir() {
			all[e.Name()] = s.folder(e.Name())
		}
	}
	return all
}

func (s *Service) addOwner(owner string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owners[owner] = true
}

// Run works until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := task.Group{Stop: cancel}
	for _, loop := range []func(context.Context){s.watchPeers, s.write, s.ship, s.repair, s.restore} {
		all.Go(func() { loop(ctx) })
	}
	all.Wait()
	return nil
}

// Commit returns nil when every log that was appended to the journal before is on this node's disk and on another's. When the copy takes longer than
// Config.Wait it returns nil too, and later calls do not wait until the copy has caught up.
func (s *Service) Commit(ctx context.Context) error {
	s.mu.Lock()
	alone := len(s.peers) == 0 || s.cfg.Disabled
	s.mu.Unlock()
	if alone {
		return s.cfg.Journal.Commit(ctx)
	}
	want := s.acceptedLogs()
	if err := s.cfg.Journal.Commit(ctx); err != nil {
		return err
	}
	limit := time.Now().Add(s.cfg.Wait)
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.copied < want && len(s.peers) > 0 {
		s.startDeadlineLocked(want)
		left, changed := min(time.Until(limit), time.Until(s.due)), s.changed
		if left <= 0 {
			s.uncopiedCommits++
			return nil
		}
		s.mu.Unlock()
		select {
		case <-changed:
		case <-time.After(left):
		case <-ctx.Done():
		}
		s.mu.Lock()
		if err := ctx.Err(); err != nil && s.copied < want {
			return fmt.Errorf("wait until logs are on a second node: %w", err)
		}
	}
	return nil
}

func (s *Service) acceptedLogs() uint64 { return countLogs(s.cfg.Journal.Stats().Taken) }

// countLogs counts what is copied: the alerts in the journal are lines that devices sent, and are in no ledger.
func countLogs(t wal.Totals) uint64 { return t.Of(event.ClassLog) + t.Of(event.ClassAlert) }

// startDeadlineLocked starts the clock for the copy of so many logs, unless it runs for earlier ones.
func (s *Service) startDeadlineLocked(logs uint64) {
	if s.due.IsZero() && s.copied < logs {
		s.due, s.dueLogs = time.Now().Add(max(s.cfg.Wait, minCopyDeadline)), logs
	}
}

func (s *Service) setCopiedLocked(logs uint64) {
	if s.copied = max(s.copied, logs); s.copied >= s.dueLogs {
		s.due = time.Time{}
	}
	s.broadcastLocked()
}

func (s *Service) broadcastLocked() {
	close(s.changed)
	s.changed = make(chan struct{})
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// sleepOrWake waits for a kick or for d, and returns false when ctx has ended.
func sleepOrWake(ctx context.Context, wake <-chan struct{}, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-wake:
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// isExpired says whether every log of a file is past its retention.
func (s *Service) isExpired(name string) bool {
	begun, _, _ := parseName(name)
	return s.cfg.Clock.Age(begun) > s.cfg.Keep+fileAgeMax
}
