package logread

import (
	"cmp"
	"container/list"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// Bounds of a Memory. Beyond the first two an entry is forgotten for the new one; beyond the others, records and parts of lines stay unjoined.
const (
	gbkMax          = 16384
	layoutsMax      = 4096
	pendingMax      = 4096 // by default
	maxPendingBytes = 32 << 20
)

// JoinWithin is how long a node waits for the rest of a line, or for the other audit records of a process.
const JoinWithin = 3 * time.Second

// stream names lines that belong together: those of a sender, or of one file of a sender that ships several.
type stream struct{ input, sender, part string }

// maxKeyPartBytes bounds what a sender can make a Memory keep as a name.
const maxKeyPartBytes = 512

// stream names that of the present line.
func (r *Reader) stream() stream {
	s := stream{input: r.from.Input, sender: r.from.Name}
	if r.wrapped {
		s.part = truncateKeyPart(r.envelope.Text(event.HostName)) + "\x00" + truncateKeyPart(r.envelope.Text(event.Sender)) + truncateKeyPart(r.envelope.Text(event.LogFilePath))
	}
	return s
}

func truncateKeyPart(s string) string { return s[max(0, len(s)-maxKeyPartBytes):] }

// Memory is what earlier lines have told about their senders. The zero value is empty.
type Memory struct {
	anyGBK, anyLayout atomic.Bool // ordinary lines ask these, and take no lock
	waiting           atomic.Int32
	unjoined          atomic.Uint64

	mu      sync.RWMutex
	gbk     map[stream]bool
	layouts map[stream]*layoutEntry
	changes atomic.Uint64 // of layouts

	previous previousLines

	joinMu     sync.Mutex
	pending    map[stream]*list.Element // of *pending
	order      list.List                // the oldest first
	bytes      int
	maxPending int // of pending; 0: pendingMax
}

// putBounded adds to a map of limited size.
func putBounded[V any](m *map[stream]V, limit int, s stream, v V) {
	if *m == nil {
		*m = map[stream]V{}
	}
	if _, exists := (*m)[s]; !exists && len(*m) >= limit {
		for other := range *m {
			delete(*m, other)
			break
		}
	}
	(*m)[s] = v
}

func (m *Memory) isGBK(s stream) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.gbk[s]
}

