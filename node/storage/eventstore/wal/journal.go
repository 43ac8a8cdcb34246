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
)

// Defaults and limits.
const (
	BytesDefault   = 4 << 30
	SegmentDefault = 64 << 20
	// freeBytesMin is left on the disk for everything else: the ledger takes nothing below 256 MiB.
	freeBytesMin = 512 << 20
	// allocStepBytes is how much of a file is allocated at a time.
	allocStepBytes = 4 << 20
	// restartSequenceGap is how far numbers jump at a start: more than what a power cut can take back, so that a number somebody has seen is not given again.
	restartSequenceGap = 1 << 24
	// flushInterval bounds what a power cut costs of events that nobody commits, and how long a full disk is not looked at again.
	flushInterval = time.Second
	shedKindsMax  = 256 // of events shed; the others are counted together
)

// Errors of a journal that takes nothing.
var (
	// ErrFull means that there is no room now; Append waits instead of returning it.
	ErrFull   = errors.New("the event journal is full")
	ErrClosed = errors.New("the event journal is closed")
)

// Config is what a Journal needs.
type Config struct {
	Dir          string
	BytesMax     int64                             // of all its files; 0 = BytesDefault
	SegmentBytes int64                             // of one file; 0 = SegmentDefault
	FreeMin      uint64                            // bytes left on the disk for others; 0 = 512 MiB
	Sign         func(text []byte) ([]byte, error) // manifests of finished files; nil = there are none
	Sealer       Sealer                            // of batches; nil = they lie in clear
	Logger       *slog.Logger
}

// Journal is the queue of events on disk.
type Journal struct {
	cfg    Config
	codecs sync.Pool // *packing

	mu       sync.Mutex
	segments []*segment // oldest first; only the last is written to, and only if this process began it
	next     uint64     // the next event's number
	total    Totals     // events taken since the journal began
	bytes    int64      // allocated on disk
	readers  map[*Reader]bool
	changed  chan struct{} // closed and replaced when there is something new to read, or new room
	shed     map[string]uint64
	fullErr  error // why the last batch was not taken; nil when it was
	flushErr error // why nothing is taken any more
	closed   bool

	flushed   uint64        // everything below this number is on disk
	flushDone chan struct{} // the flush under way, closed when it ends; shared by everybody who waits for one
}

// Open reads what the directory holds, and cuts off what a crash has left half written.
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
		return nil, fmt.Errorf("open event journal: %d bytes are too few: at least %d", cfg.BytesMax, 4*cfg.SegmentBytes)
	}
	j := &Journal{cfg: cfg, readers: map[*Reader]bool{}, changed: make(chan struct{}), shed: map[string]uint64{}}
	j.codecs.New = func() any { return &batchCodec{sealer: cfg.Sealer} }
	if err := durable.EnsureDir(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("open event journal: %w", err)
	}
	if err := j.load(); err != nil {
		return nil, fmt.Errorf("open event journal: %w", err)
	}
	j.next = max(j.next+restartSequenceGap, uint64(time.Now().UnixMicro()))
	j.flushed = j.next
	return j, nil
}

// Append writes a batch, whose events know their numbers then. While there is no room it waits, and returns ctx's error if that ends first: then nothing was
// taken. The batch is the caller's again.
func (j *Journal) Append(ctx context.Context, b *event.Batch) error {
	for {
		changed, err := j.put(b)
		if !errors.Is(err, ErrFull) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w, and did not get room in time: %w", err, ctx.Err())
		case <-changed:
		}
	}
}

// Offer is Append for those who cannot wait: what it does not take is counted by kind, and gone.
func (j *Journal) Offer(b *event.Batch) bool {
	_, err := j.put(b)
	if err == nil {
		return true
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		j.shedLocked(e.Kind, 1)
	}
	return false
}

// Shed counts events that were given up before they came here.
func (j *Journal) Shed(kind string, n uint64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.shedLocked(kind, n)
}

func (j *Journal) shedLocked(kind string, n uint64) {
	if _, known := j.shed[kind]; !known && len(j.shed) >= shedKindsMax {
		kind = "other"
	}
	j.shed[kind] += n
}

