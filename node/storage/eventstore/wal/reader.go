package wal

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"fengsui/capture/event"
	"fengsui/federation/durable"
)

const positionSuffix = ".position"

// Position is a place between two batches, and the books of who read up to there.
type Position struct {
	Next          uint64 `json:"next"`              // number of the first event after it
	Before        Totals `json:"before"`            // events taken before it
	Delivered     uint64 `json:"kept"`              // of those that the reader was to read: arrived where it brings them,
	Refused       uint64 `json:"refused,omitempty"` // … were not wanted there,
	Missed        uint64 `json:"missed,omitempty"`  // … or could not be read any more
	InFlightLimit uint64 `json:"reached,omitempty"` // events before this number may have arrived as well: whoever brings them again should ask
}

// reserveAhead is how far MarkInFlight looks ahead, so that it seldom writes.
const reserveAhead = 1 << 20

// ReaderConfig says what a reader reads.
type ReaderConfig struct {
	Name       string       // of its position on disk; "" = it has none, and begins anew each time
	Class      *event.Class // only events of this class; nil = all
	NoTraffic  bool         // without a Class: logs and alerts
	Pins       bool         // nothing it has not settled is removed to make room: the journal gets full instead
	StartAtEnd bool         // where there is no position yet, begin with what comes next, not with the oldest
}

// Reader reads batches in order. What was read is settled later, when it has safely arrived; after a restart, or Rewind, reading begins there again.
type Reader struct {
	j     *Journal
	cfg   ReaderConfig
	p     batchCodec
	mixed event.Batch // a batch of several classes

	file    *os.File
	segment uint64 // the file's name
	offset  int64

	// Under the journal's mutex:
	settled  Position
	current  Position // of what is read next; Kept and Refused are as settled
	returned uint64   // at.Next when Next last returned
}

// Reader begins to read where the reader of that name has settled.
func (j *Journal) Reader(cfg ReaderConfig) (*Reader, error) {
	r := &Reader{j: j, cfg: cfg, p: batchCodec{sealer: j.cfg.Sealer}}
	found := false
	if cfg.Name != "" {
		b, err := os.ReadFile(r.path())
		if err == nil {
			err = json.Unmarshal(b, &r.settled)
			found = true
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf("read the position of %s in the event journal: %w: remove the file to begin anew", cfg.Name, err)
		}
	}
	r.register(found)
	if found {
		return r, nil
	}
	return r, r.save(r.settled) // or a restart before anything is settled would begin later
}

// register takes a reader in.
func (r *Reader) register(found bool) {
	j := r.j
	j.mu.Lock()
	defer j.mu.Unlock()
	if !found {
		r.settled = Position{Next: j.next, Before: j.total}
		if !r.cfg.StartAtEnd {
			if len(j.segments) > 0 {
				r.settled = Position{Next: j.segments[0].first, Before: j.segments[0].start}
			}
			r.settled.Missed = r.countSelected(r.settled.Before) // they were taken, and are gone
		}
	}
	r.current, r.returned = r.settled, r.settled.Next
	j.readers[r] = true
}

func (r *Reader) path() string { return filepath.Join(r.j.cfg.Dir, r.cfg.Name+positionSuffix) }

// readPositions reads the positions of all readers.
func readPositions(dir string) ([]Position, error) {
	names, err := filepath.Glob(filepath.Join(dir, "*"+positionSuffix))
	var list []Position
	for _, name := range names {
		var m Position
		b, readErr := os.ReadFile(name)
		if readErr == nil {
			readErr = json.Unmarshal(b, &m)
		}
		if readErr != nil {
			err = errors.Join(err, fmt.Errorf("read position %s: %w: remove the file to begin anew", strings.TrimSuffix(filepath.Base(name), positionSuffix), readErr))
		}
		list = append(list, m)
	}
	return list, err
}

// isPinned tells whether a reader has yet to settle something that was taken before start; called with mu held.
func (j *Journal) isPinned(start Totals) bool {
	for r := range j.readers {
		if r.cfg.Pins && r.countSelected(r.settled.Before) < r.countSelected(start) {
			return true
		}
	}
	return false
}

// countSelected is how many of the events counted the reader is to read.
func (r *Reader) countSelected(t Totals) uint64 {
	if r.cfg.Class != nil {
		return t[*r.cfg.Class]
	}
	if r.cfg.NoTraffic {
		return t.Sum() - t[event.ClassTraffic]
	}
	return t.Sum()
}

func (r *Reader) selects(c event.Class) bool {
	var one Totals
	one[c] = 1
	return r.countSelected(one) > 0
}

// Next puts the next events into b, and returns the position after them. When there are none it waits, and returns ctx's error if that ends: so a ctx that has
// ended reads what is there.
func (r *Reader) Next(ctx context.Context, b *event.Batch) (Position, error) {
	for {
		b.Reset()
		h, changed, err := r.readRecord(b)
		switch {
		case err != nil:
			return Position{}, fmt.Errorf("read the event journal: %w", err)
		case changed != nil:
			select {
			case <-ctx.Done():
				return Position{}, ctx.Err()
			case <-changed:
			}
		case b.Len() > 0:
			return r.advancePast(h, true), nil
		}
	}
}

