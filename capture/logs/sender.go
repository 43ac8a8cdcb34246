package logs

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Sender is who lines come from: an address, a file, a topic of one input. Its exported fields do not change.
type Sender struct {
	Input string         // name of the input in the configuration
	Kind  string         // its transport
	Name  string         // address, path, topic, …
	Addr  netip.Addr     // not valid where there is none
	Unit  string         // the organization it belongs to; "" = not known
	Pack  string         // the mapping pack its lines are read by; "" = found by the line
	Zone  *time.Location // of times that name none; nil = as the pack says, or +08:00

	Encoding string // of its lines, as ParseEncoding returns it; "" = found from them

	clock offsetTracker

	lines, bytes, shed, cut, unread atomic.Uint64

	lastSent   atomic.Int64 // when it last sent, nanoseconds since 1970
	lastLookup atomic.Int64 // when it was last asked for
	longestGap atomic.Int64 // its longest pause, halved in weight every day

	tag atomic.Uint64 // of the next line

	finite    atomic.Bool // its silence is no news
	evicted   atomic.Bool // nobody remembers it
	mu        sync.Mutex
	malformed map[string]*Fault
}

// Fault is one kind of malformed input from one sender.
type Fault struct {
	Kind   string
	Count  uint64
	Sample string // of the current hour, at most SampleMax bytes
	At     time.Time
}

// Bounds of what is kept of malformed input.
const (
	SampleMax = 256
	kindsMax  = 16
)

// Took counts a line.
func (s *Sender) Took(size int, now int64) {
	s.lines.Add(1)
	s.bytes.Add(uint64(size))
	if before := s.lastSent.Swap(now); before != 0 && now-before > s.longestGap.Load() {
		s.longestGap.Store(now - before)
	}
}

// Dropped counts lines that found no room.
func (s *Sender) Dropped(n uint64) { s.shed.Add(n) }

// Cut counts a line that was longer than FrameMax.
func (s *Sender) Cut() { s.cut.Add(1) }

// Unread counts a line that no mapping pack knew.
func (s *Sender) Unread() { s.unread.Add(1) }

// Malformed counts input that could not be read, and keeps one sample an hour. kind is a constant of the transport.
func (s *Sender) Malformed(kind string, sample []byte, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.malformed[kind]
	if f == nil {
		if len(s.malformed) >= kindsMax {
			kind = "other"
			f = s.malformed[kind]
		}
		if f == nil {
			f = &Fault{Kind: kind}
			if s.malformed == nil {
				s.malformed = map[string]*Fault{}
			}
			s.malformed[kind] = f
		}
	}
	f.Count++
	if f.At.IsZero() || now.Sub(f.At) >= time.Hour {
		f.At, f.Sample = now, string(sample[:min(len(sample), SampleMax)])
	}
}

// SenderStatus is what is known of a sender now.
type SenderStatus struct {
	Input, Kind, Name string
	Lines, Bytes      uint64
	Shed              uint64 // found no room
	Cut               uint64 // were longer than FrameMax
	Unread            uint64 // no mapping pack knew them
	Last              time.Time
	Faults            []Fault
	Clock             ClockOffset
}

// Status reads the counters.
func (s *Sender) Status() SenderStatus {
	out := SenderStatus{
		Input: s.Input, Kind: s.Kind, Name: s.Name,
		Lines: s.lines.Load(), Bytes: s.bytes.Load(), Shed: s.shed.Load(), Cut: s.cut.Load(), Unread: s.unread.Load(),
	}
	out.Clock = s.ClockOffset(time.Now())
	if n := s.lastSent.Load(); n != 0 {
		out.Last = time.Unix(0, n)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.malformed {
		out.Faults = append(out.Faults, *f)
	}
	slices.SortFunc(out.Faults, func(a, b Fault) int { return strings.Compare(a.Kind, b.Kind) })
	return out
}

// A sender is silent when it has paused ten times as long as it ever did before, and at least a quarter of an hour.
const (
	silenceFactor = 10
	minSilence    = 15 * time.Minute
)

// Silent tells since when a sender has sent nothing, and whether that is long for it.
func (s *Sender) Silent(now time.Time) (since time.Time, silent bool) {
	last := s.lastSent.Load()
	if last == 0 {
		last = s.lastLookup.Load()
	}
	since = time.Unix(0, last)
	return since, now.Sub(since) > max(minSilence, silenceFactor*time.Duration(s.longestGap.Load()))
}

// Ends says that the sender is something that comes to an end, such as a file: nobody is told of its silence.
func (s *Sender) Ends() { s.finite.Store(true) }

// Expected tells that more ought to come from the sender: who sent once has no habit.
func (s *Sender) Expected() bool { return !s.finite.Load() && s.lines.Load() > 1 }

// Heard notes that somebody asked for the sender.
func (s *Sender) Heard(now time.Time) { s.lastLookup.Store(now.UnixNano()) }

// Leave returns what was counted and begins anew: the sender is about to be forgotten. Should it send again, Back says so once.
func (s *Sender) Leave() SenderStatus {
	s.evicted.Store(true)
	out := s.Status()
	for _, c := range []struct {
		counter *atomic.Uint64
		was     uint64
	}{{&s.lines, out.Lines}, {&s.bytes, out.Bytes}, {&s.shed, out.Shed}, {&s.cut, out.Cut}, {&s.unread, out.Unread}} {
		c.counter.Add(-c.was)
	}
	s.lastSent.Store(0)
	s.longestGap.Store(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.malformed = nil
	return out
}

// Left tells that the sender was forgotten: whoever holds it should ask for it anew.
func (s *Sender) Left() bool { return s.evicted.Load() }

// Back tells once that a sender is to be remembered again.
func (s *Sender) Back() bool { return s.evicted.Load() && s.evicted.CompareAndSwap(true, false) }

// Add adds what was counted of another sender.
func (s *SenderStatus) Add(o SenderStatus) {
	s.Lines, s.Bytes, s.Shed, s.Cut, s.Unread = s.Lines+o.Lines, s.Bytes+o.Bytes, s.Shed+o.Shed, s.Cut+o.Cut, s.Unread+o.Unread
	if o.Last.After(s.Last) {
		s.Last = o.Last
	}
	for _, f := range o.Faults {
		at := slices.IndexFunc(s.Faults, func(have Fault) bool { return have.Kind == f.Kind })
		if at < 0 {
			s.Faults = append(s.Faults, f)
			continue
		}
		f.Count += s.Faults[at].Count
		s.Faults[at] = f
	}
}

// Forget halves the memory of the longest pause, so that one long night does not count for ever. It is called once a day.
func (s *Sender) Forget() { s.longestGap.Store(s.longestGap.Load() / 2) }