// put packs a batch in the caller's goroutine and writes it in its turn. When there is no room, changed tells when to try again.
func (j *Journal) put(b *event.Batch) (changed <-chan struct{}, err error) {
	if b.Len() == 0 {
		return nil, nil
	}
	p := j.codecs.Get().(*batchCodec)
	defer j.codecs.Put(p)
	h, err := p.pack(b)
	if err != nil {
		return nil, err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.closed {
		return nil, ErrClosed
	}
	if j.flushErr != nil {
		return nil, j.flushErr
	}
	h.first, h.before = j.next, j.total
	wasAccepting := j.fullErr == nil
	if j.fullErr = j.write(&h, p.packed); j.fullErr != nil {
		if wasAccepting {
			j.wake() // Run may sleep, and nobody else notices when somebody makes room on the disk
		}
		return j.changed, j.fullErr
	}
	b.Number(h.first)
	j.next, j.total = h.next(), j.total.plus(h.events)
	j.wake()
	return nil, nil
}

// write puts a record at the end of the newest file, or begins one. An error leaves nothing behind that would be read.
func (j *Journal) write(h *header, record []byte) error {
	s, err := j.reserveSpace(h, int64(len(record)))
	if err == nil {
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
		return fmt.Errorf("%w: the disk of %s has no room: make some, nothing that was taken is lost", ErrFull, j.cfg.Dir)
	}
	return fmt.Errorf("write to the event journal: %w", err)
}

// wake tells everybody who waits to look again.
func (j *Journal) wake() {
	close(j.changed)
	j.changed = make(chan struct{})
}

// Run flushes what nobody commits, writes manifests, and looks again for room while there is none, until ctx ends. While nothing happens it sleeps.
func (j *Journal) Run(ctx context.Context) error {
	for {
		if ctx.Err() == nil && j.writeNextManifest() {
			continue
		}
		j.mu.Lock()
		changed := j.changed
		idle := j.flushed == j.next && j.fullErr == nil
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
		_ = j.Commit(ctx) // a journal that is broken says so in its Stats: the node goes on
		j.mu.Lock()
		if j.fullErr != nil {
			j.wake()
		}
		j.mu.Unlock()
	}
}

// Close flushes and takes nothing more. Readers can go on. A second call returns nil.
func (j *Journal) Close() error {
	j.mu.Lock()
	if j.closed {
		j.mu.Unlock()
		return nil
	}
	j.closed = true
	j.wake()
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

// Stats say how the journal is doing.
type Stats struct {
	Taken       Totals            // events since it began
	Next        uint64            // number of the next event
	Bytes       int64             // on disk
	PinnedBytes int64             // … of files that the store still needs
	BytesMax    int64             //
	Segments    int               //
	Shed        map[string]uint64 // events given up since the start, by kind
	Err         error             // why it takes nothing now; nil when it does
}

// Stats returns the present numbers.
func (j *Journal) Stats() Stats {
	j.mu.Lock()
	defer j.mu.Unlock()
	st := Stats{Taken: j.total, Next: j.next, Bytes: j.bytes, BytesMax: j.cfg.BytesMax, Segments: len(j.segments), Shed: maps.Clone(j.shed), Err: j.flushErr}
	if st.Err == nil {
		st.Err = j.fullErr
	}
	for i, s := range j.segments { // who needs a file needs all after it
		end := j.total
		if i+1 < len(j.segments) {
			end = j.segments[i+1].start
		}
		if j.isPinned(end) {
			st.PinnedBytes += s.allocated
		}
	}
	return st
}

// Dir is where the files lie.
func (j *Journal) Dir() string { return j.cfg.Dir }

// closeSegment closes a file at its true length; called with mu held, when it is flushed.
func (j *Journal) closeSegment(s *segment) error {
	err := errors.Join(s.file.Truncate(s.size), s.file.Close())
	j.bytes -= s.allocated - s.size
	s.file, s.allocated = nil, s.size
	if err != nil && !errors.Is(err, os.ErrClosed) {
		return fmt.Errorf("finish %s: %w", s.path, err)
	}
	return nil
}
