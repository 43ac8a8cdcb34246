package evidence

import (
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
	"sync/atomic"
)

// Vault seals what lies on the disk; gmcrypto/sealfile has one. Each chunk of a sealed file is one write.
type Vault interface {
	Create(w io.Writer, name string) (io.WriteCloser, error)
	Unseal(r io.Reader, name string) (io.Reader, error)
}

// StoreConfig says where evidence goes. A zero field takes the default in its comment.
type StoreConfig struct {
	Dir        string // made when it is not there, mode 0700
	FilesMax   int    // 10000
	BytesMax   int64  // 1 GiB
	Queue      int    // cuts that wait for the disk, 4096
	QueueBytes int64  // and their bytes, 64 MiB
	Limits     Limits
	Vault      Vault // nil: the files lie in clear, for whoever may read the directory
}

// Stats count since the store was opened.
type Stats struct {
	Frames  uint64 // recorded
	Cuts    uint64 // files begun
	Joined  uint64 // alerts that share another's file
	Refused uint64 // alerts without a file: too many cuts were open
	Lost    uint64 // files not written: the disk was too slow
	Failed  uint64 // files the disk refused
	Written uint64 // files
	Removed uint64 // files that gave way
	Files   uint64 // now there
	Bytes   uint64 // now there
	Error   string // of the last write that failed
}

const (
	extension = ".pcapng"
	sealed    = ".sealed" // behind it, when it is
)

// Name returns the file name for an alert: its id as events and the command line write it.
func Name(id [16]byte) string {
	return hex.EncodeToString(id[:]) + extension
}

