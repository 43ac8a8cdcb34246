package spool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs/agent"
	"fengsui/federation/durable"
)

const (
	segmentBytes = 256 << 10
	batchBytes   = 64 << 10 // single events are batched up to this size
)

// Spool is the agent's queue on disk, which holds events and logs until they are sent. It is a directory of segment
// files, each a sequence of batches in the agent's wire format. It implements collector.Journal.
type Spool struct {
	dir      string
	maxBytes int64

	mu               sync.Mutex
	segments         []segment
	openSegment      *os.File // the last segment, or nil if it is closed
	size             int64
	pending          event.Batch
	encoded, scratch []byte
	dropped          uint64
}

type segment struct{ number, size int64 }

// Open opens the spool in dir, including any segments already there.
func Open(dir string, maxBytes int64) (*Spool, error) {
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	s := &Spool{dir: dir, maxBytes: maxBytes}
	for _, e := range entries {
		number, parseErr := strconv.ParseInt(e.Name(), 10, 64)
		if info, err := e.Info(); err == nil && parseErr == nil {
			s.segments = append(s.segments, segment{number: number, size: info.Size()})
			s.size += info.Size()
		}
	}
	return s, err
}

func (s *Spool) path(seg segment) string {
	return filepath.Join(s.dir, fmt.Sprintf("%016d", seg.number))
}

// Add queues an event without waiting for space. If the spool is full, the event is dropped.
func (s *Spool) Add(e *event.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending.Add(e)
	if s.pending.Size() >= batchBytes {
		s.flush()
	}
}

// flush writes the pending events. They count as dropped if the spool is full or the write fails.
func (s *Spool) flush() {
	if s.pending.Len() > 0 {
		written := false
		if s.size < s.maxBytes {
			written = s.write(&s.pending) == nil
		}
		if !written {
			s.dropped += uint64(s.pending.Len())
		}
	}
	s.pending.Reset()
}

// Append writes a batch of logs, waiting until there is space.
func (s *Spool) Append(ctx context.Context, b *event.Batch) error {
	for !s.Offer(b) {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
	return nil
}

// Offer writes a batch of logs if there is space, and reports whether it did. Logs are accepted only while the spool is
// less than half full, which leaves the rest for the events from Add.
func (s *Spool) Offer(b *event.Batch) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size < s.maxBytes/2 && s.write(b) == nil
}

// Commit returns when the logs written so far are on disk.
func (s *Spool) Commit(context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.openSegment == nil {
		return durable.SyncDir(s.dir)
	}
	return errors.Join(s.openSegment.Sync(), durable.SyncDir(s.dir))
}

func (s *Spool) write(b *event.Batch) (err error) {
	if s.openSegment == nil {
		var next segment
		if n := len(s.segments); n > 0 {
			next.number = s.segments[n-1].number + 1
		}
		s.openSegment, err = os.OpenFile(s.path(next), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
		if err != nil {
			return err
		}
		s.segments = append(s.segments, next)
	}
	last := &s.segments[len(s.segments)-1]
	s.encoded, s.scratch = agent.AppendEvents(s.encoded[:0], s.scratch, b)
	if _, err := s.openSegment.WriteAt(s.encoded, last.size); err != nil {
		return errors.Join(err, s.openSegment.Truncate(last.size))
	}
	last.size = last.size + int64(len(s.encoded))
	s.size = s.size + int64(len(s.encoded))
	if last.size >= segmentBytes {
		return s.closeSegment()
	}
	return nil
}

func (s *Spool) closeSegment() error {
	f := s.openSegment
	s.openSegment = nil
	if f == nil {
		return nil
	}
	return errors.Join(f.Sync(), f.Close())
}

// Oldest returns the content of the oldest segment, or nil if there is none, and whether more segments follow. The
// segment stays in the spool until RemoveOldest is called. If its file is missing, the content is empty but not nil.
func (s *Spool) Oldest() (batches []byte, more bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flush()
	if len(s.segments) == 0 {
		return nil, false, nil
	}
	more = len(s.segments) > 1
	// The oldest segment is also the newest. Close it, so that nothing is added to it before RemoveOldest deletes it.
	if !more {
		if err := s.closeSegment(); err != nil {
			return nil, false, err
		}
	}
	batches, err = os.ReadFile(s.path(s.segments[0]))
	if errors.Is(err, os.ErrNotExist) { // deleted externally to free disk space
		return []byte{}, more, nil
	}
	return batches, more, err
}

// RemoveOldest deletes the segment that Oldest returned.
func (s *Spool) RemoveOldest() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	first := s.segments[0]
	s.segments = s.segments[1:]
	s.size = s.size - first.size
	return os.RemoveAll(s.path(first))
}

// Dropped returns the number of events dropped since Open.
func (s *Spool) Dropped() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.dropped
}

// Close writes the pending events and closes the current segment.
func (s *Spool) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flush()
	return s.closeSegment()
}
