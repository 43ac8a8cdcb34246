package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
)

const (
	// partSuffix marks a file that has not been received completely.
	partSuffix         = ".part"
	maxBackupsPerChild = 3
	minFreeBytes       = 1 << 30 // space that backups leave free on a node's own disk

	// FileBytesMin is the minimum quota charged per file, which bounds the number of files.
	FileBytesMin = 64 << 10
	// EventsDir is the subdirectory of a directory of backups that holds logs and traffic events (package eventbackup).
	EventsDir = "store"
)

var (
	// segmentName matches the file name of an archive segment or of a chunk, which in both cases is the file's digest.
	// A segment holds old records of the ledger, the site's replicated state. A chunk is a piece of the data that is
	// kept outside the ledger.
	segmentName = lazyregexp.New(`^[0-9a-f]{64}$`)
	// datedName matches the file name of a backup's manifest or of its state, which is a snapshot of the ledger.
	datedName = lazyregexp.New(`^\d{8}T\d{6}Z\.(state|backup)$`)
)

// segmentPath returns a segment's path in the layout of federation/archive.
func segmentPath(dir, name string) string { return filepath.Join(dir, name[:2], name) }

func stateFileOf(manifest string) string {
	return strings.TrimSuffix(manifest, manifestSuffix) + stateSuffix
}

// Store holds the backups of child sites, each in a directory that can be restored as it is. It cannot decrypt them.
type Store struct {
	Dir   string
	Name  string       // this node's name, so that the child knows where its backup is
	Quota func() int64 // bytes for each child

	Handlers       map[string]Handler // by kind of request; set before Serve
	activeRequests sync.Map           // the children whose request is being served
	used           sync.Map           // cached bytes per child directory, so that Used walks each only once
}

// Used returns the bytes of quota that each child uses, by site code.
func (st *Store) Used() map[string]int64 {
	out := map[string]int64{}
	children, _ := os.ReadDir(st.Dir) // the directory does not exist before the first backup
	for _, child := range children {
		if !child.IsDir() {
			continue
		}
		dir := filepath.Join(st.Dir, child.Name())
		used, known := st.used.Load(dir)
		if !known {
			used, _ = st.used.LoadOrStore(dir, quotaUsage(dir))
		}
		out[child.Name()], _ = used.(int64)
	}
	return out
}

// MeasureEventSpace returns the directory for a child's events, and how many more bytes they may take of its quota. They
// leave the child's other backups room to double, and are not counted when those arrive, so they never displace one.
func (st *Store) MeasureEventSpace(child identity.Site) (dir string, space int64) {
	childDir := filepath.Join(st.Dir, child.String())
	dir = filepath.Join(childDir, EventsDir)
	total := quotaUsage(childDir)
	st.used.Store(childDir, total)
	others := total - quotaUsage(dir)
	return dir, st.Quota() - total - others
}

// quotaUsage counts the used bytes as pruneBackups does, but includes events and removes nothing.
func quotaUsage(dir string) (used int64) {
	// Errors are ignored here, because the next backup reports unreadable files.
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			if info, err := e.Info(); err == nil {
				used += max(info.Size(), FileBytesMin)
			}
		}
		return nil
	})
	return used
}

// Serve receives one backup from a child site, and closes conn. Other modules use the same connections for their own
// requests; in that case Serve answers one request with its handler instead.
func (st *Store) Serve(ctx context.Context, conn net.Conn, child identity.Peer) error {
	s, closeSession := newSession(ctx, conn)
	defer closeSession()
	// A request, unlike a backup, begins with requestPrefix. An error from Peek is ignored, because the next read
	// returns it again.
	if start, _ := s.in.Peek(len(requestPrefix)); string(start) == requestPrefix {
		return st.answerRequest(ctx, s, child.Site)
	}
	err := st.receiveBackup(s, filepath.Join(st.Dir, child.Site.String()))
	if err != nil {
		_ = s.writeMessage(answer{Refusal: err.Error()}) // the connection itself may have failed
	}
	return err
}

