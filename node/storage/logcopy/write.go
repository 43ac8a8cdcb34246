package logcopy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/eventstore/wal"
)

const (
	recordBytes = 1 << 20 // waiting batches are merged up to this size, which compresses better
	ackInterval = 5 * time.Second
)

var errNoPeer = errors.New("no other node can be reached")

// writer reads log events (logs for short) from the node's event journal, and appends them to this node's own files. A
// file consists of records, each of which is one encoded batch of logs. Service.ship then copies the files to a peer,
// which is another node of the site.
type writer struct {
	*Service
	journalReader  *wal.Reader
	file           *pendingFile
	fileCreatedAt  time.Time
	unacknowledged wal.Position // journal position after the last record written; zero once acknowledged
	ackedAt        time.Time
}

// write moves logs from the journal into this node's files, while the site has other nodes, until ctx ends.
func (s *Service) write(ctx context.Context) {
	if s.cfg.Disabled {
		return
	}
	w := &writer{Service: s}
	defer w.close()
	for s.awaitPeers(ctx) {
		err := w.writeRecord(ctx)
		if ctx.Err() != nil {
			return
		}
		s.setWriteError(err)
		if err != nil {
			w.close() // reading resumes after the last record written
			task.Sleep(ctx, retryInterval)
		}
	}
}

func (s *Service) setWriteError(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && s.writeErr == nil {
		s.cfg.Logger.Error("logs cannot be copied", "error", err)
	}
	s.writeErr = err
}

