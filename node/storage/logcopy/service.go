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
	// freeMinDefault is the default of Config.FreeMin. It exceeds the 1 GiB that the event store leaves free, so that
	// copying stops before the store does when the disk fills up.
	freeMinDefault = 1536 << 20
	// fileAgeMax is the longest time for which logs are appended to one file.
	fileAgeMax = 24 * time.Hour
	// minCopyDeadline is the shortest time after which a missing copy counts as overdue, even if Config.CopyTimeout is
	// shorter. The health check tolerates a missing copy until then.
	minCopyDeadline = 5 * time.Second
	retryInterval   = 2 * time.Second
	listInterval    = time.Minute
	// peerDownGracePeriod is how long a node may be down before the copies that it holds are made again elsewhere.
	peerDownGracePeriod = 10 * time.Minute
)

// Store is the part of the event store that a restore uses, for the logs of one origin node. Has returns the sequence
// numbers from first to last that the store holds. Generation changes when the store's engine restarts, which may lose
// recent inserts.
type Store interface {
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	Has(ctx context.Context, c event.Class, first, last uint64) ([]uint64, error)
	Generation(c event.Class) uint64
}

// Config configures a Service.
type Config struct {
	Dir        string
	Node       string
	Journal    *wal.Journal // buffers events on disk before they reach the event store
	Clock      *clockguard.Guard
	Sealer     wal.Sealer      // encrypts the files of logs
	Peers      func() []string // the site's other nodes, including those that are down
	Dial       func(ctx context.Context, node string) (net.Conn, error)
	Store      func(origin string) Store
	IsRejected func(error) bool // reports whether the store has permanently rejected a batch
	// Stored returns how many of the journal's logs and alerts have been handed to the store or skipped.
	Stored          func() uint64
	StoreFlushDelay time.Duration        // time until the store has written inserted logs to disk
	Retention       func() time.Duration // how long logs are kept
	CopyTimeout     time.Duration        // how long Commit waits for the copy
	Disabled        bool                 // this node's logs are not copied; it still holds copies for others
	Adopt           []string             // removed nodes whose logs this one takes over
	Logger          *slog.Logger

	FileBytes int64  // 0 = 32 MiB
	FreeMin   uint64 // bytes to leave free on the disk; 0 = 1.5 GiB
}

// Service copies this node's logs, holds copies for other nodes, and restores lost logs.
//
// It writes the logs of the event journal to files, and sends each file to one peer. The node that wrote a file is its
// owner, and each owner has its own folder here. A file is marked for restore, by a marker file beside it, while its
// logs may be missing from the event store.
type Service struct {
	cfg          Config
	codec        codec
	ownFolder    *folder
	startedEmpty bool // it started without files, so its disk may be new

	wakeShip, wakeRepair, wakeRestore chan struct{}

	markAllMu sync.Mutex // held while all files are being marked for restore; taken before mu

	mu             sync.Mutex
	folders        map[string]*folder
	owners         map[string]bool // other nodes whose files are stored here
	peers          []*peer         // in the order in which they are asked to hold copies
	lastReader     *wal.Reader     // the latest reader of the journal, kept for its statistics
	pending        []*pendingFile  // this run's files that are still being written or lack a copy, oldest first
	copiedLogCount uint64          // number of the journal's logs that have a copy
	copyDeadline   time.Time       // when the copy of the first dueLogCount logs is overdue; zero once it exists
	dueLogCount    uint64          // number of the journal's logs that must have a copy by copyDeadline
	changed        chan struct{}   // closed and replaced when copiedLogCount or peers change

	// uncopiedBytes is the size of this node's files of which no peer has a complete copy. diskBytes is the size of all
	// files on this disk. The repair loop updates both.
	uncopiedBytes, diskBytes int64
	restoring                map[string]bool // files whose logs are not all in the store
	storeLostPendingRestore  bool            // the store was lost, and not every file is marked for restore yet
	uncopiedCommits          uint64          // commits that did not wait for the copy
	writeErr, restoreErr     error
}

// pendingFile is a file's current size and the number of the journal's logs written up to that size.
type pendingFile struct {
	name     string
	size     int64
	logCount uint64
}

