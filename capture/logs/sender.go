package logs

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Sender is a source of lines within one input, such as an address, a file or a topic. Its exported fields do not
// change.
type Sender struct {
	Input string     // name of the input in the configuration
	Kind  string     // its transport
	Name  string     // address, path, topic, …
	Addr  netip.Addr // not valid where there is none
	Unit  string     // the organization it belongs to; "" = not known
	// the mapping pack (the parsing rules for one log format) for its lines; "" = detect from each line
	Pack string
	Zone *time.Location // for times without a zone; nil = the pack's zone, or +08:00

	Encoding string // as returned by ParseEncoding; "" = detect from the lines

	OnLoss func(lines uint64) // called by CountLost; may be nil

	clock     atomic.Pointer[wrongClock]
	lastLate  atomic.Int64                  // when the last line arrived that was late by no whole hours, in nanoseconds since 1970
	fieldZone atomic.Pointer[time.Location] // see AssumeZone

	lines, bytes, shed, truncated, unparsed atomic.Uint64

	lastSent   atomic.Int64 // nanoseconds since 1970
	lastLookup atomic.Int64 // when an input last looked the sender up in the table of senders
	longestGap atomic.Int64 // longest pause between lines, halved every day

	// tag is a number with which the input identifies the next line. After a crash, the input asks which tags were
	// stored, and skips those lines when it reads them again; see Receipts.
	tag atomic.Uint64

	finite    atomic.Bool // it is expected to end, so silence is not reported
	evicted   atomic.Bool // it was removed from the node's table of senders
	mu        sync.Mutex
	malformed map[string]*Fault
}

// Fault is one kind of malformed input from one sender.
type Fault struct {
	Kind   string
	Count  uint64
	Sample string // an example of the input, replaced at most once an hour; at most SampleMax bytes
	At     time.Time
}

// Limits on the retained samples of malformed input.
const (
	SampleMax     = 256
	maxFaultKinds = 16
)

// CountLine counts a received line of size bytes. now is in nanoseconds since 1970.
func (s *Sender) CountLine(size int, now int64) {
	s.lines.Add(1)
	s.bytes.Add(uint64(size))
	if previous := s.lastSent.Swap(now); previous != 0 && now-previous > s.longestGap.Load() {
		s.longestGap.Store(now - previous)
	}
}

// CountDropped counts lines that were dropped (shed) for lack of capacity.
func (s *Sender) CountDropped(n uint64) { s.shed.Add(n) }

// CountLost is like CountDropped, for lines that never reached the node and will not be sent again.
func (s *Sender) CountLost(n uint64) {
	s.CountDropped(n)
	if s.OnLoss != nil {
		s.OnLoss(n)
	}
}

// Cut counts a line that was truncated because it was longer than FrameMax.
func (s *Sender) Cut() { s.truncated.Add(1) }

// CountUnparsed counts a line that matched no mapping pack.
func (s *Sender) CountUnparsed() { s.unparsed.Add(1) }

