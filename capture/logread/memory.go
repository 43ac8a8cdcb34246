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

// Limits of a Memory.
//
// gbkMax limits the streams that are known to use the GBK encoding. layoutsMax limits the streams with a known layout
// (the columns of a W3C log). At either limit, a new entry evicts another.
//
// pendingMax and maxPendingBytes limit the pending entries, which wait to be joined with later lines. At either limit,
// Linux audit records and partial lines are left unjoined.
const (
	gbkMax          = 16384
	layoutsMax      = 4096
	pendingMax      = 4096 // by default
	maxPendingBytes = 32 << 20
)

// JoinWithin is how long a node waits for the rest of a line, or for the other audit records of a process.
const JoinWithin = 3 * time.Second

// stream identifies related lines: those of one sender, or of one file if the sender ships several. subsource
// distinguishes the streams of one sender, for example by host and file path.
type stream struct{ input, sender, subsource string }

// maxKeyPartBytes bounds each sender-supplied part of a stream key.
const maxKeyPartBytes = 512

// stream returns the stream of the current line. If the line came wrapped in another format, such as a container
// runtime's, the wrapper's metadata (the envelope) identifies the host and the file.
func (r *Reader) stream() stream {
	s := stream{input: r.sender.Input, sender: r.sender.Name}
	if r.wrapped {
		s.subsource = keyPartTail(r.envelope.Text(event.HostName)) +
			"\x00" + keyPartTail(r.envelope.Text(event.Sender)) +
			keyPartTail(r.envelope.Text(event.LogFilePath))
	}
	return s
}

// keyPartTail returns the last maxKeyPartBytes bytes of s.
func keyPartTail(s string) string { return s[max(0, len(s)-maxKeyPartBytes):] }

// Memory is the per-sender state learned from earlier lines. The zero value is empty and ready to use.
type Memory struct {
	anyGBK, anyLayout atomic.Bool // set if the map gbk or layouts has entries, so that ordinary lines skip the lock
	pendingCount      atomic.Int32
	unjoined          atomic.Uint64

	mu            sync.RWMutex
	gbk           map[stream]bool
	layouts       map[stream]*layoutEntry
	layoutChanges atomic.Uint64     // counts layout changes
	splitCommands map[stream]string // the last long command of each user of sudo

	// previous holds the last syslog line of each host, to resolve the notice "last message repeated".
	previous previousLines

	// joinMu guards the fields below.
	joinMu       sync.Mutex
	pending      map[stream]*list.Element // of *pending
	pendingByAge list.List                // the oldest first
	pendingBytes int
	maxPending   int // limit on len(pending); 0 means pendingMax
}

// putBounded adds to a map, first evicting an arbitrary entry if it has limit entries.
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