// Open returns a Service, after checking the files of an earlier run. It creates no file, so a node without peers
// writes nothing.
func Open(cfg Config) (*Service, error) {
	cfg.FileBytes = cmp.Or(cfg.FileBytes, fileBytesDefault)
	cfg.FreeMin = cmp.Or(cfg.FreeMin, freeMinDefault)
	s := &Service{
		cfg:         cfg,
		codec:       newCodec(cfg.Sealer),
		folders:     map[string]*folder{},
		owners:      map[string]bool{},
		restoring:   map[string]bool{},
		changed:     make(chan struct{}),
		wakeShip:    make(chan struct{}, 1),
		wakeRepair:  make(chan struct{}, 1),
		wakeRestore: make(chan struct{}, 1),
	}
	s.ownFolder = s.folderFor(cfg.Node)
	for _, f := range s.foldersOnDisk() {
		if err := f.truncatePartialRecords(); err != nil {
			cfg.Logger.Error("copies of logs cannot be checked", "dir", f.dir, "error", err)
		}
	}
	files, err := s.ownFolder.list()
	if err != nil {
		return nil, fmt.Errorf("open the copies of logs: %w", err)
	}
	marked, err := s.ownFolder.listMarked()
	if err != nil {
		return nil, fmt.Errorf("open the copies of logs: %w", err)
	}
	s.startedEmpty = len(files) == 0
	for _, name := range marked {
		s.restoring[name] = true
	}
	// Orphans are the files of nodes that were removed from the site.
	s.expireOrphans()
	s.setPeers()
	return s, nil
}

func (s *Service) folderFor(owner string) *folder {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.folders[owner] == nil {
		s.folders[owner] = &folder{dir: filepath.Join(s.cfg.Dir, owner), minFreeBytes: s.cfg.FreeMin}
	}
	return s.folders[owner]
}

func (s *Service) foldersOnDisk() map[string]*folder {
	// the directory is missing before the first copy; other errors show at the next write
	entries, _ := os.ReadDir(s.cfg.Dir)
	all := map[string]*folder{}
	for _, e := range entries {
		if e.IsDir() {
			all[e.Name()] = s.folderFor(e.Name())
		}
	}
	return all
}

func (s *Service) addOwner(owner string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owners[owner] = true
}

// Run copies, repairs and restores logs until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	// write moves logs from the journal to files, and ship sends newly written data to a peer. repair gives every file
	// a complete copy, and restore inserts missing logs into the event store.
	loops := []func(context.Context){s.watchPeers, s.write, s.ship, s.repair, s.restore}
	task.Each(ctx, loops, func(ctx context.Context, loop func(context.Context)) { loop(ctx) })
	return nil
}

// Commit returns nil once every log already appended to the journal is on the disks of this node and one other. It
// waits for the copy for at most Config.CopyTimeout, and then returns nil without it. If a copy is already past its
// deadline, Commit does not wait at all, until copying has caught up.
func (s *Service) Commit(ctx context.Context) error {
	s.mu.Lock()
	alone := len(s.peers) == 0 || s.cfg.Disabled
	s.mu.Unlock()
	if alone {
		return s.cfg.Journal.Commit(ctx)
	}
	wantLogCount := s.acceptedLogCount()
	if err := s.cfg.Journal.Commit(ctx); err != nil {
		return err
	}
	waitUntil := time.Now().Add(s.cfg.CopyTimeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.copiedLogCount < wantLogCount && len(s.peers) > 0 {
		s.startDeadlineLocked(wantLogCount)
		// waitUntil limits this call alone. copyDeadline is shared by all calls, and may have been set for earlier
		// logs.
		left := min(time.Until(waitUntil), time.Until(s.copyDeadline))
		changed := s.changed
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
		if err := ctx.Err(); err != nil && s.copiedLogCount < wantLogCount {
			return fmt.Errorf("wait until logs are on a second node: %w", err)
		}
	}
	return nil
}

func (s *Service) acceptedLogCount() uint64 { return countLogs(s.cfg.Journal.Stats().Accepted) }

// countLogs returns the number of events in t that are copied: logs and alerts. The alerts in the journal are lines
// that devices have sent. They need a copy because, unlike other alerts, they are not in the replicated ledger.
func countLogs(t wal.Totals) uint64 { return t.Of(event.ClassLog) + t.Of(event.ClassAlert) }

// startDeadlineLocked sets the deadline for copying the journal's first logCount logs, unless one is already set for
// earlier logs.
func (s *Service) startDeadlineLocked(logCount uint64) {
	if s.copyDeadline.IsZero() && s.copiedLogCount < logCount {
		s.copyDeadline = time.Now().Add(max(s.cfg.CopyTimeout, minCopyDeadline))
		s.dueLogCount = logCount
	}
}

func (s *Service) setCopiedLocked(logCount uint64) {
	s.copiedLogCount = max(s.copiedLogCount, logCount)
	if s.copiedLogCount >= s.dueLogCount {
		s.copyDeadline = time.Time{}
	}
	s.broadcastLocked()
}

func (s *Service) broadcastLocked() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// sleepOrWake waits for a signal on wake or for d, and returns false if ctx has ended.
func sleepOrWake(ctx context.Context, wake <-chan struct{}, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-wake:
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// isExpired reports whether every log of a file is past its retention. The name gives the time at which the file was
// begun, and its newest log may be up to fileAgeMax later.
func (s *Service) isExpired(name string) bool {
	begun, _, _ := parseName(name)
	return s.cfg.Clock.Age(begun) > s.cfg.Retention()+fileAgeMax
}
