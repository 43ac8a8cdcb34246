package recent

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"fengsui/capture/source"
)

const (
	maxSampleBytes     = 16 << 20 // across all workers; the oldest excerpts are evicted
	allowanceBytes     = 2 << 20  // bytes that a worker may copy per allowancePeriod
	allowancePeriod    = 10 * time.Minute
	excerptDuration    = 10 * time.Second // in packet time, which is read from the frames' timestamps
	frameOverheadBytes = 96               // memory per frame, besides its data
	blockBytes         = 16 << 10
)

// Sample keeps recent network frames in memory, so that rules can be tested on them. Each capture worker copies frames
// through its own Tap, and adds them to the Sample in excerpts. The zero value is ready to use, and it is safe for
// concurrent use.
type Sample struct {
	MaxBytes int // 0 means 16 MiB; it must be set before the first frame

	mu       sync.Mutex
	excerpts []excerpt
	bytes    int
}

// excerpt holds the frames that one worker copied during a short interval.
type excerpt struct {
	tap      *Tap
	frames   []source.Frame
	bytes    int
	seen     uint64 // frames observed, whether copied or not
	from, to time.Time
}

// Traffic is a snapshot of a Sample. Its frames must not be modified.
type Traffic struct {
	Runs [][]source.Frame // for each worker, its copied frames in order
	Kept uint64           // frames in Runs
	Seen uint64           // frames observed, including those not copied
	Span time.Duration    // the longest time that a run covers
}

// Traffic returns a snapshot of the sample.
func (s *Sample) Traffic() (t Traffic) {
	s.mu.Lock()
	excerpts := slices.Clone(s.excerpts)
	s.mu.Unlock()
	// oldestExcerpts holds each worker's oldest excerpt, at the same index as its frames in t.Runs.
	var oldestExcerpts []excerpt
	for _, e := range excerpts {
		i := slices.IndexFunc(oldestExcerpts, func(first excerpt) bool { return first.tap == e.tap })
		if i < 0 {
			i = len(oldestExcerpts)
			oldestExcerpts = append(oldestExcerpts, e)
			t.Runs = append(t.Runs, nil)
		}
		t.Runs[i] = append(t.Runs[i], e.frames...)
		t.Kept += uint64(len(e.frames))
		t.Seen += e.seen
		t.Span = max(t.Span, e.to.Sub(oldestExcerpts[i].from))
	}
	return t
}

// Bytes returns the memory that the sample takes.
func (s *Sample) Bytes() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bytes
}

func (s *Sample) add(e excerpt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// The excerpt itself is charged like one frame, so that excerpts without frames also count towards the limit.
	e.bytes += frameOverheadBytes
	s.excerpts = append(s.excerpts, e)
	s.bytes += e.bytes
	for len(s.excerpts) > 0 && s.bytes > cmp.Or(s.MaxBytes, maxSampleBytes) {
		s.bytes -= s.excerpts[0].bytes
		s.excerpts = slices.Delete(s.excerpts, 0, 1)
	}
}

// Tap samples frames for one worker, and belongs to that worker's goroutine. It copies frames until it has used its
// allowance of bytes, and then only counts frames until the next allowancePeriod begins.
type Tap struct {
	sample         *Sample
	current        excerpt
	excerptEnd     int64  // end of the current excerpt, in Unix seconds of packet time
	block          []byte // backing storage for frame data
	allowanceLeft  int
	allowanceStart time.Time
}

// NewTap returns a tap for one worker.
func (s *Sample) NewTap() *Tap { return &Tap{sample: s} }

// Frame counts a frame, and copies it if the allowance permits.
func (t *Tap) Frame(f *source.Frame) {
	secondsLeft := t.excerptEnd - f.Time.Unix()
	excerptEnded := secondsLeft <= 0
	// An end that lies far more than excerptDuration ahead means that the clock was set back.
	clockSetBack := secondsLeft > int64(allowancePeriod/time.Second)
	if excerptEnded || clockSetBack {
		t.Flush()
		t.current.from = f.Time
		t.excerptEnd = f.Time.Add(excerptDuration).Unix()
		if f.Time.Sub(t.allowanceStart).Abs() >= allowancePeriod {
			t.allowanceLeft = allowanceBytes
			t.allowanceStart = f.Time
		}
	}
	t.current.to = f.Time
	// A frame without data only advances the time.
	if len(f.Data) == 0 {
		return
	}
	t.current.seen++
	if t.allowanceLeft <= 0 {
		return
	}
	if len(f.Data) > cap(t.block)-len(t.block) {
		t.block = make([]byte, 0, max(blockBytes, len(f.Data)))
	}
	t.block = append(t.block, f.Data...)
	copied := *f
	cost := len(f.Data) + frameOverheadBytes
	copied.Data = slices.Clip(t.block[len(t.block)-len(f.Data):])
	t.current.frames = append(t.current.frames, copied)
	t.current.bytes += cost
	t.allowanceLeft -= cost
}

// Flush adds the current excerpt to the sample. The worker must call it before it exits.
func (t *Tap) Flush() {
	if t.current.seen > 0 {
		t.current.tap = t
		t.current.frames = slices.Clone(t.current.frames) // its spare capacity is not counted
		t.sample.add(t.current)
	}
	t.current = excerpt{}
}
