package wal

import (
	"cmp"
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
	"fengsui/internal/descriptors"
)

const positionSuffix = ".position"

// Position is a point between two batches of the journal, with a reader's counts up to that point. The reader's
// selected events are those of the classes that its ReaderConfig chooses. An event is settled once the consumer has
// passed a later position to [Reader.Acknowledge].
type Position struct {
	Next uint64 `json:"next"` // sequence number of the first event after this point
	// TotalsBefore counts, by class, the events that the journal accepted before this point.
	TotalsBefore Totals `json:"before"`
	Delivered    uint64 `json:"kept"`              // selected events that were delivered to the reader's destination
	Refused      uint64 `json:"refused,omitempty"` // selected events that the destination rejected
	Missed       uint64 `json:"missed,omitempty"`  // selected events that could no longer be read
	// InFlightLimit is a sequence number. Unsettled events below it may already have reached the destination, so the
	// consumer should look for them there before it sends them again.
	InFlightLimit uint64 `json:"reached,omitempty"`
	// Arrival is when the last selected event before this point arrived, in Unix nanoseconds, or 0 if it is not known.
	Arrival int64 `json:"arrival,omitempty"`
}

// reserveAhead is the number of sequence numbers that MarkInFlight adds to the limit that it saves. Later calls that
// stay below this limit need no write to disk.
const reserveAhead = 1 << 20

// ReaderConfig configures a Reader.
type ReaderConfig struct {
	Name       string       // names its position file; "" = the position is not saved
	Class      *event.Class // only events of this class; nil = all
	NoTraffic  bool         // if Class is nil: only logs and alerts
	PinsEvents bool         // unsettled events are never removed; the journal fills up instead
	StartAtEnd bool         // without a saved position, start at the next new event instead of the oldest

	// OnMissed, if set, is called when n selected events cannot be read. They lie after the position from, and before
	// the sequence number next. After a restart or Rewind it may be called for them again.
	OnMissed func(from Position, next, n uint64)
}

// Reader reads batches in order. The consumer settles (acknowledges) a position once the events before it are safely
// delivered. After a restart or Rewind, reading resumes at the settled position.
type Reader struct {
	j     *Journal
	cfg   ReaderConfig
	codec batchCodec
	mixed event.Batch // scratch space for a batch with several classes

	file    *os.File
	segment uint64 // the open segment's first sequence number
	offset  int64

	// The fields below are guarded by the journal's mutex.
	settled      Position
	current      Position // position of the next read; its Delivered and Refused may be stale, so use those of settled
	returnedUpTo uint64   // sequence number after the last batch that Next returned
	isUnsaved    bool     // the last attempt to write settled to disk has failed
}

// Reader returns a reader that resumes at the settled position saved under cfg.Name.
func (j *Journal) Reader(cfg ReaderConfig) (*Reader, error) {
	r := &Reader{j: j, cfg: cfg, codec: batchCodec{sealer: j.cfg.Sealer}}
	found := false
	if cfg.Name != "" {
		b, err := os.ReadFile(r.path())
		// The file is intact then, and must not be removed.
		if errors.Is(err, os.ErrPermission) || descriptors.IsShortage(err) {
			return nil, err
		}
		if err == nil {
			err = json.Unmarshal(b, &r.settled)
			found = true
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf("read the position of %s in the event journal: %w: remove the file to begin anew",
				cfg.Name, err)
		}
	}
	r.register(found)
	if found {
		return r, nil
	}
	return r, r.save(r.settled) // without a saved position, a restart before the first Acknowledge could skip events
}

// register adds the reader to the journal. If no saved position was found, it sets the initial one.
func (r *Reader) register(found bool) {
	j := r.j
	j.mu.Lock()
	defer j.mu.Unlock()
	if !found {
		r.settled = Position{Next: j.nextSequence, TotalsBefore: j.total}
		if !r.cfg.StartAtEnd {
			if len(j.segments) > 0 {
				r.settled = Position{Next: j.segments[0].first, TotalsBefore: j.segments[0].totalsBefore}
			}
			// Selected events before the starting point are no longer in the journal, so they count as missed.
			r.settled.Missed = r.countSelected(r.settled.TotalsBefore)
		}
	}
	r.current = r.settled
	r.returnedUpTo = r.settled.Next
	j.readers[r] = true
}

func (r *Reader) path() string { return filepath.Join(r.j.cfg.Dir, r.cfg.Name+positionSuffix) }

