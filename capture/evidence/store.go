package evidence

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Vault seals what lies on the disk; gmcrypto/sealfile has one. Each chunk of a sealed file is one write.
type Vault interface {
	Create(w io.Writer, name string) (io.WriteCloser, error)
	Unseal(r io.Reader, name string) (io.Reader, error)
}

// StoreConfig says where evidence goes. A zero field takes the default in its comment.
type StoreConfig struct {
	Dir        string // made when it is not there, mode 0700
	FilesMax   int    // as many as BytesMax has blocks of 4 KiB, so that it is never the limit
	BytesMax   int64  // 1 GiB
	Queue      int    // cuts that wait for the disk, 4096
	QueueBytes int64  // and their bytes, 64 MiB
	Limits     Limits
	Vault      Vault // nil: the files lie in clear, for whoever may read the directory, and their ranks are not stored
	Hooks      *Hooks
}

// Hooks are what a store calls. They stand apart so that a StoreConfig stays comparable.
type Hooks struct {
	// Decisions is asked before files give way, never by two goroutines at once and not by NewStore; see Review. nil: all groups are open.
	Decisions func() (Decisions, error)
	Now       func() time.Time // time.Now
	// ExpiryNow is the clock by which the protection of an open group ends. Nil means Now.
	ExpiryNow func() time.Time
}

// Stats count since the store was opened.
type Stats struct {
	Frames  uint64 // recorded
	Cuts    uint64 // files begun
	Joined  uint64 // alerts that share another's file
	Refused uint64 // alerts without a file: too many cuts were open
	Lost    uint64 // files not written: the disk was too slow
	NoRoom  uint64 // files not written: protected ones left no room
	Failed  uint64 // files the disk refused
	Written uint64 // files
	Removed uint64 // files that gave way
	Files   uint64 // now there
	Bytes   uint64 // now there, in whole blocks of 4 KiB
	Error   string // of the last write that failed

	Displaced                              uint64 // of Removed, the protected, which did not fit into lowered limits
	LastNotKept, LastNoRoom, LastDisplaced time.Time
	FilesMax, BytesMax                     uint64
	Levels                                 [4]Reach // from Critical to Low
}

// Reach is how far back the files of a level go.
type Reach struct {
	Files       uint64
	Oldest      time.Time // zero: there is none
	RemovedUpTo time.Time // no later file gave way; zero: none has
}

const (
	extension       = ".pcapng"
	encryptedSuffix = ".sealed" // behind it, when it is
)

// Name returns the file name for an alert: its id as events and the command line write it.
func Name(id [16]byte) string {
	return hex.EncodeToString(id[:]) + extension
}

// parseName tells our files from others.
func (s *Store) parseName(name string) (id [16]byte, valid bool) {
	if s.cfg.Vault != nil {
		if name, valid = strings.CutSuffix(name, encryptedSuffix); !valid {
			return id, false
		}
	}
	return parseName(name)
}

func parseName(name string) ([16]byte, bool) {
	var id [16]byte
	text, ok := strings.CutSuffix(name, extension)
	if !ok || len(text) != 32 {
		return id, false
	}
	if _, err := hex.Decode(id[:], []byte(text)); err != nil {
		return id, false
	}
	return id, Name(id) == name
}

// Store writes finished cuts into a directory it owns, and keeps that within its bounds.
type Store struct {
	cfg  StoreConfig
	done chan struct{}

	dirMu     sync.Mutex // held while the directory is changed; taken before mu
	index     index
	decisions Decisions
	budget    protectedBudget

	mu        sync.Mutex
	changed   sync.Cond // of queue, writing and closed
	closed    bool
	writing   bool
	queue     [4][]job // by level: the most severe is written first
	queued    quota
	recorders []*Recorder
	stats     Stats
	pending   map[[16]byte]bool // named, and not yet written

	dropped, evicted lossLog

	// Changed with both locks held, read with either.
	files       []fileInfo // by id, which is by time
	bytes       int64
	removedUpTo [4]int64
}

type job struct {
	fileInfo
	data  []byte
	early bool // the cut goes on
}

