package logcopy

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/federation/task"
)

const (
	lookupRangeSize = 1 << 16 // sequence numbers looked up in the store at once
	// restoreBatchFiles is how many files are inserted into the store before their markers are removed.
	restoreBatchFiles = 32
)

// restore runs until ctx ends. It fetches from peers the log files that this node lacks, and inserts their logs into
// the event store.
//
// A file that still has to be inserted is "marked": it has a marker file next to it on disk, which survives a crash. In
// memory, s.restoring lists the files whose logs are not all in the store, including files that are still to be
// fetched.
func (s *Service) restore(ctx context.Context) {
	var wait time.Duration
	for sleepOrWake(ctx, s.wakeRestore, wait) {
		err := errors.Join(s.markAll(), s.fetchMissing(ctx), s.adopt(ctx))
		err = errors.Join(err, s.insertMarked(ctx))
		if ctx.Err() != nil {
			return
		}
		s.mu.Lock()
		if err != nil && s.restoreErr == nil {
			s.cfg.Logger.Warn("logs wait to be restored from their copy", "error", err)
		}
		s.restoreErr = err
		s.mu.Unlock()
		wait = listInterval
		if err != nil {
			wait = retryInterval
		}
	}
}

// StoreLost schedules all files of this node to be inserted into the store again. Call it when the store is found
// empty, before the store's engine starts. The markers are on disk when it returns. If the node crashes later, the
// store may no longer look empty, but the markers make the restore continue.
func (s *Service) StoreLost() {
	s.mu.Lock()
	s.storeLostPendingRestore = true
	s.mu.Unlock()
	if err := s.markAll(); err != nil {
		s.cfg.Logger.Error("the event store is empty, and its logs cannot be restored yet", "error", err)
	}
	task.Signal(s.wakeRestore)
}