// readPositions reads the saved positions of all readers.
func readPositions(dir string) ([]Position, error) {
	names, err := filepath.Glob(filepath.Join(dir, "*"+positionSuffix))
	var list []Position
	for _, name := range names {
		var pos Position
		b, readErr := os.ReadFile(name)
		// The file is intact then, and must not be removed.
		if errors.Is(readErr, os.ErrPermission) || descriptors.IsShortage(readErr) {
			return nil, readErr
		}
		if readErr == nil {
			readErr = json.Unmarshal(b, &pos)
		}
		if readErr != nil {
			err = errors.Join(err, fmt.Errorf("read position %s: %w: remove the file to begin anew",
				strings.TrimSuffix(filepath.Base(name), positionSuffix), readErr))
		}
		list = append(list, pos)
	}
	return list, err
}

// isPinned reports whether a reader with PinsEvents has unsettled events before a point in the journal, which therefore
// must not be removed. The point is given as the counts of the events accepted before it. The caller holds mu.
func (j *Journal) isPinned(totalsBefore Totals) bool {
	for r := range j.readers {
		if r.cfg.PinsEvents && r.countSelected(r.settled.TotalsBefore) < r.countSelected(totalsBefore) {
			return true
		}
	}
	return false
}

// countSelected returns how many of the events in t belong to the reader's classes.
func (r *Reader) countSelected(t Totals) uint64 {
	if r.cfg.Class != nil {
		return t[*r.cfg.Class]
	}
	if r.cfg.NoTraffic {
		return t.Sum() - t[event.ClassTraffic]
	}
	return t.Sum()
}

// selectsClass reports whether the reader delivers events of class c.
func (r *Reader) selectsClass(c event.Class) bool {
	var one Totals
	one[c] = 1
	return r.countSelected(one) > 0
}

// Next reads the next batch into b and returns the position after it. If there is none, it waits, and returns ctx's
// error if ctx ends. With a ctx that has already ended, Next is a non-blocking read.
func (r *Reader) Next(ctx context.Context, b *event.Batch) (Position, error) {
	for {
		b.Reset()
		recordHeader, changed, err := r.readRecord(b)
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
			return r.advancePast(recordHeader, b), nil
		}
	}
}