// NewStore opens a directory and starts writing. Close ends it.
func NewStore(cfg StoreConfig) (*Store, error) {
	if cfg.BytesMax <= 0 {
		cfg.BytesMax = 1 << 30
	}
	if cfg.FilesMax <= 0 {
		cfg.FilesMax = int(min(blocksOf(min(cfg.BytesMax, 1<<42)), 1<<30))
	}
	if cfg.Queue <= 0 {
		cfg.Queue = 4096
	}
	if cfg.QueueBytes <= 0 {
		cfg.QueueBytes = 64 << 20
	}
	hooks := *cmp.Or(cfg.Hooks, &Hooks{})
	if cfg.Hooks = &hooks; hooks.Now == nil {
		hooks.Now = time.Now
	}
	if hooks.ExpiryNow == nil {
		hooks.ExpiryNow = hooks.Now
	}
	cfg.Limits.setDefaults()
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("evidence: %w", err)
	}
	s := &Store{cfg: cfg, done: make(chan struct{}), index: index{dir: cfg.Dir, vault: cfg.Vault}, queued: newQuota(cfg.QueueBytes), pending: map[[16]byte]bool{}}
	s.changed.L = &s.mu
	if err := s.scan(); err != nil {
		return nil, fmt.Errorf("evidence: %w", err)
	}
	if s.recomputeBudget(); cfg.Hooks.Decisions == nil {
		s.trim()
	}
	go s.run()
	return s, nil
}

// NewRecorder returns the recorder of one worker.
func (s *Store) NewRecorder() *Recorder {
	l := s.cfg.Limits
	r := &Recorder{limits: l, store: s, ring: newRing(l.RingBytes), open: map[uint64][]*cut{}, longQuota: newQuota(int64(l.Open))}
	s.mu.Lock()
	s.recorders = append(s.recorders, r)
	s.mu.Unlock()
	return r
}

// Release takes a recorder whose worker has ended out of the store's books, after closing it; its counts stay.
func (s *Store) Release(r *Recorder) {
	r.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.recorders, r)
	if i < 0 {
		return
	}
	s.recorders = slices.Delete(s.recorders, i, i+1)
	totals := &Recorder{}
	if len(s.recorders) > 0 && s.recorders[0].ring == nil {
		totals = s.recorders[0]
	} else {
		s.recorders = slices.Insert(s.recorders, 0, totals)
	}
	totals.stats.frames.Add(r.stats.frames.Load())
	totals.stats.cuts.Add(r.stats.cuts.Load())
	totals.stats.joined.Add(r.stats.joined.Load())
	totals.stats.refused.Add(r.stats.refused.Load())
}

// Dir is where the files are.
func (s *Store) Dir() string { return s.cfg.Dir }

// Stats counts what recorders and the store have done.
func (s *Store) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.stats
	st.Files, st.Bytes, st.FilesMax, st.BytesMax = uint64(len(s.files)), uint64(s.bytes), uint64(s.cfg.FilesMax), uint64(s.cfg.BytesMax)
	for i, at := range s.removedUpTo {
		if at != 0 {
			st.Levels[i].RemovedUpTo = time.Unix(0, at)
		}
	}
	for _, r := range s.recorders {
		st.Frames += r.stats.frames.Load()
		st.Cuts += r.stats.cuts.Load()
		st.Joined += r.stats.joined.Load()
		st.Refused += r.stats.refused.Load()
	}
	return st
}

// recordAdmission notes that an alert names a file that is yet to come, or that it gets none.
func (s *Store) recordAdmission(id [16]byte, admitted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if admitted {
		s.pending[id] = true
	} else {
		s.recordLoss(id, TooMany)
	}
}

// queueCost makes one limit of the queue's two.
func (s *Store) queueCost(j job) int64 {
	return max(int64(len(j.data)), s.cfg.QueueBytes/int64(s.cfg.Queue))
}

// enqueue queues a cut, or counts it as lost. An early one takes only room that nobody needs.
func (s *Store) enqueue(j job) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.queued.admits(j.origin, s.queueCost(j)) || j.early && j.level != Critical && s.queued.used > s.queued.limit/4 {
		if !j.early {
			s.stats.Lost++
			s.recordLoss(j.id, DiskSlow)
		}
		return false
	}
	s.queued.add(j.origin, s.queueCost(j))
	q := &s.queue[j.level.effective()-1]
	*q = append(*q, j)
	s.changed.Broadcast()
	return true
}

