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
	// ErrDamaged means that data does not match its digest, its authentication tag or its own counts.
	ErrDamaged = errors.New("segment is damaged")
	// ErrMissing means that a piece (a segment's encrypted footer or one of its blocks) is available neither locally
	// nor from the Source, which is the site's other nodes or a backup.
	ErrMissing = errors.New("segment is unavailable")

	// errLocalDamage means that the local file is damaged. Another copy of the segment can repair it.
	errLocalDamage = fmt.Errorf("%w on this disk", ErrDamaged)
)

const (
	dirMode       = 0o700
	tmpSuffix     = ".tmp"  // being built; removed at the next start
	partSuffix    = ".part" // being fetched; the fetch can be resumed
	quarantineDir = "quarantine"
	quarantineMax = 16 // damaged files kept for diagnosis
)

// Digest identifies a segment. It is the SM3 hash of the encrypted footer, which contains the digest of every block.
type Digest [32]byte

// String returns the digest in hexadecimal, which is the segment's file name.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// ParseDigest parses the output of [Digest.String].
func ParseDigest(s string) (d Digest, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(d) {
		return d, fmt.Errorf("%q is not a segment name: want %d hexadecimal digits", s, 2*len(d))
	}
	return Digest(b), nil
}

// Sealer encrypts and decrypts stored data. Open may accept more keys than Seal uses.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

// Config holds the location, the encryption and the throttling of an archive.
type Config struct {
	Dir    string
	Sealer Sealer
	Source Source // provides pieces that are missing locally; may be nil
	// Rest returns how long to pause after building each block, to limit the load. If it is nil, there is no pause.
	Rest func() time.Duration
}

// Archive is the directory of a node's segments. A segment is an immutable, encrypted file that holds a range of the
// journal, the site's replicated log of records. The file consists of blocks, each with several batches of records,
// followed by an index (the footer).
type Archive struct {
	dir        string
	packer     *packer // compresses and encrypts blocks, and decodes them again
	source     Source
	blockPause func() time.Duration
	disk       disk

	ensureMu sync.Mutex // lets Ensure restore only one segment at a time

	mu              sync.Mutex
	damaged         map[Digest]bool
	footers         map[Digest]*Footer
	footerCacheFree int // bytes left in the footers cache

	counters counters
}

type counters struct{ blocksRead, blocksDamaged, blocksFetched, segmentsHealed atomic.Uint64 }

// Stats holds the archive's counters since it was opened.
type Stats struct {
	BlocksRead     uint64 // from this node's disk
	BlocksDamaged  uint64 // found on this node's disk
	BlocksFetched  uint64 // from other nodes
	SegmentsHealed uint64 // restored with pieces from other nodes
	Damaged        []Digest
}

// disk holds the file operations that make data durable, so that tests can simulate a power failure between them.
type disk struct {
	syncFile func(*os.File) error
	rename   func(from, to string) error
	syncDir  func(string) error
}

// Open opens the archive in cfg.Dir and removes the unfinished builds of an earlier process.
func Open(cfg Config) (*Archive, error) {
	pack, err := newPacker(cfg.Sealer)
	if err != nil {
		return nil, err
	}
	if cfg.Rest == nil {
		cfg.Rest = func() time.Duration { return 0 }
	}
	a := &Archive{
		dir:             cfg.Dir,
		packer:          pack,
		source:          cfg.Source,
		blockPause:      cfg.Rest,
		disk:            disk{(*os.File).Sync, os.Rename, durable.SyncDir},
		damaged:         map[Digest]bool{},
		footers:         map[Digest]*Footer{},
		footerCacheFree: footerCacheBytes,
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

// Has reports whether the segment is stored locally and is not known to be damaged.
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

// Stats returns the counters and the segments that are known to be damaged.
func (a *Archive) Stats() Stats {
	c := &a.counters
	s := Stats{
		BlocksRead:     c.blocksRead.Load(),
		BlocksDamaged:  c.blocksDamaged.Load(),
		BlocksFetched:  c.blocksFetched.Load(),
		SegmentsHealed: c.segmentsHealed.Load(),
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for d := range a.damaged {
		s.Damaged = append(s.Damaged, d)
	}
	return s
}

// File describes the file of one segment.
type File struct {
	Digest Digest
	Bytes  int64
	Time   time.Time // when the file was written or last touched
}

// Files calls fn for each local segment, and stops at the first error.
func (a *Archive) Files(fn func(File) error) error {
	folders, err := os.ReadDir(a.dir)
	if err != nil {
		return fmt.Errorf("listing the archive: %w", err)
	}
	for _, folder := range folders {
		// Segments are stored in subdirectories named after the first two digits of their digest.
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

// Touch updates a segment's modification time to record, for Sweep, that the segment is still referenced.
func (a *Archive) Touch(d Digest) error {
	return a.TouchAt(d, time.Now())
}

// TouchAt is like Touch, but uses the given time.
func (a *Archive) TouchAt(d Digest, at time.Time) error {
	return os.Chtimes(a.path(d), at, at)
}

// Remove deletes a segment. Removing a segment that does not exist is not an error.
func (a *Archive) Remove(d Digest) error {
	a.clearDamaged(d)
	a.evictFooter(d)
	return errors.Join(durable.Remove(a.path(d)), durable.Remove(a.path(d)+partSuffix))
}

// Sweep removes the segments that were last modified before the given time and for which isReferenced returns false.
//
// The references to segments are kept in the site's replicated state machine. Call Sweep only after the state machine
// has caught up with all commands that were committed before this node opened it. Until then, a command that is yet to
// be applied may refer to a segment that looks unreferenced.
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
	// Also remove the partial fetches of unreferenced segments, regardless of their age.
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

// markDamaged counts one damaged block, and records that its segment needs repair.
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
