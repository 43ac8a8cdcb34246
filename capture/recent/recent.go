package recent

import (
	"slices"
	"sync"
	"time"

	"fengsui/capture/source"
)

const (
	maxSampleBytes     = 16 << 20 // of all workers; the oldest excerpts go
	allowanceBytes     = 2 << 20  // of one worker in a period
	period             = 10 * time.Minute
	excerptDuration    = 10 * time.Second // of packet time
	frameOverheadBytes = 96               // what a frame costs beside its data
	blockBytes         = 16 << 10
)

// Sample is the excerpts of all workers. The zero value is ready; any goroutine may use it.
type Sample struct {
	mu       sync.Mutex
	excerpts []excerpt
	bytes    int
}

type excerpt struct {
	tap      *Tap
	frames   []source.Frame
	bytes    int
	seen     uint64 // frames that passed, copied or not
	from, to time.Time
}

// Traffic is a sample at one moment. Its frames must not be changed.
type Traffic struct {
	Runs [][]source.Frame // one for each worker
	Kept uint64           // frames in them
	Seen uint64           // frames that they stand for
	Span time.Duration    // the longest time that a run covers
}

// Traffic returns what is kept now.
func (s *Sample) Traffic() (t Traffic) {
	s.mu.Lock()
	excerpts := slices.Clone(s.excerpts)
	s.mu.Unlock()
	var firsts []excerpt
	for _, e := range excerpts {
		i := slices.IndexFunc(firsts, func(first excerpt) bool { return first.tap == e.tap })
		if i < 0 {
			i, firsts, t.Runs = len(firsts), append(firsts, e), append(t.Runs, nil)
		}
		t.Runs[i] = append(t.Runs[i], e.frames...)
		t.Kept, t.Seen, t.Span = t.Kept+uint64(len(e.frames)), t.Seen+e.seen, max(t.Span, e.to.Sub(firsts[i].from))
	}
	return t
}

func (s *Sample) add(e excerpt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e.bytes += frameOverheadBytes
	s.excerpts, s.bytes = append(s.excerpts, e), s.bytes+e.bytes
	for s.bytes > maxSampleBytes {
		s.bytes -= s.excerpts[0].bytes
		s.excerpts = slices.Delete(s.excerpts, 0, 1)
	}
}

// Tap samples for one worker, and belongs to its goroutine.
type Tap struct {
	sample         *Sample
	current        excerpt
	excerptEnd     int64  // second of packet time at which the excerpt does
	block          []byte // holds the data of frames
	allowance      int
	allowanceStart time.Time
}

// NewTap returns the tap of another worker.
func (s *Sample) NewTap() *Tap { return &Tap{sample: s} }

// Frame takes the next frame.
func (t *Tap) Frame(f *source.Frame) {
	if left := t.excerptEnd - f.Time.Unix(); left <= 0 || left > int64(period/time.Second) { // or the clock was set back
		t.Flush()
		t.current.from, t.excerptEnd = f.Time, f.Time.Add(excerptDuration).Unix()
		if f.Time.Sub(t.allowanceStart).Abs() >= period {
			t.allowance, t.allowanceStart = allowanceBytes, f.Time
		}
	}
	if t.current.to = f.Time; len(f.Data) == 0 {
		return
	}
	if t.current.seen++; t.allowance <= 0 {
		return
	}
	if len(f.Data) > cap(t.block)-len(t.block) {
		t.block = make([]byte, 0, max(blockBytes, len(f.Data)))
	}
	t.block = append(t.block, f.Data...)
	copied, cost := *f, len(f.Data)+frameOverheadBytes
	copied.Data = slices.Clip(t.block[len(t.block)-len(f.Data):])
	t.current.frames, t.current.bytes, t.allowance = append(t.current.frames, copied), t.current.bytes+cost, t.allowance-cost
}

// Flush hands over what the tap holds; its worker calls it last.
func (t *Tap) Flush() {
	if t.current.seen > 0 {
		t.current.tap = t
		t.sample.add(t.current)
	}
	t.current = excerpt{}
}