// readRecord reads at most one record, which is one stored batch with its header. There are three outcomes:
//
// If the record has selected events, they are added to b and h is its header. If there is nothing to read, changed is a
// channel to wait on. If all results are nil, the reader has skipped something, and the caller should call again.
func (r *Reader) readRecord(b *event.Batch) (h *header, changed <-chan struct{}, err error) {
	size, changed, err := r.openSegment()
	if err != nil || changed != nil {
		return nil, changed, err
	}
	file := segmentFile{ReaderAt: r.file, segment: r.segment, size: size}
	// find returns the first valid header at or after the offset, and scans past damaged data.
	record, at, err := file.find(r.offset)
	if errors.Is(err, io.EOF) {
		r.offset = size
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	r.offset = at + headerBytes + int64(record.size)
	if record.next() <= r.current.Next {
		return nil, nil, nil // skip it: the record lies before the reader's position
	}
	if r.countSelected(record.events) == 0 {
		r.advancePast(&record, nil)
		return nil, nil, nil
	}
	// A record that mixes selected and other classes is decoded into scratch space, and filtered into b below.
	into := b
	if r.countSelected(record.events) < record.events.Sum() {
		into = &r.mixed
		into.Reset()
	}
	if err := r.readEvents(file, at, &record, into); err != nil {
		b.Reset()
		if !errors.Is(err, errDamaged) {
			return nil, nil, err
		}
		r.offset = at + 1 // the size in the header may be damaged too, so search for the next header from the next byte
		r.j.cfg.Logger.Error("events in the journal are damaged and skipped", "file", r.file.Name(), "offset", at,
			"events", record.events.Sum())
		return nil, nil, nil
	}
	if into != b {
		var e event.Event
		for i := range into.Len() {
			into.Event(i, &e)
			if int(e.Class) < classCount && r.selectsClass(e.Class) {
				b.Add(&e)
			}
		}
	}
	return &record, nil, nil
}

// readEvents reads the events of a record into b, which is empty. It verifies the record even if it can take a copy of
// the events from memory, so that a failing disk shows at once.
func (r *Reader) readEvents(file segmentFile, offset int64, h *header, b *event.Batch) error {
	if err := r.codec.load(file, offset, h); err != nil {
		return err
	}
	if r.j.recent.take(h.first, b) {
		return nil
	}
	return r.codec.decode(h, b)
}

// advancePast moves the reader past a record. Selected events between the reader's old position and the record could
// not be read, and are counted as missed. returned holds the record's events that go to the consumer. It is nil if the
// record is skipped because it has no selected events.
func (r *Reader) advancePast(h *header, returned *event.Batch) Position {
	selectedBeforeRecord := r.countSelected(h.totalsBefore)
	missed := selectedBeforeRecord - min(selectedBeforeRecord, r.countSelected(r.current.TotalsBefore))
	if missed > 0 && r.cfg.OnMissed != nil {
		r.cfg.OnMissed(r.current, h.first, missed)
	}
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	r.current.Missed += missed
	r.current.Next, r.current.TotalsBefore = h.next(), h.totalsBefore.plus(h.events)
	switch {
	case returned != nil:
		last := returned.Head(returned.Len() - 1)
		r.current.Arrival = cmp.Or(last.Ingest, last.Time)
		r.returnedUpTo = r.current.Next
	case r.settled.Next == r.returnedUpTo:
		// The consumer has settled all that it was given. Settle the skipped record too, so that it does not pin the
		// journal.
		r.current.Delivered = r.settled.Delivered
		r.current.Refused = r.settled.Refused
		r.current.InFlightLimit = r.settled.InFlightLimit
		r.settled = r.current
		r.returnedUpTo = r.current.Next
	}
	return r.current
}

// openSegment opens the segment to read from. It returns the readable size, or a channel to wait on if there is nothing
// to read.
func (r *Reader) openSegment() (size int64, changed <-chan struct{}, err error) {
	r.j.mu.Lock()
	var next *segment
	for _, s := range r.j.segments {
		if r.file == nil {
			// Choose the last segment that starts at or before the reader's position, or else the oldest.
			if next == nil || s.first <= r.current.Next {
				next = s
			}
			continue
		}
		// Choose the first segment after the open one.
		if next == nil && s.first > r.segment {
			next = s
		}
		// Stay in the open segment while it has unread records.
		if s.first == r.segment && r.offset < s.size {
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
		return r.openSegment() // the segment was just removed
	}
	if err != nil {
		return 0, nil, err
	}
	r.close()
	r.file = f
	r.segment = segment
	r.offset = 0
	return size, nil, nil
}

func (r *Reader) close() {
	if r.file != nil {
		_ = r.file.Close() // read only
		r.file = nil
	}
}

// Acknowledge settles all events before the position at. Of the newly settled events, delivered is the number that the
// destination accepted, and refused is the number that it rejected. The position is on disk when Acknowledge returns.
func (r *Reader) Acknowledge(at Position, delivered, refused uint64) error {
	r.j.mu.Lock()
	// The repetition of a call that could not save the position must not count its events again.
	if r.isUnsaved && at.Next <= r.settled.Next {
		at = r.settled
		delivered, refused = 0, 0
	}
	at.Delivered = r.settled.Delivered + delivered
	at.Refused = r.settled.Refused + refused
	at.InFlightLimit = r.settled.InFlightLimit
	r.settled = at
	r.j.notifyChanged() // segments may have become removable
	r.j.mu.Unlock()
	return r.save(at)
}

// MarkInFlight durably records that events below next may reach the destination without being settled. Call it before
// sending them.
func (r *Reader) MarkInFlight(next uint64) error {
	r.j.mu.Lock()
	if next <= r.settled.InFlightLimit && !r.isUnsaved {
		r.j.mu.Unlock()
		return nil
	}
	r.settled.InFlightLimit = max(r.settled.InFlightLimit, next+reserveAhead)
	at := r.settled
	r.j.mu.Unlock()
	return r.save(at)
}

// InFlightLimit returns the sequence number below which unsettled events may have been delivered.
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
	r.j.mu.Lock()
	r.isUnsaved = err != nil
	r.j.mu.Unlock()
	if err != nil {
		return fmt.Errorf("write the position of %s in the event journal: %w", r.cfg.Name, err)
	}
	return nil
}

// Rewind moves the reader back to its settled position.
func (r *Reader) Rewind() {
	r.close()
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	r.current = r.settled
	r.returnedUpTo = r.settled.Next
}

// Reconciliation counts the outcomes of the events that a reader selects.
type Reconciliation struct {
	Delivered, Refused, Missed uint64
	Waiting                    uint64 // not settled yet
}

// Reconcile returns the number of events in the reader's classes since the journal was created, and their outcomes. It
// is safe to call from any goroutine.
func (r *Reader) Reconcile() (accepted uint64, outcomes Reconciliation) {
	r.j.mu.Lock()
	defer r.j.mu.Unlock()
	s := r.settled
	accepted = r.countSelected(r.j.total)
	return accepted, Reconciliation{
		Delivered: s.Delivered,
		Refused:   s.Refused,
		Missed:    s.Missed,
		Waiting:   accepted - r.countSelected(s.TotalsBefore),
	}
}

// Close saves the reader's position and closes the reader.
func (r *Reader) Close() error {
	r.close()
	r.j.mu.Lock()
	delete(r.j.readers, r)
	at := r.settled
	r.j.notifyChanged()
	r.j.mu.Unlock()
	return r.save(at)
}