// dequeue waits for a job; false when the store is closed and none is left. idle tells that there is time to flush it.
func (s *Store) dequeue() (j job, idle, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writing = false
	s.changed.Broadcast()
	for {
		for i, q := range s.queue {
			if len(q) > 0 {
				j, q[0] = q[0], job{}
				s.queue[i], s.writing = q[1:], true
				s.queued.add(j.origin, -s.queueCost(j))
				return j, s.queued.used <= s.queued.limit/32, true
			}
		}
		if s.closed {
			return j, false, false
		}
		s.changed.Wait()
	}
}

// Flush waits until nothing is queued for the disk. Cuts that are open stay so.
func (s *Store) Flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.writing || slices.ContainsFunc(s.queue[:], func(q []job) bool { return len(q) > 0 }) {
		s.changed.Wait()
	}
}

// Close writes what is queued and ends. Recorders must have been closed before. A second call does nothing.
func (s *Store) Close() error {
	s.mu.Lock()
	wasClosed := s.closed
	s.closed = true
	s.changed.Broadcast()
	s.mu.Unlock()
	<-s.done
	if st := s.Stats(); st.Failed > 0 && !wasClosed {
		return fmt.Errorf("evidence: %d files could not be written; the last: %s", st.Failed, st.Error)
	}
	return nil
}

func (s *Store) run() {
	defer close(s.done)
	for j, idle, ok := s.dequeue(); ok; j, idle, ok = s.dequeue() {
		s.dirMu.Lock()
		if s.admit(&j) {
			s.writeJob(j, idle)
			s.trim()
		}
		s.dirMu.Unlock()
	}
}

// writeJob writes a file and counts it; called with work held.
func (s *Store) writeJob(j job, flush bool) {
	err := s.write(&j, flush)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.pending, j.id)
	switch at, exists := s.find(j.id); {
	case err != nil:
		s.stats.Failed++
		s.stats.Error = err.Error()
		s.recordLoss(j.id, DiskError)
	case exists:
		if s.budget.isProtected(&j.fileInfo) {
			s.budget.add(&j.fileInfo, s.budget.cost(j.blocks)-s.budget.cost(s.files[at].blocks))
		}
		s.bytes += j.bytes() - s.files[at].bytes()
		s.files[at].blocks = j.blocks
	default:
		if s.budget.isProtected(&j.fileInfo) {
			s.budget.add(&j.fileInfo, s.budget.cost(j.blocks))
			s.budget.files++
		}
		s.files = slices.Insert(s.files, at, j.fileInfo)
		s.countFile(&j.fileInfo)
		s.stats.Written++
	}
}

func (s *Store) recordError(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats.Failed++
	s.stats.Error, s.stats.LastNotKept = err.Error(), s.cfg.Hooks.Now()
}

func (s *Store) find(id [16]byte) (int, bool) {
	return slices.BinarySearchFunc(s.files, id, func(f fileInfo, id [16]byte) int { return bytes.Compare(f.id[:], id[:]) })
}

// filePath is where an alert's packets lie.
func (s *Store) filePath(name string) string {
	if s.cfg.Vault != nil {
		name += encryptedSuffix
	}
	return filepath.Join(s.cfg.Dir, name)
}

// Open reads the packets kept for an alert, by the name that its metadata tells. What an interrupted write left ends with the vault's error.
// A *MissingError says why there is none.
func (s *Store) Open(name string) (io.ReadCloser, error) {
	id, valid := parseName(name)
	if !valid {
		return nil, fmt.Errorf("evidence: %q is no name of a file: %w", name, fs.ErrNotExist)
	}
	f, err := os.Open(s.filePath(name))
	if errors.Is(err, fs.ErrNotExist) {
		missingErr := s.missingError(id)
		if f, err = os.Open(s.filePath(name)); errors.Is(err, fs.ErrNotExist) { // it may have been written meanwhile
			return nil, missingErr
		}
	}
	if err != nil {
		return nil, fmt.Errorf("evidence: %w", err)
	}
	if s.cfg.Vault == nil {
		return f, nil
	}
	r, err := s.cfg.Vault.Unseal(f, name)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("evidence %s: %w", name, err), f.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{r, f}, nil
}