// markAll marks every file for restore, if StoreLost has requested that.
func (s *Service) markAll() error {
	s.markAllMu.Lock()
	defer s.markAllMu.Unlock()
	s.mu.Lock()
	wanted := s.storeLostPendingRestore
	s.mu.Unlock()
	if !wanted {
		return nil
	}
	files, err := s.ownFolder.list()
	if err != nil {
		return err
	}
	for name := range files {
		if _, err := s.beginRestore(name); err != nil {
			return err
		}
	}
	if len(files) > 0 {
		s.cfg.Logger.Warn("the event store is empty: its logs are restored from their copies", "files", len(files))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.storeLostPendingRestore = false
	return nil
}

// findMissing returns the unexpired files that are longer on a peer than on this node, and adds them to s.restoring.
func (s *Service) findMissing(p *peer) fileSizes {
	s.mu.Lock()
	peerFiles := maps.Clone(p.files) // read before the local list, so that the local list is not older
	s.mu.Unlock()
	own, err := s.ownFolder.list()
	if err != nil {
		return nil // Service.repair, which keeps this node's files copied to a peer, reports this error
	}
	maps.DeleteFunc(peerFiles, func(name string, size int64) bool { return size <= own[name] || s.isExpired(name) })
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range peerFiles {
		s.restoring[name] = true
	}
	return peerFiles
}

func (s *Service) fetchMissing(ctx context.Context) (err error) {
	for _, p := range s.peersUp() {
		for name, size := range s.findMissing(p) {
			if fetchErr := s.fetch(ctx, p, s.cfg.Node, name, size); fetchErr != nil {
				err = fetchErr
				if !s.isUp(p) {
					break
				}
			}
		}
	}
	return err
}

// fetch extends this node's file to size bytes, by appending the missing part from a peer's copy. owner is the node
// under whose name the peer stores that copy.
func (s *Service) fetch(ctx context.Context, p *peer, owner, name string, size int64) error {
	localSize, err := s.beginRestore(name)
	for err == nil && localSize < size {
		var data []byte
		err = s.call(ctx, p, header{Op: opRead, Owner: owner, Name: name, Offset: localSize}, nil,
			func(_ header, body []byte) error {
				data = body
				if len(data) == 0 {
					return fmt.Errorf("the peer sent no data for %s", name)
				}
				return nil
			})
		if err == nil {
			localSize, err = s.ownFolder.append(name, localSize, data)
		}
	}
	return err
}

// beginRestore marks a file for restore and returns its local size. The mark is a marker file on disk, which records
// that the file's logs must be inserted into the store.
func (s *Service) beginRestore(name string) (size int64, err error) {
	s.mu.Lock()
	s.restoring[name] = true
	s.mu.Unlock()
	if info, err := os.Stat(s.ownFolder.path(name)); err == nil {
		size = info.Size()
	}
	return size, s.ownFolder.markForRestore(name)
}

// adopt takes ownership of the files of the removed nodes that cfg.Adopt lists. It deletes the copies that are stored
// under the old owner's name, so that a later node of the same name does not restore them again.
func (s *Service) adopt(ctx context.Context) (err error) {
	for _, owner := range s.cfg.Adopt {
		if !isNodeName(owner) || owner == s.cfg.Node || slices.Contains(s.cfg.Peers(), owner) {
			continue
		}
		err = errors.Join(err, s.adoptLocal(s.folderFor(owner)))
		for _, p := range s.peersUp() {
			err = errors.Join(err, s.adoptFrom(ctx, p, owner))
		}
	}
	return err
}

// adoptLocal takes over the files in f, which is this node's copy of a removed node's folder. Where this node already
// has a file of the same name, it keeps the longer one.
func (s *Service) adoptLocal(f *folder) error {
	files, err := f.list()
	if err != nil {
		return err
	}
	for name, size := range files {
		localSize, err := s.beginRestore(name)
		if err == nil && localSize < size {
			err = durable.Move(f.path(name), s.ownFolder.path(name))
		}
		if err == nil {
			err = f.remove(name)
		}
		if err != nil {
			return err
		}
		task.Signal(s.wakeRepair)
	}
	return nil
}

func (s *Service) adoptFrom(ctx context.Context, p *peer, owner string) error {
	var files fileSizes
	err := s.call(ctx, p, header{Op: opList, Owner: owner}, nil, func(_ header, body []byte) (err error) {
		files, err = parseList(body)
		return err
	})
	if err != nil {
		return err
	}
	for name, size := range files {
		if err := s.fetch(ctx, p, owner, name, size); err != nil {
			return err
		}
		// Copy the file to a peer under this node's name first, so that two copies remain after the removal.
		if err := s.send(ctx, name, size); err != nil {
			return err
		}
		if err := s.call(ctx, p, header{Op: opRemove, Owner: owner, Name: name}, nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// insertMarked inserts the marked files into the store. A marker is removed once the store's engine has run long
// enough, without a restart, to have written the logs.
func (s *Service) insertMarked(ctx context.Context) (err error) {
	s.markAllMu.Lock()
	marked, err := s.ownFolder.listMarked()
	if err == nil {
		s.pruneRestoring(marked)
	}
	s.markAllMu.Unlock()
	if err != nil || len(marked) == 0 {
		return err
	}
	// The pump (the reader that moves events from the journal to the store) may still be inserting the same logs. So
	// list the files' current sizes, and then wait until the pump has handled all logs accepted so far. Data that is
	// appended to a file after this listing is left to the pump.
	files, err := s.ownFolder.list()
	if err != nil {
		return err
	}
	accepted := s.acceptedLogCount()
	for s.cfg.Stored() < accepted {
		if !task.Sleep(ctx, time.Second) {
			return ctx.Err()
		}
	}
	store := s.cfg.Store(s.cfg.Node)
	generations := func() [2]uint64 {
		return [2]uint64{store.Generation(event.ClassLog), store.Generation(event.ClassAlert)}
	}
	for group := range slices.Chunk(marked, restoreBatchFiles) {
		before := generations()
		var inserted []string
		for _, name := range group {
			if storeErr := s.insertFile(ctx, name, files[name]); storeErr != nil {
				err = fmt.Errorf("restore %s: %w", name, storeErr)
				continue
			}
			inserted = append(inserted, name)
			s.setRestoring(false, name)
		}
		if len(inserted) == 0 {
			continue
		}
		if !task.Sleep(ctx, s.cfg.StoreFlushDelay) {
			return ctx.Err()
		}
		// A generation counts the starts of the store's engine, and is 0 while the engine is down. If the engine was
		// down or has restarted, it may have lost the inserted logs, so keep the markers.
		if slices.Contains(before[:], 0) || generations() != before {
			s.setRestoring(true, inserted...)
			return errors.New("the store's engine has started again")
		}
		for _, name := range inserted {
			err = errors.Join(err, durable.Remove(s.ownFolder.markerPath(name)))
		}
	}
	return err
}

// pruneRestoring removes from s.restoring the files that need no more work: they have no marker, and no peer has a
// longer copy of them.
func (s *Service) pruneRestoring(marked []string) {
	own, _ := s.ownFolder.list() // on an error, every file that a peer has stays in s.restoring
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.restoring, func(name string, _ bool) bool {
		return !slices.Contains(marked, name) &&
			!slices.ContainsFunc(s.peers, func(p *peer) bool { return p.files[name] > own[name] })
	})
}

func (s *Service) setRestoring(restoring bool, names ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if restoring {
			s.restoring[name] = true
		} else {
			delete(s.restoring, name)
		}
	}
}

// insertFile reads the first size bytes of a file, and inserts the logs that the store lacks.
func (s *Service) insertFile(ctx context.Context, name string, size int64) error {
	file, err := os.ReadFile(s.ownFolder.path(name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // a marker can exist before its file does
		return err
	}
	bodies, _, damaged := splitRecords(file[:min(size, int64(len(file)))])
	if damaged > 0 {
		s.cfg.Logger.Error("a copy of logs is damaged: what can be read is restored", "file", name, "bytes", damaged)
	}
	// origin is the node that wrote the file. For an adopted file, that is not this node.
	_, origin, _ := parseName(name)
	store := s.cfg.Store(origin)
	if err := s.insertClass(ctx, store, event.ClassLog, bodies); err != nil {
		return err
	}
	// The files also hold the alerts that other devices have sent as log lines.
	return s.insertClass(ctx, store, event.ClassAlert, bodies)
}

// insertClass inserts the missing logs of one class. It relies on sequence numbers increasing within a file.
func (s *Service) insertClass(ctx context.Context, store Store, class event.Class, bodies [][]byte) (err error) {
	// Skip logs that are past the retention period, or within fileAgeMax (one day) of its end. The store would put a
	// log that is too old under today's date.
	cutoff := s.cfg.Clock.Now().Add(fileAgeMax - s.cfg.Retention()).UnixNano()
	var decoded, missing event.Batch
	var e event.Event
	var stored []uint64
	var checkedUpTo uint64 // the store was queried for the sequence numbers below this; stored is the last result
	for _, body := range bodies {
		if err := s.codec.decode(body, &decoded); err != nil {
			return err
		}
		for i := range decoded.Len() {
			// Event loads the i-th event into e.
			decoded.Event(i, &e)
			if e.Class != class {
				continue
			}
			if e.Sequence >= checkedUpTo {
				checkedUpTo = e.Sequence + lookupRangeSize
				stored, err = store.Has(ctx, class, e.Sequence, checkedUpTo-1)
				if err != nil {
					return err
				}
			}
			// Collect the logs that the store lacks and that are recent enough. Time is when the event happened, and
			// Ingest is when it was received.
			if _, has := slices.BinarySearch(stored, e.Sequence); !has && max(e.Time, e.Ingest) > cutoff {
				missing.Add(&e)
			}
		}
		if missing.Size() >= recordBytes {
			if err := s.insert(ctx, store, class, &missing); err != nil {
				return err
			}
			missing.Reset()
		}
	}
	return s.insert(ctx, store, class, &missing)
}

// insert inserts a batch. If the store permanently rejects it, insert bisects the batch and skips only the offending
// logs.
func (s *Service) insert(ctx context.Context, store Store, class event.Class, b *event.Batch) error {
	if b.Len() == 0 {
		return nil
	}
	err := store.Insert(ctx, class, b)
	if err == nil || !s.cfg.IsRejected(err) {
		return err
	}
	if b.Len() == 1 {
		s.cfg.Logger.Warn("the store refuses a restored log", "error", err)
		return nil
	}
	var e event.Event
	var halves [2]event.Batch
	for i := range b.Len() {
		b.Event(i, &e)
		if 2*i < b.Len() {
			halves[0].Add(&e)
		} else {
			halves[1].Add(&e)
		}
	}
	if err := s.insert(ctx, store, class, &halves[0]); err != nil {
		return err
	}
	return s.insert(ctx, store, class, &halves[1])
}
