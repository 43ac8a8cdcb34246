package archive

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/durable"
)

var (
	// ErrDamaged means that bytes are not what their digest, their seal or their own counts say.
	ErrDamaged = errors.New("segment is damaged")
	// ErrMissing means that a piece is neither here nor with anybody who was asked.
	ErrMissing = errors.New("segment is not to be had")

	// errLocalDamage is damage that another copy mends.
	errLocalDamage = fmt.Errorf("%w on this disk", ErrDamaged)
)

const (
	dirMode       = 0o700
	tmpSuffix     = ".tmp"  // being written: removed at the next start
	partSuffix    = ".part" // being fetched: gone on with
	quarantineDir = "quarantine"
	quarantineMax = 16 // damaged files kept for whoever asks why
)

// Digest names a segment: SM3 of its sealed footer, which names every block's digest.
type Digest [32]byte

// String is the digest as its file is called.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// ParseDigest reads what String wrote.
func ParseDigest(s string) (d Digest, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(d) {
		return d, fmt.Errorf("%q names no segment: %d hexadecimal digits are wanted", s, 2*len(d))
	}
	return Digest(b), nil
}

// Sealer seals what is stored. Open may know more keys than Seal uses.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

// Config says where an archive lies and how gently it works.
type Config struct {
	Dir    string
	Sealer Sealer
	Source Source               // has pieces that are missing here; nil: nobody has
	Rest   func() time.Duration // after each block that is built; nil: none
}

// Archive is the directory of a node's segments.
type Archive struct {
	dir        string
	packer     *packer
	source     Source
	blockPause func() time.Duration
	disk       disk

	ensureMu sync.Mutex // one segment is made whole at a time

	mu              sync.Mutex
	damaged         map[Digest]bool
	footers         map[Digest]*Footer
	footerCacheFree int // what footers may still grow by, in bytes

	counters counters
}

type counters struct{ blocksRead, blocksDamaged, blocksFetched, segmentsHealed atomic.Uint64 }

// Stats are the archive's counters since the start.
type Stats struct {
	BlocksRead     uint64 // from this node's disk
	BlocksDamaged  uint64 // found on it
	BlocksFetched  uint64 // from other nodes
	SegmentsHealed uint64 // made whole from pieces of other nodes
	Damaged        []Digest
}

// disk is the order in which things become durable, so that tests can cut the power in between.
type disk struct {
	syncFile func(*os.File) error
	rename   func(from, to string) error
	syncDir  func(string) error
}

// Open opens the archive in a directory and removes what an earlier process had half written.
func Open(cfg Config) (*Archive, error) {
	pack, err := newPacker(cfg.Sealer)
	if err != nil {
		return nil, err
	}
	if cfg.Rest == nil {
		cfg.Rest = func() time.Duration { return 0 }
	}
	a := &Archive{
		dir: cfg.Dir, packer: pack, source: cfg.Source, blockPause: cfg.Rest, disk: disk{(*os.File).Sync, os.Rename, durable.SyncDir},
		damaged: map[Digest]bool{}, footers: map[Digest]*Footer{}, footerCacheFree: footerCacheBytes,
	}
	if err := durable.EnsureDir(filepath.Join(cfg.Dir, quarantineDir), dirMode); err != nil {
		return nil, err
	}
	tmpFiles, err := filepath.Glob(filepath.Join(cfg.Dir, "*"+tmpSuffix))
	if err != nil {
		return nil, fmt.Errorf("looking for unfinished segments: %w", err)
	}
	for _, name := range tmpFiles {
		if err := durable.Remove(name); err != nil {
			return nil, err
		}
	}
	return a, nil
}

func (a *Archive) shardDir(d Digest) string { return filepath.Join(a.dir, d.String()[:2]) }

func (a *Archive) path(d Digest) string { return filepath.Join(a.shardDir(d), d.String()) }

// Has tells whether the segment lies here and nothing is known to be wrong with it.
func (a *Archive) Has(d Digest) bool {
	a.mu.Lock()
	bad := a.damaged[d]
	a.mu.Unlock()
	if bad {
		return false
	}
	_, err := os.Stat(a.path(d))
	return err == nil
}

// Stats returns the counters and which segments are known to be damaged.
func (a *Archive) Stats() Stats {
	c := &a.counters
	s := Stats{BlocksRead: c.blocksRead.Load(), BlocksDamaged: c.blocksDamaged.Load(), BlocksFetched: c.blocksFetched.Load(), SegmentsHealed: c.segmentsHealed.Load()}
	a.mu.Lock()
	defer a.mu.Unlock()
	for d := range a.damaged {
		s.Damaged = append(s.Damaged, d)
	}
	return s
}

// File is what the directory tells of one segment.
type File struct {
	Digest Digest
	Bytes  int64
	Time   time.Time // when it was written here, or touched
}

// Files calls fn for each segment that lies here, until it returns an error.
func (a *Archive) Files(fn func(File) error) error {
	folders, err := os.ReadDir(a.dir)
	if err != nil {
		return fmt.Errorf("listing the archive: %w", err)
	}
	for _, folder := range folders {
		if !folder.IsDir() || len(folder.Name()) != 2 {
			continue
		}
		files, err := os.ReadDir(filepath.Join(a.dir, folder.Name()))
		if err != nil {
			return fmt.Errorf("listing the archive: %w", err)
		}
		for _, f := range files {
			d, err := ParseDigest(f.Name())
			if err != nil {
				continue
			}
			info, err := f.Info()
			if errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err != nil {
				return fmt.Errorf("listing the archive: %w", err)
			}
			if err := fn(File{d, info.Size(), info.ModTime()}); err != nil {
				return err
			}
		}
	}
	return nil
}

// Touch notes that a segment is still named, for Sweep.
func (a *Archive) Touch(d Digest) error {
	return a.TouchAt(d, time.Now())
}

// TouchAt is Touch with a time of the caller's choice.
func (a *Archive) TouchAt(d Digest, at time.Time) error {
	return os.Chtimes(a.path(d), at, at)
}

// Remove deletes a segment. One that is not here is no error.
func (a *Archive) Remove(d Digest) error {
	a.clearDamaged(d)
	a.evictFooter(d)
	return errors.Join(durable.Remove(a.path(d)), durable.Remove(a.path(d)+partSuffix))
}

// Sweep removes the segments that were written before a time and that named does not know. It must only be called when the
// state has seen everything that was committed before it was opened: what it does not name then, nobody will.
func (a *Archive) Sweep(before time.Time, isReferenced func(Digest) bool) (removed int, err error) {
	err = a.Files(func(f File) error {
		if !f.Time.Before(before) || isReferenced(f.Digest) {
			return nil
		}
		removed++
		return a.Remove(f.Digest)
	})
	if err != nil {
		return removed, fmt.Errorf("sweeping the archive: %w", err)
	}
	parts, err := filepath.Glob(filepath.Join(a.dir, "??", "*"+partSuffix))
	if err != nil {
		return removed, fmt.Errorf("sweeping the archive: %w", err)
	}
	for _, name := range parts {
		d, err := ParseDigest(strings.TrimSuffix(filepath.Base(name), partSuffix))
		if err == nil && isReferenced(d) {
			continue
		}
		if err := durable.Remove(name); err != nil {
			return removed, err
		}
	}
	return removed, nil
}

// markDamaged notes that a segment needs mending.
func (a *Archive) markDamaged(d Digest) {
	a.counters.blocksDamaged.Add(1)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.damaged[d] = true
}

func (a *Archive) clearDamaged(d Digest) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.damaged, d)
}