// readRecord goes on by one record at most. changed is not nil when there is nothing to read.
func (r *Reader) readRecord(b *event.Batch) (h *header, changed <-chan struct{}, err error) {
	size, changed, err := r.openSegment()
	if err != nil || changed != nil {
		return nil, changed, err
	}
	file := segmentFile{r.file, r.segment, size}
	found, at, err := file.find(r.offset)
	if errors.Is(err, io.EOF) {
		r.offset = size
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	r.offset = at + headerBytes + int64(found.size)
	if found.next() <= r.current.Next {
		return nil, nil, nil // settled long ago
	}
	if r.countSelected(found.events) == 0 {
		r.advancePast(&found, false)
		return nil, nil, nil
	}
	into := b
	if r.countSelected(found.events) < found.events.Sum() {
		into = &r.mixed
		into.Reset()
	}
	if err := r.p.unpack(file, at, &found, into); err != nil {
		b.Reset()
		if !errors.Is(err, errDamaged) {
			return nil, nil, err
		}
		r.offset = at + 1 // what it says of its size may be as wrong
		r.j.cfg.Logger.Error("events in the journal are damaged and skipped", "file", r.file.Name(), "offset", at, "events", found.events.Sum())
		return nil, nil, nil
	}
	if into != b {
		var e event.Event
		for i := range into.Len() {
			if into.Event(i, &e); int(e.Class) < classCount && r.selects(e.Class) {
				b.Add(&e)
			}
		}
	}
	return &found, nil, nil
}

// advancePast moves the reader behind a record, and counts what is missing before it.
func (r *Reader) advancePast(h *header, returned bool) Position {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	if before, was := r.countSelected(h.before), r.countSelected(r.current.Before); before > was {
		r.current.Missed += before - was
	}
	r.current.Next, r.current.Before = h.next(), h.before.plus(h.events)
	switch {
	case returned:
		r.returned = r.current.Next
	case r.settled.Next == r.returned: // nothing is under way: events of others hold nobody up
		r.current.Delivered, r.current.Refused, r.current.InFlightLimit = r.settled.Delivered, r.settled.Refused, r.settled.InFlightLimit
		r.settled, r.returned = r.current, r.current.Next
	}
	return r.current
}

// openSegment opens the file to read from. It returns how far that can be read, or what to wait for.
func (r *Reader) openSegment() (size int64, changed <-chan struct{}, err error) {
	r.j.mu.Lock()
	var next *segment
	for _, s := range r.j.segments {
		if r.file == nil && (next == nil || s.first <= r.current.Next) || r.file != nil && next == nil && s.first > r.segment {
			next = s
		}
		if r.file != nil && s.first == r.segment && r.offset < s.size {
			size = s.size
			r.j.mu.Unlock()
			return size, nil, nil
		}
	}
	if next == nil || next.size == 0 {
		changed = r.j.changed
		r.j.mu.Unlock()
		return 0, changed, nil
	}
	size = next.size
	path, segment := next.path, next.first
	r.j.mu.Unlock()
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		r.close()
		return r.openSegment() // it was removed in this moment
	}
	if err != nil {
		return 0, nil, err
	}
	r.close()
	r.file, r.segment, r.offset = f, segment, 0
	return size, nil, nil
}

func (r *Reader) close() {
	if r.file != nil {
		_ = r.file.Close() // read only
		r.file = nil
	}
}

// Settle says that everything before a position has arrived where the reader brings it: kept of it there, and refused not wanted. Then it is on disk.
func (r *Reader) Settle(at Position, delivered, refused uint64) error {
	r.j.mu.Lock()
	at.Delivered, at.Refused, at.InFlightLimit = r.settled.Delivered+delivered, r.settled.Refused+refused, r.settled.InFlightLimit
	r.settled = at
	r.j.wake() // there may be room now
	r.j.mu.Unlock()
	return r.save(at)
}

// MarkInFlight says, before they are brought anywhere, that events before next may arrive there without being settled. Then it is on disk.
func (r *Reader) MarkInFlight(next uint64) error {
	r.j.mu.Lock()
	if next <= r.settled.InFlightLimit {
		r.j.mu.Unlock()
		return nil
	}
	r.settled.InFlightLimit = next + reserveAhead
	at := r.settled
	r.j.mu.Unlock()
	return r.save(at)
}

// InFlightLimit returns the number before which events may have arrived.
func (r *Reader) InFlightLimit() uint64 {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	return r.settled.InFlightLimit
}

func (r *Reader) save(at Position) error {
	if r.cfg.Name == "" {
		return nil
	}
	b, err := json.Marshal(at)
	if err == nil {
		err = durable.WriteFile(r.path(), b, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write the position of %s in the event journal: %w", r.cfg.Name, err)
	}
	return nil
}

// Rewind goes back to where the reader has settled.
func (r *Reader) Rewind() {
	r.close()
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	r.current, r.returned = r.settled, r.settled.Next
}

// Reconciliation say what became of the events that a reader was to read.
type Reconciliation struct {
	Delivered, Refused, Missed uint64
	Waiting                    uint64 // not settled yet
}

// Reconcile returns how many events the reader was to read since the journal began, and what became of them. Any goroutine may ask.
func (r *Reader) Reconcile() (taken uint64, b Reconciliation) {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	s := r.settled
	taken = r.countSelected(r.j.total)
	return taken, Reconciliation{Delivered: s.Delivered, Refused: s.Refused, Missed: s.Missed, Waiting: taken - r.countSelected(s.Before)}
}

// Close ends the reader, with its position on disk.
func (r *Reader) Close() error {
	r.close()
	r.j.mu.Lock()
	delete(r.j.readers, r)
	at := r.settled
	r.j.wake()
	r.j.mu.Unlock()
	return r.save(at)
}