func (m *Memory) setGBK(s stream, usesGBK bool) {
	if m.isGBK(s) == usesGBK {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if usesGBK {
		putBounded(&m.gbk, gbkMax, s, true)
	} else {
		delete(m.gbk, s)
	}
	m.anyGBK.Store(len(m.gbk) > 0)
}

// pending is an incomplete line, or the data collected so far from the records of an audit event.
type pending struct {
	key    stream
	from   *logs.Sender
	since  time.Time
	size   int
	fields event.Event // the line's envelope, or the fields of the audited process

	text    []byte // the line so far
	emitted int    // bytes of text already emitted as an event

	audit auditRecords
}

// reservePending finds or creates the pending entry for key and charges it size more bytes. It returns nil if a limit
// is reached. The caller must hold joinMu.
func (r *Reader) reservePending(key stream, size int) *pending {
	m := r.memory
	tooManyBytes := m.pendingBytes+size > maxPendingBytes
	tableFull := len(m.pending) >= cmp.Or(m.maxPending, pendingMax)
	if tooManyBytes || (tableFull && m.pending[key] == nil) {
		m.unjoined.Add(1)
		return nil
	}
	if m.pending[key] == nil {
		if m.pending == nil {
			m.pending = map[stream]*list.Element{}
		}
		m.pending[key] = m.pendingByAge.PushBack(&pending{key: key, from: r.sender, since: r.now})
		m.pendingCount.Add(1)
	}
	p := m.find(key)
	p.size = p.size + size
	m.pendingBytes = m.pendingBytes + size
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
	m.pendingByAge.Remove(m.pending[p.key])
	delete(m.pending, p.key)
	m.pendingBytes -= p.size
	m.pendingCount.Add(-1)
}

// HasPending reports whether any entries are pending for Reader.Flush.
func (m *Memory) HasPending() bool { return m.pendingCount.Load() > 0 }

// SetMaxPending sets how many records may wait for their further lines; 0 is the default.
func (m *Memory) SetMaxPending(records int) {
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	m.maxPending = records
}

// JoinStats returns the number of pending entries, and the number of lines and records left unjoined for lack of
// capacity.
func (m *Memory) JoinStats() (waiting int64, unjoined uint64) {
	return int64(m.pendingCount.Load()), m.unjoined.Load()
}

// popExpired removes and returns the entries that have been pending since before cutoff. If more than half of the
// capacity is still in use after that, it also removes the oldest of the other entries, and counts them as unjoined.
func (m *Memory) popExpired(cutoff time.Time) (all []*pending) {
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	for m.pendingByAge.Len() > 0 {
		p, _ := m.pendingByAge.Front().Value.(*pending)
		if p.since.After(cutoff) {
			fewEntries := len(m.pending) <= cmp.Or(m.maxPending, pendingMax)/2
			fewBytes := m.pendingBytes <= maxPendingBytes/2
			if fewEntries && fewBytes {
				break
			}
			m.unjoined.Add(1)
		}
		m.remove(p)
		all = append(all, p)
	}
	return all
}

// copyUnemitted copies the parts of a sender's pending lines that have not been emitted yet, and marks them as emitted.
// The entries remain, so that the complete line can still be parsed.
func (m *Memory) copyUnemitted(from *logs.Sender) (all []*pending) {
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	for at := m.pendingByAge.Front(); at != nil; at = at.Next() {
		if p, _ := at.Value.(*pending); p.emitted < len(p.text) && p.key.input == from.Input &&
			p.key.sender == from.Name {
			all = append(all, &pending{
				from:   p.from,
				fields: *p.fields.Clone(),
				text:   append([]byte(nil), p.text[p.emitted:]...),
			})
			p.emitted = len(p.text)
		}
	}
	return all
}

// Flush emits the incomplete entries that have been pending since before cutoff. For each it fills e and calls emit.
func (r *Reader) Flush(cutoff, now time.Time, e *event.Event, emit func(from *logs.Sender)) {
	if r.memory.HasPending() {
		r.emitPending(r.memory.popExpired(cutoff), now, e, emit)
	}
}

// Save emits events for a sender's incomplete lines. The parts received so far, for which the Reader returned [Held],
// exist only in memory until they are emitted. Save must therefore be called before they are acknowledged to the
// sender.
func (r *Reader) Save(from *logs.Sender, now time.Time, e *event.Event, emit func(from *logs.Sender)) {
	r.emitPending(r.memory.copyUnemitted(from), now, e, emit)
}

func (r *Reader) emitPending(all []*pending, now time.Time, e *event.Event, emit func(*logs.Sender)) {
	for _, p := range all {
		r.begin(p.from, now)
		switch {
		// The entry holds the audit records of a system call.
		case p.audit.HasSyscall() || p.audit.execve != nil:
			r.resetEvent(e, nil)
			e.Kind = kindAudit
			e.Time = p.fields.Time
			e.Str(event.EventKind, "event")
			e.Str(event.LogsourceProduct, "linux")
			if !p.fillAuditEvent(e) {
				continue
			}
		// The entry holds the beginning of a line, which is emitted as a truncated event.
		case p.emitted < len(p.text):
			// Restore the Reader's state from the time when the line began. A charset field in the envelope shows that
			// the text has already been converted from that charset.
			r.envelope = p.fields
			r.wrapped = true
			r.converted = p.fields.Find(event.LogCharset) != nil
			if !r.parseText(r.decode(p.text[p.emitted:]), e).IsEvent() {
				continue
			}
			e.Remove(event.EventTruncated) // avoids a duplicate field
			e.Bool(event.EventTruncated, true)
		default:
			continue // all of the entry's text has been emitted already
		}
		emit(p.from)
	}
}

// join reassembles the parts of a container's log line. more means that another part follows this one. join returns the
// complete line, or false if it holds the part back to wait for the rest.
func (r *Reader) join(part []byte, more bool) ([]byte, bool) {
	const partBytes = 17 << 10 // the largest part, with a margin: runtimes cut lines at 16 KiB
	m := r.memory
	if !more && !m.HasPending() {
		return part, true
	}
	key := r.stream()
	// A container's stdout and stderr are joined separately.
	key.subsource += "\x00" + keyPartTail(r.envelope.TextOf("stream"))
	m.joinMu.Lock()
	defer m.joinMu.Unlock()
	p, buffered := m.find(key), 0
	if p != nil {
		buffered = len(p.text)
	}
	// Hold this part only if the next one will fit too.
	if more && buffered+len(part)+partBytes <= event.TextMax {
		size := len(part)
		if p == nil {
			size += sizeOf(&r.envelope)
		}
		if reserved := r.reservePending(key, size); reserved != nil {
			if p == nil {
				reserved.fields = *r.envelope.Clone()
			}
			reserved.text = append(reserved.text, part...)
			return nil, false
		}
	}
	if p == nil || buffered+len(part) > event.TextMax { // Return this part alone. Flush emits any earlier parts.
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
