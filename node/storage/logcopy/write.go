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
	recordBytes = 1 << 20 // batches that wait are joined up to this size, which compresses better
	settleEvery = 5 * time.Second
)

var errNoPeer = errors.New("no other node can be reached")

// writer appends the journal's logs to this node's own files.
type writer struct {
	*Service
	from    *wal.Reader
	file    *tail
	begun   time.Time
	at      wal.Position // behind what is written
	settled time.Time
}

func (s *Service) write(ctx context.Context) {
	if s.cfg.Off {
		return
	}
	w := &writer{Service: s}
	defer w.close()
	for s.awaitPeers(ctx) {
		err := w.step(ctx)
		if ctx.Err() != nil {
			return
		}
		if s.writeFailed(err); err != nil {
			w.close() // reading begins again behind what is written
			task.Sleep(ctx, retryEvery)
		}
	}
}

func (s *Service) writeFailed(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && s.writeFault == nil {
		s.cfg.Logger.Error("logs cannot be copied", "error", err)
	}
	s.writeFault = err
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

// open begins to read. The reader does not hold the journal: a full disk for copies must not stop the inputs.
func (w *writer) open() (err error) {
	if w.from, err = w.cfg.Journal.Reader(wal.ReaderConfig{Name: "copies", NoTraffic: true}); err != nil {
		return err
	}
	taken, account := w.from.Reconcile()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reader == nil { // the files of an earlier run are left to repair
		w.copiedLocked(taken - account.Waiting)
	}
	w.reader = w.from
	return nil
}

func (w *writer) close() {
	if w.from == nil {
		return
	}
	if err := errors.Join(w.settle(), w.from.Close()); err != nil {
		w.cfg.Logger.Warn("some logs will be copied twice, and restored once", "error", err)
	}
	w.from = nil
}

func (w *writer) settle() error {
	if w.at.Next == 0 {
		return nil
	}
	at := w.at
	w.at, w.settled = wal.Position{}, time.Now()
	return w.from.Settle(at, 0, 0)
}

// step waits for logs, and writes one record.
func (w *writer) step(ctx context.Context) error {
	if w.from == nil {
		if err := w.open(); err != nil {
			return err
		}
	}
	var all, more event.Batch
	at, err := w.from.Next(ctx, &all)
	if err != nil {
		return err
	}
	ended, end := context.WithCancel(ctx)
	end() // so Next returns only what is there
	var e event.Event
	for all.Size() < recordBytes {
		next, err := w.from.Next(ended, &more)
		if errors.Is(err, context.Canceled) {
			break
		}
		if err != nil {
			return err
		}
		at = next
		for i := range more.Len() {
			more.Event(i, &e)
			all.Add(&e)
		}
	}
	record, err := w.codec.encode(&all)
	if err != nil {
		return err
	}
	// A copy of what a power cut takes from the journal would double the logs that their sender then repeats.
	if err := w.cfg.Journal.Commit(ctx); err != nil {
		return err
	}
	if err := w.append(record, logsOf(at.Before)); err != nil {
		return err
	}
	if w.at = at; time.Since(w.settled) < settleEvery {
		return nil
	}
	return w.settle()
}

func (w *writer) append(record []byte, logs uint64) error {
	file := w.file
	if file == nil || file.size >= w.cfg.FileBytes || time.Since(w.begun) >= fileAge {
		w.begun = time.Now()
		file = &tail{name: fileName(w.begun, w.cfg.Node)}
	}
	size, err := w.own.append(file.name, file.size, record)
	if err == nil && size != file.size+int64(len(record)) {
		err = fmt.Errorf("%s was changed by somebody else", w.own.path(file.name))
	}
	if err != nil {
		if w.file = nil; file.size == 0 && size == 0 {
			err = errors.Join(err, w.own.remove(file.name))
		}
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if file != w.file {
		w.file, w.pending = file, append(w.pending, file)
	}
	file.size, file.logs = size, logs
	w.expectLocked(logs)
	kick(w.wakeShip)
	return nil
}

// ship sends what the writer appends, in order, and lets the commits go that waited for it.
func (s *Service) ship(ctx context.Context) {
	for pause(ctx, s.wakeShip, listEvery) {
		for s.shipOldest(ctx) {
			continue
		}
	}
}

// shipOldest returns whether there is more to do at once.
func (s *Service) shipOldest(ctx context.Context) bool {
	s.mu.Lock()
	if len(s.pending) == 0 {
		s.mu.Unlock()
		return false
	}
	t, finished := *s.pending[0], len(s.pending) > 1
	s.mu.Unlock()
	err := s.send(ctx, t.name, t.size)
	if gone := errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF); err != nil && (!gone || !finished) {
		return false
	} else if gone { // it must not hold up all later files
		s.cfg.Logger.Error("a file of logs was cut or deleted before it was copied", "file", t.name, "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.copiedLocked(t.logs); finished {
		s.pending = s.pending[1:]
	}
	return finished
}

// send sees to it that a reachable peer has the first size bytes of a file. When one fails, the next is taken.
func (s *Service) send(ctx context.Context, name string, size int64) error {
	for ctx.Err() == nil {
		p, has := s.holder(name)
		if p == nil {
			return errNoPeer
		}
		if has >= size {
			return nil
		}
		data, err := s.own.read(name, has, min(size-has, pieceBytes))
		if err != nil {
			return err
		}
		err = s.call(ctx, p, head{Op: opAppend, Owner: s.cfg.Node, Name: name, Offset: has}, data, func(answer head, _ []byte) error {
			if answer.Size == has || answer.Size < 0 {
				return fmt.Errorf("it took nothing of %s", name)
			}
			p.has[name], p.fault = answer.Size, nil
			return nil
		})
		if err != nil && ctx.Err() == nil {
			s.cfg.Logger.Debug("a node does not take copies of logs", "error", err)
		}
	}
	return ctx.Err()
}
