package wal

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"sync"
	"syscall"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/internal/descriptors"
)

// Defaults and limits.
const (
	BytesDefault   = 4 << 30
	SegmentDefault = 64 << 20
	// freeBytesMin is the disk space that the journal leaves free for everything else. It exceeds the 256 MiB below
	// which the ledger, the site's replicated state store, stops accepting writes.
	freeBytesMin = 512 << 20
	// allocStepBytes is how much of a segment is preallocated at a time.
	allocStepBytes = 4 << 20
	// restartSequenceGap is how far sequence numbers jump at startup. It exceeds the number of events that a power cut
	// can lose, so a number that was already visible is never reused.
	restartSequenceGap = 1 << 24
	// flushInterval is how often Run flushes the events for which no caller has called Commit. A power cut therefore
	// loses at most the events of one interval. It is also the interval at which a full disk is checked again.
	flushInterval   = time.Second
	droppedKindsMax = 256 // kinds with their own counter of dropped events; the rest are counted as "other"
)

// Errors returned when the journal does not accept events.
var (
	// ErrFull means that the journal currently has no space. Append waits instead of returning it.
	ErrFull   = errors.New("the event journal is full")
	ErrClosed = errors.New("the event journal is closed")
)

// Config configures a Journal. The journal consists of files called segments. Each finished segment can have a
// manifest: a file with the segment's digest and a signature, which reveals tampering.
type Config struct {
	Dir          string
	BytesMax     int64                             // total size of all segments; 0 = BytesDefault
	SegmentBytes int64                             // size of one segment; 0 = SegmentDefault
	FreeMin      uint64                            // bytes left on the disk for others; 0 = 512 MiB
	Sign         func(text []byte) ([]byte, error) // signs the manifests of finished segments; nil = no manifests
	Sealer       Sealer                            // encrypts batches; nil = stored in plaintext
	Logger       *slog.Logger

	// OnDrop, if set, is called with each batch that Offer drops.
	OnDrop func(*event.Batch)
	// OnEarlyDrop, if set, is called by CountDropped.
	OnEarlyDrop func(n uint64, since time.Time)
}

// Journal is the queue of events on disk. It stores each batch of events as one record in a segment.
type Journal struct {
	cfg      Config
	codecs   sync.Pool // *batchCodec
	recent   recentBatches
	syncFile func(*os.File) error // replaced in tests

	mu           sync.Mutex
	segments     []*segment // oldest first; only the last is written to, and only if this process created it
	nextSequence uint64     // the next event's sequence number
	total        Totals     // events accepted since the journal was created, counted by event class
	bytes        int64      // allocated on disk
	readers      map[*Reader]bool
	changed      chan struct{} // closed and replaced when there is new data or free space
	dropped      map[string]uint64
	lastWriteErr error // why the last batch was rejected; nil if it was accepted
	flushErr     error // set by a failed flush; no events are accepted. It lasts unless it matches ErrFull
	closed       bool

	flushed   uint64        // all events below this sequence number are on disk
	flushDone chan struct{} // closed when the current flush ends; nil if none is running
}