// parseName tells our files from others.
func (s *Store) parseName(name string) (id [16]byte, ours bool) {
	if s.cfg.Vault != nil {
		if name, ours = strings.CutSuffix(name, sealed); !ours {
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
	cfg   StoreConfig
	queue chan job
	done  chan struct{}

	waiting atomic.Int64 // bytes in the queue

	lost, failed, written, removed, files, bytes atomic.Uint64

	mu        sync.Mutex
	closed    bool
	recorders []*Recorder
	lastError string

	index []stored // by name, which is by time; owned by the writing goroutine
}

type stored struct {
	name string
	size int64
}

type job struct {
	name string
	data []byte
}

// NewStore opens a directory and starts writing. Close ends it.
func NewStore(cfg StoreConfig) (*Store, error) {
	if cfg.FilesMax <= 0 {
		cfg.FilesMax = 10000
	}
	if cfg.BytesMax <= 0 {
		cfg.BytesMax = 1 << 30
	}
	if cfg.Queue <= 0 {
		cfg.Queue = 4096
	}
	if cfg.QueueBytes <= 0 {
		cfg.QueueBytes = 64 << 20
	}
	cfg.Limits.fill()
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("evidence: %w", err)
	}
	s := &Store{cfg: cfg, queue: make(chan job, cfg.Queue), done: make(chan struct{})}
	if err := s.scan(); err != nil {
		return nil, fmt.Errorf("evidence: %w", err)
	}
	s.shrink()
	go s.run()
	return s, nil
}

// NewRecorder returns the recorder of one worker.
func (s *Store) NewRecorder() *Recorder {
	r := &Recorder{limits: s.cfg.Limits, store: s, ring: newRing(s.cfg.Limits.RingBytes), open: map[uint64][]*cut{}}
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
	past := &Recorder{}
	if len(s.recorders) > 0 && s.recorders[0].ring == nil {
		past = s.recorders[0]
	} else {
		s.recorders = slices.Insert(s.recorders, 0, past)
	}
	past.stats.frames.Add(r.stats.frames.Load())
	past.stats.cuts.Add(r.stats.cuts.Load())
	past.stats.joined.Add(r.stats.joined.Load())
	past.stats.refused.Add(r.stats.refused.Load())
}

// Dir is where the files are.
func (s *Store) Dir() string { return s.cfg.Dir }

// Stats counts what recorders and the store have done.
func (s *Store) Stats() Stats {
	st := Stats{
		Lost: s.lost.Load(), Failed: s.failed.Load(), Written: s.written.Load(), Removed: s.removed.Load(), Files: s.files.Load(), Bytes: s.bytes.Load(),
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.Error = s.lastError
	for _, r := range s.recorders {
		st.Frames += r.stats.frames.Load()
		st.Cuts += r.stats.cuts.Load()
		st.Joined += r.stats.joined.Load()
		st.Refused += r.stats.refused.Load()
	}
	return st
}

// put queues a finished cut, or counts it as lost.
func (s *Store) put(name string, data []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.waiting.Load()+int64(len(data)) > s.cfg.QueueBytes {
		s.lost.Add(1)
		return
	}
	select {
	case s.queue <- job{name, data}:
		s.waiting.Add(int64(len(data)))
	default:
		s.lost.Add(1)
	}
}

// Close writes what is queued and ends. Recorders must have been closed before. A second call does nothing.
func (s *Store) Close() error {
	s.mu.Lock()
	again := s.closed
	s.closed = true
	s.mu.Unlock()
	if !again {
		close(s.queue)
	}
	<-s.done
	if n := s.failed.Load(); n > 0 && !again {
		s.mu.Lock()
		defer s.mu.Unlock()
		return fmt.Errorf("evidence: %d files could not be written; the last: %s", n, s.lastError)
	}
	return nil
}

func (s *Store) run() {
	defer close(s.done)
	for j := range s.queue {
		s.waiting.Add(-int64(len(j.data)))
		if err := s.write(j); err != nil {
			s.failed.Add(1)
			s.mu.Lock()
			s.lastError = err.Error()
			s.mu.Unlock()
			continue
		}
		s.written.Add(1)
		s.shrink()
	}
}

// file is where an alert's packets lie.
func (s *Store) file(name string) string {
	if s.cfg.Vault != nil {
		name += sealed
	}
	return filepath.Join(s.cfg.Dir, name)
}

// Open reads the packets kept for an alert, by the name that its metadata tells. What an interrupted write left ends with the vault's error.
func (s *Store) Open(name string) (io.ReadCloser, error) {
	if _, ours := parseName(name); !ours {
		return nil, fmt.Errorf("evidence: %q is no name of a file: %w", name, fs.ErrNotExist)
	}
	f, err := os.Open(s.file(name))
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

// write puts a file in place whole. A sealed one is flushed, as long as the queue lets it: its packets are for whoever asks what happened before the
// power went. One flush is enough, because all of it is written at once.
func (s *Store) write(j job) error {
	f, err := os.CreateTemp(s.cfg.Dir, "."+j.name+".*")
	if err != nil {
		return err
	}
	size := int64(len(j.data))
	if s.cfg.Vault == nil {
		_, err = f.Write(j.data)
	} else {
		out := &counted{f: f}
		var w io.WriteCloser
		if w, err = s.cfg.Vault.Create(out, j.name); err == nil {
			_, err = w.Write(j.data)
			err = errors.Join(err, w.Close())
		}
		if size = out.size; err == nil && len(s.queue) <= cap(s.queue)/32 {
			err = f.Sync()
		}
	}
	err = errors.Join(err, f.Close())
	if err == nil {
		err = os.Rename(f.Name(), s.file(j.name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	s.note(j.name, size)
	return nil
}

// counted counts the bytes written to a file.
type counted struct {
	f    *os.File
	size int64
}

// Write implements io.Writer.
func (w *counted) Write(p []byte) (int, error) {
	n, err := w.f.Write(p)
	w.size += int64(n)
	return n, err
}

// note keeps the books about a file that is there.
func (s *Store) note(name string, size int64) {
	at, again := slices.BinarySearchFunc(s.index, name, func(a stored, name string) int { return strings.Compare(a.name, name) })
	if again {
		s.bytes.Add(-uint64(s.index[at].size))
		s.index[at].size = size
	} else {
		s.index = slices.Insert(s.index, at, stored{name, size})
	}
	s.bytes.Add(uint64(size))
	s.files.Store(uint64(len(s.index)))
}

// scan finds what is there from before. Files that are not ours are left alone. Of an interrupted write, what was sealed is kept: it can be read up to
// where it was cut off.
func (s *Store) scan() error {
	entries, err := os.ReadDir(s.cfg.Dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || !info.Mode().IsRegular() {
			continue // or removed by somebody since
		}
		name := e.Name()
		if hidden, ok := strings.CutPrefix(name, "."); ok {
			i := strings.Index(hidden, extension+".")
			if i < 0 {
				continue
			}
			if name = hidden[:i+len(extension)]; !s.half(name, e.Name()) {
				continue
			}
		} else {
			if _, ours := s.parseName(name); !ours {
				continue
			}
			name = strings.TrimSuffix(name, sealed)
		}
		s.note(name, info.Size())
	}
	return nil
}

// half puts what an interrupted write left into its place, or removes it.
func (s *Store) half(name, as string) (kept bool) {
	path := filepath.Join(s.cfg.Dir, as)
	if _, ours := parseName(name); !ours {
		return false
	}
	if _, err := os.Stat(s.file(name)); s.cfg.Vault != nil && errors.Is(err, fs.ErrNotExist) {
		if f, err := os.Open(path); err == nil {
			r, err := s.cfg.Vault.Unseal(f, name)
			if err == nil {
				_, err = io.ReadFull(r, make([]byte, 1))
			}
			_ = f.Close()
			if err == nil && os.Rename(path, s.file(name)) == nil {
				return true
			}
		}
	}
	_ = os.Remove(path) // tried again at the next start
	return false
}

// shrink removes the oldest files until the bounds hold.
func (s *Store) shrink() {
	n := 0
	for n < len(s.index) && (len(s.index)-n > s.cfg.FilesMax || int64(s.bytes.Load()) > s.cfg.BytesMax) {
		old := s.index[n]
		if err := os.Remove(s.file(old.name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.failed.Add(1)
			s.mu.Lock()
			s.lastError = err.Error()
			s.mu.Unlock()
			break // it stays in the books, and is tried again
		}
		s.bytes.Add(-uint64(old.size))
		s.removed.Add(1)
		n++
	}
	s.index = slices.Delete(s.index, 0, n)
	s.files.Store(uint64(len(s.index)))
}
