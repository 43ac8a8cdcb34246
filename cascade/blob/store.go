package blob

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	defaultMaxBytes = 2 << 30
	minChargedBytes = 256 << 10 // each file counts as at least this size, which also bounds the number of files
	partialSuffix   = ".part"
)

// Config configures a Store. Only Kept and BytesMax are optional.
type Config struct {
	Site    identity.Site
	Dir     string
	Sealer  *gmcrypto.Sealer
	Leads   func() bool     // reports whether this node is the leader, which fetches for its site
	Sources func() []Source // the nodes to ask, in order
	// Kept returns the content of a blob that this node already holds outside the Store, or nil for any other blob. The
	// Store serves such a blob from that content.
	Kept     func(Ref) []byte
	BytesMax int64 // total size of all blobs; 0: 2 GiB
	Logger   *slog.Logger
}

// Store holds the blobs of one node. A blob is a large file, such as an upgrade bundle, that is passed down the tree of
// sites. A Ref identifies it by its digest and size.
type Store struct {
	cfg Config
	// sessionErrors ends failed sessions and counts refusals and malformed frames.
	sessionErrors              wire.Endings
	received, damaged, evicted atomic.Uint64

	mu       sync.Mutex
	fetching map[Ref]chan struct{}           // closed when the fetch attempt ends
	serving  map[identity.Site]chan struct{} // per-child semaphore, one slot per blob being served
}

// NewStore returns a Store, and creates its directory if necessary.
func NewStore(cfg Config) (*Store, error) {
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("make the folder of blobs: %w", err)
	}
	cfg.BytesMax = cmp.Or(cfg.BytesMax, defaultMaxBytes)
	return &Store{cfg: cfg, fetching: map[Ref]chan struct{}{}, serving: map[identity.Site]chan struct{}{}}, nil
}

// Received counts the bytes fetched since the start.
func (s *Store) Received() uint64 { return s.received.Load() }

// Damaged returns the number of blobs that were discarded because they did not match their digest.
func (s *Store) Damaged() uint64 { return s.damaged.Load() }

// Usage returns the bytes that count against BytesMax, and the number of files evicted since startup.
func (s *Store) Usage() (size int64, evicted uint64) {
	files, _ := s.files() // Put and Fetch report a folder that cannot be read
	for _, f := range files {
		size += chargedBytes(f)
	}
	return size, s.evicted.Load()
}

func chargedBytes(f fs.FileInfo) int64 { return max(f.Size(), minChargedBytes) }

func (s *Store) path(ref Ref) string { return filepath.Join(s.cfg.Dir, ref.String()) }

// Put stores the content of r and returns its Ref.
func (s *Store) Put(r io.Reader) (Ref, error) {
	f, err := os.CreateTemp(s.cfg.Dir, "*"+partialSuffix)
	if err != nil {
		return Ref{}, fmt.Errorf("store a blob: %w", err)
	}
	defer func() {
		_ = f.Close()
		_ = os.Remove(f.Name())
	}() // a complete file has been synced and renamed by then
	// w encrypts the content piece by piece, and computes its digest and size.
	w := &writer{file: f, sealer: s.cfg.Sealer, sum: gmcrypto.NewSM3()}
	piece := new(bytes.Buffer)
	for {
		piece.Reset()
		n, err := piece.ReadFrom(io.LimitReader(r, pieceBytes))
		switch {
		case err != nil:
			return Ref{}, fmt.Errorf("read a blob: %w", err)
		case n == 0:
			return w.ref(), s.commitFile(w)
		case w.size+n > wire.BlobBytesMax:
			return Ref{}, wire.Refuse(wire.CodeTooLarge, "a blob has at most %d MiB", wire.BlobBytesMax>>20)
		}
		if err := w.add(piece.Bytes()); err != nil {
			return Ref{}, err
		}
	}
}

// commitFile syncs a finished file and renames it to its final name.
func (s *Store) commitFile(w *writer) error {
	err := w.file.Sync()
	if err == nil {
		err = os.Rename(w.file.Name(), s.path(w.ref()))
	}
	if err != nil {
		return fmt.Errorf("store a blob: %w", err)
	}
	s.markUsed(w.ref())
	return s.evict()
}

// markUsed sets a blob's modification time, which serves as the time of its last use. It reports whether the blob
// exists.
func (s *Store) markUsed(ref Ref) bool {
	return os.Chtimes(s.path(ref), time.Time{}, time.Now()) == nil
}

func (s *Store) files() ([]fs.FileInfo, error) {
	entries, err := os.ReadDir(s.cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("list blobs: %w", err)
	}
	var files []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil { // on error, the file has just been removed
			files = append(files, info)
		}
	}
	return files, nil
}

// evict removes the least recently used files, complete or partial, until the rest fit in BytesMax.
func (s *Store) evict() error {
	files, err := s.files()
	if err != nil {
		return err
	}
	// Sort the most recently used first. Once the running total exceeds the limit, every further file is removed.
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	total := int64(0)
	for _, f := range files {
		total += chargedBytes(f)
		if total > s.cfg.BytesMax {
			s.evicted.Add(1)
			s.cfg.Logger.Info("a blob was evicted to make space for newer ones", "blob", f.Name())
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.cfg.Dir, f.Name())))
		}
	}
	return err
}

// Open opens a locally stored blob. If there is none, the error has wire.CodeNotFound. Open first verifies the whole
// blob and removes it if it is corrupt, so that the next Fetch downloads it again.
func (s *Store) Open(ref Ref) (*File, error) {
	f, err := os.Open(s.path(ref))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, s.notFoundError(ref)
	}
	if err != nil {
		return nil, fmt.Errorf("open a blob: %w", err)
	}
	r := &reader{file: f, sealer: s.cfg.Sealer}
	sum := gmcrypto.NewSM3()
	_, err = io.Copy(sum, io.NewSectionReader(r, 0, ref.Size))
	if err != nil || [32]byte(sum.Sum(nil)) != ref.Digest {
		return nil, errors.Join(s.discard(ref, f.Name()), f.Close())
	}
	s.markUsed(ref)
	return &File{io.NewSectionReader(r, 0, ref.Size), f}, nil
}

func (s *Store) notFoundError(ref Ref) error {
	return wire.Refuse(wire.CodeNotFound, "%s does not have the blob %s", s.cfg.Site, ref)
}

// discard removes a file that does not match its Ref, and returns an error that reports the mismatch.
func (s *Store) discard(ref Ref, path string) error {
	s.damaged.Add(1)
	s.cfg.Logger.Warn("a blob has the wrong digest and is thrown away", "blob", ref.String())
	return errors.Join(wire.Refuse(wire.CodeDigest, "the blob %s has the wrong digest and was thrown away", ref),
		os.RemoveAll(path))
}

// Remove deletes a blob if it exists.
func (s *Store) Remove(ref Ref) error { return os.RemoveAll(s.path(ref)) }