// Open loads the journal in cfg.Dir and truncates any partial record left by a crash.
func Open(cfg Config) (*Journal, error) {
	if cfg.BytesMax == 0 {
		cfg.BytesMax = BytesDefault
	}
	if cfg.SegmentBytes == 0 {
		cfg.SegmentBytes = SegmentDefault
	}
	if cfg.FreeMin == 0 {
		cfg.FreeMin = freeBytesMin
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.BytesMax < 4*cfg.SegmentBytes {
		return nil, fmt.Errorf("open event journal: %d bytes are too few: at least %d", cfg.BytesMax,
			4*cfg.SegmentBytes)
	}
	j := &Journal{cfg: cfg, readers: map[*Reader]bool{}, changed: make(chan struct{}), dropped: map[string]uint64{}}
	j.syncFile = (*os.File).Sync
	j.codecs.New = func() any { return &batchCodec{sealer: cfg.Sealer} }
	if err := durable.EnsureDir(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("open event journal: %w", err)
	}
	if err := j.load(); err != nil {
		return nil, fmt.Errorf("open event journal: %w", err)
	}
	// Skip ahead so that no sequence number is used twice: by at least restartSequenceGap, and at least to the current
	// time in microseconds.
	j.nextSequence = max(j.nextSequence+restartSequenceGap, uint64(time.Now().UnixMicro()))
	j.flushed = j.nextSequence
	return j, nil
}

// Append writes a batch and assigns sequence numbers to its events. It blocks while the journal is full. If ctx ends
// first, it returns ctx's error and nothing was written. The caller may reuse the batch afterwards.
func (j *Journal) Append(ctx context.Context, b *event.Batch) error {
	for {
		changed, err := j.tryAppend(b)
		if !errors.Is(err, ErrFull) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w, and no space was freed in time: %w", err, ctx.Err())
		case <-changed:
		}
	}
}

// Offer is the non-blocking form of Append, and reports whether the batch was written. Otherwise its events are dropped
// and counted by kind.
func (j *Journal) Offer(b *event.Batch) bool {
	_, err := j.tryAppend(b)
	if err == nil {
		return true
	}
	if j.cfg.OnDrop != nil {
		j.cfg.OnDrop(b)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		j.countDroppedLocked(e.Kind, 1)
	}
	return false
}