// receiveBackup receives the files that a child offers, one at a time, into dir. It confirms each file with an answer
// that gives the file's location. The manifest comes last and completes the backup.
func (st *Store) receiveBackup(s session, dir string) error {
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return err
	}
	unlock, err := durable.LockDir(dir)
	if err != nil {
		return err
	}
	defer func() { _ = unlock() }() // the lock is released at process exit at the latest
	defer func() { st.used.Store(dir, quotaUsage(dir)) }()
	used, err := pruneBackups(dir)
	if err != nil {
		return err
	}
	// Every file of this backup gets arrival as its modification time. pruneBackups uses that time to tell which files
	// are still needed.
	arrival, err := chooseArrivalTime(dir)
	if err != nil {
		return err
	}
	for {
		var offered offer
		if err := s.readMessage(&offered); err != nil {
			return err
		}
		path := filepath.Join(dir, offered.Name)
		isSegmentOrChunk := segmentName.MatchString(offered.Name)
		validName := isSegmentOrChunk || datedName.MatchString(offered.Name)
		if offered.Bytes < 0 || !validName {
			// An invalid file is refused with the same text as an unknown request: "is no part of a backup".
			return fmt.Errorf("%.80q %s", offered.Name, unknownRequestSuffix)
		}
		if isSegmentOrChunk && offered.Chunk {
			path = chunkStore{dir: dir}.path(offered.Name)
		} else if isSegmentOrChunk {
			path = segmentPath(filepath.Join(dir, segmentsDir), offered.Name)
		}
		// Touching succeeds only if the file exists, in which case it need not be sent again.
		alreadyStored := false
		if isSegmentOrChunk {
			alreadyStored = touch(path, arrival) == nil
		}
		if !alreadyStored {
			size := max(offered.Bytes, FileBytesMin)
			if free := st.Quota() - used; size > free {
				const mib = 1 << 20
				missingMiB := uint64(size-free-1)/mib + 1 // rounded up
				return fmt.Errorf("backup.quota of %s is too small by at least %d MiB", st.Name, missingMiB)
			}
			used += size
			if err := s.receive(path, offered.Bytes, arrival); err != nil {
				return err
			}
		}
		isManifest := strings.HasSuffix(offered.Name, manifestSuffix)
		if isManifest {
			if _, err := pruneBackups(dir); err != nil {
				return err
			}
		}
		if err := s.writeMessage(answer{Location: st.Name + ":" + path}); err != nil || isManifest {
			return err
		}
	}
}

// touch marks a file as needed by the incoming backup.
func touch(path string, arrival time.Time) error { return os.Chtimes(path, time.Time{}, arrival) }

// receive receives one file, followed by its digest. It first tells the child how many bytes an interrupted session has
// already delivered, so that the child sends only the rest.
func (s session) receive(path string, size int64, arrival time.Time) error {
	if err := durable.EnsureDir(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := durable.CheckFreeSpace(filepath.Dir(path), uint64(size)+minFreeBytes); err != nil {
		return err
	}
	f, err := os.OpenFile(path+partSuffix, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // Sync below reports write errors
	sum := gmcrypto.NewSM3()
	// Hash the bytes that are already there. This also moves the file offset to where writing continues.
	resumeAt, err := io.Copy(sum, io.LimitReader(f, size))
	if err != nil {
		return err
	}
	if err := s.writeMessage(answer{BytesStored: resumeAt}); err != nil {
		return err
	}
	if _, err := io.CopyN(io.MultiWriter(f, sum), s.in, size-resumeAt); err != nil {
		return err
	}
	want := make([]byte, sum.Size())
	if _, err := io.ReadFull(s.in, want); err != nil {
		return err
	}
	if !bytes.Equal(want, sum.Sum(nil)) {
		return errors.Join(errors.New("the received data does not match its digest"), durable.Remove(f.Name()))
	}
	if err := errors.Join(f.Truncate(size), touch(f.Name(), arrival), f.Sync()); err != nil {
		return err
	}
	return durable.Replace(f.Name(), path)
}

// pruneBackups deletes all but the most recently received backups. It keeps a segment or chunk only if the child has
// offered it since the oldest retained backup arrived. It returns the quota that the remaining files use.
func pruneBackups(dir string) (used int64, err error) {
	manifests, err := listManifests(dir)
	if err != nil {
		return 0, err
	}
	// A backup's arrival time is the modification time of its state file.
	arrivalTime := func(manifest string) (at time.Time) {
		if info, err := os.Stat(filepath.Join(dir, stateFileOf(manifest))); err == nil {
			at = info.ModTime()
		}
		return at
	}
	slices.SortFunc(manifests, func(a, b string) int { return arrivalTime(b).Compare(arrivalTime(a)) })
	retained := map[string]bool{}
	oldestArrival := time.Time{}
	for _, manifest := range manifests[:min(len(manifests), maxBackupsPerChild)] {
		retained[manifest] = true
		retained[stateFileOf(manifest)] = true
		oldestArrival = arrivalTime(manifest) // manifests is sorted newest first
	}
	err = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if path == filepath.Join(dir, EventsDir) && err == nil && e.IsDir() {
			return fs.SkipDir
		}
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		name := strings.TrimSuffix(e.Name(), partSuffix)
		// Remove the manifests and states of backups that are not retained, and the segments and chunks that no
		// retained backup has touched.
		isOldBackup := datedName.MatchString(name) && !retained[e.Name()]
		isUnusedData := segmentName.MatchString(name) && info.ModTime().Before(oldestArrival)
		if isOldBackup || isUnusedData {
			return durable.Remove(path)
		}
		used += max(info.Size(), FileBytesMin)
		return nil
	})
	return used, err
}