func (s *Service) awaitPeers(ctx context.Context) bool {
	for ctx.Err() == nil {
		s.mu.Lock()
		n, changed := len(s.peers), s.changed
		s.mu.Unlock()
		if n > 0 {
			return true
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
	return false
}

// open creates the journal reader. The reader does not keep the journal from deleting unread logs, because a disk too
// full for copies must not stop the inputs.
func (w *writer) open() (err error) {
	// NoTraffic skips the events that describe captured traffic, and leaves logs and alerts.
	w.journalReader, err = w.cfg.Journal.Reader(wal.ReaderConfig{Name: "copies", NoTraffic: true})
	if err != nil {
		return err
	}
	// accepted is the number of logs that the journal has ever accepted. Of those, counts.Waiting have not been
	// acknowledged yet.
	accepted, counts := w.journalReader.Reconcile()
	w.mu.Lock()
	defer w.mu.Unlock()
	// Service.lastReader keeps the latest journal reader for statistics, so it is nil only on the first open. At that
	// point, count the acknowledged logs as copied. They are in files that an earlier process wrote, and Service.repair
	// copies those files.
	if w.lastReader == nil {
		w.setCopiedLocked(accepted - counts.Waiting)
	}
	w.lastReader = w.journalReader
	return nil
}

func (w *writer) close() {
	if w.journalReader == nil {
		return
	}
	if err := errors.Join(w.acknowledge(), w.journalReader.Close()); err != nil {
		w.cfg.Logger.Warn("some logs will be copied twice, and restored once", "error", err)
	}
	w.journalReader = nil
}

// acknowledge tells the journal that everything written to files has been handled.
func (w *writer) acknowledge() error {
	// No record was written since the last acknowledgement.
	if w.unacknowledged.Next == 0 {
		return nil
	}
	position := w.unacknowledged
	w.unacknowledged = wal.Position{}
	w.ackedAt = time.Now()
	const delivered, refused = 0, 0 // this reader does not count outcomes
	return w.journalReader.Acknowledge(position, delivered, refused)
}

// writeRecord waits for logs and writes one record.
func (w *writer) writeRecord(ctx context.Context) error {
	if w.journalReader == nil {
		if err := w.open(); err != nil {
			return err
		}
	}
	var merged, more event.Batch
	position, err := w.journalReader.Next(ctx, &merged)
	if err != nil {
		return err
	}
	canceled, cancel := context.WithCancel(ctx)
	cancel() // makes Next non-blocking
	var e event.Event
	// Merge the batches that are already waiting into the same record.
	for merged.Size() < recordBytes {
		next, err := w.journalReader.Next(canceled, &more)
		if errors.Is(err, context.Canceled) {
			break
		}
		if err != nil {
			return err
		}
		position = next
		for i := range more.Len() {
			more.Event(i, &e)
			merged.Add(&e)
		}
	}
	record, err := w.codec.encode(&merged)
	if err != nil {
		return err
	}
	// Flush the journal first. If a power cut erased copied logs from it, their sender would resend them and they would
	// be duplicated.
	if err := w.cfg.Journal.Commit(ctx); err != nil {
		return err
	}
	// TotalsBefore counts, by class, the events that the journal accepted before this position.
	if err := w.append(record, countLogs(position.TotalsBefore)); err != nil {
		return err
	}
	w.unacknowledged = position
	if time.Since(w.ackedAt) < ackInterval {
		return nil
	}
	return w.acknowledge()
}

// append adds a record to the current file, or to a new one if the current file is too large or too old. totalLogs is
// the number of logs in the journal up to the end of the record.
func (w *writer) append(record []byte, totalLogs uint64) error {
	file := w.file
	if file == nil || file.size >= w.cfg.FileBytes || time.Since(w.fileCreatedAt) >= fileAgeMax {
		w.fileCreatedAt = time.Now()
		file = &pendingFile{name: fileName(w.fileCreatedAt, w.cfg.Node)}
	}
	size, err := w.ownFolder.append(file.name, file.size, record)
	if err == nil && size != file.size+int64(len(record)) {
		err = fmt.Errorf("%s was changed by somebody else", w.ownFolder.path(file.name))
	}
	if err != nil {
		w.file = nil
		// Do not leave an empty new file behind.
		if file.size == 0 && size == 0 {
			err = errors.Join(err, w.ownFolder.remove(file.name))
		}
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if file != w.file {
		w.file = file
		w.pending = append(w.pending, file)
	}
	file.size = size
	// logCount is a running total for the whole journal, not the number of logs in this file.
	file.logCount = totalLogs
	// Set the time by which these logs should be on a peer. After that time, Service.Commit stops waiting for copies.
	w.startDeadlineLocked(totalLogs)
	// Wake ship, which sends the new record to a peer.
	task.Signal(w.wakeShip)
	return nil
}

// ship sends newly appended data to a peer, in order. That unblocks the calls of Service.Commit that wait for the copy.
func (s *Service) ship(ctx context.Context) {
	// The loop also runs every listInterval without being woken, which retries a file that could not be sent.
	for sleepOrWake(ctx, s.wakeShip, listInterval) {
		// Repeat until nothing more can be sent now.
		for s.shipOldest(ctx) {
			continue
		}
	}
}

// shipOldest sends the oldest pending file and reports whether there is more to send immediately.
func (s *Service) shipOldest(ctx context.Context) bool {
	s.mu.Lock()
	if len(s.pending) == 0 {
		s.mu.Unlock()
		return false
	}
	oldest := *s.pending[0]
	// A file is finished once a newer one exists.
	finished := len(s.pending) > 1
	s.mu.Unlock()
	err := s.send(ctx, oldest.name, oldest.size)
	if err != nil {
		deletedOrTruncated := errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF)
		if !finished || !deletedOrTruncated {
			return false // the file is retried later
		}
		// The file can never be sent. Skip it, so that it does not block all later files.
		s.cfg.Logger.Error("a file of logs was cut or deleted before it was copied", "file", oldest.name, "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setCopiedLocked(oldest.logCount)
	if finished {
		s.pending = s.pending[1:]
	}
	return finished
}

// send ensures that a reachable peer has the first size bytes of a file. If one peer fails, it tries the next.
func (s *Service) send(ctx context.Context, name string, size int64) error {
	for ctx.Err() == nil {
		// p is the reachable peer that has the longest copy of the file. A failed call marks its peer as unreachable,
		// so the next iteration chooses another one.
		p, peerSize := s.bestHolder(name)
		if p == nil {
			return errNoPeer
		}
		if peerSize >= size {
			return nil
		}
		data, err := s.ownFolder.read(name, peerSize, min(size-peerSize, maxChunkBytes))
		if err != nil {
			return err
		}
		err = s.call(ctx, p, header{Op: opAppend, Owner: s.cfg.Node, Name: name, Offset: peerSize}, data,
			func(answer header, _ []byte) error {
				// The peer answers with the new size of its copy, from which the next round of the loop continues.
				if answer.Size == peerSize || answer.Size < 0 {
					return fmt.Errorf("the peer accepted no data for %s", name)
				}
				p.files[name] = answer.Size
				p.err = nil
				return nil
			})
		if err != nil && ctx.Err() == nil {
			s.cfg.Logger.Debug("a node is not accepting copies of logs", "error", err)
		}
	}
	return ctx.Err()
}