// CountDropped counts traffic events that happened since a time, and were dropped before they reached the journal.
func (j *Journal) CountDropped(kind string, n uint64, since time.Time) {
	if j.cfg.OnEarlyDrop != nil {
		j.cfg.OnEarlyDrop(n, since)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.countDroppedLocked(kind, n)
}

func (j *Journal) countDroppedLocked(kind string, n uint64) {
	if _, known := j.dropped[kind]; !known && len(j.dropped) >= droppedKindsMax {
		kind = "other"
	}
	j.dropped[kind] += n
}

// tryAppend encodes a batch without holding the lock, and then writes it under the lock. If the journal is full, it
// returns ErrFull and a channel that is closed when it is worth retrying.
func (j *Journal) tryAppend(b *event.Batch) (changed <-chan struct{}, err error) {
	if b.Len() == 0 {
		return nil, nil
	}
	codec := j.codecs.Get().(*batchCodec)
	defer j.codecs.Put(codec)
	h, err := codec.pack(b)
	if err != nil {
		return nil, err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.closed {
		return nil, ErrClosed
	}
	if j.flushErr != nil {
		return j.changed, j.flushErr
	}
	h.first, h.totalsBefore = j.nextSequence, j.total
	wasAccepting := j.lastWriteErr == nil
	j.lastWriteErr = j.write(&h, codec.packed)
	if j.lastWriteErr != nil {
		if wasAccepting {
			j.notifyChanged() // wake Run, which may be asleep, so that it starts polling for free disk space
		}
		return j.changed, j.lastWriteErr
	}
	// Give the batch's events their sequence numbers, starting with h.first. h.next returns the number that follows the
	// batch.
	b.Number(h.first)
	j.recent.keepCopy(b)
	j.nextSequence, j.total = h.next(), j.total.plus(h.events)
	j.notifyChanged()
	return nil, nil
}

// write appends a record to the newest segment, or starts a new segment. An error leaves no readable partial record.
func (j *Journal) write(h *header, record []byte) error {
	s, err := j.reserveSpace(h, int64(len(record)))
	if err == nil {
		// Encode the header into the start of the record. Its checksum covers the record's location: the segment's
		// first sequence number, and the offset.
		h.write(record, s.first, s.size)
		_, err = s.file.WriteAt(record, s.size)
	}
	switch {
	case err == nil:
		s.size += int64(len(record))
		return nil
	case errors.Is(err, ErrFull):
		return err
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%w: the disk of %s is full: free up space, nothing accepted is lost", ErrFull,
			j.cfg.Dir)
	case descriptors.IsShortage(err):
		return newShortageError(err)
	}
	return fmt.Errorf("write to the event journal: %w", err)
}

// notifyChanged wakes all goroutines that wait on j.changed. The caller holds mu.
func (j *Journal) notifyChanged() {
	close(j.changed)
	j.changed = make(chan struct{})
}

// Run does the journal's background work until ctx ends. It flushes uncommitted events, writes the manifests of
// finished segments, and polls for free space while the journal is full. It sleeps while the journal is idle.
func (j *Journal) Run(ctx context.Context) error {
	for {
		if ctx.Err() == nil && j.writeNextManifest() {
			continue
		}
		j.mu.Lock()
		changed := j.changed
		idle := j.flushed == j.nextSequence && j.lastWriteErr == nil && j.findUnsignedSegment() == nil
		j.mu.Unlock()
		if idle {
			select {
			case <-ctx.Done():
				return nil
			case <-changed:
				continue
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(flushInterval):
		}
		_ = j.Commit(ctx) // Stats reports a failed flush; the node keeps running
		j.mu.Lock()
		if j.lastWriteErr != nil {
			// Let blocked Append calls retry, because disk space may have been freed in the meantime.
			j.notifyChanged()
			// A quiet node may have no next batch that would show that the journal has recovered.
			if errors.Is(j.lastWriteErr, ErrFull) && j.hasSpaceForSegment() && j.canOpenFile() {
				j.lastWriteErr = nil
			}
		}
		j.mu.Unlock()
	}
}

// Close flushes the journal and rejects further events. Readers can continue. A second call returns nil.
func (j *Journal) Close() error {
	j.mu.Lock()
	if j.closed {
		j.mu.Unlock()
		return nil
	}
	j.closed = true
	j.notifyChanged()
	j.mu.Unlock()
	err := j.Commit(context.Background())
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, s := range j.segments {
		if s.file != nil {
			err = errors.Join(err, j.closeSegment(s))
		}
	}
	return err
}

// Stats describes the state of the journal.
type Stats struct {
	Accepted    Totals            // events accepted since the journal was created
	Next        uint64            // sequence number of the next event
	Bytes       int64             // on disk
	PinnedBytes int64             // size of the segments that cannot be removed, because a reader still needs them
	BytesMax    int64             // the configured limit on Bytes
	Segments    int               // number of segment files
	Dropped     map[string]uint64 // events dropped since Open, by kind
	Err         error             // why the journal currently rejects events; nil if it accepts them
}

// Stats returns the current statistics.
func (j *Journal) Stats() Stats {
	j.mu.Lock()
	defer j.mu.Unlock()
	st := Stats{
		Accepted: j.total,
		Next:     j.nextSequence,
		Bytes:    j.bytes,
		BytesMax: j.cfg.BytesMax,
		Segments: len(j.segments),
		Dropped:  maps.Clone(j.dropped),
		Err:      j.flushErr,
	}
	if st.Err == nil {
		st.Err = j.lastWriteErr
	}
	for i, s := range j.segments { // a segment is pinned if a reader still needs any event up to the segment's end
		// The end of a segment is expressed as the counts of all events accepted up to that point.
		end := j.total
		if i+1 < len(j.segments) {
			end = j.segments[i+1].totalsBefore
		}
		if j.isPinned(end) {
			st.PinnedBytes += s.allocated
		}
	}
	return st
}

// Dir returns the journal's directory.
func (j *Journal) Dir() string { return j.cfg.Dir }

// closeSegment truncates a flushed segment to its used size and closes it. The caller holds mu.
func (j *Journal) closeSegment(s *segment) error {
	err := errors.Join(s.file.Truncate(s.size), s.file.Close())
	j.bytes -= s.allocated - s.size
	s.file = nil
	s.allocated = s.size
	if err != nil && !errors.Is(err, os.ErrClosed) {
		return fmt.Errorf("finish %s: %w", s.path, err)
	}
	return nil
}