func (m *Memory) setGBK(s stream, is bool) {
	if m.isGBK(s) == is {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if is {
		putBounded(&m.gbk, gbkMax, s, true)
	} else {
		delete(m.gbk, s)
	}
	m.anyGBK.Store(len(m.gbk) > 0)
}

// pending is the beginning of a line, or what the audit records so far have said of a process.
type pending struct {
	key    stream
	from   *logs.Sender
	since  time.Time
	size   int
	fields event.Event // the line's envelope, or the process

	text  []byte // of the line
	saved int    // how much of it has become an event already

	args []string // of the process
}

// reservePending finds what is pending under a key and charges it size more bytes; nil when there is no room. joining is held.
func (r *Reader) reservePending(key stream, size int) *pending {
	m := r.memory
	if m.bytes+size > maxPendingBytes || m.pending[key] == nil && len(m.pending) >= cmp.Or(m.maxPending, pendingMax) {
		m.unjoined.Add(1)
		return nil
	}
	if m.pending[key] == nil {
		if m.pending == nil {
			m.pending = map[stream]*list.Element{}
		}
		m.pending[key] = m.order.PushBack(&pending{key: key, from: r.from, since: r.now})
		m.waiting.Add(1)
	}
	p := m.find(key)
	p.size, m.bytes = p.size+size, m.bytes+size
	return p
}

func (m *Memory) find(key stream) *pending {
	if at := m.pending[key]; at != nil {
		p, _ := at.Value.(*pending)
		return p
	}
	return nil
}

func (m *Memory) remove(p *pending) {
	m.order.Remove(m.pending[p.key])
	delete(m.pending, p.key)
	m.bytes -= p.size
	m.waiting.Add(-1)
}

// Waiting tells that there is something for Reader.Flush.
func (m *Memory) Waiting() bool { return m.waiting.Load() > 0 }

// Limit sets how many records may wait for their further lines; 0 is the default.
func (m *Memory) Limit(records int) {
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	m.maxPending = records
}

// Held tells how many records wait, and how many lines and records could not for want of room.
func (m *Memory) Held() (waiting int64, unjoined uint64) {
	return int64(m.waiting.Load()), m.unjoined.Load()
}

// popExpired takes out what has waited since before then, and the oldest while more than half of the room is used.
func (m *Memory) popExpired(cutoff time.Time) (all []*pending) {
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	for m.order.Len() > 0 {
		p, _ := m.order.Front().Value.(*pending)
		if p.since.After(cutoff) {
			if len(m.pending) <= cmp.Or(m.maxPending, pendingMax)/2 && m.bytes <= maxPendingBytes/2 {
				break
			}
			m.unjoined.Add(1)
		}
		m.remove(p)
		all = append(all, p)
	}
	return all
}

// copyUnsaved copies the parts of lines of a sender that are in no event yet. They stay, so that the whole line can still be read.
func (m *Memory) copyUnsaved(from *logs.Sender) (all []*pending) {
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	for at := m.order.Front(); at != nil; at = at.Next() {
		if p, _ := at.Value.(*pending); p.saved < len(p.text) && p.key.input == from.Input && p.key.sender == from.Name {
			all = append(all, &pending{from: p.from, fields: *p.fields.Clone(), text: append([]byte(nil), p.text[p.saved:]...)})
			p.saved = len(p.text)
		}
	}
	return all
}

// Flush makes events of what has waited in vain since before then, and calls take for each with e filled.
func (r *Reader) Flush(cutoff, now time.Time, e *event.Event, emit func(from *logs.Sender)) {
	if r.memory.Waiting() {
		r.emitPending(r.memory.popExpired(cutoff), now, e, emit)
	}
}

// Save makes events of a sender's lines that were Held. Whoever acknowledges them calls it first.
func (r *Reader) Save(from *logs.Sender, now time.Time, e *event.Event, emit func(from *logs.Sender)) {
	r.emitPending(r.memory.copyUnsaved(from), now, e, emit)
}

func (r *Reader) emitPending(all []*pending, now time.Time, e *event.Event, emit func(*logs.Sender)) {
	for _, p := range all {
		r.begin(p.from, now)
		switch {
		case p.args != nil:
			r.resetEvent(e, nil)
			e.Kind, e.Time = kindAudit, p.fields.Time
			e.Str(event.EventKind, "event")
			e.Str(event.LogsourceProduct, "linux")
			p.fillProcessStart(e)
		case p.saved < len(p.text):
			r.envelope, r.wrapped, r.converted = p.fields, true, p.fields.Find(event.LogCharset) != nil
			if !r.parseText(r.decode(p.text[p.saved:]), e).IsEvent() {
				continue
			}
			e.Remove(event.EventTruncated)
			e.Bool(event.EventTruncated, true)
		default:
			continue
		}
		emit(p.from)
	}
}

// join puts the parts of a container's line together. It returns the whole line, or false while more is to come.
func (r *Reader) join(part []byte, more bool) ([]byte, bool) {
	const partBytes = 17 << 10 // runtimes cut at 16 KiB
	m := r.memory
	if !more && !m.Waiting() {
		return part, true
	}
	key := r.stream()
	key.part += "\x00" + truncateKeyPart(r.envelope.TextOf("stream"))
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	p, have := m.find(key), 0
	if p != nil {
		have = len(p.text)
	}
	if more && have+len(part)+partBytes <= event.TextMax {
		size := len(part)
		if p == nil {
			size += sizeOf(&r.envelope)
		}
		if q := r.reservePending(key, size); q != nil {
			if p == nil {
				q.fields = *r.envelope.Clone()
			}
			q.text = append(q.text, part...)
			return nil, false
		}
	}
	if p == nil || have+len(part) > event.TextMax { // Flush stores the beginning
		return part, true
	}
	m.remove(p)
	r.envelope.Time = p.fields.Time
	return append(p.text, part...), true
}

// sizeOf is about how much memory a copy of e takes.
func sizeOf(e *event.Event) int {
	var b event.Batch
	b.Add(e)
	return b.Size()
}