// Malformed counts input that could not be read, and keeps one sample an hour. kind names the fault, and is one of the
// fixed strings that the transport uses.
func (s *Sender) Malformed(kind string, sample []byte, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.malformed[kind]
	if f == nil {
		// All further kinds share one entry.
		if len(s.malformed) >= maxFaultKinds {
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
		f.At = now
		f.Sample = string(sample[:min(len(sample), SampleMax)])
	}
}

// SenderStatus is a snapshot of a sender's counters. Last is the time of its last line. Clock describes a constant
// error of whole hours in its timestamps, if one was detected.
type SenderStatus struct {
	Input, Kind, Name string
	Lines, Bytes      uint64
	Shed              uint64 // lines dropped for lack of capacity
	Cut               uint64 // lines truncated because they were longer than FrameMax
	Unread            uint64 // unparsed lines, which matched no mapping pack
	Last              time.Time
	Faults            []Fault
	Clock             ClockOffset
}

// Status reads the counters.
func (s *Sender) Status() SenderStatus {
	out := SenderStatus{
		Input:  s.Input,
		Kind:   s.Kind,
		Name:   s.Name,
		Lines:  s.lines.Load(),
		Bytes:  s.bytes.Load(),
		Shed:   s.shed.Load(),
		Cut:    s.truncated.Load(),
		Unread: s.unparsed.Load(),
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

// A sender counts as silent once its current pause exceeds both minSilence and silenceFactor times its longest earlier
// pause.
const (
	silenceFactor = 10
	minSilence    = 15 * time.Minute
)

// Silent returns the time since which the sender has sent nothing, and reports whether that pause is unusually long for
// it.
func (s *Sender) Silent(now time.Time) (since time.Time, silent bool) {
	last := s.lastSent.Load()
	// The sender has no line on record, so measure from when an input last looked it up.
	if last == 0 {
		last = s.lastLookup.Load()
	}
	since = time.Unix(0, last)
	return since, now.Sub(since) > max(minSilence, silenceFactor*time.Duration(s.longestGap.Load()))
}

// MarkFinite marks the sender as finite, like a file, so that its silence is not reported.
func (s *Sender) MarkFinite() { s.finite.Store(true) }

// MarkEndless undoes MarkFinite.
func (s *Sender) MarkEndless() { s.finite.Store(false) }

// Expected reports whether more lines are expected from the sender. A single line does not establish that it sends
// regularly.
func (s *Sender) Expected() bool { return !s.finite.Load() && s.lines.Load() > 1 }

// RecordLookup records that the sender was looked up at now.
func (s *Sender) RecordLookup(now time.Time) { s.lastLookup.Store(now.UnixNano()) }

// Evict marks the sender as removed from the table of senders. It returns the sender's counters and resets them. It
// subtracts the returned values instead of storing zero, so that concurrent increments are not lost. The next call of
// ClearEvicted returns true.
func (s *Sender) Evict() SenderStatus {
	s.evicted.Store(true)
	out := s.Status()
	for _, c := range []struct {
		counter  *atomic.Uint64
		reported uint64
	}{
		{&s.lines, out.Lines},
		{&s.bytes, out.Bytes},
		{&s.shed, out.Shed},
		{&s.truncated, out.Cut},
		{&s.unparsed, out.Unread},
	} {
		c.counter.Add(-c.reported) // unsigned negation wraps around, so this subtracts
	}
	s.lastSent.Store(0)
	s.longestGap.Store(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.malformed = nil
	return out
}

// IsEvicted reports whether the sender was evicted. A caller that has cached it should look it up again.
func (s *Sender) IsEvicted() bool { return s.evicted.Load() }

// ClearEvicted clears the evicted mark and reports whether it was set, in which case the sender must be tracked again.
func (s *Sender) ClearEvicted() bool {
	return s.evicted.Load() && s.evicted.CompareAndSwap(true, false)
}

// Add adds another sender's counters to s.
func (s *SenderStatus) Add(status SenderStatus) {
	s.Lines = s.Lines + status.Lines
	s.Bytes = s.Bytes + status.Bytes
	s.Shed = s.Shed + status.Shed
	s.Cut = s.Cut + status.Cut
	s.Unread = s.Unread + status.Unread
	if status.Last.After(s.Last) {
		s.Last = status.Last
	}
	for _, f := range status.Faults {
		i := slices.IndexFunc(s.Faults, func(have Fault) bool { return have.Kind == f.Kind })
		if i < 0 {
			s.Faults = append(s.Faults, f)
			continue
		}
		f.Count += s.Faults[i].Count
		s.Faults[i] = f
	}
}

// DecayLongestGap halves the recorded longest pause, so that a single long pause does not raise the threshold for
// silence forever. It is called once a day.
func (s *Sender) DecayLongestGap() { s.longestGap.Store(s.longestGap.Load() / 2) }
